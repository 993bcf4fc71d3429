// @module-tag slow
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { mintToken } from '../../sandbox/token.ts';
import { type Desk, eventually, openDesk } from '../../test/services/builders/desk.ts';
import { eventsOf, smallReports } from '../../test/services/builders/reports.ts';
import { type Right, restoreRight, withdrawRight } from '../platform/http/withdrawals.ts';
import { runReport } from './requests/run.ts';
import type { ReportView } from './view.ts';

let desk: Desk;

beforeAll(async () => {
  desk = await openDesk({ maker: smallReports(), worker: false });
});
afterAll(() => desk.close());

/** Always a new token, because one from before a withdrawal was lifted stays without that right. */
const tokenOf = async (area: string, scope = 'reports:read reports:write reports:unmasked') =>
  (await mintToken({ issuer: desk.sandbox.issuer, area, scope })).token;

const withdraw = (clientId: string, right: Right | null) =>
  withdrawRight(desk.parts.reports, 'plantão', { clientId, right, reason: 'Contrato encerrado' });

const ask = async (body: object, area = 'CRD01') =>
  desk.call<ReportView>('POST', '/v1/reports', { as: await tokenOf(area), body });

/** Generates this report as a worker would. */
const make = async ({ reportId: id }: ReportView): Promise<void> => {
  const { reports, jobs, log, store } = desk.parts;
  const deps = { ...reports, jobs, log, store: store.store, holder: 'test' };
  await runReport(deps, { id, signal: new AbortController().signal });
};

const forbidden = { status: 403, body: { type: '/problems/forbidden' } };

let n = 0;
const fresh = (change: object = {}) => eventsOf(`ord-${n++}`, change);

describe('withdrawn rights', () => {
  // A withdrawal takes seconds to propagate, so the cases run concurrently, each with its own client.
  it.concurrent.each<[string, string, Right | null]>([
    ['all', 'CRD01', null],
    ['the area', 'CRD02', { type: 'area', value: 'CRD02' }],
    ['the scope', 'CAM01', { type: 'scope', value: 'reports:unmasked' }],
  ])(
    "rejects new report requests, fails queued reports and blocks downloads once the requester's rights are withdrawn (%s)",
    async (_, area, right) => {
      const { body: done } = await ask(fresh({ unmasked: true }), area);
      await make(done);
      const { body: queued } = await ask(fresh({ unmasked: true }), area);
      const { id } = await withdraw(`staff-${area}`, right);
      // A report that was queued before the withdrawal fails.
      await make(queued);
      const { rows } = await desk.db.query(
        'SELECT relatorio_id, status_relatorio, motivo_falha FROM relatorios WHERE relatorio_id = ANY ($1) ORDER BY criado_em',
        [[done.reportId, queued.reportId]],
      );
      expect(rows).toEqual([
        { relatorio_id: done.reportId, status_relatorio: 'concluido', motivo_falha: null },
        { relatorio_id: queued.reportId, status_relatorio: 'falha', motivo_falha: 'not_allowed' },
      ]);
      // A report that was already completed can no longer be downloaded.
      const download = async () =>
        desk.call('GET', `/v1/reports/${done.reportId}/download`, { as: await tokenOf(area) });
      await eventually('a refusal', async () => ((await download()).status === 403 ? true : undefined));
      // After the right is withdrawn, a new report request is rejected.
      expect(await ask(fresh({ unmasked: true }), area)).toMatchObject(forbidden);
      expect(await restoreRight(desk.parts.reports, 'plantão', id)).toBe(true);
      await eventually('the file', async () => ((await download()).status === 303 ? true : undefined));
    },
  );
});

describe('a token with limited rights', () => {
  it('denies a report download to a token that has fewer rights than were used to generate the report', async () => {
    const { body: done } = await ask(fresh({ unmasked: true }));
    await make(done);
    const narrow = await desk.token('CRD01', 'reports:read orders:review');
    expect((await desk.call('GET', `/v1/reports/${done.reportId}`, { as: narrow })).status).toBe(200);
    expect(await desk.call('GET', `/v1/reports/${done.reportId}/download`, { as: narrow })).toMatchObject(
      forbidden,
    );
  });

  it('rejects a report request for unmasked data or for another bank department (area) if the token lacks that right', async () => {
    const as = await desk.token('CRD01', 'reports:read reports:write');
    for (const body of [
      fresh({ unmasked: true }),
      { ...fresh(), kind: 'area-orders', parameters: { areaId: 'CRD02' } },
    ])
      expect(await desk.call('POST', '/v1/reports', { as, body })).toMatchObject(forbidden);
  });
});
