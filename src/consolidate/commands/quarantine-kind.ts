import type { QuarantineKind } from '../../platform/cli/quarantine-kind.ts';

/**
 * Describes consolidation's quarantine tables, which hold the documents that could not be parsed. Their
 * columns are defined in `writing/tables.ts`.
 */
export const consolidateQuarantine: QuarantineKind = {
  name: 'consolidate',
  tablePattern: /^(.+)_quarantine$/,
  requiredColumns: ['object_key', 'fault_at', 'raw'],
  fields: {
    id: 'id',
    reason: 'reason',
    message: `'at byte ' || fault_at`,
    key: 'object_key',
    position: 'position',
    runId: 'run_id',
    quarantinedAt: 'quarantined_at',
    content: 'raw',
  },
  replayedIds: async (db, table) => {
    const { rows } = await db.query<{ id: string }>(
      'SELECT quarantine_id AS id FROM consolidate_replays WHERE table_name = $1',
      [table],
    );
    return rows.map(({ id }) => id);
  },
};
