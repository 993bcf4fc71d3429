import { bulkhead } from 'cockatiel';
import { draftEmptyEvents } from '../../consolidate/consolidate.ts';
import {
  createTable,
  type Draft,
  defineMacros,
  describeOnDuckDb,
  findTable,
  isDuckDbError,
  upstream,
} from '../../lake/lake.ts';
import { draftEmptySilver } from '../../pipelines/pipelines.ts';
import { expectedError } from '../../platform/errors.ts';
import { type LakeNode, sqlModelOf, tablesOf } from '../../transforms/transforms.ts';
import { columnsOf, type TypedColumn } from './rows.ts';

/** Returns a table's columns, or undefined if the definitions do not tell them, as for a loaded table and its readers. */
export type Schemas = (table: string) => Promise<TypedColumn[] | undefined>;

const createEmpty = async (draft: Draft, node: LakeNode): Promise<void> => {
  if (node.kind === 'pipeline') await draftEmptySilver(draft, node.pipeline);
  if (node.kind === 'consolidation') await draftEmptyEvents(draft, node.model.table);

  const model = sqlModelOf(node);
  if (!model) return;

  await defineMacros(draft.session, model);
  await createTable(draft.lake, model.table, { columns: await describeOnDuckDb(draft, model) });
};

/** Derives tables' columns by creating them, and all tables upstream, without rows in an empty draft. */
export const openSchemas = (draft: Draft, graph: readonly LakeNode[]): Schemas => {
  const tried = new Set<LakeNode>();

  const derive: Schemas = async (name) => {
    for (const node of upstream(graph, (each) => tablesOf(each).includes(name))) {
      if (tried.has(node)) continue;

      tried.add(node);
      await createEmpty(draft, node).catch((error: unknown) => {
        if (!expectedError(error) && !isDuckDbError(error)) throw error;
      });
    }

    const table = await findTable(draft.lake, name);
    return table ? columnsOf(table) : undefined;
  };

  // Tests run side by side, but share this draft's session.
  const oneAtATime = bulkhead(1, Number.MAX_SAFE_INTEGER);
  return (name) => oneAtATime.execute(() => derive(name));
};
