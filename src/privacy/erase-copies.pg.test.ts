// @module-tag slow

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { cpfOfPerson } from '../../sandbox/natural-persons.ts';
import { type OrdersStandIn, startOrdersTable } from '../../sandbox/orders-table.ts';
import { endRetention, order } from '../../test/archive/test-archive.ts';
import { runCommand } from '../../test/services/builders/command-line.ts';
import { type Desk, openDesk, orderOf } from '../../test/services/builders/desk.ts';
import { registerWith } from '../archive/cli.ts';
import { orderStore } from '../orders/store/archived.ts';
import { register } from './cli.ts';
import { registerHold } from './privacy.ts';

let desk: Desk;
let dynamo: OrdersStandIn;
beforeAll(async () => {
  dynamo = await startOrdersTable();
  desk = await openDesk();
});
afterAll(async () => {
  await desk.close();
  await dynamo.close();
});

const run = async (commands, args) => {
  const env = {
    DATABASE_URL: desk.databaseUrl,
    LASTRO_HOME: desk.home,
    AWS_ENDPOINT_URL_DYNAMODB: dynamo.url,
  };
  const { stdout, exitCode } = await runCommand(commands, args, { pool: desk.db, env });
  return { stdout, exitCode };
};

const erase = (cpf, ...args) => run(register, ['erase', cpf, '--reference', 'LGPD-1', ...args]);

/**
 * Creates a decided order for a person, with a notification in the e-mail outbox and a message in the object
 * store.
 */
const decidedOrder = async (cpf) => {
  const { orderKey } = await desk.decide(orderOf('alone', { requester: { type: 'person', document: cpf } }));
  await desk.db.query(
    `WITH mail AS (INSERT INTO emails (email_id, destinatario, assunto, corpo, criado_em)
       VALUES ('mailed_' || $1, 'ana@example.com', 'Assinatura pendente', 'Ana', now()))
     INSERT INTO notificacoes (envelope_id, destinatario, rodada, modelo, notificacao_id, enviada_em)
     VALUES ($1, 'pes_ana', 0, 'signature_requested', 'mailed_' || $1, now())`,
    [orderKey],
  );
  const { rows } = await desk.db.query('SELECT mensagem_id, corpo FROM mensagens WHERE envelope_id = $1', [
    orderKey,
  ]);
  const key = `messages/2026-01-01/${rows[0].mensagem_id}.json`;
  await desk.parts.store.store.put(key, rows[0].corpo);
  const copies = async () => {
    const { rows: found } = await desk.db.query(
      `SELECT 'order' AS copy FROM envelopes WHERE envelope_id = $1
       UNION SELECT 'mail' FROM emails WHERE email_id = 'mailed_' || $1
       UNION SELECT 'message' FROM mensagens WHERE envelope_id = $1`,
      [orderKey],
    );
    const objects = await Array.fromAsync(desk.parts.store.store.list(key), () => 'object');
    return [...found.map(({ copy }) => copy), ...objects].sort();
  };
  return { orderKey, copies };
};

const everything = ['mail', 'message', 'object', 'order'];

describe('lastro erase for orders in PostgreSQL', () => {
  it('erases a decided order with all its copies once its retention period has ended', async () => {
    const cpf = cpfOfPerson('somebody');
    const [ended, current] = [await decidedOrder(cpf), await decidedOrder(cpf)];
    await desk.db.query(`UPDATE envelopes SET excluir_em = now() - interval '1 day' WHERE envelope_id = $1`, [
      ended.orderKey,
    ]);
    await erase(cpf, '--dry-run');
    expect(await ended.copies()).toContain('object');

    const { stdout, exitCode } = await erase(cpf);
    expect(await ended.copies()).toEqual([]);
    expect(await current.copies()).toEqual(everything);
    expect(stdout).toMatch(new RegExp(`order ${current.orderKey} .*retention period.*, until \\d{4}`));
    expect(exitCode).toBe(0);
  });

  it('erases the messages of an order already deleted at the end of its retention period, except under a legal hold', async () => {
    const cpf = cpfOfPerson('mother');
    const [own, other] = [await decidedOrder(cpf), await decidedOrder(cpfOfPerson('father'))];
    await desk.db.query('DELETE FROM envelopes WHERE envelope_id = ANY ($1)', [
      [own.orderKey, other.orderKey],
    ]);
    const remains = ['mail', 'message', 'object'];

    await desk.db.query(
      `INSERT INTO archive_areas (area_id, hold_reason, hold_since, hold_by) VALUES ('CRD01', 'Processo 1', now(), 'x')`,
    );
    await erase(cpf);
    expect(await own.copies()).toEqual(remains);

    await desk.db.query('DELETE FROM archive_areas');
    expect(await erase(cpf)).toMatchObject({ exitCode: 0 });
    // Only the order's notification e-mail remains, because it was stored without the CPF. It
    // expires after 90 days.
    expect(await own.copies()).toEqual(['mail']);
    expect(await other.copies()).toEqual(remains);
  });
});

