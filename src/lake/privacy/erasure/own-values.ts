import { quoteName, quoteText } from '../../../platform/duckdb/session.ts';
import { isAlias } from '../../../platform/privacy/search.ts';
import { currentSchema } from '../../iceberg/metadata.ts';
import { planFiles } from '../../iceberg/scan/scan.ts';
import { countRows } from '../../maintenance/matching-files.ts';
import type { GovernedTable } from '../../policies/decide.ts';
import { recordsOf } from '../access/records.ts';
import type { LinkGraph } from '../links/graph.ts';
import type { LakeDeps } from './contract.ts';
import { isAnyPersonSql, type SoughtPerson } from './matching.ts';
import { declaredSubjects } from './subjects.ts';

/** A text in a column that is declared as the person's, in lower case. `isShared`: somebody else's row has it too. */
export type OwnValue = { readonly column: string; readonly value: string; readonly isShared: boolean };

/** Longer texts are documents and notes, which nobody types again. */
const maxLength = 254;

const valuesIn = async (
  deps: LakeDeps,
  governed: GovernedTable,
  person: SoughtPerson,
): Promise<OwnValue[]> => {
  const { fields } = currentSchema(governed.table.metadata);
  const subjects = declaredSubjects(governed.policy, { fields });
  const own = subjects.flatMap(({ column, own }) => own.filter((name) => name !== column));
  const columns = fields.filter(({ name, type }) => type === 'string' && own.includes(name.toLowerCase()));
  if (columns.length === 0) return [];

  const records = await recordsOf(deps, governed, subjects, person);
  const found = columns.flatMap(({ name: column }) => {
    const texts = records.map((record) => record[column]).filter(isAlias);
    const distinct = new Set(texts.map((text) => text.trim().toLowerCase()));
    return [...distinct].filter(({ length }) => length <= maxLength).map((value) => ({ column, value }));
  });
  if (found.length === 0) return [];

  const isTheirs = isAnyPersonSql(subjects, fields, person);
  const inOthersRows = await countRows(
    deps,
    await planFiles(deps.lake, governed.table),
    found.map(
      ({ column, value }) => `lower(trim(${quoteName(column)})) = ${quoteText(value)} AND NOT ${isTheirs}`,
    ),
  );
  return found.map((each, at) => ({ ...each, isShared: inOthersRows[at] !== 0 }));
};

/** Returns the values of a person's rows by which a free text could name them. */
export const findOwnValues = async (
  deps: LakeDeps,
  { tables }: LinkGraph,
  person: SoughtPerson,
): Promise<OwnValue[]> => {
  const values: OwnValue[] = [];
  for (const governed of tables.values()) values.push(...(await valuesIn(deps, governed, person)));
  return values;
};
