// @module-tag slow
// @module-tag extended
// What an erasure and a withdrawal of access do to other people's work.
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { dotted, type ErasureDesk, openErasureDesk } from '../../test/erasure/erasure-desk.ts';
import { cpfNumber } from '../../test/services/builders/document-numbers.ts';
import type { SavedQuery } from '../client/openapi.ts';
import { receiptDocument } from './receipt/document.ts';

/** A subscription needs a mail server, though nothing is sent. */
const mailServer = createServer((socket) => socket.destroy());
let desk: ErasureDesk;
beforeAll(async () => {
  await once(mailServer.listen(0, '127.0.0.1'), 'listening');
  const { port } = mailServer.address() as AddressInfo;
  desk = await openErasureDesk({ SMTP_URL: `smtp://127.0.0.1:${port}` });
});
afterAll(async () => {
  await desk.close();
  mailServer.close();
});

it('an erasure replaces only her CPF in a query, tells its owner, and lists it with the loads that become final', async () => {
  const [her, him] = [cpfNumber(1), cpfNumber(2)];
  const { runId } = await desk.loadCsv(
    'mkt.lista',
    `cpf,n\n${her},1\n${him},2\n`,
    '--personal',
    'cpf:delete',
  );
  const as = await desk.token('CRD01', 'lake:read');
  const queryOn = (cpf: string) => ({
    name: 'Carteira',
    sql: `FROM mkt.lista WHERE cpf NOT IN ('${cpf}', '${him}')`,
  });
  const { id } = (await desk.call<SavedQuery>('POST', '/v1/queries', { as, body: queryOn(dotted(her)) }))
    .body;
  const stored = async () => (await desk.call<SavedQuery>('GET', `/v1/queries/${id}`, { as })).body;

  const listed = new RegExp(`query ${id} of .*replaced.*no longer be undone`, 's');
  expect(await desk.erase(her, '--dry-run')).toMatchObject({ finalLoads: [{ runIds: [runId] }] });
  expect(await desk.lastro('erase', her, '--dry-run')).toMatch(listed);
  expect(await stored()).toMatchObject(queryOn(dotted(her)));

  expect(await desk.lastro('erase', her, '--reference', 'L1')).toMatch(listed);
  expect(await stored()).toMatchObject({ ...queryOn('000.000.000-01'), redactedAt: expect.any(String) });
  await expect(desk.lastro('load', 'rollback', runId)).rejects.toThrow('in an erasure');
  expect(await desk.erase(her)).toMatchObject({ exitCode: 0, texts: { work: [] }, finalLoads: [] });

  await desk.call('PUT', `/v1/queries/${id}`, { as, body: queryOn(him) });
  expect(await stored()).not.toHaveProperty('redactedAt');
});

it('an erasure replaces the name and address of her lake rows, lists what is uncertain, and shows its outcome', async () => {
  const her = cpfNumber(4);
  const rows = [
    `${her},Lia da Rosa,lia@example.com,da Rosa`,
    `${her},,sem@example.com,`,
    `${cpfNumber(5)},Rui Sá,sem@example.com,Sá`,
  ];
  await desk.loadCsv(
    'banco.sac',
    `cpf,nome,email,sobrenome\n${rows.join('\n')}`,
    '--personal',
    'cpf:delete,nome,email,sobrenome',
  );
  await desk.loadCsv('banco.contas', 'cod_cliente,saldo\n1,10\n');
  await desk.loadCsv('banco.campanha', `documento,n\n${dotted(cpfNumber(5))},1\n`);
  const as = await desk.token('CRD01', 'lake:read');
  const queryOn = (name: string, email: string) => ({
    name: `Caso ${name}`,
    sql: `SELECT '${email}', 'sem@example.com', 'Eva da Rosa'`,
  });
  const body = queryOn('Lia da Rosa', 'lia@example.com');
  const { id } = (await desk.call<SavedQuery>('POST', '/v1/queries', { as, body })).body;

  const output = await desk.lastro('erase', her, '--reference', 'L2');
  expect(output).toContain(`check: query ${id}`);
  expect(output).not.toContain('not searched');
  expect((await desk.call('GET', `/v1/queries/${id}`, { as })).body).toMatchObject(
    queryOn('Pessoa apagada', 'apagado@example.invalid'),
  );

  const officer = { as: await desk.token('*', 'privacy:read') };
  const { outcomes } = (await desk.call<{ outcomes: object[] }>('GET', '/v1/privacy/requests', officer)).body;
  expect(outcomes[0]).toMatchObject({ reference: 'L2', isComplete: true, erased: { lakeRows: 2 } });
  expect((await desk.erase(her)).lake.unlinked).toEqual(['banco.contas']);
});

