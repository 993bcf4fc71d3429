import type { Changes } from '../copy/changed-rows.ts';
import { changedRowsSql } from '../copy/changes.ts';
import type { PlanTable } from '../plan/plan-file.ts';
import { keysCondition } from '../state/key-position.ts';
import { bracketedPath, quotedPath } from '../tsql/names.ts';

/** FROM clauses that select the same rows in the source and in the target. */
export type Rows = { readonly source: string; readonly target: string };

export const allRows = ({ source, target }: Rows): Rows => ({
  source: bracketedPath(source),
  target: quotedPath(target),
});

export const changedRows = (table: PlanTable, { since, rows }: Changes): Rows => ({
  source: changedRowsSql(table, since, 'JOIN'),
  target: `${quotedPath(table.target)} WHERE ${keysCondition(
    table,
    rows.map(({ key }) => key),
  )}`,
});
