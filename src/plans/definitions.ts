import { declaredConsolidations } from '../consolidate/consolidate.ts';
import {
  type Draft,
  defineMacros,
  draftModel,
  installationZone,
  ModelError,
  openEmptyDraft,
  type SqlModel,
} from '../lake/lake.ts';
import type { DerivedTable, Pipeline } from '../pipelines/pipelines.ts';
import type { Config } from '../platform/config.ts';
import type { DuckSession } from '../platform/duckdb/session.ts';
import { type LakeNode, lakeGraph } from '../transforms/transforms.ts';

/** Returns the graph of the definitions in files, without a database or a store. */
export const offlineGraph = async (
  config: Config,
  session: DuckSession,
  pipelines: readonly Pipeline[],
): Promise<LakeNode[]> => {
  const draft = await openEmptyDraft(session);

  return lakeGraph({
    ...draft,
    lake: { ...draft.lake, zone: installationZone(config) },
    pipelines,
    folder: config.LASTRO_TRANSFORMS,
    consolidations: declaredConsolidations(config),
    clock: () => new Date(),
    isOffline: true,
  });
};

/** Returns the derived tables in dependency order, for tracing their columns. */
export const derivedTables = async (...args: Parameters<typeof offlineGraph>): Promise<DerivedTable[]> => {
  const graph = await offlineGraph(...args);
  const consolidations = graph.flatMap((node) =>
    node.kind === 'consolidation' ? node.consolidation.input : [],
  );

  return graph
    .filter((node) => node.kind === 'transform')
    .map(({ model, fault, transform, pipeline }) => ({
      table: model.table,
      fault,
      sql: transform?.model.sql ?? '',
      pipeline,
      events: consolidations.find(({ table }) => table === transform?.model.input?.table),
    }));
};

/**
 * Builds a derived table in a draft. Returns whether its rows or columns changed.
 * @throws ModelError
 */
export const draftNode = async (draft: Draft, node: LakeNode, model: SqlModel): Promise<boolean> => {
  await defineMacros(draft.session, model);

  return draftModel(draft, model).catch(async (error: unknown) => {
    const explain = node.kind === 'transform' && node.transform?.explain;
    if (explain && error instanceof ModelError) error.message = await explain(draft, error, model);
    throw error;
  });
};
