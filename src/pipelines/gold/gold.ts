/** Loads the entries of pipelines' `gold` as transforms. */
import type { DuckDBConnection } from '@duckdb/node-api';
import { type Definition, orderTransforms, type Transform, type TransformNode } from '../../lake/lake.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Gold, Pipeline } from '../definition/declaration.ts';
import { goldHash } from '../definition/fingerprints.ts';
import { silverTable } from '../schema/silver-tables.ts';
import type { PipelineDeps } from '../types.ts';

export const goldTable = (name: string): string => `gold.${name}`;

/** The gold tables of all pipelines have one owner, so that a table can move to another pipeline. */
export const goldOwner = 'pipelines';

export const goldTransform = (pipeline: Pipeline, gold: Gold): Transform => {
  const { name, about, columns, readers = pipeline.readers, incremental, tests = [], ...settings } = gold;
  const table = goldTable(name);

  return {
    model: {
      ...settings,
      table,
      label: table,
      owner: goldOwner,
      readers,
      descriptions: { about, columns },
      hash: goldHash(gold),
      reads: [],
      allowNullKey: true,
    },
    query: { sql: gold.sql, line: 1 },
    tests: tests.map((test) => ({ ...test, line: 1 })),
    alerts: [],
    every: undefined,
    feedback: false,
    bind: async (_, model, named) => ({
      ...model,
      incremental: incremental && {
        column: incremental.column,
        grouping: table,
        hasKeyByPartition: true,
        testsChangedOnly: named.join() === silverTable(pipeline.name),
      },
    }),
  };
};

export const goldDefinitions = ({
  pipelines,
  fileOf,
}: Pick<PipelineDeps, 'pipelines' | 'fileOf'>): Definition[] =>
  pipelines.flatMap((pipeline) =>
    (pipeline.gold ?? []).map((gold) => ({
      table: goldTable(gold.name),
      path: goldTable(gold.name),
      owner: goldOwner,
      pipeline: pipeline.name,
      origin: { file: fileOf?.(pipeline.name) },
      transform: goldTransform(pipeline, gold),
    })),
  );

/** The gold tables in dependency order, without a lake. */
export const orderGold = (
  connection: DuckDBConnection,
  pipelines: readonly Pipeline[],
): Promise<TransformNode[]> => orderTransforms(connection, goldDefinitions({ pipelines }));

/** @throws ExpectedError if one of a pipeline's gold tables cannot be built */
export const requireGold = (graph: readonly TransformNode[], { name }: Pick<Pipeline, 'name'>): void => {
  const faults = graph.flatMap(({ pipeline, fault }) => (pipeline === name && fault) || []);
  if (faults.length > 0) throw new ExpectedError(faults.join('\n'));
};
