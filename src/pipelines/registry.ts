import { basename, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  type BrokenFile,
  type Declared,
  formatBrokenFile,
  loadDeclared,
  loadOtherFiles,
} from '../platform/cli/declared-files.ts';
import { registeredFiles } from '../platform/cli/registered-files.ts';
import { ExpectedError } from '../platform/errors.ts';
import { withoutDrafts } from '../platform/jobs/runs.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { pipelineKit } from './define.ts';
import type { Pipeline } from './definition/declaration.ts';
import { pipelineKind } from './runs.ts';

export type Listed = {
  readonly pipeline: Pipeline;
  readonly file: string;
  readonly own: boolean;
  /** True if the file was found only because `pipeline new` registered it. */
  readonly isRegistered?: boolean;
  readonly otherExports?: Declared<Pipeline>['otherExports'];
};

/** Where the user's pipeline files are: in `folder`, and registered in `home`. */
export type PipelineFiles = { readonly folder: string | undefined; readonly home?: string };

export type Catalogue = { readonly listed: readonly Listed[]; readonly broken: readonly BrokenFile[] };

const builtIn = fileURLToPath(new URL('./sources', import.meta.url));

/**
 * Loads the built-in pipelines of `sources/` and the user's own files. A file's default export is a
 * pipeline, or a function that builds one from the helpers passed to it (`kit`). Files that fail to load,
 * export no pipeline or reuse a name are returned as `broken`.
 */
export const loadPipelines = async (folder: string | undefined, home?: string): Promise<Catalogue> => {
  const found = await load(folder, home);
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

/** The pipelines that workers run and watch. A registered file is a draft until its first successful run. */
export const scheduledPipelines = async ({
  db,
  folder,
  home,
}: PipelineFiles & { readonly db: Db }): Promise<Catalogue> => {
  const { listed, broken } = await loadPipelines(folder, home);
  return { listed: await withoutDrafts(db, pipelineKind, listed, ({ pipeline }) => pipeline.name), broken };
};

const load = async (
  folder: string | undefined,
  home: string | undefined,
): Promise<(Listed | BrokenFile)[]> => {
  const about = {
    setting: 'LASTRO_PIPELINES',
    kit: pipelineKit,
    isDeclared: isPipeline,
    expected: 'the result of definePipeline()',
    docs: 'docs/data/pipelines.md',
    fresh: true,
  };
  const shipped = await loadDeclared(builtIn, { ...about, fresh: false });
  const configured = folder === undefined ? [] : await loadDeclared(resolve(folder), about);
  const registered =
    home === undefined
      ? []
      : await loadOtherFiles(await registeredFiles(home, 'pipelines'), configured, about);

  return [...shipped, ...configured, ...registered].map((each) =>
    'error' in each
      ? each
      : {
          pipeline: each.declared,
          file: each.file,
          own: !shipped.includes(each),
          isRegistered: registered.includes(each),
          otherExports: each.otherExports,
        },
  );
};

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
  throw new ExpectedError(
    `unknown pipeline ${JSON.stringify(name)} (pipelines: ${names}); for a file that you wrote, set LASTRO_PIPELINES to its folder${skipped}`,
  );
};
