// `npm run surface`: regenerates surface/current. See surface/README.md.
import { existsSync } from 'node:fs';
import { cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { checkout, findBreaks, generate, parts, readSurfaceFile, surfaceFolder } from './surface.ts';

const { values } = parseArgs({ options: { check: { type: 'boolean' }, release: { type: 'boolean' } } });
const folder = join(surfaceFolder, 'current');

/** Replaces the baseline only if nothing of it is lost, so that the new one stands for all earlier releases. */
const freezeBaseline = async (): Promise<void> => {
  const breaks = parts.flatMap((part) => findBreaks(part, readSurfaceFile('current', part.file)));
  if (breaks.length > 0) {
    console.error(`surface/released was not replaced, because of these breaks:\n${breaks.join('\n')}`);
    process.exitCode = 1;
    return;
  }

  await cp(folder, join(surfaceFolder, 'released'), { recursive: true });
  await writeFile(join(surfaceFolder, 'exceptions.json'), '[]\n');
  console.log('wrote surface/released');
};

for (const part of parts) {
  const file = join(folder, part.file);
  const text = await generate(part, checkout);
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

if (values.release && !values.check) {
  await freezeBaseline();
}
