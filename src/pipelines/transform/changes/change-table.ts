import {
  autoCompactionProperty,
  type Change,
  createTable,
  type DataFile,
  findTable,
  type Lake,
  rawColumns,
  type TableDefinition,
  writeDataFiles,
} from '../../../lake/lake.ts';
import { type DuckSession, quoteName, quoteText } from '../../../platform/duckdb/session.ts';

/**
 * Returns the name of the table of changes derived from a pipeline's snapshots, such as
 * `mudancas.ibge_localidades`.
 */
export const changesTable = (pipeline: string): string => `mudancas.${pipeline}`;

const definition: TableDefinition = {
  columns: [
    { name: 'execucao_id', type: 'string', required: true, doc: 'Run that derived the change' },
    {
      name: rawColumns.changes.arrivedAt,
      type: 'timestamptz',
      required: true,
      doc: 'When the snapshot was completed',
    },
    { name: 'operacao', type: 'string', required: true, doc: 'insert, update or delete' },
    { name: 'chave', type: 'string', required: true, doc: 'Key columns, as JSON' },
    {
      name: rawColumns.changes.before,
      type: 'string',
      doc: 'Row before the change, as JSON; null for an insert',
    },
    {
      name: rawColumns.changes.after,
      type: 'string',
      doc: 'Row after the change, as JSON; null for a delete',
    },
    { name: 'colunas', type: 'string', doc: 'Columns that an update changed' },
  ],
  partitionBy: [{ column: 'observado_em', transform: 'month' }],
  properties: { [autoCompactionProperty]: 'true' },
};

export type StagedChanges = {
  readonly pipeline: string;
  readonly runId: string;
  readonly files: readonly DataFile[];
};

/**
 * Writes the rows of the DuckDB table `mudancas` (see diffSnapshots) as data files of the changes table. They
 * are not visible until `appendChanges` is committed.
 */
export const stageChanges = async (
  { lake, session }: { lake: Lake; session: DuckSession },
  { pipeline, runId, key, at }: { pipeline: string; runId: string; key: readonly string[]; at: Date },
): Promise<StagedChanges> => {
  const name = changesTable(pipeline);
  const table = (await findTable(lake, name)) ?? (await createTable(lake, name, definition));
  const keyJson = key.map((column) => `${quoteName(column)} := ${quoteName(column)}`).join(', ');
  const files = await writeDataFiles(
    { lake, session },
    table,
    `(SELECT ${quoteText(runId)} AS execucao_id, TIMESTAMPTZ ${quoteText(at.toISOString())} AS observado_em, operacao,
        to_json(struct_pack(${keyJson}))::VARCHAR AS chave, antes, depois, colunas FROM mudancas)`,
    // A first list has a change for each row. Level 1 is faster than the default, and its files are no larger.
    { zstdLevel: 1 },
  );
  return { pipeline, runId, files };
};

/**
 * Appends the files written by `stageChanges` to the changes table. A run's changes are added once, however
 * often the run is repeated.
 */
export const appendChanges = ({ pipeline, runId, files }: StagedChanges): Change => ({
  table: changesTable(pipeline),
  id: `changes:${runId}`,
  append: files,
});
