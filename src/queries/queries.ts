/** Saved queries and dashboards. They are definitions only: the lake runs them, with the rights of whoever asks. */

export { replayUnshared } from './after-restore.ts';
export { type QueryReference, queryReferenceSchema, resolvedQuerySchema, resolveQuery } from './resolve.ts';
