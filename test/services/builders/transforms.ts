import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { commit, ensureTable, inLakeTypes, openSession, writeDataFiles } from '../../../src/lake/lake.ts';
import { runTransforms, type TransformDeps } from '../../../src/transforms/run.ts';
import type { PipelineFixture } from './pipelines.ts';

/** Writes files under a folder, by their relative paths. */
export const writeFiles = async (folder: string, files: Readonly<Record<string, string>>): Promise<void> => {
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), text);
  }
};

/** Writes `files` to a new transforms folder, and returns helpers that run them against the fixture's lake. */
export const openTransforms = async (
  fixture: Pick<PipelineFixture, 'deps'>,
  files: Readonly<Record<string, string>>,
) => {
  const session = await openSession(fixture.deps.lake);
  const folder = join(session.folder, 'transforms');
  const deps: TransformDeps = { ...fixture.deps, session, folder };
  await writeFiles(folder, files);

  return {
    deps,
    folder,
    write: (more: Readonly<Record<string, string>>) => writeFiles(folder, more),
    run: (...names: string[]) => runTransforms(deps, { names, signal: new AbortController().signal }),
    /** Creates a source table, or replaces its rows, with the result of a DuckDB query. */
    put: async (name: string, sql: string): Promise<void> => {
      const { columns, select } = await inLakeTypes(deps, { label: name }, sql);
      const table = await ensureTable(deps.lake, name, { columns, owner: 'load' });
      const written = await writeDataFiles(deps, table, `(${select})`);
      await commit(deps, { fence: 'none' }, [{ table, replace: 'all', with: written }]);
    },
    [Symbol.asyncDispose]: session.close,
  };
};