it("a held person's receipt lists the saved query that the hold kept", async () => {
  const her = cpfNumber(6);
  const body = { name: 'Caso', sql: `SELECT '${her}'` };
  await desk.call('POST', '/v1/queries', { as: await desk.token('CRD01', 'lake:read'), body });
  const keptRows = async () => {
    await desk.lastro('erase', her, '--reference', 'L3');
    const receipt = JSON.parse(await desk.lastro('report', 'erasure', 'L3'));
    return receiptDocument(receipt, her, desk.parts.config).sections.at(-1)?.rows;
  };

  await desk.lastro('hold', her, '--reason', 'Processo 1');
  expect(await keptRows()).toContainEqual([
    'Consultas salvas e painéis: texto que cita você',
    expect.stringContaining('art. 7º, VI'),
    'Fim da guarda legal',
  ]);

  await desk.lastro('hold', her, '--release');
  expect(await keptRows()).toEqual([]);
});

it("`access withdraw` lists what a leaver owns, and `access owned` removes it and nobody else's", async () => {
  const [leaver, colleague] = [await desk.token('*', 'admin'), await desk.token('CRD02', 'lake:read')];
  const store = async (method: 'POST' | 'PUT', path: string, body: object, as = leaver) => {
    const response = await desk.call<{ id: string; subject: string }>(method, `/v1/${path}`, { as, body });
    expect(response.status, response.text).toBeLessThan(300);
    return response.body;
  };
  await desk.loadCsv('mkt.alvos', `cpf,n\n${cpfNumber(3)},1\n`, '--personal', 'cpf');
  const { id } = await store('POST', 'queries', { name: 'Dela', sql: 'SELECT 1', sharedWith: '*' });
  const other = await store('POST', 'queries', { name: 'Dele', sql: 'SELECT 2' }, colleague);
  await store('POST', 'dashboards', { name: 'Painel', panels: [{ query: id, show: 'table' }] });
  await store('PUT', 'mandates/drafts/nova', { title: 'Nova', page: '/portal/empresas/nova', content: {} });
  await store('PUT', 'mandates/worklist/subscription', { email: 'ela@banco.example', days: 30 });
  const until = new Date(Date.now() + 30 * 86_400_000);
  const report = { kind: 'query', query: { queryId: id }, format: 'csv', purpose: 'Fechamento do mês' };
  await store('POST', 'reports/schedules', { every: 'week', until, report });
  const { subject } = await store('POST', 'data-access', {
    table: 'mkt.alvos',
    purpose: 'fraude',
    reason: 'Análise da campanha',
    until,
  });

  const access = async (...args: string[]) => JSON.parse(await desk.lastro('access', ...args, '--json'));
  const { owned } = await access('withdraw', '--subject', subject, '--reason', 'Saiu');
  expect(owned.map(({ kind }) => kind)).toEqual([
    'grant',
    'schedule',
    'subscription',
    'dashboard',
    'query',
    'draft',
  ]);

  await expect(access('owned', subject, '--remove', `query:${other.id}`)).rejects.toThrow(
    'nothing was removed',
  );
  await access('owned', subject, '--remove', ...owned.slice(0, -1).map((item) => `${item.kind}:${item.id}`));
  expect(await access('owned', subject, '--remove', 'all')).toMatchObject({ removed: [{ kind: 'draft' }] });
  expect((await desk.db.query('SELECT FROM mandate_drafts')).rowCount).toBe(0);
  expect((await desk.call('GET', '/v1/queries', { as: colleague })).body).toMatchObject({
    items: [{ id: other.id }],
  });
});
