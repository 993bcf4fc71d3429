import type { QuarantineKind } from '../../platform/cli/quarantine-kind.ts';

/** The pipeline that writes a silver table. */
export const pipelineOfTable = (table: string): string => table.slice('silver.'.length);

/** Rows and values that violated a contract or a check. The columns are in `transform/silver-tables.ts`. */
export const pipelineQuarantine: QuarantineKind = {
  name: 'pipeline',
  tablePattern: /^(silver\..+)_quarentena$/,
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
      [pipelineOfTable(table)],
    );
    return rows.map(({ id }) => id);
  },
};

/** Events that could not be decoded. The columns are in `streams/event-tables.ts`. */
export const streamQuarantine: QuarantineKind = {
  name: 'stream',
  tablePattern: /^(bronze\..+)_quarentena$/,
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
