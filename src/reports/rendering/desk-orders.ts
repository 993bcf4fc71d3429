import type { Pool } from 'pg';
import type { Condition } from '../../lake/lake.ts';
import { derivedFields } from '../kinds/outcome.ts';
import type { ClientCondition } from '../kinds/parameters.ts';
import type { OrderConditions } from './conditions.ts';

/** A desk order with the archive's column names. Columns that were not requested are absent. */
export type DeskOrderRow = { readonly ordem_id: string } & Readonly<Record<string, unknown>>;

/**
 * SQL for an order's participants: guarantors, then the people who may sign. They are known only once the
 * order is decided. `n` is a participant's position, which is the same in every per-participant list column.
 */
const participants = `
  SELECT documento, papel, nome, email, telefone, row_number() OVER (ORDER BY ordem, parte, documento) AS n FROM (
    SELECT DISTINCT ON (documento) * FROM (
      SELECT 1 AS ordem, parte, documento, 'garantidor' AS papel, NULL AS nome, NULL AS email, NULL AS telefone
      FROM partes WHERE envelope_id = e.envelope_id AND papel = 'garantidor'
      UNION ALL
      SELECT 2, parte, documento, 'representante', nome, email, telefone
      FROM participantes WHERE envelope_id = e.envelope_id AND habilitado
    ) todos ORDER BY documento, ordem, parte
  ) cada`;

/**
 * SQL that computes each column of the archive table from `e`, an order's row in the desk's database. JSON is
 * returned as text, so that numbers keep all their digits. Times are ISO 8601 in UTC.
 */
const columns: Readonly<Record<string, string>> = {
  ordem_id: 'e.envelope_id',
  area_id: 'e.area_id',
  contrato_id: 'e.contrato_id',
  cliente_requisitante_id: 'e.requisitante_id',
  cliente_participante_id: `(SELECT json_agg(documento ORDER BY n) FROM (${participants}) p)`,
  data_criacao: `to_json(e.data_criacao AT TIME ZONE 'UTC') #>> '{}' || 'Z'`,
  status_ordem: `CASE e.first_failure WHEN 'cancelada' THEN 'cancelada' ELSE e.first_status END`,
  regras_ordem: `(SELECT json_agg(r ORDER BY parte, n)::text FROM partes
    CROSS JOIN LATERAL json_array_elements(entrada::json->'rules') WITH ORDINALITY AS regras (r, n)
    WHERE envelope_id = e.envelope_id AND entrada IS NOT NULL)`,
  metadados_ordem: `(coalesce(e.pedido->'metadata', '{}') || jsonb_build_object('_atributos', jsonb_build_object(
    'plataforma_id', e.plataforma_id, 'meio_assinatura_id', e.meio_assinatura_id, 'poder', e.poder,
    'valor_centavos', e.valor_centavos, 'motivo_falha', e.first_failure)))::text`,
  logs_eventos_ordem: `(SELECT json_agg(json_build_object('tipo_evento', tipo_evento, 'data_evento', data_evento,
      'autor', autor, 'detalhe', detalhe) ORDER BY sequencia)::text
    FROM eventos_envelope WHERE envelope_id = e.envelope_id)`,
  metadados_participante: `(SELECT json_agg(json_build_object('nome', nome, 'email', email, 'telefone', telefone,
      '_atributos', json_build_object('papel', papel)) ORDER BY n)::text FROM (${participants}) p)`,
  ...Object.fromEntries(Object.entries(derivedFields).map(([name, { desk }]) => [name, desk])),
};

type Clause = { readonly sql: (first: number) => string; readonly values: readonly unknown[] };

const conditionClause = (condition: Condition): Clause => {
  const column = condition.column === 'data_criacao' ? 'e.data_criacao' : columns[condition.column];
  if (column === undefined) throw new Error(`unknown order column: ${condition.column}`);
  if (condition.op === 'in') return { sql: (n) => `${column} = ANY ($${n})`, values: [condition.values] };
  if (!('value' in condition)) throw new Error(`unsupported comparison in a report: ${condition.op}`);
  return { sql: (n) => `${column} ${condition.op} $${n}`, values: [condition.value] };
};

const clientClause = ({ part, ids }: ClientCondition): Clause => ({
  sql: (n) => `e.envelope_id IN (
    SELECT envelope_id FROM partes WHERE documento = ANY ($${n}) AND papel = 'garantidor'
    UNION ALL SELECT envelope_id FROM participantes WHERE documento = ANY ($${n}) AND habilitado
    ${part === 'any' ? `UNION ALL SELECT envelope_id FROM envelopes WHERE requisitante_id = ANY ($${n})` : ''})`,
  values: [ids],
});

const pageRows = 5_000;

/**
 * Streams the desk's orders that match the conditions, paginated by id. Each order appears once, as of when
 * its page was read.
 */
export async function* readDeskOrders(
  db: Pool,
  { predicate, clients }: Pick<OrderConditions, 'predicate' | 'clients'>,
  { fields, signal }: { fields: readonly string[]; signal: AbortSignal },
): AsyncGenerator<DeskOrderRow> {
  const clauses = [...predicate.map(conditionClause), ...clients.map(clientClause)];
  const where = clauses.map(({ sql }, at) => ` AND ${sql(at + 2)}`).join('');
  const members = Object.entries(columns)
    .filter(([name]) => fields.includes(name) || needed.includes(name))
    .map(([name, sql]) => `'${name}', ${sql}`);
  let after = '';
  for (;;) {
    signal.throwIfAborted();
    const { rows } = await db.query<{ pedido: DeskOrderRow }>(
      `SELECT json_build_object(${members.join(', ')}) AS pedido FROM order_states e
       WHERE e.envelope_id > $1${where} ORDER BY e.envelope_id LIMIT ${pageRows}`,
      [after, ...clauses.flatMap(({ values }) => values)],
    );
    for (const { pedido } of rows) yield pedido;
    const last = rows.at(-1);
    if (!last || rows.length < pageRows) return;
    after = last.pedido.ordem_id;
  }
}

/** Columns that are always read, because DuckDB applies the report's filters to them again. */
const needed = [
  'ordem_id',
  'area_id',
  'contrato_id',
  'cliente_requisitante_id',
  'cliente_participante_id',
  'data_criacao',
  'status_ordem',
];
