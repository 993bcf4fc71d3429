import { isDeepStrictEqual } from 'node:util';
import { type CliContext, withOpened, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { produceOutputFile } from '../../platform/io/output-file.ts';
import { writeCsv, writeParquet } from '../../platform/io/writers/copy-formats.ts';
import type { OutputFile } from '../../platform/io/writers/report-file.ts';
import { runOrigin } from '../../platform/jobs/runs.ts';
import { requireReconciled } from '../../platform/journal/command-check.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { openModelDeps } from '../dependencies.ts';
import { gatherTrainingRows } from '../lifecycle/training-rows.ts';
import { columnsOf } from '../queries.ts';
import { currentSnapshots, queriesOf } from '../training/people.ts';
import { loadTrained } from '../versions/versions.ts';
import { versionOrNewest } from './outputs.ts';

const writerFor = (path: string): ((file: OutputFile) => Promise<number>) => {
  if (/\.parquet$/i.test(path)) {
    return writeParquet;
  }
  if (/\.csv$/i.test(path)) {
    return (file) => writeCsv(file, {});
  }
  throw new ExpectedError(
    `--out: expected a file that ends in .parquet or .csv, found ${JSON.stringify(path)}`,
  );
};

/** Runs `lastro model export`, which writes a version's training rows for other tools. */
export const exportCommand = async (
  context: CliContext,
  name: string,
  named: string | undefined,
  { out, json }: { out: string; json?: boolean },
): Promise<void> => {
  const write = writerFor(out);
  await requireReconciled(context, 'models');

  await withOpened(openModelDeps(context), async (deps) => {
    const { signal } = context;
    const { number, areaId } = await versionOrNewest(deps.pool, name, named);
    const trained = await loadTrained(deps.pool, name, number);

    // The version's own snapshots would still have the people who were erased since.
    await deps.refreshSources(queriesOf(trained.declaration));
    const snapshots = await currentSnapshots(deps, trained.declaration);
    const { relation, count } = await gatherTrainingRows(deps, trained, snapshots, signal);
    const columns = [...(await columnsOf(deps.session, relation))].map(([column, type]) => ({
      name: column,
      title: column,
      // Only text is guarded against formulas, so a number keeps its minus sign.
      type: type === 'VARCHAR' ? ('text' as const) : ('integer' as const),
    }));

    const by = runOrigin().startedBy;
    const resource = `${name} ${number}`;
    await recordAudit(deps.pool, {
      at: deps.clock(),
      by,
      areaId,
      action: 'model.export',
      resource,
      detail: { rows: count },
    });
    const { connection } = deps.session;
    await produceOutputFile(out, (path) =>
      write({ connection, rows: relation, columns, expectedRows: count, path, signal, progress: () => {} }),
    );

    const hasChanged = !isDeepStrictEqual(snapshots, trained.moment.snapshots);
    const lines = [
      `wrote ${plainCount(count, 'application')} to ${out}, as version ${number} reads them as of ${trained.moment.asOf}`,
      ...(hasChanged
        ? ['its tables have changed since training, so the file has their corrections and erasures']
        : []),
    ];
    await writeOutput(
      context,
      json,
      { model: name, version: number, file: out, rows: count, hasChanged },
      lines.join('\n'),
    );
  });
};
