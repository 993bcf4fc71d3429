import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { codes } from './codes.ts';
import { commands } from './commands.ts';
import { exportedTypes } from './exported-types.ts';
import { jsonOutput } from './json-output.ts';
import { lakeTables } from './lake-tables.ts';
import { metrics } from './metrics.ts';
import { migrations } from './migrations.ts';
import { openapi } from './openapi.ts';
import type { SurfacePart } from './part.ts';
import { settings } from './settings.ts';

export const checkout = join(import.meta.dirname, '../..');
export const surfaceFolder = join(checkout, 'surface');

export const parts: SurfacePart<unknown>[] = [
  migrations,
  openapi,
  commands,
  jsonOutput,
  settings,
  metrics,
  codes,
  lakeTables,
  exportedTypes,
];

/** Generates the JSON text of one file that describes the public interface, from the code at `root`. */
export const generate = async (part: SurfacePart<unknown>, root: string): Promise<string> =>
  `${JSON.stringify(await part.read(root), null, 1)}\n`;

/** A file under `surface/`, parsed; undefined if it does not exist. */
export const readSurfaceFile = (...path: string[]): unknown => {
  const file = join(surfaceFolder, ...path);
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
};

/** Lists what `live` has removed or narrowed since the latest release, apart from the accepted exceptions. */
export const findBreaks = (part: SurfacePart<unknown>, live: unknown): string[] => {
  const released = readSurfaceFile('released', part.file);
  if (released === undefined) {
    throw new Error(`surface/released/${part.file} is missing`);
  }

  const exceptions = readSurfaceFile('exceptions.json') as { reason: string; breaks: string[] }[];
  const accepted = new Set(exceptions.flatMap(({ breaks }) => breaks));
  return part.breaks(released, live).filter((line) => !accepted.has(line));
};
