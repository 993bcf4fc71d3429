import { expect, it } from 'vitest';
import { folderImports, importCycles } from './import-rules.ts';
import { importsOf, isTest, isTypeScript, readTree } from './source-tree.ts';

const tree = await readTree(['src', 'docs']);
const page = (name: string): string => tree.find(({ path }) => path === name).text;

const product = tree.filter((file) => isTypeScript(file) && !isTest(file.path));
const imports = product.flatMap(importsOf).filter(({ relative }) => relative);
const betweenFolders = folderImports(imports);

/** The folders under each heading of the map. */
const groups = Object.fromEntries(
  page('src/README.md')
    .split('\n## ')
    .slice(1)
    .map((section) => [
      section.split('\n')[0],
      [...section.matchAll(/^\| `(.+?)`/gm)].map(([, name]) => name),
    ]),
);

it('the map lists each folder of src/ once', () => {
  const folders = new Set(product.flatMap(({ path }) => /^src\/(.+?)\//.exec(path)?.[1] ?? []));

  expect(Object.values(groups).flat().sort()).toEqual([...folders].sort());
});

it("the data folders never import the desk's, and the desk imports only types from the lake", () => {
  const { Desk: desk, Data: data } = groups;

  expect(betweenFolders.filter(({ from, to }) => data.includes(from) && desk.includes(to))).toEqual([]);
  expect(
    betweenFolders.filter(({ from, to, typeOnly }) => desk.includes(from) && to === 'lake' && !typeOnly),
  ).toEqual([]);
});

it("the architecture's diagram has only real imports, and implies all of them", () => {
  const [, diagram] = page('docs/architecture.md').split('```');
  const arrows = new Map(
    [...diagram.matchAll(/(\S+) --> (.+)/g)].map(([, from, to]) => [from, to.split(' & ')]),
  );
  const reaches = (from, to) => arrows.get(from)?.some((next) => next === to || reaches(next, to));
  const omitted = [...groups.Base, ...groups.Wiring];
  const shown = betweenFolders.filter(({ from, to }) => !omitted.includes(from) && !omitted.includes(to));
  const real = new Set(shown.map(({ from, to }) => `${from} ${to}`));

  const drawn = [...arrows].flatMap(([from, targets]) => targets.map((to) => `${from} ${to}`));
  expect(drawn.filter((arrow) => !real.has(arrow))).toEqual([]);
  expect([...real].filter((arrow) => !reaches(...arrow.split(' ')))).toEqual([]);
});

it('no subfolder is in an import cycle, counting types', () => {
  const unitOf = (path: string): string => path.split('/').slice(0, 3).join('/');
  const betweenUnits = imports
    .map((each) => ({ ...each, from: unitOf(each.from), to: unitOf(each.to) }))
    .filter(({ from, to }) => from !== to);

  expect(importCycles(betweenUnits)).toEqual([]);
});
