// What a definition names, but the training data do not have. It is usually misspelt, and has no effect.

import { readBooleanWord } from '../../platform/columns/read.ts';
import { allRows, type DuckSession, quoteName } from '../../platform/duckdb/session.ts';
import { editDistance } from '../../shared/edit-distance.ts';
import { groupsOf, inputsOf, knockOutsOf, type ModelDeclaration } from '../definition/declaration.ts';
import { sourcePart } from '../features/add-features.ts';
import { whereSql } from '../features/join-sql.ts';
import { isListed, kindOfRule } from '../knock-outs/rules.ts';
import { distinctValues } from '../knock-outs/rules-sql.ts';
import { columnsOf, partRelation } from '../queries.ts';
import { fold } from '../scorecard/spelling.ts';
import { maturedSql, people } from './people.ts';
import { dateSql, type Periods } from './periods.ts';

export type Unmatched =
  | { readonly code: 'absent-value'; readonly field: string; readonly value: string }
  | {
      readonly code: 'misspelt-column';
      readonly part: string;
      readonly column: string;
      readonly meant: string;
    }
  | { readonly code: 'few-months'; readonly months: number };

const hasRow = async ({ connection }: DuckSession, relation: string, where: string): Promise<boolean> =>
  (await allRows(connection, `SELECT 1 FROM ${relation} WHERE ${where} LIMIT 1`)).length > 0;

const categoryKey = (text: string): string => readBooleanWord(fold(text)) ?? fold(text);

const absentCategories = async (
  session: DuckSession,
  declaration: ModelDeclaration,
): Promise<Unmatched[]> => {
  const notices: Unmatched[] = [];
  for (const { name, kind, bins = [], reasons } of inputsOf(declaration)) {
    const named = [
      ...bins.flat().map((value) => ({ field: `variables.${name}.bins`, value: String(value) })),
      ...Object.keys(reasons?.values ?? {}).map((value) => ({
        field: `variables.${name}.reasons.values`,
        value,
      })),
    ];
    if (kind !== 'category' || named.length === 0) {
      continue;
    }

    const rows = await allRows(
      session.connection,
      `SELECT DISTINCT ${quoteName(name)} AS value FROM ${people}`,
    );
    const found = new Set(rows.map(({ value }) => categoryKey(String(value))));
    for (const each of named.filter(({ value }) => !found.has(categoryKey(value)))) {
      notices.push({ code: 'absent-value', ...each });
    }
  }
  return notices;
};

/** A misspelt value in a rule's list would let through the applicants that the rule is meant for. */
const absentRuleValues = async (
  session: DuckSession,
  declaration: ModelDeclaration,
): Promise<Unmatched[]> => {
  const notices: Unmatched[] = [];
  for (const rule of knockOutsOf(declaration).filter((each) => kindOfRule(each) === 'category')) {
    const found = await distinctValues(session.connection, people, rule);
    const field = `knockOuts.${rule.name}.${rule.in ? 'in' : 'notIn'}`;

    for (const value of rule.in ?? rule.notIn ?? []) {
      if (typeof value === 'string' && !found.some((text) => isListed([value], text))) {
        notices.push({ code: 'absent-value', field, value });
      }
    }
  }
  return notices;
};

const absentFilterValues = async (
  session: DuckSession,
  { features = [] }: ModelDeclaration,
): Promise<Unmatched[]> => {
  const notices: Unmatched[] = [];
  for (const [index, { values }] of features.entries()) {
    const relation = partRelation(session, sourcePart(index));
    const columns = await columnsOf(session, relation);
    const filters = Object.entries(values).flatMap(([name, { where = {} }]) =>
      Object.entries(where).flatMap(([column, listed]) =>
        [listed].flat().map((value) => ({ name, column, value })),
      ),
    );

    for (const { name, column, value } of filters) {
      if (!(await hasRow(session, relation, whereSql(column, value, columns)))) {
        const field = `features.${index}.values.${name}.where.${column}`;
        notices.push({ code: 'absent-value', field, value: String(value) });
      }
    }
  }
  return notices;
};

const optionalColumns = { applications: ['valor', 'aprovada', 'propensao'], contracts: ['resultado'] };

const misspeltColumns = async (session: DuckSession, declaration: ModelDeclaration): Promise<Unmatched[]> => {
  const tested = knockOutsOf(declaration).map(({ field }) => field);
  const used = [
    ...Object.keys(declaration.variables),
    ...groupsOf(declaration),
    ...tested,
    declaration.weight,
  ];

  const notices: Unmatched[] = [];
  for (const part of (['applications', 'contracts'] as const).filter(
    (each) => declaration[each] !== undefined,
  )) {
    const columns = [...(await columnsOf(session, partRelation(session, part))).keys()];
    for (const meant of optionalColumns[part].filter((name) => !columns.includes(name))) {
      const column = columns.find((name) => !used.includes(name) && editDistance(fold(name), meant) <= 1);
      if (column !== undefined) {
        notices.push({ code: 'misspelt-column', part, column, meant });
      }
    }
  }
  return notices;
};

const tooFewMonths = async (
  session: DuckSession,
  { outOfTimeMonths: months, onnx }: ModelDeclaration,
  { trainedUntil }: Periods,
): Promise<Unmatched[]> => {
  if (months === undefined || onnx) {
    return [];
  }

  const hasEarlierMonths =
    trainedUntil !== undefined && (await hasRow(session, maturedSql, `_mes < ${dateSql(trainedUntil)}`));
  return hasEarlierMonths ? [] : [{ code: 'few-months', months }];
};

/** Compares a definition with the data that `gatherPeople` has just read for it, and returns the gate's notices. */
export const findUnmatched = async (
  session: DuckSession,
  declaration: ModelDeclaration,
  periods: Periods,
): Promise<Unmatched[]> => [
  ...(await absentCategories(session, declaration)),
  ...(await absentRuleValues(session, declaration)),
  ...(await absentFilterValues(session, declaration)),
  ...(await misspeltColumns(session, declaration)),
  ...(await tooFewMonths(session, declaration, periods)),
];
