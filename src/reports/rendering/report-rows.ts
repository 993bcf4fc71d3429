import { confineToFiles, readFailure } from '../../lake/lake.ts';
import { interruptOn } from '../../platform/duckdb/interrupt.ts';
import { openDuckDb } from '../../platform/duckdb/session.ts';
import type { ProduceDeps, ReportRows, RowsRequest } from '../contract.ts';
import { isOfDeskOnly } from '../kinds/list-filter.ts';
import { makeRows, neededFields } from './query.ts';
import { openOrderSource } from './source.ts';

/**
 * Runs `use` in a DuckDB session whose view `report_rows` has the rows that the viewer may see, already masked.
 * @throws the signal's reason; errors of the lake or the operational store
 */
export const withReportRows = async <Result>(
  deps: ProduceDeps,
  { kind, outputPath, ...input }: RowsRequest,
  use: (rows: ReportRows) => Promise<Result>,
): Promise<Result> => {
  const { request, viewer, signal } = input;
  signal.throwIfAborted();

  const session = await openDuckDb(deps.limits);
  const { connection } = session;
  const stop = interruptOn(signal, connection);

  using held = new DisposableStack();
  try {
    const source = await openOrderSource(
      { ...deps, session, held },
      { ...input, kind, fields: neededFields(kind, request) },
    );

    await connection.run('SET enable_progress_bar = true; SET enable_progress_bar_print = false');
    await confineToFiles(connection, outputPath ? [...source.files, outputPath] : source.files);
    signal.throwIfAborted();
    const rows = await makeRows(connection, { ...source, kind, request, viewer });

    // If the DynamoDB table was not read, orders may be missing, unless the report asked for one order and found it.
    const mayOmit =
      !isOfDeskOnly(request) && (request.parameters.orderId === undefined || rows.expectedRows === 0);
    const omits = mayOmit && (await deps.hasUnreadTable?.());
    const coverage = { ...source.coverage, ...(omits && { omitted: ['operational'] as const }) };

    return await use({ ...rows, connection, coverage, snapshotId: source.snapshotId });
  } catch (error) {
    signal.throwIfAborted();
    throw readFailure(error);
  } finally {
    stop();
    // This query waits for any abandoned statement to finish, because closing DuckDB during one can crash the
    // process.
    await connection.run('SELECT 1').catch(() => {});
    await session.close();
  }
};
