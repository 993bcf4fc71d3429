import { isDeepStrictEqual } from 'node:util';
import { ExpectedError } from '../../platform/errors.ts';
import type { Notice } from '../../shared/notice.ts';
import { decisionsIn } from '../plan/decisions.ts';
import { type DesignOptions, designMigration, includedViewNotices } from '../plan/design.ts';
import { unplannedTables } from '../plan/drift.ts';
import { requireSameDatabase } from '../plan/fingerprint.ts';
import { type GeneratedPlan, generatePlan } from '../plan/generate.ts';
import { byName, nameOf, type SourceModel } from '../plan/model.ts';
import type { Plan, PlanColumn, PlanTable, PlanView, RecordedOptions } from '../plan/plan-file.ts';
import type { RoutineFile } from '../plan/routines.ts';
import { matchesAny, requireMatches } from '../plan/selection.ts';
import { overriddenNotices } from './overridden.ts';
import { followRenames, withheldNotices } from './withheld.ts';

/** The options on the command line of `plan --update`. */
type Given = Partial<DesignOptions>;

const union = (...lists: (readonly string[] | undefined)[]): string[] => [
  ...new Set(lists.flatMap((list) => list ?? [])),
];

/** Adds the given options to the recorded ones. `--include` adds tables, and never narrows a plan. */
const updatedOptions = (
  { name, options: recorded, tables }: Plan,
  model: SourceModel,
  given: Given,
): RecordedOptions => {
  if (given.name !== undefined && given.name !== name) {
    throw new ExpectedError(
      `--name: this plan is named ${name}. For another name, write a new plan with --into`,
    );
  }

  const collation = given.collation ?? recorded?.collation;
  if (collation === undefined) {
    throw new ExpectedError(
      'This plan does not record its options, so give them once: --collation keys (the default) or --collation all, ' +
        'and any --include, --exclude, --keep-case and --time-zone that it was made with',
    );
  }

  const planned = model.tables.filter((table) => tables.some(({ source }) => source === nameOf(table)));
  const isSubset = recorded
    ? recorded.include.length > 0
    : planned.every((table) => matchesAny(table, given.include));
  const stillExcluded = recorded?.exclude.filter((pattern) => !given.include?.includes(pattern));
  const blocked = model.tables.find(
    (table) =>
      matchesAny(table, given.include) &&
      matchesAny(table, stillExcluded) &&
      !matchesAny(table, given.exclude),
  );
  if (blocked) {
    throw new ExpectedError(
      `--include: the plan excludes ${nameOf(blocked)}. Change "exclude" under "options" in plan.json`,
    );
  }

  return {
    include: isSubset ? union(recorded?.include, given.include) : [],
    exclude: union(stillExcluded, given.exclude),
    viewsAsTables: union(recorded?.viewsAsTables, given.viewsAsTables),
    collation,
    keepCase: given.keepCase ?? recorded?.keepCase ?? false,
    timeZone: given.timeZone ?? recorded?.timeZone,
    digitKeys: recorded?.digitKeys,
  };
};

/** @throws ExpectedError if none of the plan's tables is in the source, which is then probably another server's */
const requireCommonTable = ({ tables }: Plan, model: SourceModel, given: Given): void => {
  const objects = new Set([...model.tables, ...model.views].map(nameOf));
  const namesTables = (given.include ?? []).length > 0;
  if (tables.length === 0 || namesTables || tables.some(({ source }) => objects.has(source))) {
    return;
  }

  throw new ExpectedError(
    "The source has none of the plan's tables, so the next run would drop the whole copy. Check MIGRATE_SOURCE. If they were all renamed, name them with --include",
  );
};

/**
 * Plans again from the source, and keeps the decisions of the earlier plan. `paths` are that plan's generated files.
 * @throws ExpectedError for another database, or options that do not fit the plan
 */
