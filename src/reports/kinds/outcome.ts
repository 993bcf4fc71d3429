import type { KindColumn } from './kind.ts';

// Fields that describe an order's outcome. They are derived, because the archive's data model has no columns
// for them.

const reasons = {
  no_representatives: 'Empresa sem representantes para o ato',
  all_reserved: 'Todos os representantes têm impedimento',
  no_channel_access: 'Representantes sem acesso à conta',
  no_grouping: 'Nenhuma combinação completa o quórum',
  forbidden: 'Ato vedado pela empresa',
  no_rule: 'Nenhuma regra cobre o ato e o valor',
  signers_not_enough: 'Os signatários indicados não bastam',
  person_unknown: 'Pessoa não cadastrada',
  person_deceased: 'Pessoa falecida',
  person_incapable: 'A pessoa não pode assinar por si',
  undetermined: 'Não foi possível decidir no prazo',
  abandoned: 'O rascunho passou do prazo',
  cancelada: 'Cancelada pela área',
  deadline: 'O prazo para assinar terminou',
  quorum_lost: 'Decidida de novo, já não tinha quórum',
  requested: 'Retirada pela área',
  not_signed: 'Retirada pela área',
};

type DerivedField = {
  /** The field's DuckDB type. */
  readonly type: string;
  /** PostgreSQL expression for the field, over the order's row `e` in the view `order_states`. */
  readonly desk: string;
  /**
   * DuckDB expression for the field over an archived order, and the archive column that it reads (`needs`).
   * If absent, the field is null for archived orders.
   */
  readonly archive?: { readonly sql: string; readonly needs: string };
};

/**
 * Order fields that are computed rather than stored, such as the signing state. Report kinds may use them
 * like the archive's own columns.
 */
export const derivedFields: Readonly<Record<string, DerivedField>> = {
  situacao_assinatura: { type: 'VARCHAR', desk: 'e.situacao_assinatura' },
  estado: { type: 'VARCHAR', desk: 'e.state' },
  contradita_em: { type: 'TIMESTAMPTZ', desk: 'e.contradicted_at' },
  causa_encerramento: { type: 'VARCHAR', desk: 'e.end_cause' },
  resultado: {
    type: 'VARCHAR',
    desk: `coalesce(e.situacao_assinatura, CASE WHEN e.first_failure IS NULL THEN e.first_status
      ELSE CASE e.first_failure WHEN 'cancelada' THEN 'cancelada' WHEN 'undetermined' THEN 'prazo_encerrado'
        WHEN 'abandoned' THEN 'abandonada' ELSE 'sem_quorum' END END)`,
    archive: { sql: 'status_ordem', needs: 'status_ordem' },
  },
  motivo: {
    type: 'VARCHAR',
    // The reason that a bank department (area) gave for withdrawing an order is internal, so a fixed text is
    // shown.
    desk: `CASE e.end_cause ${Object.entries(reasons)
      .map(([key, text]) => `WHEN '${key}' THEN '${text}'`)
      .join(' ')} END`,
  },
  valor_centavos: {
    type: 'BIGINT',
    desk: 'e.valor_centavos',
    archive: {
      sql: `try(CAST(nullif(regexp_extract(json_extract_string(metadados_ordem, '$.valor_centavos'), '^[0-9]{1,18}$'), '') AS BIGINT))`,
      needs: 'metadados_ordem',
    },
  },
  signatarios: {
    type: 'VARCHAR[]',
    desk: `ARRAY(SELECT coalesce(nome, documento) FROM (
        SELECT nome, documento FROM assinaturas a
        WHERE a.envelope_id = e.envelope_id AND a.motivo_recusa IS NULL AND e.is_signed
        UNION SELECT nome, documento FROM participantes p
        WHERE p.envelope_id = e.envelope_id AND p.signatario AND e.state = 'awaiting_signatures'
      ) s ORDER BY 1)`,
  },
};

/**
 * SQL select list that computes an archived order's outcome fields, such as its result, from the archive's
 * columns.
 */
export const derivedFromArchive = Object.entries(derivedFields)
  .map(([name, { type, archive }]) => `CAST(${archive?.sql ?? 'NULL'} AS ${type}) AS ${name}`)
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

export const reason: KindColumn = { name: 'motivo', title: 'Motivo', type: 'text', sql: 'o.motivo' };

/**
 * The people who signed or, while the order may be signed, who are asked to. Null for archived orders,
 * which record only participants.
 */
export const signers: KindColumn = {
  name: 'signatarios',
  title: 'Signatários',
  type: 'list',
  sql: 'o.signatarios',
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
