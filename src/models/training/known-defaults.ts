// A loan without a default counts as good, which is true only as far as the defaults have been recorded. New contracts
// prove nothing about that, because they often come from another system.

import { allRows, quoteText } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { knownDayQuery, type ModelDeclaration } from '../definition/declaration.ts';
import { dayNumber } from '../months.ts';
import { type QueryDeps, type QueryOptions, readQuery } from '../queries.ts';

/** A monthly file may arrive this many days after its first row. */
const usualDelayDays = 60;

export const areDefaultsLate = (knownUntil: string, asOf: string): boolean =>
  dayNumber(asOf) - dayNumber(knownUntil) > usualDelayDays;

const queriedDay = async (
  deps: QueryDeps,
  query: { sql: string; area: string },
  options: QueryOptions,
): Promise<string> => {
  const part = 'defaultsKnownUntil';
  const { relation, columns } = await readQuery(deps, { ...query, part }, options);
  const types = [...columns.values()].join(', ');
  if (columns.size !== 1 || !/^(DATE|TIMESTAMP)/.test(types)) {
    throw new ExpectedError(`${part}: expected the query to return one date, found ${types}`);
  }

  const local = types.endsWith('TIME ZONE') ? "dia AT TIME ZONE 'America/Sao_Paulo'" : 'dia';
  const [row, other] = await allRows(
    deps.session.connection,
    `SELECT (${local})::DATE::VARCHAR AS dia FROM ${relation} AS dias (dia) LIMIT 2`,
  );
  if (other || typeof row?.['dia'] !== 'string') {
    throw new ExpectedError(
      `${part}: expected the query to return one date, found ${other ? 'several rows' : 'none'}`,
      1,
    );
  }
  return row['dia'];
};

/**
 * Returns the day to which defaults are known, at most `asOf`: the one that the definition states, or else that of the
 * newest default. Without any default, it is the day of the first contract, so that no loan has matured.
 * @param contracts the rows of the definition's `contracts`
 * @throws ExpectedError if the definition's query does not return one date
 */
export const findKnownDay = async (
  deps: QueryDeps,
  declaration: ModelDeclaration,
  { contracts, asOf }: { contracts: string; asOf: string },
  options: QueryOptions,
): Promise<string> => {
  const sql = knownDayQuery(declaration);
  const stated = sql
    ? await queriedDay(deps, { sql, area: declaration.area }, options)
    : declaration.defaultsKnownUntil;
  if (stated !== undefined) {
    return stated < asOf ? stated : asOf;
  }

  const today = `DATE ${quoteText(asOf)}`;
  const [row] = await allRows(
    deps.session.connection,
    `SELECT coalesce(max(dia) FILTER (dia <= ${today}), least(min(data_contrato::DATE), ${today}))::VARCHAR AS dia
     FROM (SELECT data_contrato, data_inadimplencia::DATE AS dia FROM ${contracts})`,
  );
  return String(row?.['dia']);
};
