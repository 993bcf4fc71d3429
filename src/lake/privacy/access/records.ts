/** Reads a person's own lake rows, without other people's columns or parts of documents. */

import { quoteName } from '../../../platform/duckdb/session.ts';
import { planFiles } from '../../iceberg/scan/scan.ts';
import { filesWith, queryInGroups } from '../../maintenance/matching-files.ts';
import { type GovernedTable, rowHash } from '../../policies/decide.ts';
import type { TablePolicy } from '../../policies/table-policy.ts';
import type { LakeDeps } from '../erasure/contract.ts';
import { hasOtherPersonSql, isPersonSql, type SoughtPerson } from '../erasure/matching.ts';
import { anyOf } from '../erasure/mentions.ts';
import { withoutParties } from '../erasure/parties.ts';
import { needsExactCopy } from '../erasure/rules.ts';
import { ownersAmong, type Subject } from '../erasure/subjects.ts';

export const maxRecords = 1_000;

/** The placeholder that replaces another person's fields in a JSON document. */
const otherParty = '(omitido: outra pessoa)';

export type Row = Record<string, unknown>;

/** `traced`: a SQL model's columns that are known to come from the rows of the person in this column. */
export type TracedSubject = Subject & { readonly traced?: readonly string[] };

/**
 * Returns the columns that certainly describe the person whom `subject` identifies. If a SQL model copied `cpf` from a
 * source, a join may have taken `nome` from somebody else's row, so only the traced columns count.
 */
const certainColumns = (subject: TracedSubject): readonly string[] =>
  'sources' in subject ? [subject.column, ...(subject.traced ?? [])] : subject.own;

/**
 * Removes other people's data from a row.
 * @param theirs the subjects (identifying columns) that match the person in this row
 */
const withoutOthers = (
  row: Row,
  { personal }: TablePolicy,
  subjects: readonly Subject[],
  theirs: readonly Subject[],
  isOnlyTheirs: boolean,
): Row => {
  // Whether the columns of the person in `subject` are known, so that the rest of the row is not about them. A CPF
  // column must list them in `with`: a table loaded before release 0.8.0 may have such columns without listing them.
  const isSeparable = (subject: Subject): boolean =>
    subject.erase === 'anonymise' &&
    (needsExactCopy(subject) || personal.get(subject.column)?.with !== undefined);

  // Decides whether to show the columns that are not declared personal, since they too may describe somebody else. Show
  // them if the row belongs to this person, or if erasing the other people would leave them (a transfer's amount).
  const ownsRow =
    subjects.every((subject) => theirs.includes(subject) || isSeparable(subject)) ||
    (subjects.some(needsExactCopy) &&
      (isOnlyTheirs || ownersAmong(subjects).every((owner) => theirs.includes(owner))));
  const ofOthers = subjects.flatMap((subject) => (theirs.includes(subject) ? [] : subject.own));
  const isShown = (name: string): boolean =>
    (theirs.flatMap(certainColumns).includes(name) && (name !== rowHash || subjects.length === 1)) ||
    (ownsRow && !personal.has(name) && !ofOthers.includes(name));

  const cells = Object.entries(row).filter(([name]) => isShown(name.toLowerCase()));
  return Object.fromEntries(
    cells.map(([name, value]) => {
      const others = subjects.filter((each) => each.column === name.toLowerCase() && !theirs.includes(each));
      return [
        name,
        typeof value === 'string' ? withoutParties(value, others, () => false, otherParty) : value,
      ];
    }),
  );
};

/** Returns the rows in which any of the columns `subjects` identifies the person, with all values as text. */
export const recordsOf = async (
  deps: LakeDeps,
  { table, policy }: GovernedTable,
  subjects: readonly TracedSubject[],
  person: SoughtPerson,
): Promise<Row[]> => {
  if (subjects.length === 0) return [];

  const plan = await planFiles(deps.lake, table);
  const { fields } = plan.schema;
  const matches = subjects.map((subject) => isPersonSql(subject, fields, person));
  const files = await filesWith(deps, plan, anyOf(matches));
  const limit = maxRecords * subjects.length;
  const found = await queryInGroups(
    deps,
    { ...plan, files },
    (rows) =>
      `SELECT to_json([${matches}])::VARCHAR AS __matches, ${hasOtherPersonSql(subjects, fields, person)} AS __has_other,
       ${fields.map(({ name }) => `${quoteName(name)}::VARCHAR AS ${quoteName(name)}`)}
     FROM (FROM ${rows} WHERE ${anyOf(matches)} LIMIT ${limit})`,
    limit,
  );

  return found.map(({ __matches, __has_other, ...row }) => {
    const isPerson: boolean[] = JSON.parse(String(__matches));
    return withoutOthers(
      row,
      policy,
      subjects,
      subjects.filter((_, at) => isPerson[at]),
      !__has_other,
    );
  });
};
