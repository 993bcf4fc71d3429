/** The tables that say what an edit of each field of a pipeline does. Each stands beside the code that applies it. */
export { logicalSourceEffects } from './cdc/pg-logical.ts';
export { databaseSourceEffects } from './database/database-source.ts';
export { csvFileEffects } from './definition/csv-file.ts';
export {
  checkEffects,
  customSourceEffects,
  httpSourceEffects,
  pipelineEffects,
  silverColumnEffects,
  silverEffects,
  streamSourceEffects,
  windowEffects,
} from './definition/edit-effects.ts';
