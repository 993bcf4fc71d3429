import type { QuarantineKind } from '../../platform/cli/quarantine-kind.ts';

/**
 * Describes the quarantine tables that hold the rows that a load rejected. Their columns are defined in
 * `writing/quarantine.ts`.
 */
export const loadQuarantine: QuarantineKind = {
  name: 'load',
  tablePattern: /^(.+)_quarantine$/,
  requiredColumns: ['line', 'cells', 'quarantined_at'],
  fields: {
    id: `'q_' || left(sha256(concat_ws('|', run_id, source, line, cells)), 24)`,
    reason: 'reason',
    message: 'message',
    column: `regexp_extract(message, '^(?:the key )?column "([^"]*)"', 1)`,
    key: 'source',
    position: 'line',
    runId: 'run_id',
    quarantinedAt: 'quarantined_at',
    content: 'encode(cells)',
  },
};
