/**
 * Commands that take rows or tables out of the lake, whichever capability wrote them: `lastro table delete`, `undelete`
 * and `drop`, and tables' retention periods.
 */
export { replayTableChanges } from './journal.ts';
export { configuredPeriods } from './retention/periods.ts';

/** Loads the part of `lastro retention` that deals with lake tables. */
export const loadRetentionCommands = () => import('./commands/retention.ts');
