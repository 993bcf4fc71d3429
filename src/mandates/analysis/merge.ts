import { isDeepStrictEqual } from 'node:util';
import type { ActKind } from '../model/acts.ts';

const dimensions = ['power', 'channel', 'product'] as const;

/**
 * The powers, channels and products that a row of the signing table covers. null stands for every value that
 * the otherwise matching rows do not name.
 */
type Scope = { powers: string[] | null; channels: string[] | null; products: string[] | null };

export type Merged<Row> = Omit<Row, (typeof dimensions)[number]> & Scope & { orWithoutAmount?: true };

/**
 * Drops the signing table's row for acts without an amount if it has the same outcome as the row for any
 * amount. Beside several ranges it stays, since a reader would take it for the lowest.
 */
export const withoutRepeats = <Row extends ActKind>(rows: readonly Row[]): Row[] =>
  rows.filter((row, index) => {
    const before = rows[index - 1];
    const isAnyAmount = before?.amount?.from === 0 && before.amount.upTo === null;
    return !isAnyAmount || !isDeepStrictEqual({ ...before, amount: null }, row);
  });

/**
 * Within one power, channel and product, merges the row for acts without an amount into an amount range that
 * is otherwise identical.
 */
const joinWithoutAmount = (rows: readonly Record<string, unknown>[]): readonly object[] => {
  const without = rows.find(({ amount }) => amount === null);
  const same = rows.find((row) => row !== without && isDeepStrictEqual({ ...row, amount: null }, without));
  if (!same) return rows;
  return rows
    .filter((row) => row !== without)
    .map((row) => (row === same ? { ...row, orWithoutAmount: true } : row));
};

const mergeBy = (rows: readonly Record<string, unknown>[], depth: number): readonly object[] => {
  const dimension = dimensions[depth];
  if (!dimension) return joinWithoutAmount(rows);
  const tables = [...Map.groupBy(rows, (row) => row[dimension])].map(([key, own]) => ({
    key,
    table: mergeBy(
      own.map(({ [dimension]: _, ...rest }) => rest),
      depth + 1,
    ),
  }));
  return [...Map.groupBy(tables, ({ table }) => JSON.stringify(table)).values()]
    .map((same) => ({ keys: same.map(({ key }) => key), table: same[0]?.table ?? [] }))
    .sort((one, other) => Number(one.keys.includes(null)) - Number(other.keys.includes(null)))
    .flatMap(({ keys, table }) =>
      table.map((row) => ({ [`${dimension}s`]: keys.includes(null) ? null : keys, ...row })),
    );
};

/**
 * Merges the powers, channels and products whose rows are identical for every amount. Keys that match the
 * default (null) row are folded into it.
 */
export const mergeRows = <Row extends ActKind>(rows: readonly Row[]): Merged<Row>[] =>
  mergeBy(withoutRepeats(rows), 0) as Merged<Row>[];

/** Spells out the acts of the rows for "every other power", unless those rows are the only ones. */
export const withActsListed = <Row extends Scope>(
  rows: readonly Row[],
  catalog: readonly { key: string }[],
): Row[] => {
  const named = rows.flatMap(({ powers }) => powers ?? []);
  const others = catalog.map(({ key }) => key).filter((key) => !named.includes(key));
  return rows.map((row) =>
    row.powers || named.length === 0 || others.length === 0 ? row : { ...row, powers: others },
  );
};
