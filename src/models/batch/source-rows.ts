import { columnName, titleKey } from '../../platform/columns/names.ts';
import { allRows, type DuckSession, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { sum } from '../../shared/sum.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { hasIdentifierName } from '../definition/attributes.ts';
import type { ModelDeclaration } from '../definition/declaration.ts';
import type { Input } from '../knock-outs/rules.ts';
import type { QueryResult } from '../queries.ts';
import { doubleSql } from '../scorecard/score-sql.ts';
import { readNumeric } from '../scorecard/spelling.ts';

const defaultKey = 'proposta_id';

/**
 * Returns the column that identifies a batch's rows: the requested one, the one that the definition selects as
 * `proposta_id`, or a unique column that is named like a key. Undefined if the rows have to be numbered.
 */
export const keyOf = async (
  { connection }: DuckSession,
  { relation, columns }: QueryResult,
  { applications, variables }: ModelDeclaration,
  requested: string,
): Promise<string | undefined> => {
  const names = [...columns.keys()].filter((name) => !name.startsWith('_'));
  const find = (wanted: string): string | undefined =>
    columns.has(wanted)
      ? wanted
      : names.find((name) => titleKey(columnName(name)) === titleKey(columnName(wanted)));

  const named = find(requested);
  if (named !== undefined) return named;
  if (requested !== defaultKey)
    throw new ExpectedError(`--key: there is no column ${requested}. The columns are ${names.join(', ')}.`);

  const declared = /(\w+)"?\s+AS\s+proposta_id\b/i.exec(applications)?.[1];
  const selected = declared && find(declared);
  if (selected) return selected;

  for (const name of names.filter(
    (each) => hasIdentifierName(columnName(each)) && !Object.hasOwn(variables, each),
  )) {
    const [row] = await allRows(
      connection,
      `SELECT count(*) = count(DISTINCT ${quoteName(name)}) AS unica FROM ${relation}`,
    );
    if (row?.['unica'] === true) return name;
  }
  return undefined;
};

/** Gives a file's titles, such as `VlRenda`, the names that the variables got when such a file was loaded. */
export const withVariableNames = (inputs: readonly Input[], source: QueryResult): QueryResult => {
  const renamed = new Map<string, string>();
  for (const { variable } of inputs.filter((each) => !source.columns.has(each.variable))) {
    const title = [...source.columns.keys()].find(
      (name) => titleKey(columnName(name)) === titleKey(variable),
    );
    if (title !== undefined) renamed.set(title, variable);
  }
  if (renamed.size === 0) return source;

  const list = [...renamed].map(([title, variable]) => `${quoteName(title)} AS ${quoteName(variable)}`);
  return {
    relation: `(SELECT * RENAME (${list.join(', ')}) FROM ${source.relation})`,
    columns: new Map([...source.columns].map(([name, type]) => [renamed.get(name) ?? name, type])),
  };
};

const copyTypes = [
  { pattern: /^(TINYINT|SMALLINT|INTEGER|BIGINT)$/, type: 'long', sqlType: 'BIGINT' },
  { pattern: /^(DOUBLE|FLOAT|DECIMAL\(.*\))$/, type: 'double', sqlType: 'DOUBLE' },
  { pattern: /^BOOLEAN$/, type: 'boolean', sqlType: 'BOOLEAN' },
  { pattern: /^DATE$/, type: 'date', sqlType: 'DATE' },
] as const;

/** A source column that is copied beside the scores. `alias` is its name while the batch is scored. */
export type CopiedColumn = {
  readonly name: string;
  readonly type: (typeof copyTypes)[number]['type'] | 'string';
  readonly sql: string;
  readonly alias: string;
};

/** The columns by which a user recognises rows that have no key. */
export const copiedColumns = ({ columns }: QueryResult): CopiedColumn[] =>
  [...columns]
    .filter(([name]) => !name.startsWith('_'))
    .map(([name, found], at) => {
      const { type = 'string', sqlType = 'VARCHAR' } =
        copyTypes.find(({ pattern }) => pattern.test(found)) ?? {};
      return { name, type, sql: `${quoteName(name)}::${sqlType}`, alias: `_origem${at}` };
    });

/**
 * Returns the relation with text in numeric variables read as numbers, as in an API request.
 * @throws ExpectedError if a text is neither blank nor a number
 */
export const withNumbers = async (
  { connection }: DuckSession,
  inputs: readonly Input[],
  { relation, columns }: QueryResult,
): Promise<string> => {
  const replaced: string[] = [];
  for (const { variable, kind } of inputs) {
    if (kind !== 'number' || columns.get(variable) !== 'VARCHAR') continue;

    const name = quoteName(variable);
    const plain = `TRY_CAST(${name} AS DOUBLE)`;
    const rows = await allRows(
      connection,
      `SELECT ${name} AS texto, count(*) AS linhas FROM ${relation} WHERE ${name} IS NOT NULL AND ${plain} IS NULL GROUP BY 1`,
    );
    const written = rows.map(({ texto, linhas }) => ({
      text: String(texto),
      count: Number(linhas),
      value: readNumeric(String(texto)),
    }));

    const unreadable = sum(
      written.filter(({ value }) => typeof value === 'string').map(({ count }) => count),
    );
    if (unreadable > 0)
      throw new ExpectedError(
        `--from: expected ${variable} to be a number, found other text in ${plainCount(unreadable, 'row')}. Correct or exclude them.`,
      );

    const pairs = written.map(
      ({ text, value }) => `(${quoteText(text)}, ${typeof value === 'number' ? doubleSql(value) : 'NULL'})`,
    );
    const lookup =
      pairs.length === 0
        ? 'NULL'
        : `(SELECT _numero FROM (VALUES ${pairs.join(', ')}) AS lidos (_texto, _numero) WHERE _texto = ${name})`;
    replaced.push(`coalesce(${plain}, ${lookup}) AS ${name}`);
  }

  return replaced.length === 0 ? relation : `(SELECT * REPLACE (${replaced.join(', ')}) FROM ${relation})`;
};
