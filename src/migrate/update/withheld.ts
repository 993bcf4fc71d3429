// SQL Server's catalog does not say what was renamed. What a person left out of a plan may be a secret, so an update
// adds nothing that could be the same data under another name.

import { ExpectedError } from '../../platform/errors.ts';
import type { Notice } from '../../shared/notice.ts';
import { columnsAmong, type Decisions } from '../plan/decisions.ts';
import type { Design } from '../plan/design.ts';
import { unplannedTables } from '../plan/drift.ts';
import { byName, nameOf, type SourceModel } from '../plan/model.ts';
import type { Plan } from '../plan/plan-file.ts';
import { matchesAny } from '../plan/selection.ts';
import { columnsWithheldNotice, tableMayBeRenamedNotice } from './notices.ts';

type Renames = {
  /** The new tables that may hold what was left out. */
  readonly doubted: readonly string[];
  /** The names of the columns that were left out of tables that have vanished. */
  readonly withheld: string[];
  readonly notices: readonly Notice[];
};

/** The tables that were removed from the plan or excluded by name, and that the source no longer has. */
const vanishedExclusions = ({ tables, options, generated }: Plan, model: SourceModel): string[] => {
  const removed = Object.entries(generated?.objects ?? {})
    .filter(([name, { key }]) => key !== undefined && !tables.some(({ source }) => source === name))
    .map(([name]) => name);
  const excluded = options?.exclude.filter((pattern) => !pattern.includes('*')) ?? [];

  const objects = [...model.tables, ...model.views];
  return [...removed, ...excluded].filter((name) => !objects.some((object) => matchesAny(object, [name])));
};

/** Finds the new tables that may be a renamed or copied table from which something was left out. */
export const followRenames = (plan: Plan, model: SourceModel, decisions: Decisions['objects']): Renames => {
  const present = new Set([...model.tables, ...model.views].map(nameOf));
  const omitted = plan.tables.flatMap(({ source }) =>
    (decisions.get(source)?.omitted ?? []).map((column) => ({ source, column, path: `${source}.${column}` })),
  );
  const vanished = omitted.filter(({ source }) => !present.has(source));
  const missing = [...vanished.map(({ path }) => path), ...vanishedExclusions(plan, model)];

  const tables = byName(model.tables);
  const doubts = unplannedTables(plan, model).flatMap((name) => {
    const columns = tables.get(name)?.columns.map((column) => column.name) ?? [];
    const namesakes = omitted.filter(({ column }) => columnsAmong(columns, [column]).length > 0);
    const suspects = namesakes.length > 0 ? namesakes.map(({ path }) => path) : missing;
    return suspects.length > 0 ? [{ name, suspects }] : [];
  });

  return {
    doubted: doubts.map(({ name }) => name),
    withheld: [...new Set([...(plan.generated?.withheld ?? []), ...vanished.map(({ column }) => column)])],
    notices: doubts.map(({ name, suspects }) => tableMayBeRenamedNotice({ name, suspects })),
  };
};

/**
 * Says which new columns stay out of the plan, and how to add them.
 * @throws ExpectedError if that leaves a table without columns
 */
export const withheldNotices = ({ tables }: Design, decisions: Decisions): Notice[] =>
  tables.flatMap(({ table: { source, columns }, drafted }) => {
    const decision = decisions.objects.get(source);
    const names = columnsAmong(drafted.columns ?? [], (decision ?? decisions).withheld ?? []);
    if (names.length === 0) return [];

    const vanished = (decision?.vanished ?? names).join(', ');
    const cause = decision
      ? `${source} no longer has ${vanished}, which the plan left out and which may have been renamed`
      : `The plan left ${vanished} out of a table that may have been renamed to ${source}`;
    const list = `generated.objects["${source}"].columns in plan.json`;
    if (columns.length === 0) {
      const advice = decision
        ? `, and all its columns are new. Delete ${vanished} from ${list}, update again, and review the table's columns before a run`
        : ', which has no other column. Leave it out with --exclude, or update without it and then edit generated.withheld in plan.json';
      throw new ExpectedError(`${cause}${advice}`);
    }
    return columnsWithheldNotice({ cause, names, list });
  });
