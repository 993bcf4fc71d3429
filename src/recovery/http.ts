import { operationsOf } from '../platform/http/operation.ts';
import type { Routes } from '../platform/http/routes.ts';
import { type BackupSummary, backupSummarySchema } from './summary/summary.ts';

const operation = operationsOf('operations');

const example: BackupSummary = {
  checkedAt: '2026-12-18T15:09:00.000Z',
  store: 's3://lastro-backups/desk',
  problem: null,
  newestBackup: {
    id: 'bkp_01M81PDKKEBBWBKYMFH9KZJZRH',
    finishedAt: '2026-12-18T01:31:12.000Z',
    bytes: 912_000_000,
  },
  restorable: { from: '2026-12-11T01:31:05.000Z', to: '2026-12-18T15:08:59.000Z' },
  gaps: [],
  lastDrill: null,
  otherSystems: [],
};

const responseSchema = backupSummarySchema.meta({ title: 'BackupSummary', examples: [example] });

export const backupRoutes =
  ({ backups }: { readonly backups: () => Promise<BackupSummary> }): Routes =>
  (app) => {
    app.get(
      '/v1/backups',
      operation('ops:read', {
        response: { 200: responseSchema },
        operationId: 'getBackups',
        summary: 'Get the newest database backup, the restorable period and the last drill',
      }),
      () => backups(),
    );
  };
