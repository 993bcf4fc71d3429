// The knock-out rules over a table of applicants, for batches and monitoring.

import type { DuckDBConnection } from '@duckdb/node-api';
import { allRows, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import type { KnockOut } from '../definition/declaration.ts';
import { doubleSql, valueSql } from '../scorecard/score-sql.ts';
import { kindOfRule, type Ruled, type RuleResult, readInputs, testValue } from './rules.ts';

/**
 * The column in which a table of applicants has a rule's field. It is not the field's own name, under which a protected
 * attribute such as the age is stored in bands.
 */
export const ruleColumn = (rule: KnockOut): string => `${kindOfRule(rule)} ${rule.field}`;

/** Each of those columns, with the SQL that reads it from the source's rows. */
export const ruleValues = (rules: readonly KnockOut[] = []): Map<string, string> =>
  new Map(rules.map((rule) => [ruleColumn(rule), valueSql(rule.field, kindOfRule(rule))]));

export const distinctValues = async (
  connection: DuckDBConnection,
  relation: string,
  rule: KnockOut,
): Promise<string[]> => {
  const column = quoteName(ruleColumn(rule));
  const rows = await allRows(
    connection,
    `SELECT DISTINCT ${column} AS texto FROM ${relation} WHERE ${column} IS NOT NULL`,
  );
  return rows.map(({ texto }) => String(texto));
};

/** A rule as two SQL conditions, which are never null. */
export type RuleSql = { readonly rule: KnockOut; readonly applies: string; readonly isMissing: string };

const limitsSql = (rule: KnockOut): RuleSql => {
  const { below = Number.NEGATIVE_INFINITY, above = Number.POSITIVE_INFINITY } = rule;
  const column = quoteName(ruleColumn(rule));
  return {
    rule,
    applies: `coalesce(${column} < ${doubleSql(below)} OR ${column} > ${doubleSql(above)}, false)`,
    isMissing: `(${column} IS NULL)`,
  };
};

/** Each distinct text is tested as a request's value is, so that the two cannot disagree on a spelling. */
const listSql = (version: Ruled, rule: KnockOut, texts: readonly string[]): RuleSql => {
  const { field } = rule;
  const column = quoteName(ruleColumn(rule));
  const byResult = Map.groupBy(texts, (text) =>
    testValue(rule, readInputs(version, { [field]: text })[field]),
  );

  const gives = (result: RuleResult): string => {
    // A SQL literal cannot contain U+0000.
    const listed = (byResult.get(result) ?? []).map((text) =>
      text.split('\0').map(quoteText).join(' || chr(0) || '),
    );
    return `list_contains([${listed.join(', ')}]::VARCHAR[], ${column})`;
  };
  return {
    rule,
    applies: `coalesce(${gives('applies')}, false)`,
    isMissing: `(${column} IS NULL OR ${gives('missing')})`,
  };
};

/** The SQL equivalent of `failedRules`. It holds for the values that `relation` has now. */
export const rulesSql = (
  connection: DuckDBConnection,
  version: Ruled,
  relation: string,
): Promise<RuleSql[]> =>
  Array.fromAsync(version.knockOuts ?? [], async (rule) =>
    kindOfRule(rule) === 'number'
      ? limitsSql(rule)
      : listSql(version, rule, await distinctValues(connection, relation, rule)),
  );

const anySql = (conditions: readonly string[]): string => `(${['false', ...conditions].join(' OR ')})`;

export const failsRuleSql = ({ applies, isMissing }: RuleSql): string => `(${applies} OR ${isMissing})`;

export const failsAnyRuleSql = (rules: readonly RuleSql[]): string => anySql(rules.map(failsRuleSql));

export const isKnockedOutSql = (rules: readonly RuleSql[]): string =>
  anySql(rules.filter(({ rule }) => rule.action !== 'refer').map(({ applies }) => applies));
