import type { Holdings } from '../stages.ts';

/**
 * Returns the lake tables to list as the bank's business data. Internal copies (such as raw or rejected rows) and
 * tables of orders are left out, because the document lists them separately.
 */
export const banksTables = (lake: Holdings['lake']): Holdings['lake'] =>
  lake.filter(({ table, isInternalCopy }) => !isInternalCopy && !/^(gold\.envelopes|ordens\.)/.test(table));
