// @module-tag slow
// @module-tag extended

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  CreateTableCommand,
  DeleteItemCommand,
  DynamoDBClient,
  PutItemCommand,
} from '@aws-sdk/client-dynamodb';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type OrdersStandIn, startOrdersTable } from '../../sandbox/orders-table.ts';
import { endRetention, order } from '../../test/archive/test-archive.ts';
import { runCommand } from '../../test/services/builders/command-line.ts';
import { type Desk, openDesk } from '../../test/services/builders/desk.ts';
import { registerWith } from '../archive/cli.ts';
import { orderStore } from '../orders/store/archived.ts';
import { parseConfig } from '../platform/config.ts';
import { answerDocument } from './access/document.ts';
import { register } from './cli.ts';
import { registerHold, registerRetention, registerSubjectReports } from './privacy.ts';
import { receiptDocument } from './receipt/document.ts';

let desk: Desk;
let dynamo: OrdersStandIn;
let client: DynamoDBClient;
let mapped: NodeJS.ProcessEnv;

const TableName = 'documents';
const mapping = {
  key: { name: 'pk', type: 'S', prefix: 'DOC#' },
  attributes: {
    area_id: '=DOCS',
    cliente_requisitante_id: '=empresa',
    data_criacao: 'at',
    data_atualizacao: 'at',
    status_ordem: '=concluida',
    participantes: 'signers',
    logs_eventos: 'events',
    logs_eventos_participante: 'events',
  },
  participant: { cliente_participante_id: 'cpf', nome: 'name' },
};

beforeAll(async () => {
  dynamo = await startOrdersTable();
  desk = await openDesk();
  await endRetention(desk.db, 'CRD01', 'DOCS');

  const credentials = { accessKeyId: 'a', secretAccessKey: 'b' };
  client = new DynamoDBClient({ endpoint: dynamo.url, region: 'us-east-1', credentials });
  await client.send(
    new CreateTableCommand({
      TableName,
      KeySchema: [{ AttributeName: 'pk', KeyType: 'HASH' }],
      AttributeDefinitions: [{ AttributeName: 'pk', AttributeType: 'S' }],
      BillingMode: 'PAY_PER_REQUEST',
    }),
  );
  const file = join(desk.home, 'mapping.json');
  await writeFile(file, JSON.stringify(mapping));
  mapped = { LASTRO_ORDERS_TABLE: TableName, LASTRO_ORDERS_MAPPING: file };
});
afterAll(async () => {
  client.destroy();
  await desk.close();
  await dynamo.close();
});

const run = async (commands: typeof register, args: string[], more: NodeJS.ProcessEnv) => {
  const env = {
    DATABASE_URL: desk.databaseUrl,
    LASTRO_HOME: desk.home,
    AWS_ENDPOINT_URL_DYNAMODB: dynamo.url,
    ...more,
  };
  return runCommand(commands, args, { pool: desk.db, env });
};

const erase = (cpf: string, env = {}) => run(register, ['erase', cpf, '--reference', 'LGPD-1'], env);
const archive = (args: string[], env = mapped) =>
  run(registerWith({ orderStore, issuedReports: async () => [] }), ['archive', ...args], env);

const archiveDocument = async (id: string, cpf: string): Promise<void> => {
  const signer = { name: 'João Pedro Sampaio', email: `${id}@example.com` };
  const Item = {
    pk: { S: `DOC#${id}` },
    at: { S: '2024-05-06T07:08:09Z' },
    signers: { S: JSON.stringify([{ ...signer, cpf }]) },
    events: { S: JSON.stringify([{ name: 'sign', data: { signer } }]) },
  };
  await client.send(new PutItemCommand({ TableName, Item }));
  await archive(['run']);
};

