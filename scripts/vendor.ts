// The libraries that package.json lists under `vendored` are bundled with Lastro's code, for one of three reasons:
// - As ordinary dependencies, tedious and Scalar would install about 70 MB that Lastro never loads: Azure sign-in
//   (a package's `overrides` do not apply to its users), and an OpenAPI toolchain.
// - bentocache works with ioredis 6, but asks for 5, which a user's npm would install beside it.
// - The others consist of many small files, which slow every start. They stay dependencies for their types and for
//   `npm audit`.
import { readdirSync, readFileSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import manifest from '../package.json' with { type: 'json' };

const bindings = '@duckdb/node-bindings';
if (manifest.dependencies[bindings] !== manifest.dependencies['@duckdb/node-api'])
  throw new Error(`package.json: ${bindings} must have the same version as @duckdb/node-api`);

const isVendored = (specifier: string): boolean =>
  manifest.vendored.some((name) => specifier === name || specifier.startsWith(`${name}/`));

/** Whether an import stays out of the bundles. A vendored library brings its own dependencies along. */
export const isExternal = (specifier: string, importer = ''): boolean => {
  if (importer.includes('node_modules')) {
    // bentocache recognises a connection by its class, so it must use the same ioredis as Lastro.
    return specifier === bindings || specifier === 'ioredis';
  }

  const isPackage = !specifier.startsWith('.') && !isAbsolute(specifier);
  return isPackage && !isVendored(specifier);
};

const licenseOf = (folder: string): string => {
  const { name, version, license } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const texts = readdirSync(folder)
    .filter((file) => /^(licen[sc]e|notice)/i.test(file))
    .map((file) => readFileSync(join(folder, file), 'utf8'));
  return [`${name} ${version} (${license})`, ...texts].join('\n\n');
};

/** The licenses of the libraries to which any of these modules belong. */
export const licensesOf = (modules: readonly string[]): string => {
  const packages = modules.flatMap(
    (id) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(id.replaceAll('\\', '/'))?.[0] ?? [],
  );
  return [...new Set(packages)]
    .sort()
    .map(licenseOf)
    .join(`\n${'-'.repeat(80)}\n`);
};
