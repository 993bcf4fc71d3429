/** Turns the rounds of pass-plan.ts into a pass's steps, and finds what they have left undone. */
import { scheduledConsolidations } from '../../consolidate/consolidate.ts';
import { formatTableName, listTables, type Transform, whyStale } from '../../lake/lake.ts';
import { pipelineRun } from '../../pipelines/jobs.ts';
import {
  isModelChanged,
  loadPipelines,
  silverTable,
  tablesOfBrokenFiles,
} from '../../pipelines/pipelines.ts';
import { withOpened } from '../../platform/cli/context.ts';
import { openDuckDb } from '../../platform/duckdb/session.ts';
import type { Step } from '../../platform/jobs/pass.ts';
import type { Work } from '../../platform/jobs/work.ts';
import { messageOf } from '../../shared/errors.ts';
import { transformRun } from '../../transforms/jobs.ts';
import { lakeGraph } from '../../transforms/transforms.ts';
import type { WorkDeps } from '../queues.ts';
import { planRounds } from './pass-plan.ts';

const readGraph = async ({ db, config, clock, env, openLake }: WorkDeps) => {
  const { listed, broken } = await loadPipelines(config.LASTRO_PIPELINES, config.LASTRO_HOME);
  const definitions = {
    pipelines: listed.map(({ pipeline }) => pipeline),
    consolidations: await scheduledConsolidations(db, config),
    folder: config.LASTRO_TRANSFORMS,
    skippedInPass: await tablesOfBrokenFiles(db, broken),
  };

  await using session = await openDuckDb({ threads: 1 });
  return await withOpened(openLake(), async ({ lake }) => ({
    graph: await lakeGraph({ ...definitions, lake, pool: db, session, clock, env }),
    stored: (await listTables(lake)).map(formatTableName),
  }));
};

const readRounds = async (deps: WorkDeps): Promise<Map<string, number>> => {
  const { graph, stored } = await readGraph(deps);
  const tables = graph.map((node) => {
    const missing =
      node.kind === 'pipeline' ? (node.links ?? []).filter((table) => !stored.includes(table)) : [];
    return { kind: node.kind, model: { table: node.model.table, reads: [...node.model.reads, ...missing] } };
  });
  return planRounds(tables);
};

const isStale = ({ db, clock, openLake }: WorkDeps, transform: Transform): Promise<boolean> =>
  withOpened(
    openLake(),
    async ({ lake }) => (await whyStale({ lake, pool: db, clock }, transform)) !== undefined,
  );

export type PassOrder = {
  readonly steps: AsyncIterable<Step<WorkDeps>>;
  /** After the steps: a sentence for each table to which the pass could not apply the definitions. */
  readonly leftUndone: () => Promise<string[]>;
};

/** Orders a pass's work. The definitions are read only once a table is due. */
export const openPassOrder = (deps: WorkDeps, taken: readonly Work<WorkDeps>[]): PassOrder => {
  const builders = taken.filter((work) => work === pipelineRun || work === transformRun);
  let planning: Promise<Map<string, number>> | undefined;

  const inRound = (round: number, work: Work<WorkDeps>): Step<WorkDeps> => ({
    work,
    admits: async (subject) => {
      // Without a plan, every subject runs in the first round. `leftUndone` reports the error.
      planning ??= readRounds(deps).catch(() => new Map());
      return ((await planning).get(work === pipelineRun ? silverTable(subject) : subject) ?? 1) === round;
    },
  });

  async function* steps(): AsyncGenerator<Step<WorkDeps>> {
    for (const work of taken) {
      yield builders.includes(work) ? inRound(1, work) : { work };

      const lastRound = work === builders.at(-1) && planning ? Math.max(...(await planning).values()) : 1;
      for (let round = 2; round <= lastRound; round++) {
        yield* builders.map((builder) => inRound(round, builder));
      }
    }
  }

  const leftUndone = async (): Promise<string[]> => {
    const undone: string[] = [];
    for (const node of (await readGraph(deps)).graph) {
      const { table } = node.model;
      if (
        node.kind === 'pipeline' &&
        taken.includes(pipelineRun) &&
        (await isModelChanged(deps.db, node.pipeline))
      ) {
        undone.push(`${table} differs from its definition`);
      }
      if (node.kind === 'transform' && node.wait && node.transform && (await isStale(deps, node.transform))) {
        undone.push(`${table} keeps its rows, and waits for ${node.wait}`);
      }
    }
    return undone;
  };

  return {
    steps: steps(),
    leftUndone: async () =>
      builders.length === 0
        ? []
        : leftUndone().catch((error: unknown) => [
            `the tables could not be put in order: ${messageOf(error)}`,
          ]),
  };
};
