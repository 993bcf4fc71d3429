// `npm run surface`: regenerates surface/current. See surface/README.md.
import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join, relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { checkout, generate, parts, surfaceFolder } from './surface.ts';

const { values } = parseArgs({
  options: { check: { type: 'boolean' }, release: { type: 'string' }, from: { type: 'string' } },
});
const folder = join(surfaceFolder, values.release ?? 'current');

for (const part of parts) {
  const file = join(folder, part.file);
  // A release's baseline is frozen: existing files are never overwritten, and only missing files are written.
  if (values.release && existsSync(file)) continue;
  const text = await generate(part, resolve(values.from ?? checkout));
  if (existsSync(file) && (await readFile(file, 'utf8')) === text) continue;
  if (values.check) {
    console.error(`${relative(checkout, file)} is out of date: run \`npm run surface\``);
    process.exitCode = 1;
  } else {
    await mkdir(folder, { recursive: true });
    await writeFile(file, text);
    console.log(`wrote ${relative(checkout, file)}`);
  }
}