describe('lastro erase for archived orders', () => {
  beforeAll(() => endRetention(desk.db, 'CRD01'));

  const archive = async (item) => {
    await dynamo.load([item]);
    await run(registerWith({ orderStore, issuedReports: async () => [] }), ['archive', 'run']);
  };

  it('`lastro erase` lists an archived order that is also still in DynamoDB, and exits with 1', async () => {
    const cpf = cpfOfPerson('husband');
    const item = order('ord_viva', { cliente_requisitante_id: { S: cpf } });
    await archive(item);
    await dynamo.load([item]);
    const { stdout, exitCode } = await erase(cpf);
    expect(stdout).toMatch(/to do:\n.*DynamoDB.*must erase ord_viva/);
    expect(exitCode).toBe(1);
  });

  it('a hold on a person keeps the archived orders that have only their client id', async () => {
    const cpf = '52998224725';
    await archive(order('ord_cliente', { cliente_requisitante_id: { S: 'cli_7' } }));
    await run(registerHold, ['hold', cpf, '--reason', 'Processo 1']);

    expect((await erase(cpf, '--client', 'cli_7')).stdout).toMatch(/kept:\n.*ord_cliente.*Processo 1/);
    await run(registerHold, ['hold', cpf, '--release']);
    expect((await erase(cpf, '--client', 'cli_7')).stdout).toContain('archive: 1 order erased');
  });

  it.each([
    ['person', '52998224725'],
    ['company', '11222333000181'],
  ])(
    '`archive expired` keeps the orders of client ids until the hold on a %s is checked',
    async (kind, held) => {
      const commands = registerWith({ orderStore, issuedReports: async () => [] });
      const expire = (...flags) =>
        run(commands, ['archive', 'expired', '--area', kind, '--remove', '9', ...flags]);
      const ofClient = (id, client) =>
        order(`${id}_${kind}`, {
          area_id: { S: kind },
          cliente_requisitante_id: { S: client },
          participantes: { L: [] },
        });

      await endRetention(desk.db, kind);
      await dynamo.load([ofClient('coded', 'cli_8')]);
      await archive(ofClient('stranger', '11144477735'));
      const [hold] =
        /hld_\w+/.exec((await run(registerHold, ['hold', held, '--reason', 'Processo 2'])).stdout) ?? [];

      const stopped = await expire();
      expect(stopped.stdout).toContain('removed 1 order');
      expect(stopped).toMatchObject({
        stdout: expect.stringContaining(`--checked-holds ${hold}`),
        exitCode: 1,
      });

      const checked = await expire('--checked-holds', hold);
      expect(checked.stdout).toMatch(new RegExp(`^coded_${kind} .*removed 1 order`, 's'));
      expect(checked.exitCode).toBe(0);
      await run(registerHold, ['hold', held, '--release']);
    },
  );

  it("`lastro erase` lists a mention of the person's CPF that remains in somebody else's order, and exits with 1", async () => {
    const cpf = cpfOfPerson('wife');
    await archive(order('ord_numero', { avalista: { N: cpf } }));
    const { stdout, exitCode } = await erase(cpf);
    expect(stdout).toContain('ord_numero (CRD01) cpf in avalista: kept');
    expect(exitCode).toBe(1);
  });

  it("`lastro erase` exits with 0 if every mention of the person's CPF in other orders was replaced", async () => {
    const cpf = cpfOfPerson('stranger');
    await archive(order('ord_texto', { nota: { S: `ver CPF ${cpf}` } }));
    const { stdout, exitCode } = await erase(cpf);
    expect(stdout).toContain('ord_texto (CRD01) cpf in nota: replaced');
    expect(exitCode).toBe(0);
  });
});
