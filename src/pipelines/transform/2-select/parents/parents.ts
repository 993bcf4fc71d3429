/** Says which of a pipeline's declared columns identify and rank the parents of its rows. */
import { type DuckSession, quoteName } from '../../../../platform/duckdb/session.ts';
import { ExpectedError } from '../../../../platform/errors.ts';
import { sourceSlice } from '../../../definition/column-rules.ts';
import type { Pipeline } from '../../../definition/declaration.ts';
import { parentKeyOf, requestsPeriod, unnestsRecords } from '../../../definition/parent-key.ts';
import { readsFullLists } from '../../../definition/windows.ts';
import type { ResultColumn } from '../../../schema/silver-tables.ts';
import { copiedColumns } from '../../../schema/traced-columns.ts';
import { count } from '../../workspace.ts';

/** A column of silver, with the declared column that it copies. */
export type ParentColumn = ResultColumn & { readonly declared: string; readonly slice: string | undefined };

export type Parents = {
  /** What brings all the rows of a parent: one record, or the pages of one request. */
  readonly arriveAs: 'record' | 'request';
  readonly key: readonly ParentColumn[];
  /** The columns of `silver.newest`, if they rank whole records across responses. */
  readonly newest: readonly ParentColumn[];
};

export const namesOf = (columns: readonly ParentColumn[]): string[] => columns.map(({ name }) => name);

/** Returns a SELECT list that gives a typed record's parent key and `newest` columns the names that they have in silver. */
export const parentValuesSql = ({ key, newest }: Parents): string => {
  const values = [...key, ...newest].map(
    ({ name, declared }) => `${quoteName(declared)} AS ${quoteName(name)}`,
  );
  return [...new Set(values)].join(', ');
};

/**
 * Returns undefined if no parent replaces its rows.
 * @param columns silver's columns
 * @throws ExpectedError if `silver.sql` does not copy the parent key from a declared column
 */
export const findParents = async (
  pipeline: Pipeline,
  columns: readonly ResultColumn[],
): Promise<Parents | undefined> => {
  const { name, silver, source } = pipeline;
  const parentKey = parentKeyOf(pipeline);
  if (!parentKey) {
    return undefined;
  }

  const copied = await copiedColumns(pipeline);
  const trace = (wanted: string): ParentColumn[] => {
    const declared = copied.get(wanted) ?? '';
    const [column, origin] = [columns.find((each) => each.name === wanted), silver.columns[declared]];
    return column && origin ? [{ ...column, declared, slice: sourceSlice(origin) }] : [];
  };

  const untraced = parentKey.find((column) => trace(column).length === 0);
  if (untraced !== undefined) {
    throw new ExpectedError(
      `${name}, silver.parentKey: silver.sql must select ${untraced} unchanged from a declared column, as in SELECT id AS ${untraced}`,
      1,
    );
  }

  const key = parentKey.flatMap(trace);
  const isRequested = key.every(({ slice }) => slice !== undefined);
  if (isRequested ? requestsPeriod(pipeline) : !unnestsRecords(pipeline)) {
    throw new ExpectedError(
      `${name}, silver.parentKey: a response may have only some of the rows of one ${parentKey.join(', ')}; name a record's own id, or write parentKey: false`,
      1,
    );
  }
  if (isRequested) {
    return { arriveAs: 'request', key, newest: [] };
  }

  const isLog = source.kind === 'custom' && source.inOrder;
  const newest = (silver.newest ?? []).flatMap(trace);
  return { arriveAs: 'record', key, newest: isLog || newest.length !== silver.newest?.length ? [] : newest };
};

/**
 * Only the user knows whether a record that arrives again has all its rows, as an order has, or adds to them.
 * @throws ExpectedError if `silver.sql` gave several rows for a record, and the definition does not say which
 */
export const requireParentKey = async (
  session: DuckSession,
  pipeline: Pipeline,
  rows: string,
): Promise<void> => {
  const { name, silver } = pipeline;
  if (silver.sql === undefined || silver.parentKey !== undefined || readsFullLists(pipeline)) {
    return;
  }

  const multiplied = `(SELECT 1 FROM ${rows} GROUP BY _registro, captura_id, _set HAVING count(*) > 1 LIMIT 1)`;
  if ((await count(session, multiplied)) > 0) {
    throw new ExpectedError(
      `${name}, silver.sql: a record gives several rows, so rows that it loses later would stay in silver. Nothing was merged.\n` +
        "  If a record always has all its rows, as an order has its items, name the columns that identify it: silver.parentKey: ['order_id']\n" +
        '  If its earlier rows must stay, as in a series: silver.parentKey: false',
      1,
    );
  }
};
