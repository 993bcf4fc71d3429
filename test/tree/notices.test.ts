import { describe, expect, it } from 'vitest';
import { codeOf, isTest, isTypeScript, readTree } from './source-tree.ts';

const sources = (await readTree(['src'])).filter((file) => isTypeScript(file) && !isTest(file.path));

const definitions = sources.flatMap(({ path, text }) =>
  [...text.matchAll(/defineNotice\(\{\s*(?:code: '([^']+)')?/g)].map(([, code = '']) => ({ path, code })),
);

/** A field, variable, callback or function that is named for notices, and whose type is plain text. */
const plainText = new RegExp(
  [
    String.raw`\b(?:notices?|\w+Notices?)\??: (?:readonly |Set<)?string\b`,
    String.raw`\b(?:notice|notify)(?:\??:| =) \(+\w+: string\b`,
    String.raw`\bconst \w*(?:Notices?|Warnings) = (?:async )?\([^=]*\): (?:Promise<)?string\b`,
  ].join('|'),
);

/** The API's generated types, and the services whose `notice` callback writes a line of their log. */
const exempt =
  /^src\/(client\/|recovery\/|entry\/(up|command-postgres|commands\/service)\.ts|platform\/postgres\/upgrade\/copies\.ts)/;

describe('notices', () => {
  it('have codes that are unique, and that start with their folder', () => {
    const codes = definitions.map(({ code }) => code);
    const misnamed = definitions.filter(
      ({ path, code }) => !new RegExp(`^${path.split('/')[1]}\\.[a-z0-9_]+$`).test(code),
    );

    expect(codes.length).toBeGreaterThan(100);
    expect(codes.filter((code, at) => codes.indexOf(code) !== at)).toEqual([]);
    expect(misnamed).toEqual([]);
  });

  it('are not passed as plain strings', () => {
    const found = sources
      .filter(({ path }) => !exempt.test(path))
      .flatMap(({ path, text }) => plainText.exec(codeOf(text))?.map((match) => `${path}: ${match}`) ?? []);

    expect(found).toEqual([]);
  });

  it('come only from their definitions, never from a cast', () => {
    const casting = sources.filter(({ text }) => /\bas (readonly )?Notice(Text)?\b/.test(codeOf(text)));

    expect(casting.map(({ path }) => path)).toEqual(['src/shared/notice.ts']);
  });

  it.each([
    'readonly notices: readonly string[];',
    'readonly notice?: (message: string) => void;',
    'const notify = (text: string): void => {};',
    'const staleNotices = async (db: Db): Promise<string[]> => [];',
  ])('count as plain strings in %s', (code) => {
    expect(code).toMatch(plainText);
  });
});
