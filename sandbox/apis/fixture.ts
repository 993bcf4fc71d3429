import { readFileSync } from 'node:fs';

/** Reads a tab-separated file in `fixtures/` as rows of cells. */
export const fixture = (name: string): string[][] =>
  readFileSync(new URL(`./fixtures/${name}`, import.meta.url), 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => line.split('\t'));
