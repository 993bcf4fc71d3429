// Compiles the package into dist/. Node does not strip types under node_modules, so an installed package needs
// JavaScript. Assets and entry points have the same paths in dist/ as in the checkout.
import { execFileSync } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import manifest from '../package.json' with { type: 'json' };
import { bundle } from './bundle.ts';
import { licensesOf } from './vendor.ts';

const root = join(import.meta.dirname, '..');
const dist = join(root, 'dist');

const listFiles = (folder: string, extension: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(extension))
    .map((name) => join(folder, name));

const copyAssets = (): void => {
  const isAsset = (path: string): boolean => statSync(path).isDirectory() || !/\.(ts|md|snap)$/.test(path);
  for (const folder of ['src', 'sandbox', 'migrations', 'monitoring', 'portal/dist']) {
    cpSync(join(root, folder), join(dist, folder), { recursive: true, filter: isAsset });
  }

  // The demo runs the examples, whose TypeScript files are its input.
  cpSync(join(root, 'examples'), join(dist, 'examples'), { recursive: true });

  const { type, version } = manifest;
  writeFileSync(join(dist, 'package.json'), `${JSON.stringify({ type, version })}\n`);
};

const relativeImport = /(?:from |import\()['"](\.[^'"]+)\.[jt]s['"]/g;

/** Deletes the `.d.ts` files that the library's entry points do not refer to, because they are internal. */
const pruneDeclarations = (): void => {
  const reached = new Set(listFiles(join(dist, 'src/library'), '.d.ts'));
  for (const file of reached) {
    for (const [, path] of readFileSync(file, 'utf8').matchAll(relativeImport)) {
      reached.add(join(dirname(file), `${path}.d.ts`));
    }
  }

  for (const file of listFiles(dist, '.d.ts')) {
    if (!reached.has(file)) rmSync(file);
  }
};

rmSync(dist, { recursive: true, force: true });
copyAssets();

const modules = await bundle(dist);
writeFileSync(join(dist, 'LICENSES.txt'), licensesOf(modules));

execFileSync('tsc', ['-p', 'tsconfig.types.json'], { cwd: root, stdio: ['ignore', 2, 2] });
pruneDeclarations();
