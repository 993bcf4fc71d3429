import { allRows, type DuckSession, quoteName } from '../../platform/duckdb/session.ts';

/** A variable is often empty from this share of the newest applications on. */
const minShare = 0.02;

/**
 * Finds the variables that ordinary applications lack, each with their share. One is left out if the applicants without
 * it default twice as often, because it may have been emptied after the default, and only the modeller can tell.
 * @param isBad SQL for a row's outcome
 */
export const findUsualGaps = async (
  { connection }: DuckSession,
  relation: string,
  { variables, date, isBad }: { variables: readonly string[]; date: string | undefined; isBad: string },
): Promise<Map<string, number>> => {
  const day = date && `${quoteName(date)}::DATE`;
  const isNew = day ? `${day} > (SELECT max(${day}) FROM ${relation}) - INTERVAL 3 MONTH` : 'true';
  const figures = variables.map((name) => {
    const isEmpty = `coalesce(trim(${quoteName(name)}::VARCHAR) = '', true)`;
    const rate = (where: string): string => `avg(_mau::INT) FILTER (${where})`;
    return `if(${rate(isEmpty)} > 2 * ${rate(`NOT ${isEmpty}`)}, 0, avg(${isEmpty}::INT) FILTER (_nova))`;
  });

  const [row] = await allRows(
    connection,
    `SELECT [${figures.join(', ')}] AS parcelas FROM (SELECT *, ${isBad} AS _mau, ${isNew} AS _nova FROM ${relation})`,
  );
  const shares = (row?.['parcelas'] ?? []) as unknown[];
  return new Map(
    variables.map((name, at) => [name, Number(shares[at])] as const).filter(([, share]) => share >= minShare),
  );
};
