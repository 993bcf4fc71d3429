/** Compares the definitions at hand with the records of what was built. It reads no data file. */

import {
  builtHashes,
  findTable,
  isRedefined,
  readStaleness,
  staleModels,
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

export const statusOf = async (deps: Omit<GraphDeps, 'removed'>, node: LakeNode): Promise<Status> => {
  const { pool, lake } = deps;
  const { table } = node.model;

  if (node.kind === 'pipeline') {
    const { isBuilt, isChanged, isStale } = await silverStatus(deps, node.pipeline);
    if (!isBuilt) return { definition: 'new', isStale };
    return { definition: isChanged ? 'changed' : 'same', isStale };
  }

  const model = sqlModelOf(node);
  if (!model) return { definition: (await findTable(lake, table)) ? 'same' : 'new', isStale: false };

  const built = (await builtHashes(pool, [table])).get(table);
  if (built === undefined) return { definition: 'new', isStale: false };
  if (built !== model.hash) {
    return {
      definition: 'changed',
      isStale: (await staleModels(pool)).has(table),
      isRedefined: isRedefined(model, built),
    };
  }

  if ((await readStaleness(pool, model))?.isRezoned) {
    return { definition: 'rezoned', isStale: (await staleModels(pool)).has(table) };
  }

  const transform = node.kind === 'transform' ? node.transform : undefined;
  const staleness = transform && (await whyStale(deps, transform));
  return { definition: 'same', isStale: staleness !== undefined };
};
