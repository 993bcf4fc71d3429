/** Validates links between tables (`via`), both when they are declared and before a search relies on them. */

import { ExpectedError } from '../../../platform/errors.ts';
import { type Personal, type PersonalColumn, parsePersonal } from '../../iceberg/governance.ts';
import type { Lake } from '../../iceberg/table.ts';
import { isScoresTable, scoredKeyColumn } from '../../layouts/batch-scores.ts';
import { rawColumns } from '../../layouts/layouts.ts';
import { rawKindOf } from '../../layouts/side-tables.ts';
import { storedCpfColumns } from '../../policies/cpf-columns.ts';
import { readPolicies } from '../../policies/policies.ts';
import { mergePersonal } from '../../policies/table-policy.ts';
import { withSearchDeps } from '../../scan-groups.ts';
import {
  declaredSubjects,
  findField,
  isLink,
  isNumeric,
  type Link,
  parseTarget,
  type Subject,
  type TypedColumn,
} from '../erasure/subjects.ts';
import { fieldsOf, type LinkGraph, ownSubjects, readLinkGraph, subjectsOf } from './graph.ts';
import { requirePolicyFile } from './policy-file.ts';

type Declaring = {
  readonly name: string;
  readonly fields: readonly TypedColumn[];
  readonly subjects: readonly Subject[];
};

/** Returns the tables on a path of links from `from` to the table `to`, if there is one. */
const pathBetween = (
  graph: LinkGraph,
  from: string,
  to: string,
  passed: readonly string[] = [],
): string[] | undefined => {
  if (from === to) return [...passed, to];

  const governed = graph.tables.get(from);
  if (!governed || passed.includes(from)) return undefined;
  return subjectsOf(graph, governed)
    .filter(isLink)
    .map(({ target }) => pathBetween(graph, parseTarget(target).table, to, [...passed, from]))
    .find(Boolean);
};

const linkProblem = (graph: LinkGraph, { name, fields }: Declaring, link: Link): string | undefined => {
  const { table, column } = parseTarget(link.target);
  const cycle = pathBetween(graph, table, name);
  if (cycle)
    return `the links form a cycle, ${[name, ...cycle].join(' → ')}. They must end at a table with CPFs`;

  const governed = graph.tables.get(table);
  if (!governed) return `there is no table ${table}. Load it first, or correct the link`;

  const [own, other] = [findField(fields, link.column), findField(fieldsOf(governed), column)];
  if (!other)
    return `${table} has no column ${column}. Name one with via=${table}.COLUMN; its columns are ${fieldsOf(
      governed,
    )
      .map((field) => field.name)
      .join(', ')}`;
  if (subjectsOf(graph, governed).length === 0)
    return `${table} does not say whose its rows are. First declare its CPF column with delete or anonymise, or give it a link`;

  // Skip the type check for a code inside a JSON document: the column's type is the document's, not the code's.
  const isInDocument =
    link.parts !== undefined ||
    [rawColumns.events.document, rawColumns.documents.document].some((each) => each === link.column);
  // Batch scoring writes a numeric key as text, without padding, and its table cannot be altered.
  const declaring = graph.tables.get(name)?.table;
  const isScoredNumber =
    declaring && isScoresTable(declaring) && link.column === scoredKeyColumn && isNumeric(other);
  const isComparable =
    !own || isInDocument || isScoredNumber || own.type === other.type || (isNumeric(own) && isNumeric(other));
  if (isComparable) return undefined;
  return `the codes have different types, ${JSON.stringify(own.type)} here and ${JSON.stringify(other.type)} there. Give both one type, with --type or \`lastro table alter TABLE --type COLUMN=TYPE\`: 007 and 7 are one code as long, and two as string`;
};

const problemsOf = (graph: LinkGraph, table: Declaring): string[] =>
  table.subjects.flatMap((subject) => {
    const column = `${table.name}.${subject.column}`;
    if (subject.parts && findField(table.fields, subject.column)?.type !== 'string')
      return [`${column} cannot have parties: expected a text column of JSON documents`];

    const problem = isLink(subject) && linkProblem(graph, table, subject);
    return problem ? [`cannot link ${column} to ${subject.target}: ${problem}`] : [];
  });

/**
 * @param unreadable the tables that exist, but that the graph lacks. Links to them are not checked.
 * @throws ExpectedError if a `via` declaration is invalid, because a search would silently miss its table's rows
 */
export const requireSoundLinks = (graph: LinkGraph, unreadable: readonly string[] = []): void => {
  const declaring = [...graph.tables.values()].filter(
    ({ policy, table }) => !policy.heldSource && rawKindOf(table) !== 'history',
  );
  for (const { table } of declaring) requirePolicyFile(graph.policies, table);

  const problems = declaring.flatMap((each) =>
    problemsOf(graph, {
      name: each.name,
      fields: fieldsOf(each),
      subjects: ownSubjects(each).filter(
        ({ target }) => !target || !unreadable.includes(parseTarget(target).table),
      ),
    }),
  );
  if (problems.length > 0)
    throw new ExpectedError(
      `${problems.join('\n')}\nTo remove a loaded table's link, load it with --personal COLUMN:via=none`,
    );
};

const usesLinks = (personal: Personal): boolean =>
  parsePersonal(personal).some(([, { via, parties }]) => via ?? parties);

/**
 * Validates the links (`via`) that a table is about to declare. Returns the linking columns that refer
 * to a column of CPFs.
 * @throws ExpectedError if a link is invalid
 */
export const checkNewLinks = async (
  lake: Lake,
  name: string,
  fields: readonly TypedColumn[],
  personal: Personal,
): Promise<string[]> => {
  if (!usesLinks(personal)) return [];

  const graph = await readLinkGraph({ lake, policies: await (lake.erasures?.policies() ?? readPolicies()) });
  const subjects = declaredSubjects({ personal: mergePersonal(parsePersonal(personal)) }, { fields });
  const problems = problemsOf(graph, { name, fields, subjects });
  if (problems.length > 0) throw new ExpectedError(problems.join('\n'));

  const withCpfs: string[] = [];
  for (const link of subjects.filter(isLink)) {
    const { table, column } = parseTarget(link.target);
    const governed = graph.tables.get(table);
    const columns = governed ? await withSearchDeps(lake, (deps) => storedCpfColumns(deps, governed)) : [];
    if (columns.some((each) => each.toLowerCase() === column)) withCpfs.push(link.column);
  }
  return withCpfs;
};

/**
 * Copies masks from `masks` to the `via` columns of `personal` that do not set `shown`. Such columns would otherwise be
 * unmasked by default.
 */
export const withLinkMasks = (
  personal: Personal,
  masks: ReadonlyMap<string, Pick<PersonalColumn, 'shown'>>,
): Personal =>
  Object.fromEntries(
    Object.entries(personal).map(([name, column]) => {
      const shown = masks.get(name.toLowerCase())?.shown ?? 'clear';
      const needsMask = typeof column === 'object' && column.via && !column.shown && shown !== 'clear';
      return [name, needsMask ? { ...column, shown } : column];
    }),
  );
