// Bundles the libraries that package.json lists under `vendored` into dist/vendor, for one of three reasons:
// - As ordinary dependencies, tedious and Scalar would install about 70 MB that Lastro never loads: Azure sign-in
//   (a package's `overrides` do not apply to its users), and an OpenAPI toolchain.
// - bentocache works with ioredis 6, but asks for 5, which a user's npm would install beside it.
// - The others consist of hundreds of small files, which slow every start. They stay dependencies for their types.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { build, type Plugin } from 'rolldown';
import manifest from '../package.json' with { type: 'json' };

const bindings = '@duckdb/node-bindings';
if (manifest.dependencies[bindings] !== manifest.dependencies['@duckdb/node-api'])
  throw new Error(`package.json: ${bindings} must have the same version as @duckdb/node-api`);

const packageImport = /(\bfrom |\bimport\()(['"])([^.'"][^'"]*)\2/g;

const isVendored = (specifier: string): boolean =>
  manifest.vendored.some((name) => specifier === name || specifier.startsWith(`${name}/`));

const chunkName = (specifier: string): string => specifier.replace(/^@|\.js$/g, '').replaceAll('/', '-');

/**
 * Rewrites a compiled file's imports of vendored libraries to point to the bundle, and returns the original
 * specifiers.
 */
const redirectImports = (file: string, vendor: string): string[] => {
  const specifiers: string[] = [];
  const code = readFileSync(file, 'utf8').replaceAll(packageImport, (match, before, quote, specifier) => {
    if (!isVendored(specifier)) return match;
    specifiers.push(specifier);
    return `${before}${quote}${relative(dirname(file), vendor).replaceAll('\\', '/')}/${chunkName(specifier)}.js${quote}`;
  });
  if (specifiers.length > 0) writeFileSync(file, code);
  return specifiers;
};

/**
 * Generates an entry module per library that re-exports the names found by importing it in Node, because a
 * bundler cannot list CommonJS exports.
 */
const entries: Plugin = {
  name: 'entries',
  resolveId: (id) => (id.startsWith('entry:') ? `\0${id}` : null),
  load: async (id) => {
    if (!id.startsWith('\0entry:')) return null;
    const specifier = id.slice('\0entry:'.length);
    const names = Object.keys(await import(specifier)).filter((name) => /^[a-z]\w*$/i.test(name));
    return `export { ${names.join(', ')} } from '${specifier}';`;
  },
};

const licenseOf = (folder: string): string => {
  const { name, version, license } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const texts = readdirSync(folder)
    .filter((file) => /^(licen[sc]e|notice)/i.test(file))
    .map((file) => readFileSync(join(folder, file), 'utf8'));
  return [`${name} ${version} (${license})`, ...texts].join('\n\n');
};

/**
 * Bundles the vendored libraries that the compiled `files` import into the folder `vendor`, with their
 * licenses.
 */
export const vendorLibraries = async (files: readonly string[], vendor: string): Promise<void> => {
  const specifiers = files.flatMap((file) => redirectImports(file, vendor));
  const { output } = await build({
    cwd: join(import.meta.dirname, '..'),
    input: Object.fromEntries(specifiers.map((specifier) => [chunkName(specifier), `entry:${specifier}`])),
    platform: 'node',
    // bentocache recognises a connection by its class, so it must use the same ioredis as Lastro.
    external: [bindings, 'ioredis'],
    plugins: [entries],
    // Tree shaking would drop zod's English messages: zod sets them in a side effect, although it declares
    // that it has none.
    treeshake: false,
    output: { dir: vendor, format: 'esm' },
  });
  const packages = output
    .flatMap((chunk) => (chunk.type === 'chunk' ? chunk.moduleIds : []))
    .flatMap((id) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(id.replaceAll('\\', '/'))?.[0] ?? []);
  const licenses = [...new Set(packages)].sort().map(licenseOf);
  writeFileSync(join(vendor, 'LICENSES.txt'), licenses.join(`\n${'-'.repeat(80)}\n`));
};
