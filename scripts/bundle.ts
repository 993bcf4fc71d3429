// Bundles src/ and sandbox/ into dist/. Node spends most of a short command on finding and linking modules, so the
// modules that are always loaded together share one file.
import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join, posix, relative } from 'node:path';
import { build, type Plugin, type PreRenderedChunk } from 'rolldown';
import { isExternal } from './vendor.ts';

const root = join(import.meta.dirname, '..');

/** A source file's path in dist/, without its extension. */
const nameOf = (file: string): string => relative(root, file).replaceAll('\\', '/').replace(/\.ts$/, '');

const sourcesIn = (patterns: string[]): string[] =>
  globSync(patterns, { cwd: root, exclude: ['**/*.test.ts'] })
    .map((path) => join(root, path))
    .sort();

/** The address of a script that runs in a thread or process of its own, or that the image lacks. */
const scriptAddress = /new URL\('(\.[^']+)\.ts', import\.meta\.url\)/g;

const scriptsNamedIn = (file: string): string[] =>
  [...readFileSync(file, 'utf8').matchAll(scriptAddress)].map(([, path]) =>
    join(dirname(file), `${path}.ts`),
  );

/** The modules that are loaded by their path. Each keeps that path in dist/. */
const entryPoints = (): string[] => [
  ...sourcesIn([
    'src/entry/lastro.ts',
    'src/library/*.ts',
    'src/pipelines/sources/*.ts',
    // A later release compares its mandates with those of these modules; see `loadInstalledRelease`.
    'src/mandates/model/{powers,quorum-case}.ts',
  ]),
  ...sourcesIn(['{src,sandbox}/**/*.ts']).flatMap(scriptsNamedIn),
];

/** The address of a file, or the folder of a computed one. */
const assetAddress = /new URL\((?:'(\.[^']*(?<!\.ts))'|`(\.[^`$]*\/)[^`]*`), import\.meta\.url\)/g;

/** A path that the package lacks would otherwise fail only at run time. */
const requireAssets = (code: string, file: string, dist: string): void => {
  if (/import\.meta\.(dirname|filename)/.test(code)) {
    throw new Error(`${file}: in the package, only import.meta.url gives a module's own path`);
  }

  for (const [, named, folder] of code.matchAll(assetAddress)) {
    const path = named ?? folder ?? '';
    if (!existsSync(join(dist, dirname(nameOf(file)), path))) {
      throw new Error(`${file} refers to ${path}, which is not in the package`);
    }
  }
};

/** Stands for the path from a bundle to dist/, which is known only once the modules are divided. */
const distMark = '__PATH_TO_DIST__';

/** Gives each module the `import.meta.url` of its own path in dist/, so that it finds its files from any bundle. */
const keepAddresses = (dist: string): Plugin => ({
  name: 'keep-addresses',
  transform: {
    filter: { id: { exclude: /node_modules/ }, code: 'import.meta' },
    handler: (code, file) => {
      requireAssets(code, file, dist);

      const ownAddress = `new URL('${distMark}/${nameOf(file)}.js', import.meta.url).href`;
      return code
        .replaceAll(scriptAddress, "new URL('$1.js', import.meta.url)")
        .replaceAll('import.meta.url', ownAddress);
    },
  },
  renderChunk: (code, { fileName }) =>
    code.replaceAll(distMark, posix.relative(posix.dirname(fileName), '.')),
});

/** The image is built without dist/sandbox. */
const chunkFileName = ({ moduleIds }: PreRenderedChunk): string => {
  const isSandbox = moduleIds.some((id) => nameOf(id).startsWith('sandbox/'));
  return `${isSandbox ? 'sandbox' : 'src'}/chunks/[name]-[hash].js`;
};

/** Writes the bundles into `dist`, which must have the assets, and returns the paths of the modules that they contain. */
export const bundle = async (dist: string): Promise<string[]> => {
  const { output } = await build({
    cwd: root,
    input: Object.fromEntries(entryPoints().map((file) => [nameOf(file), file])),
    platform: 'node',
    external: isExternal,
    plugins: [keepAddresses(dist)],
    preserveEntrySignatures: 'strict',
    // zod sets its English messages in a side effect, although it declares that it has none.
    treeshake: { moduleSideEffects: () => true },
    transform: { target: 'node24' },
    output: { dir: dist, format: 'esm', keepNames: true, comments: false, chunkFileNames: chunkFileName },
  });

  return output.flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []));
};
