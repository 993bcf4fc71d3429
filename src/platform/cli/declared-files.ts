import { readdir, realpath, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { messageOf } from '../../shared/errors.ts';
import { ExpectedError } from '../errors.ts';
import { loadContained } from './contained-load.ts';
import { allowDefinitionImports } from './definition-imports.ts';

/** A file that yields no declaration, with the reason. It does not prevent other files from being used. */
export type BrokenFile = { readonly file: string; readonly error: string };

export type Declared<Declaration> = {
  readonly declared: Declaration;
  readonly file: string;
  /** The declarations that the file exports by name. They are not loaded. */
  readonly otherExports: readonly { readonly name: string; readonly declared: Declaration }[];
};

export const isDefinitionScript = (name: string): boolean =>
  /\.(ts|mts|js|mjs)$/.test(name) && !/\.(test|d)\.[mc]?ts$/.test(name);

export type DeclaredFiles<Kit, Declaration> = {
  /** Name of the setting that points to the folder, for error messages. */
  readonly setting: string;
  /** The argument passed to a file's default export, if that export is a function. */
  readonly kit: Kit;
  readonly isDeclared: (value: unknown) => value is Declaration;
  /** Description of the expected default export, for error messages. */
  readonly expected: string;
  readonly docs: string;
  /** True for user files, which can change while processes run and can import `lastro`. */
  readonly fresh: boolean;
};

/**
 * Loads the declarations from a folder's TypeScript and JavaScript files, sorted by file name. A file's
 * default export is the declaration, or a function that receives `about.kit` and returns the declaration.
 */
export const loadDeclared = async <Kit, Declaration>(
  folder: string,
  about: DeclaredFiles<Kit, Declaration>,
): Promise<(Declared<Declaration> | BrokenFile)[]> => {
  let names: string[];
  try {
    names = await readdir(folder);
  } catch (error) {
    const reason = messageOf(error);
    return [{ file: folder, error: `${about.setting}: cannot read the folder: ${reason}` }];
  }
  // In a folder directly under the configuration root (`LASTRO_CONFIG_ROOT`), hidden files are ignored, and
  // definition files may import modules from sibling folders.
  const isConfigured = dirname(folder) === process.env['LASTRO_CONFIG_ROOT'];
  const files = names.filter(isDefinitionScript).filter((name) => !(isConfigured && name.startsWith('.')));
  if (about.fresh)
    for (const each of isConfigured ? [folder, dirname(folder)] : [folder]) await allowImportsIn(each);
  return Promise.all(files.sort().map((name) => loadFile(join(folder, name), about)));
};

/** Loads single files, except those that have the name of a file in `loaded`. */
export const loadOtherFiles = async <Kit, Declaration>(
  files: readonly string[],
  loaded: readonly { readonly file: string }[],
  about: DeclaredFiles<Kit, Declaration>,
): Promise<(Declared<Declaration> | BrokenFile)[]> => {
  const names = new Set(loaded.map(({ file }) => basename(file)));
  const others = files.filter((file) => !names.has(basename(file)));

  for (const file of others) await allowImportsIn(dirname(file));
  return Promise.all(others.map((file) => loadFile(file, about)));
};

const allowImportsIn = async (folder: string): Promise<void> =>
  allowDefinitionImports(pathToFileURL(join(await realpath(folder), '/')).href);

const loadFile = async <Kit, Declaration>(
  file: string,
  { kit, isDeclared, expected, docs, fresh }: DeclaredFiles<Kit, Declaration>,
): Promise<Declared<Declaration> | BrokenFile> => {
  let given: unknown;
  let module: Record<string, unknown>;
  try {
    // Node caches modules by URL. Adding the modification time makes a worker reload a file that was edited.
    const { mtimeMs } = await stat(file);
    const address = `${pathToFileURL(file).href}${fresh ? `?changed=${Math.round(mtimeMs * 1000)}` : ''}`;
    const load = async (): Promise<[Record<string, unknown>, unknown]> => {
      const exports = await import(address);
      return [exports, typeof exports.default === 'function' ? exports.default(kit) : exports.default];
    };
    [module, given] = await (fresh ? loadContained(address, load) : load());
  } catch (error) {
    if (error instanceof ExpectedError) return { file, error: error.message };
    const reason = error instanceof Error ? (error.stack ?? error.message) : String(error);
    return { file, error: `could not be loaded: ${reason}` };
  }

  const otherExports = Object.entries(module).flatMap(([name, value]) =>
    value !== given && isDeclared(value) ? { name, declared: value } : [],
  );
  if (isDeclared(given)) return { declared: given, file, otherExports };
  return { file, error: `expected the default export to be ${expected}, found ${typeof given}; see ${docs}` };
};

/** One line for the terminal: the file and the start of its error, with the first item if that is a list. */
export const formatBrokenFile = ({ file, error }: BrokenFile): string =>
  `${file} was skipped: ${error.replace(/^(.*:)\n\s*/, '$1 ').split('\n')[0]}`;

/** The file and its whole error, without stack frames. */
export const explainBrokenFile = ({ file, error }: BrokenFile): string => {
  const lines = error.split('\n').filter((line) => !/^\s*$|^\s+at /.test(line));
  return `${file} was skipped: ${lines.join('\n  ')}`;
};
