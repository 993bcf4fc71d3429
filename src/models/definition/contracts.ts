// The `contracts` query of a proposed definition.

import { quoteName } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Columns, QueryResult } from '../queries.ts';
import type { Granting } from './granted.ts';

export type ProposedContracts = {
  /** The select-list items of the query, after the key. */
  readonly selected: readonly string[];
  readonly where: string;
  /** Set if the query is only suggested: what monitoring gains by it, and what else it needs. */
  readonly benefit?: string;
};

const contractDates = ['data_contrato', 'data_inadimplencia'];
export const contractColumns = [...contractDates, 'resultado'];

const hasProfit = (columns: Columns): boolean =>
  /INT|^(DOUBLE|FLOAT|DECIMAL)/.test(columns.get('resultado') ?? '');

/** Suggests the query for a labelled table that also has Lastro's own contract columns. */
export const suggestContracts = (
  columns: Columns,
  date: string | undefined,
): ProposedContracts | undefined => {
  if (!contractDates.every((name) => columns.has(name))) {
    return undefined;
  }

  const figures = `conversion${hasProfit(columns) ? ', profit' : ''} and defaults by age`;
  return {
    selected: hasProfit(columns) ? contractColumns : contractDates,
    where: 'data_contrato IS NOT NULL',
    benefit: `monitor ${figures}${date ? '' : '; `applications` must then select data_proposta (--date)'}`,
  };
};

/**
 * Proposes the query for a target that holds the days of default. Without a day of the contract, each granted application
 * is a contract of its own day. `isBad` is SQL for whether a row defaulted, and null unless its outcome had matured by the
 * day of the newest default.
 * @throws ExpectedError if the applications have no date
 */
export const contractsFromDefaultDates = (
  { relation, columns }: QueryResult,
  { target, date, months }: { target: string; date: string | undefined; months: number },
  granting: Granting,
): { contracts: ProposedContracts; isBad: string } => {
  if (date === undefined) {
    throw new ExpectedError(
      `--target: ${target} has the days of default, so name the application's date with --date.`,
    );
  }

  const signedOn = quoteName(granting.signedOn ?? date);
  const where = [...new Set([`${signedOn} IS NOT NULL`, ...granting.conditions])].join(' AND ');
  const selected = [
    `${signedOn} AS data_contrato`,
    `${quoteName(target)} AS data_inadimplencia`,
    ...(hasProfit(columns) ? ['resultado'] : []),
  ];

  const end = `${signedOn}::DATE + INTERVAL ${months} MONTH`;
  const day = `${quoteName(target)}::DATE`;
  const lastDay = `(SELECT max(${day}) FROM ${relation} WHERE ${day} <= current_date)`;
  const isBad = `CASE WHEN ${where} AND ${end} <= ${lastDay} THEN coalesce(${day} <= ${end}, false) END`;
  return { contracts: { selected, where }, isBad };
};
