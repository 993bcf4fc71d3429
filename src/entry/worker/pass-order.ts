/** Gathers the facts on which the order of a pass depends, and turns the plan of pass-plan.ts into a pass's steps. */
import { scheduledConsolidations } from '../../consolidate/consolidate.ts';
import { consolidateRun, domainsRun } from '../../consolidate/jobs.ts';
import { builtHashes, formatTableName, listTables, modelsReading } from '../../lake/lake.ts';
import { goldRun, pipelineRun } from '../../pipelines/jobs.ts';
import { isModelChanged, loadPipelines, tablesOfBrokenFiles } from '../../pipelines/pipelines.ts';
import { withOpened } from '../../platform/cli/context.ts';
import { openDuckDb } from '../../platform/duckdb/session.ts';
import { awaitedSourcesEnv } from '../../platform/jobs/awaited-sources.ts';
import type { Step } from '../../platform/jobs/pass.ts';
import type { Work } from '../../platform/jobs/work.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { messageOf } from '../../shared/errors.ts';
import { transformRun } from '../../transforms/jobs.ts';
import { type LakeNode, lakeGraph, sqlModelOf, tablesOf } from '../../transforms/transforms.ts';
import type { WorkDeps } from '../queues.ts';
import {
  awaitedInStep,
  type BrokenTable,
  findOutdated,
  firstRound,
  type PassState,
  type PassTable,
  planPass,
  runsInStep,
  type StepName,
  type TableKind,
} from './pass-plan.ts';

const builders: Record<TableKind, Work<WorkDeps>> = {
  consolidation: consolidateRun,
  pipeline: pipelineRun,
  domain: domainsRun,
  gold: goldRun,
  file: transformRun,
};

type Definitions = {
  readonly graph: readonly LakeNode[];
  readonly broken: readonly BrokenTable[];
  /** The tables that existed before the first step that builds one. */
  readonly stored: readonly string[];
};

const readDefinitions = async ({ db, config, clock, openLake }: WorkDeps): Promise<Definitions> => {
  const { listed, broken: brokenFiles } = await loadPipelines(config.LASTRO_PIPELINES, config.LASTRO_HOME);
  const definitions = {
    pipelines: listed.map(({ pipeline }) => pipeline),
    consolidations: await scheduledConsolidations(db, config),
    folder: config.LASTRO_TRANSFORMS,
  };

  await using session = await openDuckDb({ threads: 1 });
  const { graph, stored } = await withOpened(openLake(), async ({ lake }) => ({
    graph: await lakeGraph({ ...definitions, lake, pool: db, session, clock }),
    stored: (await listTables(lake)).map(formatTableName),
  }));

  const skipped = await tablesOfBrokenFiles(db, brokenFiles);
  const broken = skipped.map((table) => ({ table, holdsAllDownstream: false }));
  for (const { kind, fault, model } of graph) {
    const hasBrokenDomains = kind === 'consolidation' && fault !== undefined;
    const domains = hasBrokenDomains ? await modelsReading(db, model.table) : [];
    broken.push(...domains.map((table) => ({ table, holdsAllDownstream: true })));
  }

  const declared = new Set(graph.flatMap(tablesOf));
  return { graph, stored, broken: broken.filter(({ table }) => !declared.has(table)) };
};

/** The subject of the run that builds a node. */
const runSubject = (node: LakeNode): string => {
  if (node.kind === 'pipeline') return node.pipeline.name;
  if (node.kind === 'gold') return node.gold.owner;
  return node.kind === 'file' ? node.file.table : node.consolidation.input.table;
};

const toPassTable = (node: LakeNode, stored: readonly string[]): PassTable => ({
  kind: node.kind,
  model: node.model,
  subject: runSubject(node),
  named: sqlModelOf(node)?.reads ?? [],
  missingLinks: (node.links ?? []).filter((table) => !stored.includes(table)),
});

/** Finds the tables whose stored rows were built from another definition. Each run can change the answer. */
const findChanged = async (db: Db, nodes: readonly LakeNode[]): Promise<Set<string>> => {
  const built = await builtHashes(
    db,
    nodes.map(({ model }) => model.table),
  );

  const changed = new Set<string>();
  for (const node of nodes) {
    const { table } = node.model;
    const differs =
      node.kind === 'pipeline'
        ? await isModelChanged(db, node.pipeline)
        : built.has(table) && built.get(table) !== sqlModelOf(node)?.hash;
    if (differs) changed.add(table);
  }
  return changed;
};

type Plan = Omit<PassState, 'changed'> & {
  readonly nodes: readonly LakeNode[];
  /** Why the plan has no tables. Every due subject then runs in the first round. */
  readonly problem?: string;
};

const makePlan = async (reading: Promise<Definitions>, taken: readonly Work<WorkDeps>[]): Promise<Plan> => {
  try {
    const { graph, broken, stored } = await reading;
    const nodes = graph.filter(({ kind }) => taken.includes(builders[kind]));
    return { nodes, broken, steps: planPass(nodes.map((node) => toPassTable(node, stored))) };
  } catch (error) {
    const problem = `the tables could not be put in order: ${messageOf(error)}`;
    return { nodes: [], broken: [], steps: planPass([]), problem };
  }
};

export type PassOrder = {
  readonly steps: AsyncIterable<Step<WorkDeps>>;
  readonly graph: () => Promise<readonly LakeNode[]>;
  /** After the steps: a sentence for each table to which the pass could not apply the definitions. */
  readonly leftUndone: () => Promise<string[]>;
};

/** Orders a pass's work. The definitions are read only once a table is due. */
export const openPassOrder = (deps: WorkDeps, taken: readonly Work<WorkDeps>[]): PassOrder => {
  let reading: Promise<Definitions> | undefined;
  let planning: Promise<Plan> | undefined;
  const definitions = (): Promise<Definitions> => {
    reading ??= readDefinitions(deps);
    return reading;
  };
  const currentState = async (): Promise<Plan & PassState> => {
    planning ??= makePlan(definitions(), taken);
    const plan = await planning;
    return { ...plan, changed: await findChanged(deps.db, plan.nodes) };
  };

  const toStep = (step: StepName): Step<WorkDeps> => ({
    work: builders[step.kind],
    admits: async (subject) => runsInStep(await currentState(), step, subject),
    env: async () => awaitedSourcesEnv(awaitedInStep(await currentState(), step)),
  });

  async function* steps(): AsyncGenerator<Step<WorkDeps>> {
    const firstSteps = new Map(firstRound.map((step) => [builders[step.kind], step]));
    const lastBuilder = taken.findLast((work) => firstSteps.has(work));

    for (const work of taken) {
      const step = firstSteps.get(work);
      yield step ? toStep(step) : { work };

      if (work === lastBuilder && planning) {
        yield* (await planning).steps.filter(({ round }) => round > 1).map(toStep);
      }
    }
  }

  const leftUndone = async (): Promise<string[]> => {
    if (!planning) return [];

    const state = await currentState();
    if (state.problem) return [state.problem];

    return [...findOutdated(state).outdated].map(([{ table }, cause]) =>
      table === cause
        ? `${table} differs from its definition`
        : `${table} keeps its rows until ${cause} is rebuilt`,
    );
  };

  return { steps: steps(), graph: async () => (await definitions()).graph, leftUndone };
};
