import type { Import } from './source-tree.ts';
import { isTest } from './source-tree.ts';

const layers = ['shared', 'platform', 'files', 'lake', 'capability', 'entry', 'library'] as const;
type Layer = (typeof layers)[number];

type Place = { layer: Layer; folder: string; file: string };

const placeOf = (path: string): Place | undefined => {
  const [top, folder = '', ...rest] = path.split('/');
  if (top !== 'src' || rest.length === 0) return undefined;
  const layer = layers.find((name) => name === folder) ?? 'capability';
  return { layer, folder, file: rest.join('/') };
};

const isFrontDoor = ({ folder, file }: Place): boolean => file === `${folder}.ts`;

/**
 * Returns the rule that an import in product code violates, or undefined. A layer may not import a higher
 * layer. The lake and other feature modules (capabilities) are imported only through the file named after
 * their folder, or through their `contract.ts` for types. `entry` may also import their `http.ts`, `cli.ts`,
 * `jobs.ts` and `queues.ts`. Nothing in `src/` imports the sandbox, tests or benchmarks.
 */
export const importViolation = ({ from, to, relative, typeOnly }: Import): string | undefined => {
  if (!relative || isTest(from)) return undefined;
  const source = placeOf(from);
  if (!source) return undefined;
  const target = placeOf(to);
  if (!target) {
    const outside = /^(sandbox|test|bench|portal|infra|examples)\//.exec(to);
    return outside ? `${from} imports ${to}: src/ must not know ${outside[1]}/` : undefined;
  }
  if (source.folder === target.folder) return undefined;
  if (layers.indexOf(target.layer) > layers.indexOf(source.layer)) {
    return `${from} imports ${to}: ${source.layer} is below ${target.layer}`;
  }
  // The package's public entry points may import any single file, so that importing an entry point loads
  // neither drivers nor worker threads.
  if (source.layer === 'library') return undefined;
  if (!['files', 'lake', 'capability'].includes(target.layer) || isFrontDoor(target)) return undefined;
  // Commands declare the reader's flags at start-up, which must not load the reader.
  if (to === 'src/files/reader-options.ts') return undefined;
  if (typeOnly && target.file === 'contract.ts') return undefined;
  if (source.layer === 'entry' && ['http.ts', 'cli.ts', 'jobs.ts', 'queues.ts'].includes(target.file))
    return undefined;
  return `${from} imports ${to}: only src/${target.folder}/${target.folder}.ts may be imported from outside`;
};

/** Returns the import cycles, each as a list of files. Type-only imports count too. */
export const importCycles = (imports: Import[]): string[][] => {
  const targets = new Map<string, string[]>();
  for (const { from, to, relative } of imports) {
    if (relative) targets.set(from, [...(targets.get(from) ?? []), to]);
  }
  const cycles: string[][] = [];
  const finished = new Set<string>();
  const visit = (file: string, path: string[]): void => {
    const start = path.indexOf(file);
    if (start >= 0) {
      cycles.push(path.slice(start));
      return;
    }
    if (finished.has(file)) return;
    for (const next of targets.get(file) ?? []) visit(next, [...path, file]);
    finished.add(file);
  };
  for (const file of targets.keys()) visit(file, []);
  return cycles;
};

/** Returns the imports of product code between the folders of `src/`, with each file replaced by its folder. */
export const folderImports = (imports: Import[]): Import[] =>
  imports.flatMap((each) => {
    const [from, to] = [placeOf(each.from)?.folder, placeOf(each.to)?.folder];
    const crossesFolders = each.relative && from !== undefined && to !== undefined && from !== to;
    return crossesFolders && !isTest(each.from) ? [{ ...each, from, to }] : [];
  });
