import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';

type Sources = Record<string, string>;

/** A page's folder, or `parts` or `frame`. */
const ownerOf = (path: string): string => /^(pages\/)?[^/]+/.exec(path)?.[0] ?? path;

const classesUsed = (source: string): string[] =>
  [...source.matchAll(/className(?:="[^"]*"|=\{(?:[^{}]|\{[^{}]*\})*\}|: '[^']*')/g)]
    .flatMap(([attribute]) => attribute.match(/"[^"]*"|'[^']*'|`[^`]*`/g) ?? [])
    .flatMap((text) => text.match(/(?<![.{\w-])[\w-]+/g) ?? []);

/** Leaves out nested selectors, which their parent limits, and the classes that a selector can match without. */
const selectorsOf = (css: string): string[] =>
  (css.replace(/\/\*.*?\*\//gs, '').match(/[^{};]+(?=\{)/g) ?? [])
    .filter((prelude) => !/^\s*(@|from\b|to\b|\d)/.test(prelude))
    .flatMap((list) => list.replace(/:(not|is|where)\((?:[^()]|\([^()]*\))*\)/g, '').split(/,(?![^(]*\))/))
    .map((selector) => selector.trim())
    .filter((selector) => !/^[&>+~]/.test(selector));

/** Returns the selectors outside `styles/` that could match an element of another folder. */
const unscopedSelectors = (sources: Sources): string[] => {
  const files = Object.entries(sources);
  const uses = files.flatMap(([path, text]) => classesUsed(text).map((name) => ({ name, path })));
  const usesByName = Map.groupBy(uses, ({ name }) => name);

  const isScoped = (selector: string, sheet: string): boolean => {
    const names = selector.replace(/:global\([^)]*\)/g, '').match(/(?<=\.)[\w-]+/g) ?? [];
    if (sheet.endsWith('.module.css')) return names.length > 0;

    return names.some((name) => usesByName.get(name)?.every(({ path }) => ownerOf(path) === ownerOf(sheet)));
  };

  return files
    .filter(([path]) => path.endsWith('.css') && ownerOf(path) !== 'styles')
    .flatMap(([sheet, css]) =>
      selectorsOf(css).flatMap((selector) => (isScoped(selector, sheet) ? [] : `${sheet}: ${selector}`)),
    );
};

it('finds a class that two pages use, and a selector without a class', () => {
  expect(
    unscopedSelectors({
      'pages/order/order.tsx': '<div className="progress" />',
      'pages/order/order.module.css': '.progress {} :global(.reports) {}',
      'pages/reports/reports.tsx': `<i className={busy ? 'reports progress' : 'reports'} />`,
      'pages/reports/reports.css': '@media print { .progress, .reports .progress {} } p:not(.reports) {}',
    }),
  ).toEqual([
    'pages/order/order.module.css: :global(.reports)',
    'pages/reports/reports.css: .progress',
    'pages/reports/reports.css: p',
  ]);
});

it("each of a page's selectors has a class that only its folder uses; shared styles belong in styles/", () => {
  const root = join(import.meta.dirname, '../src');
  const paths = globSync('**/*.{css,tsx}', { cwd: root });
  const sources = Object.fromEntries(paths.map((path) => [path, readFileSync(join(root, path), 'utf8')]));

  expect(paths).toContain('pages/reports/reports.css');
  expect(unscopedSelectors(sources)).toEqual([]);
});
