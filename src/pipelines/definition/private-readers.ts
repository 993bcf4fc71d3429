import type { CustomSource } from './declaration.ts';

/**
 * The `read` functions of Lastro's own sources that keep no reference to a page's body, so that a run can free it once
 * it is in bronze. A source that wraps one has another function, and so keeps its bodies.
 */
export const privateReaders = new WeakSet<CustomSource['read']>();
