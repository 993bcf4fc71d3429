/**
 * The order in which a pass builds tables, as pure functions. A pass works in rounds, with one step for each kind:
 *
 *   consolidations, pipelines, domains, gold tables, SQL files
 *
 * Each table is in the first step of its kind that follows its sources. A second round is needed only if a table reads
 * one of a later kind, such as a domain that reads a SQL file.
 */
import { inDependencyOrder } from '../../lake/lake.ts';
import type { AwaitedSources } from '../../platform/jobs/awaited-sources.ts';
import type { LakeNode } from '../../transforms/transforms.ts';

export type TableKind = LakeNode['kind'];

const kindsInOrder: readonly TableKind[] = ['consolidation', 'pipeline', 'domain', 'gold', 'file'];

/** What the order depends on, of one node of `lakeGraph`. */
export type PassTable = Pick<LakeNode, 'kind' | 'model'> & {
  /** The subject of the run that builds the table: a pipeline, a consolidation's table, or the table of a SQL file. */
  readonly subject: string;
  /** The tables that its SQL names itself, and not through a view or a side table. */
  readonly named: readonly string[];
  /** The targets of a pipeline's links (`via`) that do not exist yet. The link is valid only once they do. */
  readonly missingLinks: readonly string[];
};

export type PlannedTable = PassTable & {
  readonly table: string;
  /** Its upstream tables that have a definition. */
  readonly sources: readonly PlannedTable[];
};

/** A step's place in the pass. Rounds count from 1. */
export type StepName = { readonly round: number; readonly kind: TableKind };

export type PassStep = StepName & { readonly tables: readonly PlannedTable[] };

/** The steps that every pass has, which are known before the definitions are read. */
export const firstRound: readonly StepName[] = kindsInOrder.map((kind) => ({ round: 1, kind }));

/** Whether the command that builds a table first builds this source too. */
const isBuiltWith = (reader: PlannedTable, source: PlannedTable): boolean =>
  reader.kind === source.kind &&
  (reader.kind === 'file' || reader.subject === source.subject) &&
  reader.named.includes(source.table);

/** Sorts the tables, and connects each to its sources. A cycle is cut, so that its tables run and report it. */
const withSources = (tables: readonly PassTable[]): PlannedTable[] => {
  const linked = tables.map((each) => ({
    ...each,
    model: { table: each.model.table, reads: [...each.model.reads, ...each.missingLinks] },
  }));

  const planned: PlannedTable[] = [];
  for (const each of inDependencyOrder(linked, () => 'a cycle')) {
    const sources = planned.filter(({ table }) => each.model.reads.includes(table));
    planned.push({ ...each, table: each.model.table, sources });
  }
  return planned;
};

/** Returns the steps of a pass. The first round has a step for every kind, even without tables. */
export const planPass = (tables: readonly PassTable[]): PassStep[] => {
  const waiting = new Set(withSources(tables));
  const steps: PassStep[] = [];

  for (let round = 1; round === 1 || waiting.size > 0; round++) {
    for (const kind of kindsInOrder) {
      const ready: PlannedTable[] = [];
      for (const table of waiting) {
        const isAvailable = (source: PlannedTable): boolean =>
          !waiting.has(source) || (ready.includes(source) && isBuiltWith(table, source));
        if (table.kind === kind && table.sources.every(isAvailable)) ready.push(table);
      }
      for (const table of ready) waiting.delete(table);

      // A pipeline's checks are part of its gold run, even if it has no gold table.
      const hasChecks =
        kind === 'gold' && steps.some((step) => step.round === round && step.kind === 'pipeline');
      if (round === 1 || ready.length > 0 || hasChecks) steps.push({ round, kind, tables: ready });
    }
  }
  return steps;
};

/**
 * A table whose definition does not load, and which is therefore in no step. A domain then fails its run, which holds
 * all downstream tables. A pipeline is only skipped, so the unchanged ones go on.
 */
export type BrokenTable = { readonly table: string; readonly holdsAllDownstream: boolean };

/** A pass at one moment. */
export type PassState = {
  readonly steps: readonly PassStep[];
  readonly broken: readonly BrokenTable[];
  /** The tables whose stored rows were built from another definition. */
  readonly changed: ReadonlySet<string>;
};

const plannedTables = (steps: readonly PassStep[]): PlannedTable[] => steps.flatMap(({ tables }) => tables);

const brokenSources = ({ model }: PlannedTable, { broken }: PassState): BrokenTable[] =>
  broken.filter(({ table }) => model.reads.includes(table));

/**
 * `outdated` has the changed tables and their downstream tables, each with the table at fault. `held` has the downstream
 * tables whose own command would not rebuild that table first. They keep their rows.
 */
export const findOutdated = (
  state: PassState,
): { outdated: Map<PlannedTable, string>; held: Set<PlannedTable> } => {
  const outdated = new Map<PlannedTable, string>();
  const held = new Set<PlannedTable>();

  for (const each of plannedTables(state.steps)) {
    const isChanged = state.changed.has(each.table);
    const sources = each.sources.filter((source) => outdated.has(source));
    const broken = brokenSources(each, state).find(
      ({ holdsAllDownstream }) => holdsAllDownstream || isChanged,
    );

    const awaitsOtherRun = sources.some((source) => held.has(source) || !isBuiltWith(each, source));
    if (broken || awaitsOtherRun) held.add(each);

    const cause = broken?.table ?? (sources[0] && outdated.get(sources[0]));
    if (cause || isChanged) outdated.set(each, cause ?? each.table);
  }
  return { outdated, held };
};

const isSameStep = (one: StepName, other: StepName): boolean =>
  one.round === other.round && one.kind === other.kind;

/** Whether a subject that is due runs in this step. One without a table of the step's kind runs in the first round. */
export const runsInStep = (state: PassState, step: StepName, subject: string): boolean => {
  const stepsWith = (kind: TableKind): PassStep[] =>
    state.steps.filter(
      (each) => each.kind === kind && each.tables.some((table) => table.subject === subject),
    );

  if (stepsWith(step.kind).length === 0) {
    const [pipelineStep] = step.kind === 'gold' ? stepsWith('pipeline') : [];
    return step.round === (pipelineStep?.round ?? 1);
  }

  const { held } = findOutdated(state);
  const tables = plannedTables(state.steps.filter((each) => isSameStep(each, step)));
  return tables.some((table) => table.subject === subject && !held.has(table));
};

/** For each table, the sources that are not ready when a step begins, because they come later, are outdated or broken. */
export const awaitedInStep = (state: PassState, step: StepName): AwaitedSources => {
  const { outdated, held } = findOutdated(state);
  const position = state.steps.findIndex((each) => isSameStep(each, step));
  const unbuilt = new Set(plannedTables(state.steps.slice(position)));
  const awaited: Record<string, string[]> = {};

  for (const each of plannedTables(state.steps)) {
    // A consolidation's command refreshes its domains after loading the events.
    const sources = each.sources.filter(({ table }) => each.kind !== 'domain' || table !== each.subject);
    const unready = sources.filter((source) => unbuilt.has(source) || outdated.has(source));
    const broken = held.has(each) ? brokenSources(each, state) : [];

    const names = [...broken, ...unready].map(({ table }) => table);
    if (names.length > 0) awaited[each.table] = names;
  }
  return awaited;
};
