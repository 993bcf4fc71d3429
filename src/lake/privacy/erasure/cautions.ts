/** Finds erasure results that suggest incomplete table settings, such as erased payments of a retained contract. */

import { isDeepStrictEqual } from 'node:util';
import type { GovernedTable } from '../../policies/decide.ts';
import { fieldsOf, ownSubjects } from '../links/graph.ts';
import type { LakeErasure } from './contract.ts';
import { isLink, type Link, parseTarget, unassignedColumns } from './subjects.ts';

/** Whether `link` references the table `parent` without declaring any of that table's retention periods. */
const lacksPeriodOf = (link: Link, parent: GovernedTable): boolean =>
  parseTarget(link.target).table === parent.name &&
  !ownSubjects(parent).some(({ retain }) => retain && isDeepStrictEqual(retain, link.retain));

export const findCautions = (
  tables: readonly GovernedTable[],
  { erased, remaining }: Pick<LakeErasure, 'erased' | 'remaining'>,
): Pick<LakeErasure, 'unassigned' | 'linkedToRetained'> => {
  const changed = tables.filter(({ name }) => erased.some(({ table }) => table === name));

  const unassigned = changed
    .map((governed) => ({
      table: governed.name,
      columns: unassignedColumns(governed.policy, fieldsOf(governed)),
    }))
    .filter(({ columns }) => columns.length > 0);

  const retaining = remaining.flatMap(({ table, ground }) => (ground === 'retention' ? table : []));
  const linkedToRetained = changed.flatMap((governed) => {
    const links = ownSubjects(governed).filter(isLink);
    const parent = tables.find(
      (each) => retaining.includes(each.name) && links.some((link) => lacksPeriodOf(link, each)),
    );
    return parent ? [{ table: governed.name, retainedIn: parent.name }] : [];
  });

  return {
    ...(unassigned.length > 0 && { unassigned }),
    ...(linkedToRetained.length > 0 && { linkedToRetained }),
  };
};
