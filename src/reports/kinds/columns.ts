import type { KindColumn } from './kind.ts';
import { signingState, stateColumns } from './outcome.ts';

// Columns that report kinds share, so that the same data has the same name and format in every report.

/** Defines a report column that is read directly from the order's row. */
const ofOrder = (
  name: string,
  title: string,
  type: KindColumn['type'] = 'text',
  more: Pick<KindColumn, 'isKey' | 'ids' | 'onPaper'> = {},
): KindColumn => ({ name, title, type, sql: `o.${name}`, ...more });

/**
 * Returns SQL for a participant's name from the order's metadata, falling back to `id`. `place` is SQL for
 * the participant's 1-based position.
 */
const nameOr = (id: string, place: string): string => {
  const nameAt = (path: string): string => {
    const name = `o.metadados_participante, '$[' || (${place} - 1) || '].${path}'`;
    return `CASE json_type(${name}) WHEN 'VARCHAR' THEN json_extract_string(${name}) END`;
  };
  return `coalesce(${nameAt('nome')}, ${nameAt('_atributos.nome')}, ${id})`;
};

/** Returns SQL for a CPF or CNPJ with its punctuation. Any other id is unchanged. */
export const punctuatedSql = (id: string): string => `regexp_replace(regexp_replace(${id},
  '^([0-9A-Z]{2})([0-9A-Z]{3})([0-9A-Z]{3})([0-9A-Z]{4})([0-9]{2})$', '\\1.\\2.\\3/\\4-\\5'),
  '^([0-9]{3})([0-9]{3})([0-9]{3})([0-9]{2})$', '\\1.\\2.\\3-\\4')`;

export const orderId = ofOrder('ordem_id', 'Ordem');
export const area = ofOrder('area_id', 'Área', 'text', { isKey: true });
export const contract = ofOrder('contrato_id', 'Contrato');
export const company = ofOrder('empresa', 'Empresa');
export const requester = ofOrder('cliente_requisitante_id', 'Requisitante', 'text', { ids: 'requester' });

/** The punctuation also keeps a spreadsheet from reading it as a number. */
export const requesterDocument: KindColumn = {
  ...requester,
  name: 'documento',
  title: 'CNPJ ou CPF',
  sql: punctuatedSql(requester.sql),
};
export const participantNames: KindColumn = {
  name: 'participantes',
  title: 'Participantes',
  type: 'list',
  sql: `list_transform(o.cliente_participante_id, lambda p, i: ${nameOr('p', 'i')})`,
  ids: 'participant',
};
export const participants = ofOrder('cliente_participante_id', 'Participantes', 'list', {
  ids: 'participant',
  onPaper: participantNames.sql,
});
export const created = ofOrder('data_criacao', 'Criada em', 'timestamp');
export const status = ofOrder('status_ordem', 'Situação', 'text', {
  isKey: true,
  // In PDFs, distinguish failed orders that timed out or were abandoned from those without a quorum.
  onPaper: `CASE WHEN o.contradita_em IS NOT NULL THEN 'contradicted' WHEN o.estado IN ('on_hold', 'outdated') THEN o.estado
    WHEN o.status_ordem <> 'falha' THEN coalesce(o.situacao_assinatura, o.status_ordem)
    ELSE CASE json_extract_string(o.metadados_ordem, '$._atributos.motivo_falha')
      WHEN 'undetermined' THEN 'prazo_encerrado' WHEN 'abandoned' THEN 'abandonada' ELSE 'sem_quorum' END END`,
});

/**
 * The leading columns of reports that have several rows per order, such as one per event, rule or
 * participant.
 */
export const orderHead: readonly KindColumn[] = [orderId, area, created, status];

/**
 * The 1-based position, within its order, of the list element (such as a rule or participant) that a report
 * row shows; see elements.ts.
 */
export const position: KindColumn = { name: 'posicao', title: 'Posição', type: 'integer', sql: 'e.n' };
export const participant: KindColumn = {
  name: 'cliente_participante_id',
  title: 'Participante',
  type: 'text',
  sql: 'e.id',
  ids: 'participant',
  onPaper: nameOr('e.id', 'e.n'),
};

/** PDFs omit this column, because they show the name in the participant's. */
export const participantName: KindColumn = {
  name: 'nome',
  title: 'Nome',
  type: 'text',
  sql: nameOr('NULL', 'e.n'),
  onPaper: null,
};

/**
 * Defines a JSON column. By default its value is `e.item`, the JSON array element that the report row shows.
 */
export const jsonDocument = (name: string, title: string, sql = 'e.item'): KindColumn => ({
  name,
  title,
  type: 'json',
  sql,
});

/** Returns SQL for a metadata document without the archive's record of how it mapped the item. */
export const withoutMappingRecord = (json: string): string => {
  const names = `list_filter(json_keys(${json}, '$._atributos'), lambda k: starts_with(k, '_original'))`;
  const removals = `map_from_entries(list_transform(${names}, lambda k: (k, NULL::JSON)))`;
  return `CASE WHEN NOT contains(${json}, '"_original') THEN CAST(${json} AS VARCHAR)
    WHEN len(${names}) > 0 THEN CAST(json_merge_patch(${json}, json_object('_atributos', ${removals})) AS VARCHAR)
    ELSE CAST(${json} AS VARCHAR) END`;
};

/** The basic data of an order. */
export const orderColumns: readonly KindColumn[] = [
  orderId,
  area,
  contract,
  requester,
  participants,
  created,
  status,
  ofOrder('versao', 'Versão', 'integer'),
  ofOrder('arquivado_em', 'Arquivada em', 'timestamp'),
  signingState,
  ...stateColumns,
];
