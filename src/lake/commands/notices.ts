import { defineNotice } from '../../shared/notice.ts';

export const maintenanceSkippedNotice = defineNotice({
  code: 'lake.maintenance_skipped',
  harmlessBecause: 'Maintenance changes no rows, so a skipped table only keeps more files.',
  message: ({ skipped }: { skipped: string }) => skipped,
});

export const compactionObstacleNotice = defineNotice({
  code: 'lake.compaction_obstacle',
  harmlessBecause: 'Compaction changes no rows, so the table only keeps more files.',
  message: ({ obstacle }: { obstacle: string }) => obstacle,
});

export const viewSourceMissingNotice = defineNotice({
  code: 'lake.view_source_missing',
  harmlessBecause: 'The statement is only printed, and Athena refuses a view of a missing table.',
  message: ({ name, table }: { name: string; table: string }) =>
    `${name}: ${table} does not exist yet; print this statement again when it does`,
});
