/** Transforms: the graph of all derived tables, the folder of SQL files, and the work of keeping them current. */

export {
  type BehindCauses,
  behindCauses,
  describeBehind,
  publicationsBehind,
  recordedRemovals,
  tablesBehind,
} from './behind.ts';
export { refreshTables } from './commands.ts';
export { loadTransforms } from './folder.ts';
export { type GraphDeps, type LakeNode, lakeGraph, sqlModelOf, tablesOf } from './graph.ts';
export { definitionsChore, removalNotices } from './removed/chore.ts';
export { readFamilies } from './removed/declared.ts';
export { describeRemovals, type Removal, removalAdvice, removalNotice } from './removed/notices.ts';
export { keepTable, type RemovedTable, removedTables } from './removed/removed.ts';
export { knownFiles, transformFileOf } from './store.ts';
export { checkTransforms } from './syntax.ts';