describe('a person whose order is only in DynamoDB, before anything is archived', () => {
  const cpf = '04718263409';
  const searching = { REPORT_CURRENT_ORDERS: 'dynamodb' };

  beforeAll(async () => {
    const open = { status_ordem: { S: 'pendente' } };
    await dynamo.load([
      order('ord_atual', { ...open, cliente_requisitante_id: { S: '047.182.634-09' } }),
      order('ord_outra', open),
    ]);
  });

  it('gets an answer that lists it, and does not call it archived or unsearched', async () => {
    const { stdout } = await run(
      registerSubjectReports,
      ['subject', cpf, '--purpose', 'Pedido do titular'],
      searching,
    );
    const pages = JSON.stringify(answerDocument(JSON.parse(stdout), cpf, parseConfig(searching)));

    expect(stdout).not.toContain('DynamoDB is not searched');
    expect(pages).toContain('ord_atual');
    expect(pages).not.toMatch(/"Ordens arquivadas"|nunca foram arquivadas/);
  });

  it('gets an answer that reads a configured table, or says that it is incomplete', async () => {
    const answer = (settings: NodeJS.ProcessEnv) =>
      run(registerSubjectReports, ['subject', cpf, '--purpose', 'Pedido do titular'], settings);
    const configured = { LASTRO_ORDERS_TABLE: 'ordens' };

    expect(await answer(configured)).toMatchObject({
      stdout: expect.stringContaining('ord_atual'),
      exitCode: 0,
    });
    expect(await answer({ ...configured, REPORT_CURRENT_ORDERS: 'off' })).toMatchObject({
      stderr: expect.stringContaining(
        'to do: DynamoDB table ordens: its unarchived orders were not searched',
      ),
      exitCode: 1,
    });
  });

  it('has it under "to do" of the erasure, whose receipt is incomplete', async () => {
    expect(await erase(cpf, searching)).toMatchObject({
      stdout: expect.stringContaining(
        'to do:\n  DynamoDB table ordens: unarchived orders name the person (ord_atual)',
      ),
      exitCode: 1,
    });
    const receipt = await run(registerSubjectReports, ['erasure', 'LGPD-1'], {});
    expect(JSON.parse(receipt.stdout)).toMatchObject({ isComplete: false });
  });

  it('differs from a person without one, whose receipt calls such orders unsearched only if they were', async () => {
    const stranger = '90000030325';
    const notesAfter = async (settings: Record<string, string>): Promise<string> => {
      await erase(stranger, settings);
      const { stdout } = await run(registerSubjectReports, ['erasure', 'LGPD-1', '--cpf', stranger], {});
      return JSON.stringify(receiptDocument(JSON.parse(stdout), stranger, parseConfig(searching)).notes);
    };

    expect(await notesAfter(searching)).not.toContain('nunca foram arquivadas');
    expect(await notesAfter({ ...searching, LASTRO_ORDERS_TABLE: 'absent' })).toContain(
      'depende do controlador',
    );
    expect(await notesAfter({})).toContain('nunca foram arquivadas');
  });

  it.each([
    [
      'cannot be read',
      { LASTRO_ORDERS_TABLE: 'absent' },
      'absent: its unarchived orders could not be searched',
    ],
    [
      'is not to be read',
      { LASTRO_ORDERS_TABLE: TableName, REPORT_CURRENT_ORDERS: 'off' },
      'documents: its unarchived orders were not searched',
    ],
    ['is only named', { LASTRO_ORDERS_TABLE: 'ordens' }, 'ordens: unarchived orders name the person'],
  ])('has something to do if the table %s', async (_, settings, text) => {
    expect(await erase(cpf, settings)).toMatchObject({
      stdout: expect.stringContaining(`to do:\n  DynamoDB table ${text}`),
      exitCode: 1,
    });
  });
});

it('erases a person whose order was archived twice', async () => {
  const cpf = '52998224725';
  for (const N of ['1', '2']) {
    await dynamo.load([order('ord_duas', { cliente_requisitante_id: { S: cpf }, versao: { N } })]);
    await archive(['run'], {});
  }

  expect(await erase(cpf)).toMatchObject({ stdout: expect.stringContaining('2 orders erased'), exitCode: 0 });
});

it("removes a signer's name from the events of a mapped table", async () => {
  const cpf = '11144477735';
  await archiveDocument('signed', cpf);
  expect((await archive(['show', 'signed'])).stdout).toContain('Sampaio');

  expect(await erase(cpf)).toMatchObject({ exitCode: 0 });
  expect((await archive(['show', 'signed'])).stdout).not.toContain('Sampaio');
});

