import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openReportFixture, type ReportFixture, reportLimits } from '../../test/crash/report-fixture.ts';
import { eventsOf } from '../../test/services/builders/reports.ts';
import { ObjectNotFoundError } from '../platform/store/store.ts';
import { issuedReports } from '../privacy/database-records.ts';
import { reportsThatMayContain } from './affected-reports.ts';
import { maintainReports, pseudonymizeRequests, removeOrphans } from './housekeeping.ts';
import { scratchPrefix } from './report.ts';
import { runReport } from './requests/run.ts';
import { submitReport } from './requests/submit.ts';

let fixture: ReportFixture;
beforeAll(async () => {
  fixture = await openReportFixture();
});
afterAll(() => fixture.close());

const signal = new AbortController().signal;
const keep = () => maintainReports({ ...fixture.deps, limits: reportLimits });
const orphans = (clock = fixture.deps.clock) =>
  removeOrphans({ ...fixture.deps, clock, limits: reportLimits });

const keyOf = async (id: string): Promise<string> => {
  const { rows } = await fixture.deps.db.query<{ objeto: string }>(
    'SELECT objeto FROM relatorios WHERE relatorio_id = $1',
    [id],
  );
  return rows[0]?.objeto ?? '';
};

const made = async (client: string, order: string): Promise<{ id: string; key: string }> => {
  const id = await fixture.place(client, order);
  await runReport(fixture.deps, { id, signal });
  return { id, key: await keyOf(id) };
};

const statusOf = async (id: string) => {
  const { rows } = await fixture.deps.db.query<{ status_relatorio: string }>(
    'SELECT status_relatorio FROM relatorios WHERE relatorio_id = $1',
    [id],
  );
  return rows[0]?.status_relatorio;
};

const isStored = (key: string): Promise<boolean> =>
  fixture.store.get(key).then(
    () => true,
    (error: unknown) => {
      if (error instanceof ObjectNotFoundError) return false;
      throw error;
    },
  );

describe('expired report files', () => {
  it("deletes an expired report's file, unless another report still uses it", async () => {
    const old = await made('a', 'ord-1');
    const fresh = await made('a', 'ord-2');
    const principal = {
      clientId: 'a',
      subject: 'a',
      scopes: new Set(['reports:read', 'reports:write']),
      areas: new Set(['CRD01']),
      clients: new Set<string>(),
    };
    const reused = await submitReport(
      {
        ...fixture.deps,
        limits: { ...reportLimits, reuseSeconds: 600 },
        sendsMail: false,
      },
      { principal, requestId: 'req_reuse', origin: 'api' },
      eventsOf('ord-1'),
      undefined,
    );
    expect(reused.status).toBe(200);
    await fixture.deps.db.query(
      `UPDATE relatorios SET expira_em = now() - interval '1 s' WHERE relatorio_id = $1`,
      [old.id],
    );
    expect(await keep()).toMatchObject({ expired: 1 });
    expect([await statusOf(old.id), await isStored(old.key)]).toEqual(['expirado', true]);
    await fixture.deps.db.query(
      `UPDATE relatorios SET expira_em = now() - interval '1 s' WHERE aproveitado_de = $1`,
      [old.id],
    );
    expect(await keep()).toMatchObject({ expired: 1 });
    expect([await isStored(old.key), await isStored(fresh.key)]).toEqual([false, true]);
    expect(await keep()).toMatchObject({ expired: 0 });
  });

  it("deletes an expired report's file as an orphan if cleanup was killed after marking the report expired", async () => {
    const { id, key } = await made('a', 'ord-3');
    await fixture.deps.db.query(
      `UPDATE relatorios SET status_relatorio = 'expirado' WHERE relatorio_id = $1`,
      [id],
    );
    expect(await orphans()).toBe(1);
    expect(await isStored(key)).toBe(false);
  });
});

describe('orphaned objects', () => {
  it('removes the objects of crashed report executions, and keeps those of an execution that can still commit', async () => {
    const running = await fixture.place('b', 'ord-1');
    await fixture.deps.db.query(
      `UPDATE relatorios SET status_relatorio = 'em_andamento', execucao = 2
       WHERE relatorio_id = $1`,
      [running],
    );
    const left = [
      `reports/${running}/2.csv`,
      `${scratchPrefix(running, 2)}data/a.parquet`,
      'reports/notes.txt',
    ];
    // The report file and the query engine's temporary objects of an execution that crashed.
    const gone = [`reports/${running}/1.csv`, `${scratchPrefix(running, 1)}data/a.parquet`];
    for (const key of [...left, ...gone]) await fixture.store.put(key, 'x');
    expect(await orphans()).toBe(2);
    expect(await Promise.all(left.map(isStored))).toEqual([true, true, true]);
    expect(await Promise.all(gone.map(isStored))).toEqual([false, false]);
  });

  it('keeps files whose report is not in the database until they are older than the retention period', async () => {
    const key = 'reports/rpt_01ARZ3NDEKTSV4RRFFQ69G5FAV/1.csv';
    await fixture.store.put(key, 'x');
    expect(await orphans()).toBe(0);
    const later = new Date(Date.now() + (reportLimits.retentionHours + 25) * 3_600_000);
    expect(await orphans(() => later)).toBe(1);
    expect(await isStored(key)).toBe(false);
  });
});

