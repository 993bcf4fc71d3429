import { basename, join, resolve } from 'node:path';
import { type BrokenFile, formatBrokenFile, loadDeclared } from '../../platform/cli/declared-files.ts';
import { ExpectedError } from '../../platform/cli/errors.ts';
import type { Pipeline } from './declaration.ts';
import { pipelineKit } from './define.ts';

export type Listed = { readonly pipeline: Pipeline; readonly file: string; readonly own: boolean };

export type Catalogue = { readonly listed: readonly Listed[]; readonly broken: readonly BrokenFile[] };

const builtIn = join(import.meta.dirname, '../sources');

/**
 * Loads the built-in pipelines of `sources/` and those in the user's folder. A file's default export is a
 * pipeline, or a function that builds one from the helpers passed to it (`kit`). Files that fail to load,
 * export no pipeline or reuse a name are returned as `broken`.
 */
export const loadPipelines = async (folder: string | undefined): Promise<Catalogue> => {
  const found = await load(builtIn, false);
  if (folder !== undefined) found.push(...(await load(resolve(folder), true)));
  const listed: Listed[] = [];
  const broken: BrokenFile[] = [];
  for (const each of found) {
    if ('error' in each) {
      broken.push(each);
      continue;
    }
    const { name } = each.pipeline;
    const other = listed.find(({ pipeline }) => pipeline.name === name);
    if (!other) listed.push(each);
    else
      broken.push({ file: each.file, error: `pipeline ${name} is declared twice: first in ${other.file}` });
  }
  return { listed, broken };
};

const load = (folder: string, own: boolean): Promise<(Listed | BrokenFile)[]> =>
  loadDeclared(folder, {
    setting: 'LASTRO_PIPELINES',
    kit: pipelineKit,
    isDeclared: isPipeline,
    expected: 'the result of definePipeline()',
    docs: 'docs/data/pipelines.md',
    fresh: own,
  }).then((found) =>
    found.map((each) => ('error' in each ? each : { pipeline: each.declared, file: each.file, own })),
  );

const isPipeline = (value: unknown): value is Pipeline =>
  typeof value === 'object' && value !== null && 'checked' in value && value.checked === true;

/** Finds a pipeline by name. @throws ExpectedError if there is none, with the file's error if it is broken */
export const pipelineNamed = ({ listed, broken }: Catalogue, name: string): Pipeline => {
  const found = listed.find(({ pipeline }) => pipeline.name === name);
  if (found) return found.pipeline;
  const own = broken.find(({ file }) => basename(file).replace(/\.[^.]+$/, '') === name);
  if (own) throw new ExpectedError(`${own.file}: ${own.error}`);
  const names = listed.map(({ pipeline }) => pipeline.name).join(', ');
  const skipped = broken.map((each) => `\n${formatBrokenFile(each)}`).join('');
  throw new ExpectedError(`unknown pipeline ${JSON.stringify(name)} (pipelines: ${names})${skipped}`);
};
