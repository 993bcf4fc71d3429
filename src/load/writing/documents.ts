// A CPF or CNPJ is the same key with and without punctuation, so a load converts such keys to the table's
// existing format.

import { documentOfTitle } from '../../files/files.ts';
import { findTable, planFiles, scanRanges } from '../../lake/lake.ts';
import { allRows, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { counted } from '../../shared/wording/counted.ts';
import type { Work } from '../work.ts';
import { keyRespelledNotice } from './notices.ts';

const shapes = {
  cpf: {
    groups: String.raw`(\d{3})(\d{3})(\d{3})(\d\d)`,
    written: String.raw`\1.\2.\3-\4`,
    punctuated: String.raw`\d{3}\.\d{3}\.\d{3}-\d\d`,
  },
  cnpj: {
    groups: String.raw`(\w\w)(\w{3})(\w{3})(\w{4})(\d\d)`,
    written: String.raw`\1.\2.\3/\4-\5`,
    punctuated: String.raw`\w\w\.\w{3}\.\w{3}/\w{4}-\d\d`,
  },
} as const;

type Shape = (typeof shapes)[keyof typeof shapes];
type Spelling = 'plain' | 'punctuated' | 'mixed';

const matches = (value: string, pattern: string): string =>
  `regexp_full_match(${value}, ${quoteText(pattern)})`;

const spellingIn = async ({ session }: Work, values: string, shape: Shape): Promise<Spelling | undefined> => {
  const [found] = await allRows(
    session.connection,
    `SELECT bool_or(${matches('v', shape.groups)}) AS plain, bool_or(${matches('v', shape.punctuated)}) AS punctuated FROM (${values})`,
  );
  if (found?.['plain']) return found['punctuated'] ? 'mixed' : 'plain';
  return found?.['punctuated'] ? 'punctuated' : undefined;
};

/**
 * Detects whether the table stores a CPF or CNPJ column with or without punctuation, from the first rows of
 * its first and last data file.
 */
const spellingOfTable = async (work: Work, name: string, shape: Shape): Promise<Spelling | undefined> => {
  const { deps, request, target } = work;
  if (request.replace || !target.columns.some((column) => column.name === name)) return undefined;
  const table = await findTable(deps.lake, request.table);
  const plan = table && (await planFiles(deps.lake, table));
  if (!plan) return undefined;
  const files = plan.files.filter((_, at) => at === 0 || at === plan.files.length - 1);
  using rows = await scanRanges({ ...deps, session: work.session }, { ...plan, files });
  return await spellingIn(
    work,
    `SELECT ${quoteName(name)}::VARCHAR AS v FROM ${rows.relation} LIMIT 10000`,
    shape,
  );
};

/**
 * For a table that has both spellings.
 * @param values a query of the arriving keys, as `v`
 * @throws ExpectedError if one of them is stored in the other spelling, so that its row would not be updated
 */
const refuseOtherSpelling = async (work: Work, name: string, values: string): Promise<void> => {
  const { deps, request, session } = work;
  const table = await findTable(deps.lake, request.table);
  if (!table) return;

  using stored = await scanRanges({ ...deps, session }, await planFiles(deps.lake, table));
  const [found] = await allRows(
    session.connection,
    `SELECT count(DISTINCT v) AS count FROM (${values}) JOIN (SELECT ${quoteName(name)}::VARCHAR AS w FROM ${stored.relation})
     ON translate(v, './-', '') = translate(w, './-', '') AND v <> w`,
  );
  const count = Number(found?.['count']);
  if (count > 0) {
    throw new ExpectedError(
      `${request.table} has ${name} both with and without punctuation, and has ${counted(count, 'key')} of this load in the other spelling, so nothing was loaded. To store one spelling, load all of the table's files again with --key and --replace`,
      1,
    );
  }
};

/**
 * If the key `name` is a CPF or CNPJ, returns `relation` with `column` converted to the table's format for
 * that key. A table without such keys takes the format of the rows for which `isLeading` is true.
 */
export const respelled = async (
  work: Work,
  relation: string,
  { column, name, isLeading }: { column: string; name: string; isLeading: string },
): Promise<string> => {
  const kind = documentOfTitle(name);
  if (!kind) return relation;
  const shape = shapes[kind];
  const own = await spellingIn(work, `SELECT ${column} AS v FROM ${relation}`, shape);
  if (!own) return relation;

  const firstSpelling = async (): Promise<Spelling> => {
    const leading = `SELECT ${column} AS v FROM ${relation} WHERE ${isLeading}`;
    const found = own === 'mixed' ? await spellingIn(work, leading, shape) : own;
    return found === 'punctuated' ? found : 'plain';
  };
  const spelling =
    work.spellings.get(name) ?? (await spellingOfTable(work, name, shape)) ?? (await firstSpelling());
  work.spellings.set(name, spelling);
  if (spelling === 'mixed') await refuseOtherSpelling(work, name, `SELECT ${column} AS v FROM ${relation}`);
  if (spelling === 'mixed' || spelling === own) return relation;
  work.notices.push(keyRespelledNotice({ name, spelling }));
  const value =
    spelling === 'plain'
      ? `if(${matches(column, shape.punctuated)}, translate(${column}, './-', ''), ${column})`
      : `regexp_replace(${column}, ${quoteText(`^${shape.groups}$`)}, ${quoteText(shape.written)})`;
  return `(SELECT * REPLACE (${value} AS ${column}) FROM ${relation})`;
};
