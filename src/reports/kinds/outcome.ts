import { signedAtAttribute, updateTimeSql } from '../../archive/archive.ts';
import type { OrderOutcome } from '../../orders/orders.ts';
import { quoteText } from '../../platform/duckdb/session.ts';
import type { KindColumn } from './kind.ts';
import { statusWords } from './words.ts';

type DerivedField = {
  /** The field's DuckDB type. */
  readonly type: string;
  /**
   * DuckDB expression for the field over an order from DynamoDB, and the archive columns that it reads (`needs`).
   * If absent, the field is null for such orders.
   */
  readonly archive?: { readonly sql: string; readonly needs: string | readonly string[] };
};

const statusInWords = `CASE status_ordem ${Object.entries(statusWords)
  .map(([status, words]) => `WHEN '${status}' THEN '${words}'`)
  .join(' ')} ELSE status_ordem END`;

const storedStatus = { sql: 'status_ordem', needs: 'status_ordem' };

/** An attribute that has no column of its own. */
const attribute = (name: string) => ({
  sql: `try(json_extract_string(metadados_ordem, '$._atributos.${name}'))`,
  needs: 'metadados_ordem',
});

/** Each participant's name, or else id, and whether they signed. That is null if the table's mapping does not say. */
const people = `list_transform(
  try(json_transform(metadados_participante, '[{"nome":"VARCHAR","_atributos":{"nome":"VARCHAR","assinou":"BOOLEAN"}}]')),
  lambda p, n: {nome: coalesce(p._atributos.nome, p.nome, cliente_participante_id[n]), assinou: p._atributos.assinou})`;

const namesWhere = (condition: string): string =>
  `list_sort(list_transform(list_filter(${people}, lambda q: ${condition}), lambda q: q.nome))`;

const fromSignatures = (sql: string) => ({
  sql: `CASE WHEN len(${namesWhere('q.assinou IS NOT NULL')}) > 0 THEN ${sql} END`,
  needs: ['metadados_participante', 'cliente_participante_id', 'status_ordem'],
});

const signatureTimes = `try(json_extract_string(metadados_participante, '$[*]._atributos.${signedAtAttribute}'))`;

/** The statuses in which an order from DynamoDB awaits signatures. */
export const awaitedStatuses = ['em_assinatura', 'pendente'];

const isAwaited = `status_ordem IN (${awaitedStatuses.map(quoteText).join(', ')})`;

/**
 * Fields that describe an order's outcome, for which the archive's data model has no columns. Report kinds may use
 * them like the archive's own columns.
 */
export const derivedFields: Readonly<Record<string, DerivedField>> = {
  status_comum: { type: 'VARCHAR', archive: storedStatus },
  situacao_assinatura: { type: 'VARCHAR' },
  estado: { type: 'VARCHAR' },
  is_handed_over: { type: 'BOOLEAN' },
  contradita_em: { type: 'TIMESTAMPTZ' },
  causa_encerramento: { type: 'VARCHAR' },
  resultado: { type: 'VARCHAR', archive: storedStatus },
  motivo: { type: 'VARCHAR', archive: attribute('motivo_encerramento') },
  garantidor_sem_quorum: { type: 'VARCHAR' },
  valor_centavos: {
    type: 'BIGINT',
    archive: {
      sql: `try(CAST(nullif(regexp_extract(coalesce(json_extract_string(metadados_ordem, '$._atributos.valor_centavos'), json_extract_string(metadados_ordem, '$.valor_centavos')), '^[0-9]{1,18}$'), '') AS BIGINT))`,
      needs: 'metadados_ordem',
    },
  },
  signatarios: {
    type: 'VARCHAR[]',
    archive: fromSignatures(
      `CASE WHEN ${isAwaited} THEN ${namesWhere('true')} WHEN status_ordem = 'concluida' THEN ${namesWhere('q.assinou')} ELSE [] END`,
    ),
  },
  assinaram: { type: 'VARCHAR[]', archive: fromSignatures(namesWhere('q.assinou')) },
  empresa: { type: 'VARCHAR', archive: attribute('nome_requisitante') },
  ato: { type: 'VARCHAR', archive: attribute('ato') },
  situacao: { type: 'VARCHAR', archive: { sql: statusInWords, needs: 'status_ordem' } },
  assinaturas: {
    type: 'VARCHAR',
    // An erased participant's entry no longer says whether they signed, so the count is unknown.
    archive: fromSignatures(
      `CASE WHEN len(${namesWhere('q.assinou IS NULL')}) = 0 THEN len(${namesWhere('q.assinou')}) || ' de ' || len(cliente_participante_id) END`,
    ),
  },
  falta_assinar: {
    type: 'VARCHAR',
    archive: fromSignatures(
      `CASE WHEN ${isAwaited} THEN nullif(array_to_string(${namesWhere('NOT q.assinou')}, ', '), '') END`,
    ),
  },
  dia_assinatura: {
    type: 'VARCHAR',
    // The last signature is known only if every signer has a time, and no participant was erased.
    archive: fromSignatures(
      `CASE WHEN status_ordem = 'concluida' AND len(${namesWhere('q.assinou IS NULL')}) = 0
          AND len(${signatureTimes}) = len(${namesWhere('q.assinou')})
        THEN strftime(CAST(list_max(${signatureTimes}) AS TIMESTAMPTZ) AT TIME ZONE 'America/Sao_Paulo', '%d/%m/%Y') END`,
    ),
  },
  atualizada_em: { type: 'TIMESTAMPTZ', archive: { sql: updateTimeSql, needs: 'metadados_ordem' } },
  /** True if the order replaces a desk order that the request selects; see rendering/handed-over.ts. */
  is_selected_at_desk: { type: 'BOOLEAN' },
} satisfies Record<keyof OrderOutcome | 'atualizada_em' | 'is_selected_at_desk', DerivedField>;

