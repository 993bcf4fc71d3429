/**
 * Describes the *raw tables*: those that keep a source's records in another form, such as a quarantine or a pipeline's
 * stored responses. Their writers take column names from here, and so do erasure, holds and the quarantine listings.
 */
import { memberSql } from './json-member.ts';

/** The column names of each kind of raw table, keyed by role. Lists only the columns that other modules read. */
export const rawColumns = {
  loadQuarantine: { cells: 'cells', arrivedAt: 'quarantined_at' },
  consolidateQuarantine: { bytes: 'raw', arrivedAt: 'quarantined_at' },
  pipelineQuarantine: { record: 'registro', arrivedAt: 'visto_em' },
  streamQuarantine: { bytes: 'corpo', arrivedAt: 'lido_em' },
  responses: { id: 'captura_id', body: 'corpo', slice: 'fatia', address: 'endereco', arrivedAt: 'obtido_em' },
  events: { key: 'chave', document: 'documento', arrivedAt: 'lido_em' },
  changes: { before: 'antes', after: 'depois', arrivedAt: 'observado_em' },
  history: { arrivedAt: 'valido_desde', endedAt: 'valido_ate' },
  failingRows: { table: 'tabela', row: 'linha', arrivedAt: 'verificado_em' },
  documents: { document: 'document' },
} as const;

export type RawKind = keyof typeof rawColumns;

const { loadQuarantine, consolidateQuarantine, pipelineQuarantine, streamQuarantine } = rawColumns;
const { responses, events, changes, history, failingRows, documents } = rawColumns;

/** The columns that a pipeline adds to each silver row, to say when and from where the row arrived. */
export const silverTrackingColumns: readonly string[] = [
  history.arrivedAt,
  history.endedAt,
  responses.id,
  'posicao',
];

/** The columns that say how an event was delivered. They differ if the same event is sent again. */
export const eventDeliveryColumns: readonly string[] = ['particao', 'posicao', 'publicado_em', 'cabecalhos'];

/** The table in which the quality checks of all pipelines keep the rows that they rejected. */
export const failingRowsTable = 'qualidade.linhas_reprovadas';

/** A column of the original table, to be extracted from raw copies of that table's rows. */
export type SourceField = {
  readonly name: string;
  /** The column's path in the source's records, such as `cliente.cpf`. */
  readonly path: string;
  /** The names of all columns of the original table, in order. */
  readonly among: readonly string[];
};

export type RawLayout = {
  /**
   * `name.replace(pattern, of)` gives the original table's name: `core.clientes` for `core.clientes_quarantine`.
   * Matching by name also recognises tables that earlier releases created. See `SideTable` for `kind`.
   */
  readonly naming?: {
    readonly pattern: RegExp;
    readonly of: string;
    readonly kind: 'history' | 'raw' | 'responses';
  };
  /** A column whose presence distinguishes this kind of table from others with the same name pattern. */
  readonly marker?: string;
  /** The names of the columns that store the raw source record. */
  readonly content: readonly string[];
  /**
   * Returns the SQL expressions that extract a source field from a raw row, as text. Absent if SQL
   * cannot parse the rows.
   */
  readonly fieldSql?: (field: SourceField) => string[];
};

/**
 * Returns SQL that reads a column by position from a load's rejected row, which is a JSON array of cells. Gives null if
 * the row has more cells than the table has columns, because positions are then unreliable.
 */
export const cellSql = ({ name, among }: Pick<SourceField, 'name' | 'among'>): string => {
  const at = among.findIndex((each) => each.toLowerCase() === name.toLowerCase());
  const cell = (position: number): string => memberSql(loadQuarantine.cells, [position]);
  return `CASE WHEN ${cell(among.length)} IS NULL THEN ${cell(at)} END`;
};

/** Returns SQL for an event's key, or for a path in its document such as `documento.titular.cpf`. */
export const eventFieldSql = ({ path }: Pick<SourceField, 'path'>): string[] => {
  const [first, ...rest] = path.split('.');
  if (first === events.document) return [memberSql(first, rest)];
  return first === events.key ? [`${first}::VARCHAR`] : [];
};

const quarantineNaming = { pattern: /^(.+)_quarantine$/, of: '$1', kind: 'raw' } as const;
const bronzeNaming = { pattern: /^bronze\.(.+)$/, of: 'silver.$1', kind: 'responses' } as const;

/** The order matters: `sideTableOf` uses the first pattern that matches a table's name. */
export const rawLayouts: Readonly<Record<RawKind, RawLayout>> = {
  history: { naming: { pattern: /^silver\.(.+)_historico$/, of: 'silver.$1', kind: 'history' }, content: [] },
  pipelineQuarantine: {
    naming: { pattern: /^silver\.(.+)_quarentena$/, of: 'silver.$1', kind: 'raw' },
    marker: pipelineQuarantine.record,
    content: [pipelineQuarantine.record],
    fieldSql: ({ path }) =>
      [[path], path.split('.')].map((parts) => memberSql(pipelineQuarantine.record, parts)),
  },
  streamQuarantine: {
    naming: { pattern: /^bronze\.(.+)_quarentena$/, of: 'bronze.$1', kind: 'raw' },
    marker: streamQuarantine.bytes,
    content: [streamQuarantine.bytes],
  },
  changes: {
    naming: { pattern: /^mudancas\.(.+)$/, of: 'silver.$1', kind: 'raw' },
    marker: changes.before,
    content: [changes.before, changes.after],
    fieldSql: ({ name }) => [changes.before, changes.after].map((side) => memberSql(side, [name])),
  },
  responses: { naming: bronzeNaming, marker: responses.slice, content: [responses.body, responses.slice] },
  events: {
    naming: bronzeNaming,
    marker: events.arrivedAt,
    content: [events.key, events.document],
    fieldSql: eventFieldSql,
  },
  loadQuarantine: {
    naming: quarantineNaming,
    marker: loadQuarantine.cells,
    content: [loadQuarantine.cells],
    fieldSql: (field) => [cellSql(field)],
  },
  consolidateQuarantine: {
    naming: quarantineNaming,
    marker: consolidateQuarantine.bytes,
    content: [consolidateQuarantine.bytes],
  },
  failingRows: { content: [failingRows.row], fieldSql: ({ name }) => [memberSql(failingRows.row, [name])] },
  documents: { content: [documents.document] },
};
