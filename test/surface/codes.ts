import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { compareEntries, importFrom, type SurfacePart } from './part.ts';

/**
 * Finds where the source declares error and warning codes. Captures the text after `code:`, `SomeCode =` or `warning(`.
 */
const codePositions = /(?:\bcode:|\b\w+Code =|\bwarning\()([^,;)}]*)/g;

/** A table of messages whose keys are codes. */
const adviceTables = /^const advice\b.*\{$([\s\S]*?)^\}/gm;

const captures = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map(([, found]) => found);

const warningCodes = (root: string): string[] =>
  globSync('src/{mandates,quorum/lint}/**/*.ts', { cwd: root })
    .filter((path) => !path.endsWith('.test.ts'))
    .map((path) => readFileSync(join(root, path), 'utf8'))
    .flatMap((source) => [
      ...captures(source, codePositions).flatMap((value) => captures(value, /(?<![=!]== )'([a-z_]+)'/g)),
      ...captures(source, adviceTables).flatMap((table) => captures(table, /^ {2}(\w+):/gm)),
    ]);

const violationCodes = async (root: string): Promise<string[]> => {
  const paths = globSync('src/shared/wording/violations/*.ts', { cwd: root }).filter(
    (path) => !path.endsWith('.test.ts'),
  );
  const modules = await Promise.all(paths.map((path) => importFrom<Record<string, object>>(root, path)));

  return modules
    .flatMap((module) => Object.entries(module))
    .flatMap(([name, catalogue]) => (name.endsWith('Violations') ? Object.keys(catalogue) : []));
};

/** The codes that programs branch on, but that the API's schemas declare as plain strings. */
export const codes: SurfacePart<Record<string, string[]>> = {
  file: 'codes.json',
  read: async (root) => ({
    warnings: [...new Set(warningCodes(root))].sort(),
    violations: [...new Set(await violationCodes(root))].sort(),
  }),
  breaks: (released, current) =>
    compareEntries(released, current, (before, now) =>
      before.filter((code) => !now.includes(code)).map((code) => ` ${code}: was removed`),
    ),
};
