import { createHash } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type pg from 'pg';
import { expect } from 'vitest';
import type { Principal } from '../../src/platform/http/auth.ts';
import { openLog } from '../../src/platform/log.ts';
import { removeOrphans } from '../../src/reports/housekeeping.ts';
import type { RunDeps } from '../../src/reports/requests/run.ts';
import { submitReport } from '../../src/reports/requests/submit.ts';
import { eventsOf, smallReports } from '../services/builders/reports.ts';
import { openMemoryStore } from '../services/servers/memory-store.ts';
import { type TestDatabase, testDatabase } from '../services/servers/postgres.ts';

export const reportLimits = {
  runningPerClient: 2,
  openPerClient: 1_000,
  dailyPerClient: 100_000,
  retentionHours: 72,
  linkSeconds: 300,
  reuseSeconds: 0,
  maxSeconds: 600,
};

/** Opens the report flow without HTTP or a job queue. Tests process reports by calling `runReport`. */
export const openReportFixture = async () => {
  const database: TestDatabase = await testDatabase({ max: 12 });
  const folder = await mkdtemp(join(tmpdir(), 'lastro-reports-'));
  const { store } = openMemoryStore();
  const turns: number[] = [];
  const deps: RunDeps & { db: pg.Pool } = {
    db: database.pool,
    jobs: {
      enqueue: async (_tx, queue) => {
        if (queue.name === 'report') turns.push(1);
      },
    },
    store,
    maker: smallReports(),
    clock: () => new Date(),
    log: openLog({ level: 'fatal', service: 'test' }),
    limits: reportLimits,
    publicUrl: 'https://desk.example',
    holder: 'test',
    workFolder: async () => folder,
    // Leases effectively never expire unless a scenario expires them.
    leaseMs: 1_000_000_000,
  };
  const place = async (clientId: string, orderId: string, change: object = {}): Promise<string> => {
    const principal: Principal = {
      clientId,
      subject: clientId,
      scopes: new Set(['reports:read', 'reports:write']),
      areas: new Set(['CRD01']),
      clients: new Set(),
    };
    const placed = await submitReport(
      { ...deps, limits: reportLimits, sendsMail: true },
      { principal, requestId: 'req_crashtest', origin: 'api' },
      eventsOf(orderId, change),
      undefined,
    );
    return placed.location.split('/').at(-1) ?? '';
  };
  /** Expires all report leases, as if their holders had been killed. */
  const claimsRunOut = () =>
    database.pool.query(
      `UPDATE leases SET expires_at = clock_timestamp() - interval '1 second'
       WHERE name LIKE 'report/%' AND holder IS NOT NULL`,
    );
  /** Deletes all reports and files, to isolate the next scenario. */
  const clear = async (): Promise<void> => {
    await database.pool.query('TRUNCATE relatorios');
    for await (const { key } of store.list('reports/')) await store.remove(key);
  };
  const close = async (): Promise<void> => {
    await rm(folder, { recursive: true, force: true });
    await database.drop();
  };
  return { deps, store, folder, turns, place, claimsRunOut, clear, close };
};

export type ReportFixture = Awaited<ReturnType<typeof openReportFixture>>;

/** Asserts that every completed report's file has the SHA-256 hash recorded in the database. */
export const expectIntact = async ({ deps, store }: Pick<ReportFixture, 'deps' | 'store'>): Promise<void> => {
  const { rows } = await deps.db.query<{ relatorio_id: string; objeto: string; hash_sha256: string }>(
    `SELECT relatorio_id, objeto, hash_sha256 FROM relatorios WHERE status_relatorio = 'concluido'`,
  );
  for (const { relatorio_id: id, objeto, hash_sha256: sha256 } of rows) {
    const bytes = await (await store.get(objeto)).bytes();
    expect([id, createHash('sha256').update(bytes).digest('hex')]).toEqual([id, sha256]);
  }
};

/**
 * Asserts that every report finished with exactly one audit row, message and e-mail, and that no orphan file
 * remains.
 */
export const expectEndedOnce = async (
  { deps, store }: Pick<ReportFixture, 'deps' | 'store'>,
  ids: readonly string[],
): Promise<void> => {
  const { rows } = await deps.db.query(
    `SELECT r.relatorio_id AS id, r.status_relatorio AS status,
       (SELECT count(*)::int FROM trilha_auditoria t
        WHERE t.recurso = r.relatorio_id AND t.acao IN ('report.completed', 'report.failed')) AS ends,
       (SELECT count(*)::int FROM mensagens m WHERE m.envelope_id = r.relatorio_id) AS messages,
       (SELECT count(*)::int FROM emails e WHERE e.email_id LIKE r.relatorio_id || '.%') AS mails
     FROM relatorios r WHERE relatorio_id = ANY ($1)`,
    [ids],
  );
  expect(rows).toHaveLength(ids.length);
  for (const row of rows)
    expect(row).toEqual({
      ...row,
      status: expect.stringMatching(/^(concluido|falha)$/),
      ends: 1,
      messages: 1,
      mails: 1,
    });
  await expectIntact({ deps, store });
  await removeOrphans({ ...deps, limits: reportLimits });
  const { rows: kept } = await deps.db.query<{ objeto: string }>(
    `SELECT objeto FROM relatorios WHERE status_relatorio = 'concluido'`,
  );
  const stored: string[] = [];
  for await (const { key } of store.list('reports/')) stored.push(key);
  expect(stored.sort()).toEqual(kept.map(({ objeto }) => objeto).sort());
};

export const notifyingAll = {
  notify: { email: 'alguem@cliente.example', callbackUrl: 'https://cliente.example/hook' },
};
