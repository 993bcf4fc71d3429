/** Reviewing a change to the lake's definitions: tests on fixed inputs, and plans on the stored data. */
export { derivedTables, offlineGraph } from './definitions.ts';
export type { WarningSource } from './warnings/context.ts';
export { definitionWarnings } from './warnings/warnings.ts';
