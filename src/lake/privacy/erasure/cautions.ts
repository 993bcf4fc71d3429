/** Finds erasure results that suggest incomplete table settings, such as erased payments of a retained contract. */

import { isDeepStrictEqual } from 'node:util';
import type { GovernedTable } from '../../policies/decide.ts';
import { fieldsOf, isCopyTable, type LinkGraph, ownSubjects, pathsToCpf } from '../links/graph.ts';
import type { LakeErasure } from './contract.ts';
import { isLink, type Link, parseTarget, type Subject, unassignedColumns } from './subjects.ts';

/** Whether `link` references the table `parent` without declaring any of that table's retention periods. */
const lacksPeriodOf = (link: Link, parent: GovernedTable): boolean =>
  parseTarget(link.target).table === parent.name &&
  !ownSubjects(parent).some(({ retain }) => retain && isDeepStrictEqual(retain, link.retain));

const keepsOnlyItsRow = ({ retain }: Subject): boolean => retain !== undefined && !retain.linked;

/** Returns the tables on the path from a table's retained rows to the person, unless the period keeps that path. */
const unkeptPath = (graph: LinkGraph, governed: GovernedTable): string[] =>
  ownSubjects(governed)
    .filter(keepsOnlyItsRow)
    .flatMap((subject) => pathsToCpf(graph, subject).flat())
    .map((column) => parseTarget(column).table);

export const findCautions = (
  graph: LinkGraph,
  { erased, remaining }: Pick<LakeErasure, 'erased' | 'remaining'>,
): Pick<LakeErasure, 'unassigned' | 'linkedToRetained' | 'ownersOfRetained'> => {
  const tables = [...graph.tables.values()];
  const changed = tables.filter(({ name }) => erased.some(({ table }) => table === name));

  const unassigned = changed
    .map((governed) => ({
      table: governed.name,
      columns: unassignedColumns(governed.policy, fieldsOf(governed)),
    }))
    .filter(({ columns }) => columns.length > 0);

  const retaining = tables.filter((governed) => {
    const subjects = ownSubjects(governed);
    const hasRetainedRows = remaining.some(
      ({ table, ground }) => table === governed.name && ground === 'retention',
    );
    return hasRetainedRows && (subjects.length === 0 || subjects.some(keepsOnlyItsRow));
  });
  const linkedToRetained = changed.flatMap((governed) => {
    const links = ownSubjects(governed).filter(isLink);
    const parent = retaining.find((each) => links.some((link) => lacksPeriodOf(link, each)));
    return parent ? [{ table: governed.name, retainedIn: parent.name }] : [];
  });

  const ownersOfRetained = retaining
    .filter((governed) => !isCopyTable(governed))
    .flatMap((governed) => {
      const path = unkeptPath(graph, governed);
      return changed
        .filter(({ name }) => path.includes(name))
        .map(({ name }) => ({ table: name, retainedIn: governed.name }));
    });

  return {
    ...(ownersOfRetained.length > 0 && { ownersOfRetained }),
    ...(unassigned.length > 0 && { unassigned }),
    ...(linkedToRetained.length > 0 && { linkedToRetained }),
  };
};
