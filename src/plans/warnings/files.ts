/** Finds the files and exports among the definitions that nothing loads. */
import { readdir, readFile } from 'node:fs/promises';
import { basename, join, resolve, sep } from 'node:path';
import { isDefinitionScript } from '../../platform/cli/declared-files.ts';
import type { DefinitionWarning } from '../../platform/cli/definition-warnings.ts';
import type { WarningSource } from './context.ts';
import { exportNotLoadedNotice, fileBesideTransformsNotice, fileNotLoadedNotice } from './notices.ts';

export const notLoadedText =
  'files in subfolders are not loaded; move it up, or start the name of its folder with a dot to retire it';

/** Returns the paths of a folder's files, except hidden ones and packages. An unreadable folder is reported by its runs. */
export const visibleFiles = async (folder: string, prefix = ''): Promise<string[]> => {
  const entries = await readdir(join(folder, prefix), { withFileTypes: true }).catch(() => []);
  const paths: string[] = [];

  for (const entry of entries.filter(({ name }) => !name.startsWith('.') && name !== 'node_modules')) {
    const path = prefix + entry.name;
    paths.push(...(entry.isDirectory() ? await visibleFiles(folder, `${path}/`) : [path]));
  }
  return paths.sort();
};

/** The extensions of files that somebody may have meant as a definition, although Lastro cannot load them. */
const otherLanguages = /\.(ya?ml|toml|py|sql|[cm]?[jt]sx?(\.txt)?)$/i;

/** A helper module or a data file has an effect if a script names it. */
const scriptFolderWarnings = async (folder: string): Promise<DefinitionWarning[]> => {
  const paths = await visibleFiles(folder);
  const scripts = paths.filter(isDefinitionScript);
  const candidates = paths.filter((path) =>
    isDefinitionScript(path)
      ? path.includes('/')
      : otherLanguages.test(path) && !/\.(test|d)\.[mc]?ts$/.test(path),
  );
  if (candidates.length === 0) {
    return [];
  }

  const texts = new Map<string, string>();
  for (const path of scripts) {
    texts.set(path, await readFile(join(folder, path), 'utf8'));
  }

  return candidates.flatMap((path) => {
    const text = texts.get(path);
    const isNamed = texts.entries().some(([other, code]) => other !== path && code.includes(basename(path)));
    if (isNamed || (text !== undefined && !/\bexport\s+default\b/.test(text))) {
      return [];
    }

    const advice =
      'only .ts, .mts, .js and .mjs files are loaded; write it as one, or move it out of this folder';
    return {
      file: join(folder, path),
      notice: fileNotLoadedNotice({ reason: text === undefined ? advice : notLoadedText }),
    };
  });
};

export const ignoredScripts: WarningSource = async ({ config }) => {
  const folders = [config.LASTRO_PIPELINES, config.LASTRO_MODELS, config.LASTRO_PARTNERS];
  const found = await Array.fromAsync(folders, (folder) =>
    folder ? scriptFolderWarnings(resolve(folder)) : [],
  );
  return found.flat();
};

/** A file yields one pipeline, its default export. */
export const ignoredExports: WarningSource = ({ pipelines: { listed } }) =>
  listed.flatMap(({ file, otherExports = [] }) =>
    otherExports
      .filter(({ declared }) => !listed.some(({ pipeline }) => pipeline.name === declared.name))
      .map(({ name }) => ({
        file,
        notice: exportNotLoadedNotice({ name }),
      })),
  );

export const ignoredBesideTransforms: WarningSource = async ({ config: { LASTRO_TRANSFORMS: folder } }) => {
  const paths = folder === undefined ? [] : await visibleFiles(folder);
  return paths
    .filter((path) => otherLanguages.test(path) && !/\.sql$/i.test(path))
    .map((path) => ({
      file: join(folder ?? '', path.replaceAll('/', sep)),
      notice: fileBesideTransformsNotice(),
    }));
};
