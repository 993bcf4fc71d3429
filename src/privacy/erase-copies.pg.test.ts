// @module-tag slow

import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { cpfOfPerson } from '../../sandbox/natural-persons.ts';
import { type OrdersStandIn, startOrdersTable } from '../../sandbox/orders-table.ts';
import { endRetention, order } from '../../test/archive/test-archive.ts';
import { runCommand } from '../../test/services/builders/command-line.ts';
import { type Desk, openDesk, orderOf } from '../../test/services/builders/desk.ts';
import { registerWith } from '../archive/cli.ts';
import { orderStore } from '../orders/store/archived.ts';
import { readHolds } from '../platform/privacy/holds.ts';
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

  describe.each([
    ['person', '52998224725'],
    ['company', '11222333000181'],
  ])('a hold on a %s whose orders have only a client id', (kind, held) => {
    const commands = registerWith({ orderStore, issuedReports: async () => [] });
    const hold = (...args: string[]) => run(registerHold, ['hold', held, ...args]);
    const ofParties = (id: string, requester: string, ...participants: string[]) =>
      order(`${id}_${kind}`, {
        area_id: { S: kind },
        cliente_requisitante_id: { S: requester },
        participantes: { L: participants.map((each) => ({ M: { cliente_participante_id: { S: each } } })) },
      });

    beforeAll(() => endRetention(desk.db, kind));
    beforeEach(() => hold('--reason', 'Processo 2').then(() => undefined));
    afterEach(() => hold('--release'));

    it('`archive erase` waits for the client id, and then keeps only the orders that have it', async () => {
      const eraseClient = (client: string) =>
        run(commands, ['archive', 'erase', '--client', client, '--reference', 'LGPD-2']);
      await dynamo.load([ofParties('held', `held_${kind}`)]);
      await archive(ofParties('other', `other_${kind}`));

      expect(await eraseClient(`held_${kind}`)).toMatchObject({
        stdout: expect.stringMatching(/lastro hold hld_\w+ --client ID.*nothing was erased/s),
        exitCode: 1,
      });

      expect((await hold('--client', `held_${kind}`)).stdout).toContain(`held_${kind} (1 archived order)`);
      expect((await eraseClient(`held_${kind}`)).stdout).toMatch(/Processo 2.*nothing was erased/s);
      expect((await eraseClient(`other_${kind}`)).stdout).toContain('1 order erased');
      await expect(hold('--without-client')).rejects.toThrow('keeps them until it is lifted');
    });

    it("`lastro erase` waits only with the orders that have somebody else's client id", async () => {
      const [cpf, client] = [cpfOfPerson('somebody'), `own_${kind}`];
      await dynamo.load([ofParties('alone', client)]);
      await archive(ofParties('shared', client, 'cli_9'));

      const { stdout, exitCode } = await erase(cpf, '--client', client);
      expect(stdout).toContain('archive: 1 order erased');
      expect(stdout).toMatch(new RegExp(`to do:\\n  archive: not erased in shared_${kind}: .* --client ID`));
      expect(exitCode).toBe(1);

      await hold('--client', 'cli_9');
      expect(await erase(cpf, '--client', client)).toMatchObject({
        stdout: expect.stringMatching(new RegExp(`archived order shared_${kind}.*Processo 2`)),
        exitCode: 0,
      });
    });

    it('`archive expired` keeps the orders of client ids until the hold is known to have none', async () => {
      const expire = () => run(commands, ['archive', 'expired', '--area', kind, '--remove', '9']);
      await dynamo.load([ofParties('coded', 'cli_8')]);
      await archive(ofParties('stranger', '11144477735'));

      expect(await expire()).toMatchObject({
        stdout: expect.stringMatching(/--without-client.*removed 1 order/s),
        exitCode: 1,
      });

      await hold('--without-client');
      expect(await expire()).toMatchObject({
        stdout: expect.stringMatching(new RegExp(`coded_${kind} .*removed \\d order`, 's')),
        exitCode: 0,
      });
    });
  });

  it('a second hold on a person takes their client ids, which are forgotten with the holds', async () => {
    const hold = (...args: string[]) => run(registerHold, ['hold', ...args]);
    await expect(hold('52998224725', '--client', 'cli_1')).rejects.toThrow('under no legal hold');
    await expect(hold('CRD01', '--client', 'cli_1', '--reason', 'P')).rejects.toThrow('a CPF or CNPJ');

    await hold('52998224725', '--client', 'cli_1', '--reason', 'Processo 3');
    await hold('52998224725', '--reason', 'Processo 4');
    const holds = await readHolds(desk.db);
    expect(holds.map(({ clientIds }) => clientIds)).toEqual([['cli_1'], ['cli_1']]);

    for (const { id } of holds) {
      await hold(id, '--release');
    }
    expect((await desk.db.query('SELECT FROM legal_holds WHERE client_ids IS NOT NULL')).rowCount).toBe(0);
  });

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
