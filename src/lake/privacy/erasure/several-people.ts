/** Rules for tables whose rows are about several people, where `delete` removes everybody's data. */

import { ExpectedError } from '../../../platform/errors.ts';
import type { PersonalColumn } from '../../iceberg/governance.ts';
import { declaredPersonal, type Personal, parsePersonal } from '../../iceberg/governance.ts';
import type { Lake } from '../../iceberg/table.ts';
import { findTable } from '../../iceberg/tables.ts';
import type { GovernedTable } from '../../policies/decide.ts';
import { readPolicies } from '../../policies/policies.ts';
import { mergePersonal, ownPolicy, type TablePolicy } from '../../policies/table-policy.ts';
import { isAboutOtherPerson } from '../access/omissions.ts';
import { fieldsOf, ownSubjects } from '../links/graph.ts';
import { hasOtherPersonSql, hasValueSql, type SoughtPerson, subjectValueSql } from './matching.ts';
import { anyOf } from './mentions.ts';
import type { Subject } from './subjects.ts';
import {
  type Doubt,
  declaredSubjects,
  deletingColumns,
  type TypedColumn,
  unassignedColumns,
  unassignedText,
} from './subjects.ts';

const guide = 'see docs/desk/two-people.md';

/**
 * Says how to let `lastro erase` act on the first of a table's undeclared columns of CPFs. It advises `delete` only if
 * nothing suggests a second person in the row.
 */
export const erasureAdvice = (
  columns: readonly string[],
  declared: Iterable<Partial<PersonalColumn>>,
): string => {
  const [column = 'COLUMN', ...others] = columns;
  const hasOwner = [...declared].some(({ erase, via, parties }) => erase ?? via ?? parties);
  const mayBeSecondPerson = hasOwner || isAboutOtherPerson(column) || !others.every(isAboutOtherPerson);

  return mayBeSecondPerson
    ? `--personal ${column}:anonymise:with=none to let \`lastro erase\` empty it, and keep a row that is also somebody else's (list that person's other columns in place of none; ${guide})`
    : `--personal ${column}:delete to let \`lastro erase\` delete their rows too`;
};

export const subjectName = ({ column, member = [], parts }: Subject): string =>
  parts ? [column, ...member].join('.') : column;

/** Describes the result of `deletingColumns`, and its remedy. */
export const deletingColumnsText = (names: readonly string[]): string =>
  `${names.join(' and ')} each declare delete, so erasing one person deletes the other's data too. Declare anonymise for whoever does not own the row; ${guide}`;

/** The words of a column's name that say whose it is: `conjuge` in `cpf_conjuge`. */
const roleWords = (column: string): string[] =>
  column.split('_').filter((word) => !/^(cpf|cnpj|doc|documento|cod|codigo|id|nr|num|d[eoa])$/.test(word));

/**
 * Returns the personal columns that anonymising `subject` would leave, although they may be that person's: all that are
 * assigned to nobody if it has no `with`, and otherwise those that are named after it.
 */
const columnsInDoubt = (policy: Declaring, fields: readonly TypedColumn[], subject: Subject): string[] => {
  if (subject.erase !== 'anonymise' || subject.parts) return [];

  const isListed = policy.personal.get(subject.column)?.with !== undefined;
  const isNamedAfter = (column: string): boolean =>
    roleWords(subject.column).some((word) => column.split('_').includes(word));
  return unassignedColumns(policy, fields).filter((column) => !isListed || isNamedAfter(column));
};

type Declaring = Pick<TablePolicy, 'personal'>;

/** Returns the doubts under which a declaration cannot say what to erase from a row about several people. */
export const doubtsAbout = (governed: GovernedTable, subject: Subject, person: SoughtPerson): Doubt[] => {
  const doubts: Doubt[] = [];

  const deleting = deletingColumns(ownSubjects(governed));
  if (subject.erase === 'delete' && deleting.length > 0) {
    doubts.push({
      why: deletingColumnsText(deleting.map(subjectName)),
      rowsSql: (fields) => hasOtherPersonSql(deleting, fields, person),
    });
  }

  const columns = columnsInDoubt(governed.policy, fieldsOf(governed), subject);
  if (columns.length > 0) {
    doubts.push({
      why: unassignedText(governed.name, columns),
      rowsSql: (fields) => anyOf(columns.map((column) => hasValueSql(subjectValueSql({ column }, fields)))),
    });
  }
  return doubts;
};

const problemsOf = (table: string, policy: Declaring, fields: readonly TypedColumn[]): string[] => {
  const subjects = declaredSubjects(policy, { fields });
  const deleting = deletingColumns(subjects).map(subjectName);
  const inDoubt = new Set(subjects.flatMap((subject) => columnsInDoubt(policy, fields, subject)));

  return [
    ...(deleting.length > 0 ? [`${table}: ${deletingColumnsText(deleting)}`] : []),
    ...(inDoubt.size > 0 ? [unassignedText(table, [...inDoubt])] : []),
  ];
};

/**
 * Refuses a declaration by which an erasure would delete somebody else's row, or leave the person's name. A table that
 * has such a declaration already keeps loading, and its erasures list the rows as to do.
 * @throws ExpectedError
 */
export const requireOnePersonEach = async (
  lake: Lake,
  table: string,
  fields: readonly TypedColumn[],
  personal: Personal,
): Promise<void> => {
  const { personal: listed } = ownPolicy(await (lake.erasures?.policies() ?? readPolicies()), table);
  const problemsWith = (declared: readonly [string, PersonalColumn][]): string[] =>
    problemsOf(table, { personal: mergePersonal([...declared, ...listed]) }, fields);

  const known = problemsWith(declaredPersonal((await findTable(lake, table))?.metadata.properties ?? {}));
  const problems = problemsWith(parsePersonal(personal)).filter((problem) => !known.includes(problem));
  if (problems.length > 0) throw new ExpectedError(problems.join('\n'));
};
