// `npm run surface`: regenerates surface/current. See surface/README.md.
import { readFile, writeFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { readLakeTables } from './lake-tables.ts';
import { migrationChecksums, releasedMigrationsFile } from './migrations.ts';
import { readOpenApi } from './openapi.ts';
import { checkout, surfaceFolder } from './surface.ts';

const { values } = parseArgs({ options: { check: { type: 'boolean' }, release: { type: 'boolean' } } });

const update = async (file: string, content: unknown): Promise<void> => {
  const text = `${JSON.stringify(content, null, 1)}\n`;
  if ((await readFile(file, 'utf8')) === text) return;

  if (values.check) {
    console.error(`${relative(checkout, file)} is out of date: run \`npm run surface\``);
    process.exitCode = 1;
  } else {
    await writeFile(file, text);
    console.log(`wrote ${relative(checkout, file)}`);
  }
};

await update(join(surfaceFolder, 'current/openapi.json'), await readOpenApi());
await update(join(surfaceFolder, 'current/lake-tables.json'), readLakeTables());

if (values.release) {
  // A recorded checksum is never replaced, so that a release cannot hide the edit of an earlier migration.
  const released = JSON.parse(await readFile(releasedMigrationsFile, 'utf8'));
  await update(releasedMigrationsFile, { ...migrationChecksums(), ...released });
}
