// A CPF without its leading zeros escapes the usual masks, which go by its eleven digits. So a masked report pads every
// number in a column of parties, unless the column is known to hold customer codes, and masks those numbers in the
// order's JSON too.
import { type DuckDBConnection, DuckDBScalarFunction, VARCHAR } from '@duckdb/node-api';
import { type IdKinds, maskShortCpfs, shortCpfPattern } from '../../archive/archive.ts';
import type { KindColumn } from '../kinds/kind.ts';

const shortId = '[0-9]{1,10}|[0-9]{11}[?]';

const paddedListSql = (list: string): string =>
  `list_transform(${list}, lambda id: CASE WHEN regexp_full_match(id, '${shortId}') THEN lpad(rtrim(id, '?'), 11, '0') ELSE id END)`;

/** Returns SQL for a column's value with its ids padded, or undefined if it has none that may be CPFs. */
export const paddedSql = (value: string, { type, ids }: KindColumn, kinds: IdKinds): string | undefined => {
  if (ids === undefined || kinds[ids] === 'codes') {
    return undefined;
  }
  if (type === 'list') {
    return paddedListSql(value);
  }
  return `CASE WHEN regexp_matches(${value}, '(^|, )(${shortId})(,|$)')
    THEN array_to_string(${paddedListSql(`string_split(${value}, ', ')`)}, ', ') ELSE ${value} END`;
};

const functionName = 'lastro_mask_short_cpfs';

/** Registers the DuckDB function that `withoutShortCpfsSql` calls. It takes JSON text, and ids separated by spaces. */
export const registerShortCpfs = (connection: DuckDBConnection): void => {
  connection.registerScalarFunction(
    DuckDBScalarFunction.create({
      name: functionName,
      parameterTypes: [VARCHAR, VARCHAR],
      returnType: VARCHAR,
      mainFunction: (_info, input, output) => {
        const [texts, ids] = [input.getColumnValues(0), input.getColumnValues(1)];
        for (const [row, text] of texts.entries()) {
          output.setItem(
            row,
            typeof text === 'string' ? maskShortCpfs(text, String(ids[row]).split(' ')) : null,
          );
        }
        output.flush();
      },
    }),
  );
};

/** SQL for an order's ids that are not known to be customer codes, separated by spaces. */
const idsSql = (kinds: IdKinds): string => {
  const columns = [
    ...(kinds.requester === 'codes' ? [] : ['cliente_requisitante_id']),
    ...(kinds.participant === 'codes' ? [] : [`array_to_string(cliente_participante_id, ' ')`]),
  ];
  return columns.length === 0 ? `''` : `concat_ws(' ', ${columns.join(', ')})`;
};

/**
 * SQL condition that an order has an id which these masks concern. In JSON, that includes a whole CPF that begins with
 * a zero. Most reports have no such order, and skip the masks.
 */
export const hasShortIdSql = (kinds: IdKinds, { inJson }: { inJson: boolean }): string =>
  `regexp_matches(${idsSql(kinds)}, '(^| )(${inJson ? `${shortCpfPattern}|` : ''}${shortId})( |$)')`;

/** Returns SQL for a JSON column of an order, with the short CPFs of its parties masked. */
export const withoutShortCpfsSql = (column: string, kinds: IdKinds): string =>
  `CASE WHEN ${hasShortIdSql(kinds, { inJson: true })} THEN ${functionName}(${column}, ${idsSql(kinds)}) ELSE ${column} END`;