it('lists a restored copy in another table until it is gone, and a run keeps it for its days and does not archive it again', async () => {
  const cpf = '12345678909';
  await archiveDocument('back', cpf);
  await archive(['restore', '--order', 'back']);

  const listed = {
    stdout: expect.stringMatching(/DynamoDB table documents: .*must erase back/),
    exitCode: 1,
  };
  expect(await erase(cpf)).toMatchObject(listed);
  expect(await erase(cpf)).toMatchObject(listed);
  expect((await archive(['run'])).stdout).toContain('1 recently restored');

  await desk.db.query(`UPDATE archive_restores SET keep_until = now() - interval '1 day'`);
  expect((await archive(['run'])).stderr).toMatch(
    /not archived again, because request LGPD-1 erased .*: back/,
  );
  expect((await archive(['show', 'back'])).stdout).not.toContain('Sampaio');
  expect(await erase(cpf)).toMatchObject(listed);

  await client.send(new DeleteItemCommand({ TableName, Key: { pk: { S: 'DOC#back' } } }));
  expect(await erase(cpf)).toMatchObject({ exitCode: 0 });
});

it('says to keep a restored copy under a hold, even one placed after the archived order was erased', async () => {
  const cpf = '39053344705';
  await archiveDocument('disputed', cpf);
  await archive(['restore', '--order', 'disputed']);

  for (const reason of ['Before the erasure', 'After the erasure']) {
    await run(registerHold, ['hold', cpf, '--reason', reason], {});
    const { stdout } = await erase(cpf);
    expect(stdout).toContain('must keep disputed under the legal hold');
    expect(stdout).not.toContain('must erase');

    const json = await run(register, ['erase', cpf, '--reference', 'LGPD-1', '--json'], {});
    expect(JSON.parse(json.stdout).holds[0].kept).toContainEqual({ place: 'dynamodb', id: 'disputed' });

    await run(registerHold, ['hold', cpf, '--release'], {});
    expect((await erase(cpf)).stdout).toContain('must erase disputed');
  }
});

it('warns of an order that an erased person had in DynamoDB only', async () => {
  const cpf = '80506288846';
  await erase(cpf);
  await dynamo.load([order('ord_tarde', { cliente_requisitante_id: { S: cpf } }), order('ord_alheia')]);

  expect((await archive(['run'], {})).stderr).toContain('erased: ord_tarde.');
});

it('erases the archive while a table cannot be read, and names the orders that it could not look up', async () => {
  const cpf = '59402166769';
  await archiveDocument('unread', cpf);
  await archive(['restore', '--order', 'unread']);
  const elsewhere = await startOrdersTable();

  const { stdout, exitCode } = await erase(cpf, { AWS_ENDPOINT_URL_DYNAMODB: elsewhere.url }).finally(
    elsewhere.close,
  );
  expect(stdout).toContain('1 anonymised');
  expect(stdout).toMatch(/DynamoDB table documents: it may also have unread;/);
  expect(exitCode).toBe(1);

  expect((await erase(cpf)).stdout).toContain('table documents: the order service must erase unread');
  await client.send(new DeleteItemCommand({ TableName, Key: { pk: { S: 'DOC#unread' } } }));
  expect(await erase(cpf)).toMatchObject({ exitCode: 0 });
});

it('does not wait for a table that was deleted after its orders were archived', async () => {
  const cpf = '04399195509';
  await archiveDocument('retired', cpf);
  const emptied = await startOrdersTable();

  const erased = await erase(cpf, { AWS_ENDPOINT_URL_DYNAMODB: emptied.url }).finally(emptied.close);

  expect(erased).toMatchObject({ stdout: expect.stringContaining('1 anonymised'), exitCode: 0 });
});

it('an area without a period keeps its signed contracts for ten years, and only a confirmation shortens a period', async () => {
  const cpf = '04718263590';
  const setPeriod = (...args: string[]) =>
    run(registerRetention, ['retention', 'NOVA1', '--period', ...args], {});
  const own = { area_id: { S: 'NOVA1' }, cliente_requisitante_id: { S: cpf } };
  const longAgo = { S: '2012-05-07T00:00:00Z' };
  await dynamo.load([
    order('ord_assinada', own),
    order('ord_antiga', { ...own, data_criacao: longAgo, data_atualizacao: longAgo }),
    order('ord_desistida', { ...own, status_ordem: { S: 'cancelada' } }),
  ]);
  await archive(['run'], {});

  expect(await erase(cpf)).toMatchObject({
    stdout: expect.stringMatching(/2 orders erased.*kept:\n {2}archived order ord_assinada.*2034-05-05/s),
    exitCode: 0,
  });

  await setPeriod('30y');
  await expect(archive(['area', 'NOVA1', '--retention-months', '1'], {})).rejects.toThrow(
    'needs a confirmation',
  );
  expect(await setPeriod('1y')).toMatchObject({ exitCode: 1 });
  expect((await erase(cpf)).stdout).toMatch(/archived order ord_assinada.*2054-05-07/);

  await setPeriod('1y', '--confirm', '1');
  expect((await erase(cpf)).stdout).toContain('1 order erased');
});

