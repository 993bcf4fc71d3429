// The one rule for an order's current version: the latest update time wins, and on equal times the later archived. An
// order that is still in DynamoDB counts as archived last. A version counter does not count, because it starts again
// once the order has left DynamoDB. The SQL works on DuckDB, Trino and Athena.
import { instantOf } from '../items/instant.ts';
import { type Item, textOf } from '../items/item.ts';

export const updateTimeOf = (order: Item): Date | undefined =>
  instantOf(textOf(order.data_atualizacao) ?? '');

type Ranked = { readonly item: Item; readonly archivedAt: Date | null };

const timeOf = ({ item }: Ranked): number => updateTimeOf(item)?.getTime() ?? Number.MIN_SAFE_INTEGER;
const archivingOf = ({ archivedAt }: Ranked): number => archivedAt?.getTime() ?? Number.MAX_SAFE_INTEGER;

/** Sorts the versions of one order, the current one first. */
export const currentFirst = (one: Ranked, other: Ranked): number =>
  timeOf(other) - timeOf(one) || archivingOf(other) - archivingOf(one);

const updateText = `CAST(try(json_extract(metadados_ordem, '$._atributos.data_atualizacao')) AS VARCHAR)`;

/** SQL for a row's update time, in whole milliseconds like `updateTimeOf`. ISO 8601 may omit the seconds. */
export const updateTimeSql = `TRY_CAST(concat(regexp_extract(${updateText}, '[0-9-]{10}'), ' ',
  regexp_extract(concat(regexp_extract(${updateText}, 'T([0-9:.]+)', 1), ':00'), '^[0-9:]{8}([.][0-9]{1,3})?'),
  regexp_extract(${updateText}, '(Z|[+-][0-9]{2}:?[0-9]{2})"?$', 1)) AS TIMESTAMP WITH TIME ZONE)`;

/** The SQL ordering of an order's versions. It needs the update time as `atualizada_em`. */
export const currentFirstSql = 'atualizada_em DESC NULLS LAST, arquivado_em DESC NULLS FIRST, hash_versao';

/**
 * SQL condition, with window functions, that a row is its order's current version. Two source tables may use the same
 * id, so rows are versions of one order only if they also share the creation time or the requester.
 */
export const isCurrentSql = ['data_criacao', 'cliente_requisitante_id']
  .map((column) => `row_number() OVER (PARTITION BY ordem_id, ${column} ORDER BY ${currentFirstSql}) = 1`)
  .join(' AND ');
