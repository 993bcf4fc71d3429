// A loan without a default counts as good. If `contracts` are no longer loaded, every open loan therefore seems good.

import { allRows, type DuckSession } from '../../platform/duckdb/session.ts';
import type { ModelDeclaration } from '../definition/declaration.ts';
import { people } from './people.ts';
import { dateSql } from './periods.ts';

/** A monthly file may arrive this many days after its first row. */
const usualDelayDays = 60;

/** With this many defaults expected, chance does not explain that there are none. */
const minExpectedDefaults = 10;

/**
 * Returns the last day on which `contracts` have a contract or a default, if the loans that were open then should have
 * had many defaults since. The expectation is the default rate that earlier loans had at the same ages.
 */
export const findStall = async (
  { connection }: DuckSession,
  { contracts }: Pick<ModelDeclaration, 'contracts'>,
  asOf: string,
): Promise<string | undefined> => {
  if (contracts === undefined) {
    return undefined;
  }

  const [stall] = await allRows(
    connection,
    `WITH last AS (SELECT max(greatest(_dia_contrato, _dia_inadimplencia)) AS last_day FROM ${people}),
       signed AS (SELECT _dia_contrato AS day, count(*) AS loans FROM ${people} GROUP BY 1),
       defaulted AS (SELECT _dia_inadimplencia - _dia_contrato AS age, count(*) AS defaults FROM ${people} GROUP BY 1),
       by_age AS (
         SELECT last_day, defaults, sum(loans) FILTER (day + age::INTEGER <= last_day) AS observed,
           sum(loans) FILTER (day + age::INTEGER BETWEEN last_day + 1 AND ${dateSql(asOf)} - ${usualDelayDays}) AS unobserved
         FROM last, signed, defaulted GROUP BY last_day, age, defaults)
     SELECT last_day::VARCHAR AS day FROM by_age GROUP BY last_day
     HAVING sum(defaults * unobserved / observed) >= ${minExpectedDefaults}`,
  );
  return stall && String(stall['day']);
};