describe('an order with a newer version', () => {
  const updatedAt = { S: '2026-01-02T18:00:00Z' };

  const archiveVersions = async (id: string, area: string, requesters: [string, string]): Promise<void> => {
    const [former, present] = requesters.map((S) => ({ cliente_requisitante_id: { S } }));
    const correction = { ...present, area_id: { S: area }, versao: { N: '4' }, data_atualizacao: updatedAt };
    for (const version of [former, correction]) {
      await dynamo.load([order(id, version)]);
      await archive(['run'], {});
    }
  };

  it('is kept for the period after its update in DynamoDB', async () => {
    const cpf = '16197306930';
    await archiveDocument('updated', cpf);
    await run(registerRetention, ['retention', 'DOCS', '--period', '30y'], {});
    await client.send(new PutItemCommand({ TableName, Item: { pk: { S: 'DOC#updated' }, at: updatedAt } }));

    const { stdout } = await erase(cpf, mapped);

    expect(stdout).toContain('must keep updated for the retention period, until 2056-01-02');
    expect(stdout).not.toContain('2054');
  });

  it('is kept for the period of an archived version that no longer names the person', async () => {
    const cpf = '03847113755';
    await archiveVersions('ord_movida', 'LONG1', [cpf, 'empresa']);
    await run(registerRetention, ['retention', 'LONG1', '--period', '30y'], {});

    expect((await erase(cpf)).stdout).toMatch(/archived order ord_movida.*2056-01-02/);
  });

  it('does not return to its former requester when the present one is erased', async () => {
    const cpf = '03847237055';
    await archiveVersions('ord_cedida', 'CRD01', ['empresa', cpf]);

    const dryRun = await archive(['erase', '--client', cpf, '--reference', 'R1', '--dry-run'], {});
    expect(dryRun.stdout).toContain('2 orders found');

    expect((await erase(cpf)).stdout).toContain('2 orders erased');
    await expect(archive(['show', 'ord_cedida'], {})).rejects.toThrow('ord_cedida');
  });

  it('is in the access report of a person whom only its outdated version names', async () => {
    const cpf = '90000000094';
    await archiveVersions('ord_corrigida', 'CRD01', [cpf, 'empresa']);

    const { stdout } = await run(
      registerSubjectReports,
      ['subject', cpf, '--purpose', 'Pedido do titular', '--json'],
      {},
    );

    expect(JSON.parse(stdout).archive.orders).toMatchObject([{ ordem_id: 'ord_corrigida' }]);
  });
});

it.each([
  ['CRD01', '90000000175'],
  ['LONG2', '90000000256'],
])("neither erases nor waits for another customer's order in %s that has the same id", async (area, cpf) => {
  const id = `1001-${area}`;
  await run(registerRetention, ['retention', 'LONG2', '--period', '30y'], {});
  const others = {
    area_id: { S: area },
    cliente_requisitante_id: { S: 'ana' },
    data_criacao: { S: '2023-02-03T07:08:09.010Z' },
  };
  for (const attributes of [others, { cliente_requisitante_id: { S: cpf } }]) {
    await dynamo.load([order(id, attributes)]);
    await archive(['run'], {});
  }

  expect((await erase(cpf)).stdout).toContain('1 order erased');
  expect((await archive(['show', id], {})).stdout).toContain('"ana"');
});

it("does not wait for another customer's order in DynamoDB that has the same id", async () => {
  const cpf = '90000000337';
  await run(registerRetention, ['retention', 'LONG2', '--period', '30y'], {});
  await dynamo.load([order('1002', { cliente_requisitante_id: { S: cpf } })]);
  await archive(['run'], {});
  await dynamo.load([
    order('1002', { area_id: { S: 'LONG2' }, data_criacao: { S: '2023-02-03T07:08:09.010Z' } }),
  ]);

  expect((await erase(cpf)).stdout).toContain('1 order erased');
});
