// Scripts that run whole on both days. The first day shows that the expected result is the old release's own.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../../src/shared/errors.ts';
import { type Lastro, openLastro } from '../driver.ts';
import type { Script } from '../scripts.ts';

export type Day = 1 | 2;

export const daily = (
  run: (lastro: Lastro, day: Day) => Promise<unknown>,
  before: unknown,
  after: unknown = before,
): Script => ({
  firstDay: (lastro) => run(lastro, 1).catch(messageOf),
  secondDay: async (lastro, kept) => ({ before: kept, after: await run(lastro, 2).catch(messageOf) }),
  result: { before, after },
});

/**
 * Marks a script for which the old release gave a wrong result. On a new installation, where the old release never
 * runs, both runs of the script are expected to give `result`.
 */
export const corrected = (script: Script, result: unknown = script.result.after): Script => ({
  ...script,
  resultIfNew: { before: result, after: result },
});

/** Splits a command line at its spaces. */
export const words = (line: string): string[] => line.split(' ');

export const read = ({ site }: Lastro, path: string): string => readFileSync(join(site.folder, path), 'utf8');

export const isPdf = (lastro: Lastro, path: string): boolean => read(lastro, path).startsWith('%PDF-');

export const withSettings = ({ root, site }: Lastro, settings: Record<string, string>): Lastro =>
  openLastro(root, { ...site, env: { ...site.env, ...settings } });

/** Runs a command that may fail, and returns its exit code with its JSON. */
export const attempt = async (lastro: Lastro, line: string) => {
  const { code, stdout } = await lastro.run(...words(line), '--json');
  return { ...JSON.parse(stdout), code };
};
