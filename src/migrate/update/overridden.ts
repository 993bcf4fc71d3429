import { isDeepStrictEqual } from 'node:util';
import type { Notice } from '../../shared/notice.ts';
import type { Plan, PlanTable } from '../plan/plan-file.ts';
import { targetName } from '../tsql/names.ts';
import { caseKeptNotice, sourceValueRestoredNotice } from './notices.ts';

// The edits of plan.json that an update does not take as decisions.

const orderOf = (table: PlanTable, other: PlanTable): string[] => {
  const names = table.columns.map(({ source }) => source);
  return [...new Set(names)].filter((name) => other.columns.some(({ source }) => source === name));
};

/** Describes what the update has set back in a table that has not changed in the source. */
const restoredIn = (earlier: PlanTable, updated: PlanTable): string[] => {
  const gainsIdentity = earlier.identity === undefined && updated.identity !== undefined;
  const isReordered = !isDeepStrictEqual(orderOf(earlier, updated), orderOf(updated, earlier));

  return [
    ...(gainsIdentity ? [`the identity of ${updated.source}`] : []),
    ...(isReordered ? [`the order of the columns of ${updated.source}`] : []),
  ];
};

/** Whether all tables and columns have the names that the other value of `keepCase` gives. */
const hasOtherCase = ({ options, tables }: Plan): boolean => {
  const names = tables.flatMap(({ source, target, columns }) => [
    { source: source.slice(source.indexOf('.') + 1), target: target.slice(target.indexOf('.') + 1) },
    ...columns.filter(({ read }) => read === undefined),
  ]);
  const follows = (keepCase: boolean): boolean =>
    names.some(
      ({ source, target }) =>
        target === targetName(source, { keepCase }) && target !== targetName(source, { keepCase: !keepCase }),
    );

  const keepCase = options?.keepCase ?? false;
  return follows(!keepCase) && !follows(keepCase);
};

export const overriddenNotices = (earlier: Plan, updated: Plan): Notice[] => {
  const restored = updated.tables.flatMap((table) => {
    const same = earlier.tables.find(({ source, model }) => source === table.source && model === table.model);
    return same ? restoredIn(same, table) : [];
  });
  if (earlier.source.collation !== updated.source.collation) {
    restored.push('source.collation');
  }

  const notices: Notice[] = restored.map((what) => sourceValueRestoredNotice({ what }));
  if (hasOtherCase(updated)) {
    notices.push(caseKeptNotice());
  }
  return notices;
};
