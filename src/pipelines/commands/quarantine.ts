import { findTable, quarantineKinds, refreshReaders, selectQuarantined } from '../../lake/lake.ts';
import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import type { RowObject } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Pipeline } from '../definition/declaration.ts';
import { findCapture } from '../extract/capture-sets.ts';
import { pipelineTables } from '../pipeline-tables.ts';
import { pipelineNamed } from '../registry.ts';
import { runPipeline } from '../run.ts';
import { withSession } from '../session.ts';
import { countQuarantine } from '../transform/4-commit/quarantine.ts';
import { bodiesOf, responseOf } from '../transform/bodies.ts';
import type { PipelineDeps } from '../types.ts';
import { print, showRun, withDeps } from './run.ts';

export type QuarantineFilter = { reason?: string; column?: string; all?: boolean; limit?: number };

/** Lists quarantine entries, oldest first. Replayed entries are included only with `all`. */
const listQuarantine = (
  deps: PipelineDeps,
  pipeline: Pipeline,
  { all, limit = 100, ...filter }: QuarantineFilter & { id?: string },
): Promise<RowObject[]> =>
  withSession(deps, async (session) => {
    const table = `silver.${pipeline.name}`;
    const stored = await findTable(deps.lake, `${table}_quarentena`);
    if (!stored) return [];

    return selectQuarantined<RowObject>(
      { ...deps, session },
      { kind: quarantineKinds.pipeline, table, stored },
      {
        columns: 'stored.*, replayed',
        filter,
        includesReplayed: all,
        rest: `ORDER BY e."quarantinedAt", e.id LIMIT ${limit}`,
      },
    );
  });

/** `lastro pipeline quarantine NAME` */
export const quarantineCommand = (
  context: CliContext,
  name: string,
  options: QuarantineFilter & { json?: boolean },
): Promise<void> =>
  withDeps(context, async (deps) => {
    const rows = await listQuarantine(deps, pipelineNamed(deps.catalogue, name), options);
    const line = (row: RowObject): string =>
      `${row['id']}  ${String(row['alcance']).padEnd(5)}  ${row['coluna'] ?? '-'}: ${row['motivo']}, ${row['detalhe']}\n    ${row['registro']}\n    response ${row['captura_id']}, record ${row['posicao']}`;
    const text = rows.map(line).join('\n') || 'The quarantine is empty.';
    await writeOutput(context, options.json, rows, text);
  });

/**
 * `lastro pipeline quarantine NAME --show ID`: prints the entry with the bronze response that contained it.
 */
export const showQuarantinedCommand = (context: CliContext, name: string, id: string): Promise<void> =>
  withDeps(context, async (deps) => {
    const pipeline = pipelineNamed(deps.catalogue, name);
    const [row] = await listQuarantine(deps, pipeline, { id, all: true });
    if (!row) throw new ExpectedError(`entry ${id} not found in the quarantine of ${name}`, 1);
    // A stream's quarantine entry already contains the whole event, so there is no bronze response to add.
    if (pipeline.source.kind === 'stream') return print(context, JSON.stringify(row));
    const found = await findCapture(deps.pool, String(row['captura_id']));
    if (!found) throw new ExpectedError(`response ${row['captura_id']} is not in the bronze index`, 1);
    await withSession(deps, async (session) => {
      const capture = await responseOf({ ...deps, session }, pipeline, found);
      for await (const { body: bytes } of bodiesOf({ ...deps, session }, pipeline, [found]))
        await print(context, JSON.stringify({ ...row, capture, body: Buffer.from(bytes).toString('utf8') }));
    });
  });

/** `lastro quarantine replay --table silver.NAME`. Returns how many entries remain in quarantine. */
export const replayTableCommand = (
  context: CliContext,
  table: string,
  options: { json?: boolean },
): Promise<number> => replayCommand(context, table.slice('silver.'.length), options);

/** `lastro pipeline quarantine NAME --replay`. Returns how many entries remain in quarantine. */
export const replayCommand = (
  context: CliContext,
  name: string,
  { json }: { json?: boolean },
): Promise<number> =>
  withDeps(context, async (deps) => {
    const pipeline = pipelineNamed(deps.catalogue, name);
    const before = await countQuarantine(deps, pipeline);
    // Rebuild silver from bronze with the corrected contract, so that every row that is now valid appears
    // once.
    const result = await runPipeline(deps, pipeline, { rebuild: true, windows: [], signal: context.signal });
    const after = await countQuarantine(deps, pipeline);
    const replayed = Math.max(0, before - after);
    const text = `${replayed} replayed, ${after} left in quarantine\n${showRun(result)}`;
    const stale = await refreshReaders(context, deps, pipelineTables(name));
    await writeOutput(
      context,
      json,
      { pipeline: name, replayed, left: after, run: result, ...stale.fields },
      text + stale.text,
    );
    return after;
  });
