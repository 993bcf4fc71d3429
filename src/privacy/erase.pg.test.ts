import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { cpfOfPerson } from '../../sandbox/natural-persons.ts';
import { runCommand } from '../../test/services/builders/command-line.ts';
import { type Desk, isWaiting, openDesk, orderOf } from '../../test/services/builders/desk.ts';
import { exportNow } from '../../test/services/builders/export-now.ts';
import { register } from './cli.ts';

let desk: Desk;
beforeAll(async () => {
  desk = await openDesk();
});
afterAll(() => desk.close());

const person = cpfOfPerson('capacity_unknown');
const requester = { type: 'person', document: person };

type Answer = {
  desk: { erased: string[]; kept: { orderId: string; kept: { ground: string } }[] };
  archive: null;
  reports: string[];
};

const erase = async (...args: string[]): Promise<Answer> => {
  const env = { DATABASE_URL: desk.databaseUrl, LASTRO_HOME: desk.home };
  const line = ['erase', person, '--reference', 'LGPD-1', '--json', ...args];
  const { stdout, exitCode } = await runCommand(register, line, { pool: desk.db, env });
  return { ...JSON.parse(stdout), exitCode };
};

/** Returns the tables that contain the person's CPF in any column. */
const namedIn = async (): Promise<string[]> => {
  const tables = ['envelopes', 'partes', 'participantes', 'evidencias', 'mensagens', 'chaves_idempotencia'];
  const found = await Promise.all(
    [...tables, 'eventos_envelope', 'notificacoes', 'trilha_auditoria'].map(async (table) => {
      const { rowCount } = await desk.db.query(`SELECT FROM ${table} t WHERE strpos(t::text, $1) > 0`, [
        person,
      ]);
      return rowCount ? [table] : [];
    }),
  );
  return found.flat();
};

describe('lastro erase', () => {
  it("`lastro erase` keeps a person's open order, and erases every trace of the order once it is cancelled", async () => {
    const placed = await desk.place(orderOf('alone', { requester }), {
      headers: { 'idempotency-key': 'erase-1' },
    });
    const { orderKey } = await desk.until(placed.orderKey, isWaiting);
    const other = await desk.decide(orderOf('alone'));
    expect(await erase()).toMatchObject({
      desk: { erased: [], kept: [{ orderId: orderKey, kept: { ground: 'open' } }] },
      exitCode: 0,
    });

    await desk.call('POST', `/v1/orders/${orderKey}/cancel`);
    const reportId = 'rel_erase';
    await desk.db.query(
      `INSERT INTO relatorios (relatorio_id, cliente_id, solicitante, origem, finalidade, pedido, visao, impressao_digital,
         status_relatorio, nao_antes, linhas, bytes, hash_sha256, objeto, cobertura, criado_em, expira_em)
       VALUES ($1, 'c', 's', 'api', 'x', $2, '{}', 'i', 'concluido', now(), 1, 1, 'h', 'o', '{}', now(), now() + interval '1 day')`,
      [reportId, { kind: 'participant-orders', parameters: { participantId: person } }],
    );
    expect(await erase('--dry-run')).toMatchObject({ desk: { erased: [orderKey] } });
    expect(await namedIn()).toContain('envelopes');

    expect(await erase()).toMatchObject({
      desk: { erased: [orderKey], kept: [] },
      reports: [reportId],
      exitCode: 0,
    });
    expect(await namedIn()).toEqual([]);
    expect((await desk.call('GET', `/v1/orders/${orderKey}`)).status).toBe(404);
    expect((await desk.order(other.orderKey)).status).toBe('completed');
    const { rows } = await desk.db.query(
      'SELECT expira_em <= now() AS ended FROM relatorios WHERE relatorio_id = $1',
      [reportId],
    );
    expect(rows).toEqual([{ ended: true }]);
    expect(await erase()).toMatchObject({ desk: { erased: [], kept: [] } });
  });

  it('`lastro erase` keeps orders that are under a legal hold or within their retention period', async () => {
    const { orderKey } = await desk.place(orderOf('alone', { requester }));
    await desk.until(orderKey, isWaiting);
    await desk.call('POST', `/v1/orders/${orderKey}/cancel`);
    await desk.db.query(
      `INSERT INTO archive_areas (area_id, hold_reason, hold_since, hold_by) VALUES ('CRD01', 'Processo 1', now(), 'x')`,
    );
    expect((await erase()).desk.kept).toMatchObject([{ kept: { ground: 'legal_hold' } }]);
    await desk.db.query('DELETE FROM archive_areas');
    await desk.db.query(`UPDATE envelopes SET motivo_falha = 'no_rule' WHERE envelope_id = $1`, [orderKey]);
    expect((await erase()).desk.kept).toMatchObject([{ kept: { ground: 'retention' } }]);
    expect((await desk.order(orderKey)).status).toBe('failed');

    await desk.db.query(
      `INSERT INTO archive_areas (area_id, hold_reason, hold_since, hold_by) VALUES ('CRD01', 'Processo 2', now(), 'x')`,
    );
    await erase();
    await desk.db.query('DELETE FROM archive_areas');
    const { rows } = await desk.db.query(
      "SELECT outcome->'kept' AS kept FROM erasure_receipts ORDER BY erased_at DESC LIMIT 1",
    );
    expect(rows[0].kept).toMatchObject([{ ground: 'legal_hold', until: expect.stringMatching(/^\d{4}-/) }]);
  });

  it('gold.ordens follows the kept order, so nothing is pending', { tags: ['slow'] }, async () => {
    await desk.until((await desk.place(orderOf('alone', { requester }))).orderKey, isWaiting);
    await exportNow(desk);

    expect(await erase()).toMatchObject({
      remaining: expect.arrayContaining([expect.objectContaining({ place: 'lake gold.ordens' })]),
      toDo: [],
    });
    const { rows } = await desk.db.query("SELECT outcome->'kept' AS kept FROM erasure_receipts");
    expect(JSON.stringify(rows)).not.toContain('pending');
  });
});
