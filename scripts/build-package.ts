// Compiles the package into dist/. Node does not strip types under node_modules, so an installed package needs
// JavaScript. dist/ mirrors the checkout, so that relative paths in the code are valid in both.
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import manifest from '../package.json' with { type: 'json' };
import { vendorLibraries } from './vendor.ts';

const root = join(import.meta.dirname, '..');
const dist = join(root, 'dist');

const listFiles = (folder: string, extension: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(extension))
    .map((name) => join(folder, name));

const compile = (project: string): void => {
  execFileSync('tsc', ['-p', project], { cwd: root, stdio: ['ignore', 2, 2] });
};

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

const fileReference = /new URL\((['"])(\.[^'"]+)\1, import\.meta\.url\)/g;
const folderReference = /new URL\(`(\.[^`$]*\/)[^`]*`, import\.meta\.url\)/g;
const relativeImport = /(?:from |import\()['"](\.[^'"]+)\.[jt]s['"]/g;

/**
 * The compiler rewrites imports, but not `new URL('./worker.ts', import.meta.url)`, which locates the script
 * of a worker thread or child process. A wrong path would fail only at run time, so each one is rewritten and
 * checked here. Of a computed path, the folder is checked.
 */
const linkFiles = (file: string): void => {
  const code = readFileSync(file, 'utf8');
  const requirePath = (path: string): void => {
    if (!existsSync(join(dirname(file), path))) {
      throw new Error(`${file} refers to ${path}, which is not in the package`);
    }
  };

  for (const [, folder = ''] of code.matchAll(folderReference)) requirePath(folder);

  const linked = code.replaceAll(fileReference, (_match, quote: string, path: string) => {
    const compiled = path.replace(/\.ts$/, '.js');
    requirePath(compiled);
    return `new URL(${quote}${compiled}${quote}, import.meta.url)`;
  });
  if (linked !== code) writeFileSync(file, linked);
};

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
compile('tsconfig.build.json');
compile('tsconfig.types.json');
copyAssets();

const compiled = ['src', 'sandbox'].flatMap((folder) => listFiles(join(dist, folder), '.js'));
compiled.forEach(linkFiles);
await vendorLibraries(compiled, join(dist, 'vendor'));
pruneDeclarations();