describe('lost jobs', () => {
  it('queues new jobs for overdue waiting reports and for running reports whose lease no worker holds', async () => {
    const waiting = await fixture.place('c', 'ord-1');
    const abandoned = await fixture.place('e', 'ord-1');
    const others = (await keep()).turns;
    await fixture.deps.db.query(
      `UPDATE relatorios SET status_relatorio = 'em_andamento' WHERE relatorio_id = $1`,
      [abandoned],
    );
    expect((await keep()).turns).toBe(others + 1);
    await fixture.deps.db.query(
      `UPDATE relatorios SET nao_antes = now() - interval '1 minute' WHERE relatorio_id = $1`,
      [waiting],
    );
    fixture.turns.splice(0);
    expect((await keep()).turns).toBe(others + 2);
    expect(fixture.turns).toHaveLength(others + 2);
  });
});

describe('old report rows', () => {
  it('pseudonymizes the CPFs in old report requests, and still finds those requests by person', async () => {
    const cpf = '52998224725';
    const { db } = fixture.deps;
    const forget = () => pseudonymizeRequests({ ...fixture.deps, limits: reportLimits, idOf: () => 'pes_1' });
    const id = await fixture.place('p', 'ord-1', { kind: 'client-orders', parameters: { clientId: cpf } });
    const ofNobody = { kind: 'contract-orders', parameters: { contractId: '12345678901' } };
    const other = await fixture.place('p', 'ord-1', ofNobody);
    await db.query(
      `UPDATE relatorios SET status_relatorio = 'cancelado', terminado_em = now() WHERE relatorio_id = ANY ($1)`,
      [[id, other]],
    );
    expect(await forget()).toBe(0);
    await db.query(
      `UPDATE relatorios SET terminado_em = now() - interval '30 days' WHERE relatorio_id = ANY ($1)`,
      [[id, other]],
    );
    expect([await forget(), await forget()]).toEqual([1, 0]);
    const { rows } = await db.query('SELECT pedido::text FROM relatorios WHERE relatorio_id = $1', [id]);
    expect(JSON.stringify(rows)).not.toContain(cpf);
    expect(await issuedReports(db, cpf, 'pes_1')).toMatchObject([{ reportId: id }]);
  });

  it("deletes a report's row a year after it finished", async () => {
    const { id } = await made('d', 'ord-1');
    const age = (days: number) =>
      fixture.deps.db.query(
        `UPDATE relatorios SET terminado_em = now() - make_interval(days => $2), status_relatorio = 'expirado'
         WHERE relatorio_id = $1`,
        [id, days],
      );
    await age(364);
    await keep();
    expect(await statusOf(id)).toBe('expirado');
    await age(366);
    expect(await keep()).toMatchObject({ removed: 1 });
    expect(await statusOf(id)).toBeUndefined();
  });
});

describe('reportsThatMayContain', () => {
  it('finding the reports that may contain an order matches its area and creation date, and skips reports filtered to another order', async () => {
    const area = { kind: 'area-orders', parameters: { areaId: 'CRD01' } };
    const placed = async (change: object) => {
      const id = await fixture.place('e', 'ord-1', change);
      await runReport(fixture.deps, { id, signal });
      return id;
    };
    const [one, another] = [await placed({}), await placed({ parameters: { orderId: 'ord-2' } })];
    const before = await placed({ ...area, to: '2025-01-01T00:00:00Z' });
    const during = await placed({ ...area, from: '2025-01-01T00:00:00Z', to: '2025-02-01T00:00:00Z' });
    const mayHold = (areaId: string) =>
      reportsThatMayContain(fixture.deps.db, [
        { orderId: 'ord-1', areaId, createdAt: new Date('2025-01-15T12:00:00Z') },
      ]);
    const ours = [one, another, before, during];
    expect((await mayHold('CRD01')).filter((id) => ours.includes(id))).toEqual([one, during]);
    expect(await mayHold('CRD02')).toEqual([]);
    expect(await reportsThatMayContain(fixture.deps.db, [])).toEqual([]);
    await fixture.deps.db.query(
      `UPDATE relatorios SET status_relatorio = 'expirado' WHERE relatorio_id = $1`,
      [one],
    );
    expect(await mayHold('CRD01')).not.toContain(one);
  });
});
