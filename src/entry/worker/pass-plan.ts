/**
 * The order in which a pass builds tables, as pure functions. A pass works in rounds, with one step for each kind:
 * consolidations, pipelines, transforms. A second round is needed only if a pipeline links to a table that does not
 * exist yet, since the link (`via`) is valid only once it does.
 */
import { inDependencyOrder } from '../../lake/lake.ts';
import type { LakeNode } from '../../transforms/transforms.ts';

/** A pipeline's `reads` are the missing targets of its links. */
export type PassTable = Pick<LakeNode, 'kind' | 'model'>;

/** Returns each table's round, counted from 1. A cycle is cut, so that its tables run and report it. */
export const planRounds = (tables: readonly PassTable[]): Map<string, number> => {
  const rounds = new Map<string, number>();
  const kinds = new Map(tables.map(({ kind, model }) => [model.table, kind]));

  for (const { kind, model } of inDependencyOrder(tables, () => 'a cycle')) {
    const earliest = model.reads.map((source) => {
      const needsNextRound = kind === 'pipeline' && kinds.get(source) !== 'consolidation';
      return (rounds.get(source) ?? 0) + Number(needsNextRound);
    });
    rounds.set(model.table, Math.max(1, ...earliest));
  }
  return rounds;
};
