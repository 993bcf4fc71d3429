/**
 * Finds rows by a person's codes, such as customer numbers. Searches only `via` columns and copies of those columns.
 */

import { allRows, quoteText } from '../../../platform/duckdb/session.ts';
import { unknownCpf } from '../../../shared/cpf-mentions.ts';
import { declaredSource } from '../../iceberg/governance.ts';
import { planFiles, type ScanPlan } from '../../iceberg/scan/scan.ts';
import type { Field } from '../../iceberg/schema/schema.ts';
import { failingRowsTable, rawColumns } from '../../layouts/layouts.ts';
import { rawKindOf, sideTableOf } from '../../layouts/side-tables.ts';
import { countRows, eachFileWith } from '../../maintenance/matching-files.ts';
import { descriptionOf, type GovernedTable } from '../../policies/decide.ts';
import { scanPlan } from '../../scan.ts';
import type { SearchDeps } from '../../scan-groups.ts';
import type { SharedCode } from '../erasure/contract.ts';
import {
  codeSql,
  codesIn,
  isAmongSql,
  isAnyPersonSql,
  type SoughtPerson,
  subjectValueSql,
} from '../erasure/matching.ts';
import { anyOf } from '../erasure/mentions.ts';
import { rawValuesSql } from '../erasure/raw-rows.ts';
import { personEdit, responsesIn } from '../erasure/responses.ts';
import { isLink, type Link } from '../erasure/subjects.ts';
import {
  copiedSubjects,
  fieldsOf,
  isCopyTable,
  type LinkGraph,
  ownSubjects,
  scoredLinks,
  subjectsOf,
} from './graph.ts';
import { planAllVersions } from './scans.ts';

/** The silver tables that are built from a bronze table. Any number of pipelines may read one stream. */
export const silversOf = ({ tables }: Pick<LinkGraph, 'tables'>, bronze: string): GovernedTable[] => {
  const name = bronze.slice('bronze.'.length);
  return [...tables.values()].filter(
    ({ name: each, table }) =>
      each.startsWith('silver.') &&
      (declaredSource(table.metadata.properties).stream ?? each.slice('silver.'.length)) === name,
  );
};

/** Returns the tables whose records this raw table copies, such as `core.clientes` for `core.clientes_quarantine`. */
export const originalsOf = (graph: LinkGraph, { name, table }: GovernedTable): GovernedTable[] => {
  if (name === failingRowsTable) return [...graph.tables.values()];

  const side = sideTableOf(name, table.metadata.properties);
  if (!side || side.kind === 'history') return [];
  return side.kind === 'responses' ? silversOf(graph, name) : [graph.tables.get(side.of) ?? []].flat();
};

/**
 * A column or raw field that holds the codes of a `via` link. `valueSql` returns SQL that reads the
 * code, given a snapshot's columns.
 */
export type LinkValue = { readonly link: Link; readonly valueSql: (fields: readonly Field[]) => string };

/**
 * Returns a table's columns and raw fields from which SQL can read codes. Stored API responses must be parsed instead.
 */
export const linkValuesOf = (graph: LinkGraph, governed: GovernedTable): LinkValue[] => {
  const raw = rawKindOf(governed.table);
  const typed = [...ownSubjects(governed), ...copiedSubjects(graph, governed)]
    .filter(isLink)
    .map((link): LinkValue => ({ link, valueSql: (fields) => subjectValueSql(link, fields) }));

  const inRawRows = originalsOf(graph, governed).flatMap((original) => {
    const isOfOriginal =
      raw === 'failingRows' ? `${rawColumns.failingRows.table} = ${quoteText(original.name)}` : 'true';
    return subjectsOf(graph, original)
      .filter(isLink)
      .flatMap((link) =>
        rawValuesSql(raw, fieldsOf(original), link).map((text) => ({
          link,
          valueSql: () => `CASE WHEN ${isOfOriginal} THEN ${codeSql(link, text)} END`,
        })),
      );
  });
  return [...typed, ...inRawRows];
};

