/** Reads which codes, such as contract and customer numbers, `linked` retention periods keep, and until when. */

import { randomUUID } from 'node:crypto';
import { allRows, quoteName } from '../../../platform/duckdb/session.ts';
import { planFiles } from '../../iceberg/scan/scan.ts';
import type { Field } from '../../iceberg/schema/schema.ts';
import type { GovernedTable } from '../../policies/decide.ts';
import { queryPlans, type SearchDeps } from '../../scan-groups.ts';
import { hasValueSql, isAmongSql, subjectValueSql } from '../erasure/matching.ts';
import { anyOf } from '../erasure/mentions.ts';
import { keyOf } from '../erasure/returns/identity.ts';
import { keySql } from '../erasure/returns/row-identity.ts';
import { retentionSql } from '../erasure/rules.ts';
import type { LinkedPeriod, Subject } from '../erasure/subjects.ts';
import { fieldsOf, isCopyTable, type LinkGraph } from './graph.ts';
import { type Route, retentionRoutes, routesOfTable, type TableSubjects } from './retention-routes.ts';

type Search = { readonly deps: SearchDeps; readonly graph: LinkGraph; readonly at: Date };

/** Returns SQL for the last day of a row's own periods: `infinity` if one has not begun, and NULL if all have ended. */
const lastDaySql = ({ retaining }: Route, fields: readonly Field[], at: Date): string => {
  const ends = retaining.map((subject) => {
    const { keeps, until } = retentionSql(subject, fields, at);
    return `CASE WHEN ${keeps} THEN coalesce(${until}, DATE 'infinity') END`;
  });
  return `greatest(${['NULL::DATE', ...ends]})`;
};

/**
 * Copies the codes and dates of a route's rows into a table of the session, and returns its name. A row that has left
 * a pipeline's table is still retained in its history, so its versions count.
 */
const stageRows = async ({ deps, graph, at }: Search, route: Route, isWanted: string): Promise<string> => {
  const staged = quoteName(`retained_${randomUUID()}`);
  await deps.session.connection.run(
    `CREATE TABLE ${staged} (__code VARCHAR, __until DATE, __next VARCHAR[], __key VARCHAR)`,
  );

  const history = graph.tables.get(`${route.table.name}_historico`);
  const hasHistory = history !== undefined && isCopyTable(history);
  const key = hasHistory ? keyOf(route.table.table).map((name) => name.toLowerCase()) : [];
  const stage = async ({ table }: GovernedTable, condition: string): Promise<void> => {
    await queryPlans(
      deps,
      [await planFiles(deps.lake, table)],
      (rows, fields) =>
        `INSERT INTO ${staged} SELECT DISTINCT * FROM (
           SELECT ${subjectValueSql(route.to, fields)} AS __code, ${lastDaySql(route, fields, at)},
             [${route.next.map(({ from }) => subjectValueSql(from, fields))}],
             ${keySql({ columns: fields, key })} AS __key
           FROM ${rows})
         WHERE ${hasValueSql('__code')} AND ${condition}`,
    );
  };

  await stage(route.table, isWanted);
  if (hasHistory) {
    const currentKeys = quoteName(`keys_${randomUUID()}`);
    await deps.session.connection.run(`CREATE TABLE ${currentKeys} AS SELECT __key FROM ${staged}`);
    await stage(history, `${isWanted} AND __key NOT IN (FROM ${currentKeys})`);
  }
  return staged;
};

/**
 * Returns a query for the codes (`__code`) that a route keeps, with their last day (`__until`).
 * @param isWanted a SQL condition on `__code` for the codes to look up
 */
const keptCodesSql = async (search: Search, route: Route, isWanted: string): Promise<string> => {
  const staged = await stageRows(search, route, isWanted);

  const periods = [`SELECT __code, __until FROM ${staged} WHERE __until IS NOT NULL`];
  for (const [index, next] of route.next.entries()) {
    const nextCode = `__next[${index + 1}]`;
    const kept = await keptCodesSql(search, next, `__code IN (SELECT ${nextCode} FROM ${staged})`);
    periods.push(
      `SELECT own.__code, kept.__until FROM ${staged} own JOIN (${kept}) kept ON kept.__code = ${nextCode}`,
    );
  }
  return `SELECT __code, max(__until) AS __until FROM (${periods.join(' UNION ALL ')}) GROUP BY 1`;
};

const readPeriods = async (
  search: Search,
  route: Route,
  codes: readonly string[],
): Promise<LinkedPeriod[]> => {
  if (codes.length === 0) return [];

  const kept = await keptCodesSql(search, route, isAmongSql('__code', codes));
  const rows = await allRows(
    search.deps.session.connection,
    `SELECT __code, __until::VARCHAR AS day FROM (${kept})`,
  );

  return [...Map.groupBy(rows, (row) => String(row['day']))].map(([until, same]) => ({
    from: route.from,
    codes: same.map((row) => String(row['__code'])),
    until,
  }));
};

/**
 * Returns a table's subjects, in their order, with the periods for which other tables keep their rows.
 * @param codesOn returns the few codes to look up on a route, such as one person's
 */
export const withLinkedPeriods = async (
  search: Search,
  table: TableSubjects,
  codesOn: (route: Route) => Promise<readonly string[]> | readonly string[],
): Promise<Subject[]> => {
  const subjects: Subject[] = [];

  for (const subject of table.subjects) {
    const linkedPeriods: LinkedPeriod[] = [];
    for (const route of retentionRoutes(search.graph, table, subject)) {
      linkedPeriods.push(...(await readPeriods(search, route, await codesOn(route))));
    }
    subjects.push({ ...subject, linkedPeriods });
  }
  return subjects;
};

/** Returns a SQL condition, valid in the search's session and never null, for all rows that other tables keep. */
export const keptByLinksSql = async (search: Search, governed: GovernedTable): Promise<string> => {
  const conditions: string[] = [];

  for (const route of routesOfTable(search.graph, governed)) {
    const kept = await keptCodesSql(search, route, 'true');
    const code = subjectValueSql(route.from, fieldsOf(governed));
    conditions.push(`coalesce(${code} IN (SELECT __code FROM (${kept})), false)`);
  }
  return anyOf(conditions);
};
