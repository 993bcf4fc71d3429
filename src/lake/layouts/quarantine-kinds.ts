import type { Db } from '../../platform/postgres/pool.ts';
import type { RawKind } from './layouts.ts';

/**
 * How Lastro reads the quarantine tables of one feature (consolidation, pipelines, streams or
 * loads). Each feature's tables have different columns.
 */
export type QuarantineKind = {
  readonly name: 'consolidate' | 'pipeline' | 'stream' | 'load';
  readonly layout: RawKind;
  /**
   * Columns that a table must have to count as this kind of quarantine table, since other tables may match
   * the name pattern.
   */
  readonly requiredColumns: readonly string[];
  /** A DuckDB expression for each field of an entry. `content` is a BLOB. `runId`, `column` and `faultAt` are absent if they are not recorded. */
  readonly fields: Readonly<
    Record<'id' | 'reason' | 'message' | 'key' | 'position' | 'quarantinedAt' | 'content', string>
  > & { readonly runId?: string; readonly column?: string; readonly faultAt?: string };
  /** Entries that were replayed. Their rows stay in the table, but they are no longer quarantined. */
  readonly replayedIds?: (db: Db, table: string) => Promise<string[]>;
};

const consolidateQuarantine: QuarantineKind = {
  name: 'consolidate',
  layout: 'consolidateQuarantine',
  requiredColumns: ['object_key', 'fault_at', 'raw'],
  fields: {
    id: 'id',
    reason: 'reason',
    message: `'at byte ' || fault_at`,
    key: 'object_key',
    position: 'position',
    faultAt: 'fault_at',
    runId: 'run_id',
    quarantinedAt: 'quarantined_at',
    content: 'raw',
  },
  replayedIds: async (db, table) => {
    const { rows } = await db.query<{ id: string }>(
      'SELECT quarantine_id AS id FROM consolidate_replays WHERE table_name = $1',
      [table],
    );
    return rows.map(({ id }) => id);
  },
};

const pipelineQuarantine: QuarantineKind = {
  name: 'pipeline',
  layout: 'pipelineQuarantine',
  requiredColumns: ['alcance', 'registro', 'visto_em'],
  fields: {
    id: 'id',
    reason: 'motivo',
    message: `concat_ws(': ', coluna, detalhe)`,
    column: 'coluna',
    key: 'captura_id',
    position: 'posicao',
    quarantinedAt: 'visto_em',
    content: 'encode(registro)',
  },
  replayedIds: async (db, table) => {
    const { rows } = await db.query<{ id: string }>(
      'SELECT quarantine_id AS id FROM pipeline_replays WHERE pipeline = $1',
      [table.slice('silver.'.length)],
    );
    return rows.map(({ id }) => id);
  },
};

const streamQuarantine: QuarantineKind = {
  name: 'stream',
  layout: 'streamQuarantine',
  requiredColumns: ['particao', 'corpo', 'motivo'],
  fields: {
    id: `'q_' || left(sha256(concat_ws('|', particao, posicao, epoch_us(publicado_em))), 24)`,
    reason: 'motivo',
    message: `''`,
    key: 'particao',
    position: 'posicao',
    quarantinedAt: 'lido_em',
    content: 'corpo',
  },
};

const loadQuarantine: QuarantineKind = {
  name: 'load',
  layout: 'loadQuarantine',
  requiredColumns: ['line', 'cells', 'quarantined_at'],
  fields: {
    id: `'q_' || left(sha256(concat_ws('|', run_id, source, line, cells)), 24)`,
    reason: 'reason',
    message: 'message',
    column: `regexp_extract(message, '^(?:the key )?column "([^"]*)"', 1)`,
    key: 'source',
    position: 'line',
    runId: 'run_id',
    quarantinedAt: 'quarantined_at',
    content: 'encode(cells)',
  },
};

export const quarantineKinds = {
  consolidate: consolidateQuarantine,
  pipeline: pipelineQuarantine,
  stream: streamQuarantine,
  load: loadQuarantine,
};
