/**
 * Which test files each suite runs. A file's name says what it needs, and its tags say when it runs:
 *
 * - `slow`, on a test or as `@module-tag` on a file, moves it from `npm test` to `npm run test:slow`.
 * - `long`, on a test, runs it only before a release: in `npm run test:long`, or in `npm run test:crash` if that runs
 *   its whole file.
 * - `chained`, as `@module-tag`, says that a file's long tests build on the tests before them.
 * - `extended`, as `@module-tag`, takes a file of `test:slow` or `test:package` out of its suite's core part.
 *
 * Vitest imports a file before it filters by tag, which takes about as long as running a quick one. The files are
 * therefore chosen here, by their text.
 */
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const checkout = join(import.meta.dirname, '../../..');

/** The suites whose files are marked by their name, as in `x.peers.test.ts`. */
export const separateSuites = ['crash', 'peers', 'soak', 'package'];

export type Suite = {
  files: string[];
  /** The tests of those files that run, as a Vitest tag expression. */
  tagsFilter?: string;
  /** The number of files that are left to other commands, by command. */
  leftOut: Record<string, number>;
};

const read = (path: string): string => readFileSync(join(checkout, path), 'utf8');

const isOfKind = (path: string, kinds: string[]): boolean =>
  kinds.some((kind) => path.includes(`.${kind}.test.`));

const hasModuleTag = (path: string, tag: string): boolean =>
  new RegExp(`^// @module-tag ${tag}$`, 'm').test(read(path));

const isSlow = (path: string): boolean => hasModuleTag(path, 'slow');

/** A file's text, with that of the files in a subfolder whose tests it declares, as the portal's files do. */
const declarationsOf = (path: string): string => {
  const text = read(path);
  const parts = [...text.matchAll(/^import \{ .*Tests\b.* from '(\.\/.+)';$/gm)];

  return [text, ...parts.map(([, part = '']) => read(join(dirname(path), part)))].join('\n');
};

const hasTag = (path: string, tag: string): boolean => declarationsOf(path).includes(`tags: ['${tag}']`);

/** Whether a file has tests that do more in the crash suite, such as trying more random cases. */
const hasLongVariants = (path: string): boolean => read(path).includes("runner/times.ts'");

const runsWholeInCrash = (path: string): boolean => hasLongVariants(path) || hasModuleTag(path, 'chained');

/** Returns the files of a suite. `everyday`, which runs a file by name, has all that need no separate suite. */
export const suiteNamed = (name: string): Suite => {
  const all = globSync('{src,sandbox,test,bench,portal}/**/*.test.ts', {
    cwd: checkout,
    exclude: (path) => path.endsWith('node_modules'),
  });
  const everyday = all.filter((path) => !isOfKind(path, separateSuites));
  const named = (kind: string): string[] => all.filter((path) => isOfKind(path, [kind]));
  const others = Object.fromEntries(separateSuites.map((kind) => [`test:${kind}`, named(kind).length]));

  switch (name) {
    case 'everyday':
      return { files: everyday, tagsFilter: '!long', leftOut: {} };
    case 'unit':
      return {
        files: everyday.filter((path) => !isOfKind(path, ['pg', 's3', 'chromium'])),
        tagsFilter: '!long',
        leftOut: {},
      };
    case 'quick': {
      const files = everyday.filter((path) => !isSlow(path));
      const leftOut = { 'test:slow': everyday.length - files.length, ...others };
      return { files, tagsFilter: '!slow && !long', leftOut };
    }
    case 'slow': {
      const files = everyday.filter((path) => isSlow(path) || hasTag(path, 'slow'));
      const leftOut = { test: everyday.filter((path) => !isSlow(path)).length, ...others };
      return { files, tagsFilter: 'slow && !long', leftOut };
    }
    case 'long': {
      const files = everyday.filter((path) => hasTag(path, 'long') && !runsWholeInCrash(path));
      return { files, tagsFilter: 'long', leftOut: {} };
    }
    case 'crash':
      return { files: [...named('crash'), ...everyday.filter(runsWholeInCrash)], leftOut: {} };
    case 'peers': {
      // The tests of database sources run again, with MySQL 8 and PgBouncer.
      const ofSources = everyday.filter((path) => /\b(startMysql|startSources)\(/.test(read(path)));
      return { files: [...named('peers'), ...ofSources], leftOut: {} };
    }
    default:
      return { files: named(name), leftOut: {} };
  }
};

/** Returns the `core` or the `extended` part of a suite, or without a part the whole suite. */
export const partOf = (suite: Suite, part?: string): Suite => {
  if (!part) {
    return suite;
  }

  const { core = [], extended = [] } = Object.groupBy(suite.files, (path) =>
    hasModuleTag(path, 'extended') ? 'extended' : 'core',
  );

  switch (part) {
    case 'core':
      return { ...suite, files: core, leftOut: { ...suite.leftOut, 'test:release': extended.length } };
    case 'extended':
      return { ...suite, files: extended, leftOut: {} };
    default:
      throw new Error(`LASTRO_TEST_PART: expected core or extended, found ${part}`);
  }
};