/**
 * Returns a SQL condition for the stored API responses that contain the person's codes. The condition lists their ids
 * and content digests, so it stops matching a response once an erasure has edited it.
 */
const linkedResponsesSql = async (
  deps: SearchDeps,
  bronze: GovernedTable,
  silver: GovernedTable,
  person: SoughtPerson,
): Promise<string> => {
  const links = ownSubjects(silver).filter(isLink);
  const codes = links.flatMap(({ target }) => codesIn(person, target));
  if (codes.length === 0) return 'false';

  // To avoid parsing every response, first search the raw text for each code's first run of letters and digits (`AB`
  // for `AB/12`). The whole code might not match, because JSON may escape its other characters.
  const { id, slice, body } = rawColumns.responses;
  const content = `(${slice} || ${body}::VARCHAR)`;
  const mayHaveCode = `regexp_matches(${content}, '${codes.map((code) => /[A-Za-z0-9]+/.exec(code)?.[0] ?? '').join('|')}')`;
  const edit = personEdit(links, declaredSource(silver.table.metadata.properties), {
    ...person,
    cpf: unknownCpf,
  });

  const [ids, digests]: [string[], string[]] = [[], []];
  for (const plan of await planAllVersions(deps.lake, bronze.table))
    for await (const file of eachFileWith(deps, plan, mayHaveCode)) {
      using rows = await scanPlan(deps, { ...plan, files: [file] });
      const inFile: string[] = [];
      for await (const response of responsesIn(deps.session, rows.relation, mayHaveCode))
        if (edit(response)) inFile.push(response.id);

      const sql = `SELECT md5(${content}) AS digest FROM ${rows.relation} WHERE ${isAmongSql(id, inFile)}`;
      for (const { digest } of await allRows(deps.session.connection, sql)) digests.push(String(digest));
      ids.push(...inFile);
    }
  return `CASE WHEN ${isAmongSql(id, ids)} THEN ${isAmongSql(`md5(${content})`, digests)} ELSE false END`;
};

/** Builds a SQL condition on the rows of one of a table's snapshots. */
export type RowSearch = (plan: Pick<ScanPlan, 'schema'>) => string;

/** Builds a search for a table's rows that have one of the person's codes. Codes shared with others are ignored. */
export const searchByCodes = async (
  deps: SearchDeps,
  graph: LinkGraph,
  governed: GovernedTable,
  person: SoughtPerson,
): Promise<RowSearch> => {
  const [silver] = rawKindOf(governed.table) === 'responses' ? silversOf(graph, governed.name) : [];
  if (silver) {
    const condition = await linkedResponsesSql(deps, governed, silver, person);
    return () => condition;
  }

  const values = linkValuesOf(graph, governed);
  return ({ schema }) =>
    anyOf(
      values.map(({ link, valueSql }) => isAmongSql(valueSql(schema.fields), codesIn(person, link.target))),
    );
};

export const findSharedCodes = async (
  deps: SearchDeps,
  graph: LinkGraph,
  person: SoughtPerson,
): Promise<SharedCode[]> => {
  const shared = (person.codes ?? []).filter(({ ownership }) => ownership === 'shared');
  const found: SharedCode[] = [];

  for (const governed of graph.tables.values().filter((each) => !isCopyTable(each))) {
    const subjects = [...ownSubjects(governed), ...scoredLinks(graph, governed)];
    const fields = fieldsOf(governed);
    const about = descriptionOf(graph.policies, governed);
    for (const link of subjects.filter(isLink))
      for (const { code } of shared.filter(({ target }) => target === link.target)) {
        const stays = `${isAmongSql(subjectValueSql(link, fields), [code])} AND NOT ${isAnyPersonSql(subjects, fields, person)}`;
        const [rows = 0] = await countRows(deps, await planFiles(deps.lake, governed.table), [stays]);
        if (rows > 0) found.push({ table: governed.name, about, column: link.column, code, rows });
      }
  }
  return found;
};
