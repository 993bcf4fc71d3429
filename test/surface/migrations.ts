import { hash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkout, sortedRecord, surfaceFolder } from './surface.ts';

/** The checksums of the migrations that a release has shipped. */
export const releasedMigrationsFile = join(surfaceFolder, 'released-migrations.json');

/** The SHA-256 of every migration of this checkout, by file name. */
export const migrationChecksums = (): Record<string, string> => {
  const folder = join(checkout, 'migrations');
  const names = readdirSync(folder).filter((name) => name.endsWith('.sql'));
  const textOf = (name: string): string => readFileSync(join(folder, name), 'utf8').replaceAll('\r\n', '\n');

  return sortedRecord(names.map((name) => [name, hash('sha256', textOf(name))]));
};
