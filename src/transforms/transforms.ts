/** Transforms: a folder of SQL files, each of which declares a SQL model of the lake, with its tests and alerts. */

export {
  type BehindCauses,
  behindCauses,
  describeBehind,
  publicationsBehind,
  recordedRemovals,
  tablesBehind,
} from './behind.ts';
export { loadTransforms } from './folder.ts';
export { alertsOf, type GraphDeps, type LakeNode, lakeGraph, sqlModelOf, tablesOf } from './graph.ts';
export { definitionsChore, removalNotices } from './removed/chore.ts';
export { readFamilies } from './removed/declared.ts';
export { describeRemovals, type Removal, removalAdvice, removalNotice } from './removed/notices.ts';
export { keepTable, type RemovedTable, removedTables } from './removed/removed.ts';
export { whyStale } from './status.ts';
export { knownFiles, transformFileOf } from './store.ts';
export { checkTransforms } from './syntax.ts';
