/** Reads the diagram of an installation, from its definitions and from what it has stored. */

import type { Pool } from 'pg';
import { scheduledConsolidations } from '../../consolidate/consolidate.ts';
import {
  builtInTables,
  formatTableName,
  type Lake,
  listTables,
  registeredModels,
  tablesOfView,
} from '../../lake/lake.ts';
import { loadPipelines } from '../../pipelines/pipelines.ts';
import type { Config } from '../../platform/config.ts';
import { openDuckDb } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { latestRuns } from '../../platform/jobs/latest-runs.ts';
import { listPublications } from '../../publish/publish.ts';
import { defineNotice, type OnNotice } from '../../shared/notice.ts';
import { type LakeNode, lakeGraph } from '../../transforms/transforms.ts';
import { type FlowKey, tableOf } from '../access.ts';
import { runKinds } from '../schema.ts';
import { buildDiagram, type Diagram, type StoredLake } from './diagram.ts';

export type DiagramDeps = {
  readonly db: Pool;
  readonly lake: Lake;
  readonly config: Config;
  readonly clock: () => Date;
  /** Also shows the built-in pipelines that have never run. */
  readonly hasUnusedPipelines?: boolean;
  /** Is told if the definitions cannot be read. The diagram then shows what is stored. */
  readonly notice?: OnNotice;
};

export const readStoredLake = async ({ db, lake }: Pick<DiagramDeps, 'db' | 'lake'>): Promise<StoredLake> => {
  const tables = new Set((await listTables(lake)).map(formatTableName));
  const views = new Map((await lake.catalog.views?.())?.map((view) => [view.name, tablesOfView(view)]));
  const throughViews = (names: readonly string[]): string[] =>
    names.flatMap((name) => views.get(name) ?? name);

  const ran = await Array.fromAsync(runKinds, async (kind) =>
    (await latestRuns(db, kind)).flatMap(({ subject, state }): FlowKey[] => {
      const flow = { kind, name: subject };
      return tables.has(tableOf(flow)) || state === 'failed' ? [flow] : [];
    }),
  );
  const builtIn = await builtInTables();
  const models = (await registeredModels(db)).filter(({ table }) => tables.has(table));
  const publications = await listPublications(db);

  return {
    flows: ran.flat(),
    ownTables: [...tables].filter((table) => builtIn.has(table)),
    models: models.map(({ table, reads }) => ({ table, reads: throughViews(reads) })),
    publications: publications.map(({ name, tables: reads }) => ({ name, reads: throughViews(reads) })),
  };
};

const readDefinitions = async (deps: DiagramDeps, { flows }: StoredLake): Promise<LakeNode[]> => {
  const { db, lake, config, clock } = deps;
  const { listed } = await loadPipelines(config.LASTRO_PIPELINES, config.LASTRO_HOME);
  const hasRun = (name: string): boolean =>
    flows.some((flow) => flow.kind === 'pipeline' && flow.name === name);
  const unused = listed.flatMap(({ own, pipeline }) =>
    own || deps.hasUnusedPipelines || hasRun(pipeline.name) ? [] : pipeline.name,
  );

  await using session = await openDuckDb({ threads: 1 });
  const graph = await lakeGraph({
    lake,
    pool: db,
    session,
    clock,
    pipelines: listed.map(({ pipeline }) => pipeline),
    consolidations: await scheduledConsolidations(db, config),
    folder: config.LASTRO_TRANSFORMS,
  });

  return graph.filter((node) => {
    if (node.kind === 'pipeline') return !unused.includes(node.pipeline.name);
    return node.kind !== 'transform' || !unused.includes(node.pipeline ?? '');
  });
};

const definitionsUnreadableNotice = defineNotice({
  code: 'flows.definitions_unreadable',
  harmlessBecause: 'The diagram changes nothing, and every table that it shows exists.',
  message: ({ cause }: { cause: string }) => `Only the stored tables are shown: ${cause}`,
});

export const readDiagram = async (deps: DiagramDeps): Promise<Diagram> => {
  const stored = await readStoredLake(deps);

  // An API process may lack the folders that the data workers have.
  const graph = await readDefinitions(deps, stored).catch((error: unknown) => {
    if (!(error instanceof ExpectedError)) throw error;
    deps.notice?.(definitionsUnreadableNotice({ cause: error.message }));
    return [];
  });
  return buildDiagram(graph, stored);
};
