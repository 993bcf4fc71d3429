/** Compares the definitions at hand with the records of what was built. It reads no data file. */

import {
  type BuildRecords,
  findTable,
  isRedefined,
  staleModels,
  stalenessOf,
  whyStale,
} from '../../lake/lake.ts';
import { silverStatus } from '../../pipelines/pipelines.ts';
import { type GraphDeps, type LakeNode, sqlModelOf } from '../../transforms/transforms.ts';

export type Status = {
  readonly definition: 'new' | 'changed' | 'rezoned' | 'same';
  /** Whether the next pass would rebuild the table even with the stored definition. */
  readonly isStale: boolean;
  /** See `SqlModel.isRedefined`. */
  readonly isRedefined?: boolean;
};

export const statusOf = async (
  deps: Omit<GraphDeps, 'removed'> & { readonly records: BuildRecords },
  node: LakeNode,
): Promise<Status> => {
  const { pool, lake, records } = deps;
  const { table } = node.model;

  if (node.kind === 'pipeline') {
    const { isBuilt, isChanged, isStale } = await silverStatus(deps, node.pipeline);
    if (!isBuilt) return { definition: 'new', isStale };
    return { definition: isChanged ? 'changed' : 'same', isStale };
  }

  const model = sqlModelOf(node);
  if (!model) return { definition: (await findTable(lake, table)) ? 'same' : 'new', isStale: false };

  const record = records.models.get(table);
  const built = record?.hash;
  if (!built) return { definition: 'new', isStale: false };
  if (built !== model.hash) {
    return {
      definition: 'changed',
      isStale: (await staleModels(pool)).has(table),
      isRedefined: isRedefined(model, built),
    };
  }

  if (stalenessOf(model, record)?.isRezoned) {
    return { definition: 'rezoned', isStale: (await staleModels(pool)).has(table) };
  }

  const transform = node.kind === 'transform' ? node.transform : undefined;
  const staleness = transform && (await whyStale(deps, transform));
  return { definition: 'same', isStale: staleness !== undefined };
};
