import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { type Lastro, until } from '../driver.ts';
import type { Store } from './store.ts';

export const reportScopes = 'reports:read reports:write';

export const reportRequest = {
  kind: 'area-orders',
  parameters: { areaId: 'CRD01' },
  format: 'csv',
  purpose: 'Auditoria interna',
};

/** Waits until a report has finished, and returns it. */
export const endedReport = ({ call }: Lastro, id: string) =>
  until(`the report ${id}`, async () => {
    const report = await call('GET', `/v1/reports/${id}`, { scope: reportScopes });
    return !/queued|running/.test(report.status) && report;
  });

export const makeReport = async (lastro: Lastro, body: object = reportRequest) => {
  const { reportId } = await lastro.call('POST', '/v1/reports', { scope: reportScopes, body });

  const report = await endedReport(lastro, reportId);
  assert.equal(report.status, 'completed', JSON.stringify(report.failure));
  return report;
};

/** A finished report and its file. */
export const reports: Store<{ reportId: string; rows: number; sha256: string }> = {
  since: '0.1.0',
  isServed: true,

  fill: async (old) => {
    const { reportId, rows, sha256 } = await makeReport(old);
    return { reportId, rows, sha256 };
  },

  read: async ({ http }, { reportId, sha256 }) => {
    const { bytes } = await http('GET', `/v1/reports/${reportId}/download`, { scope: reportScopes });
    assert.equal(hash('sha256', bytes), sha256);
  },

  write: async (current, { rows }) => {
    assert.ok((await makeReport(current)).rows > rows, 'the report lacks the new orders');
  },
};