export const replan = (
  earlier: Plan,
  {
    model,
    routines,
    given,
    paths,
  }: { model: SourceModel; routines: readonly RoutineFile[]; given: Given; paths: readonly string[] },
): GeneratedPlan & { readonly notices: readonly Notice[] } => {
  requireSameDatabase(earlier, model);
  requireMatches(model, given);
  requireCommonTable(earlier, model, given);
  const options = updatedOptions(earlier, model, given);
  const objects = decisionsIn(earlier, model);

  const named = [
    ...model.tables.filter((table) => matchesAny(table, given.include)),
    ...model.views.filter((view) => matchesAny(view, union(given.include, given.viewsAsTables))),
  ].map(nameOf);
  const removedByHand = Object.keys(earlier.generated?.objects ?? {}).filter(
    (name) => !objects.has(name) && !named.includes(name),
  );
  const unplanned = unplannedTables({ ...earlier, options }, model);
  const renames = followRenames({ ...earlier, options }, model, objects);
  const undecided = unplanned.filter(
    (name) =>
      !named.includes(name) &&
      (renames.doubted.includes(name) || (earlier.generated?.undecided.includes(name) ?? true)),
  );

  const decisions = {
    objects,
    withheld: renames.withheld,
    skipped: new Set([...removedByHand, ...undecided]),
    viewFiles: paths.filter((path) => path.startsWith('views/')),
  };
  const language = given.language ?? earlier.source.language;
  const design = designMigration(model, { ...options, name: earlier.name, language, decisions });
  const notices = [
    ...renames.notices,
    ...withheldNotices(design, decisions),
    ...includedViewNotices(design, model),
  ];
  const { plan, files } = generatePlan(design, model, routines);
  notices.push(...overriddenNotices(earlier, plan));

  // A removed table keeps its draft while it exists, so that exactly one update sees it vanish.
  const tables = byName(model.tables);
  const removed = removedByHand.map((name) => [
    name,
    tables.has(name) ? earlier.generated?.objects[name] : {},
  ]);
  const generated = {
    ...plan.generated,
    objects: { ...plan.generated.objects, ...Object.fromEntries(removed) },
    undecided,
    ...(renames.withheld.length > 0 && { withheld: renames.withheld }),
    updatedFrom: union(earlier.generated?.updatedFrom, [earlier.source.model]),
  };
  return { files, notices, plan: { ...plan, accepted: earlier.accepted, generated } };
};

export type ObjectChange = {
  readonly change: 'added' | 'removed' | 'changed';
  readonly kind: 'table' | 'view' | 'sequence' | 'column';
  readonly name: string;
};

/** A plan's objects and columns, each with what says whether it has changed in the source. */
const partsOf = ({ tables, views, sequences }: Plan) => {
  const withColumns = (
    kind: 'table' | 'view',
    { source, model }: PlanTable | PlanView,
    columns: readonly PlanColumn[],
  ) => [
    { kind, name: source, owner: undefined, state: model },
    ...[...Map.groupBy(columns, (column) => column.source)].map(([column, [first]]) => ({
      kind: 'column' as const,
      name: `${source}.${column}`,
      owner: `${kind} ${source}`,
      state: first?.type,
    })),
  ];

  const parts = [
    ...tables.flatMap((table) => withColumns('table', table, [...table.columns, ...table.computed])),
    ...views.flatMap((view) => withColumns('view', view, view.columns)),
    ...sequences.map(({ source }) => ({
      kind: 'sequence' as const,
      name: source,
      owner: undefined,
      state: undefined,
    })),
  ];
  return new Map(parts.map((part) => [`${part.kind} ${part.name}`, part]));
};

/** Lists what an update changes in a plan. The columns of a new or removed object are not listed. */
export const objectChanges = (earlier: Plan, updated: Plan): ObjectChange[] => {
  const [before, after] = [partsOf(earlier), partsOf(updated)];

  return [...new Map([...after, ...before])].flatMap(([key, { kind, name, owner }]): ObjectChange[] => {
    if (owner !== undefined && !(before.has(owner) && after.has(owner))) return [];
    if (!before.has(key)) return [{ change: 'added', kind, name }];
    if (!after.has(key)) return [{ change: 'removed', kind, name }];
    return isDeepStrictEqual(before.get(key), after.get(key)) ? [] : [{ change: 'changed', kind, name }];
  });
};