/** The fields that the `status` filter is compared with. An order matches if any of them has that value. */
export const statusFields = ['status_ordem', 'status_comum', 'resultado', 'estado'];

/**
 * SQL select list that computes an archived order's outcome fields, such as its result, from the archive's
 * columns. Those that are not `needed` are null, which saves DuckDB from planning them.
 */
export const derivedFromArchive = (needed: readonly string[]): string =>
  Object.entries(derivedFields)
    .map(([name, { type, archive }]) => {
      const sql = archive && needed.includes(name) ? archive.sql : 'NULL';
      return `CAST(${sql} AS ${type}) AS ${name}`;
    })
    .join(', ');

/** The order's signing state. PDFs omit this column and show its value in the status column. */
export const signingState: KindColumn = {
  name: 'situacao_assinatura',
  title: 'Assinatura',
  type: 'text',
  sql: 'o.situacao_assinatura',
  isKey: true,
  onPaper: null,
};

/**
 * The signing state, also of an order from DynamoDB whose mapping says who signed. That takes the participants'
 * metadata, which is too much to read for a report of a whole area.
 */
export const anySigningState: KindColumn = {
  ...signingState,
  sql: `CASE WHEN o.estado IS NOT NULL THEN o.situacao_assinatura WHEN o.assinaram IS NULL THEN NULL
    WHEN o.${isAwaited} THEN 'aguardando_assinaturas'
    ELSE CASE o.status_ordem WHEN 'concluida' THEN 'assinada' WHEN 'cancelada' THEN 'retirada'
      WHEN 'expirada' THEN 'expirada' WHEN 'recusada' THEN 'recusada' END END`,
};

export const amount: KindColumn = {
  name: 'valor_centavos',
  title: 'Valor',
  type: 'integer',
  sql: 'o.valor_centavos',
};

/** The order's outcome. PDFs omit this column and show its value in the status column. */
export const outcome: KindColumn = {
  ...signingState,
  name: 'resultado',
  title: 'Resultado',
  sql: 'o.resultado',
};

/** A row names the requester, so a PDF says which guarantor the reason concerns. Programs get the fixed text. */
export const reason: KindColumn = {
  name: 'motivo',
  title: 'Motivo',
  type: 'text',
  sql: 'o.motivo',
  onPaper: `coalesce(o.garantidor_sem_quorum || ': ' || o.motivo, o.motivo)`,
};

/**
 * The people who signed or, while the order may be signed, who are asked to. Null for an order from DynamoDB
 * whose mapping does not say who signed. PDFs show `signedBy` instead.
 */
export const signers: KindColumn = {
  name: 'signatarios',
  title: 'Assinaram ou devem assinar',
  type: 'list',
  sql: 'o.signatarios',
  ids: 'participant',
  onPaper: null,
};

/** The people who have signed, in any state. Null for an order from DynamoDB whose mapping does not say. */
export const signedBy: KindColumn = {
  name: 'assinaram',
  title: 'Assinaram',
  type: 'list',
  sql: 'o.assinaram',
  ids: 'participant',
};

/** The order's state, contradiction and cause of ending, as the API names them. PDFs have the status column instead. */
export const stateColumns: readonly KindColumn[] = [
  { name: 'estado', title: 'Estado', type: 'text', sql: 'o.estado', onPaper: null },
  { name: 'contradita_em', title: 'Contradita em', type: 'timestamp', sql: 'o.contradita_em', onPaper: null },
  {
    name: 'causa_encerramento',
    title: 'Causa do encerramento',
    type: 'text',
    sql: 'o.causa_encerramento',
    onPaper: null,
  },
];
