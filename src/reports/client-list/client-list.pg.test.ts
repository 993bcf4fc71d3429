// @module-tag slow
// @module-tag chained
import { readSheet } from 'read-excel-file/node';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startOrdersTable } from '../../../sandbox/orders-table.ts';
import { mintToken } from '../../../sandbox/token.ts';
import { order as oldOrder } from '../../../test/archive/test-archive.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { type Desk, demo, openDesk, orderOf } from '../../../test/services/builders/desk.ts';
import { registerWith } from '../../archive/cli.ts';
import { archiveRun } from '../../archive/jobs.ts';
import { orderStore } from '../../orders/store/archived.ts';
import { withdrawRight } from '../../platform/http/withdrawals.ts';
import type { ReportView } from '../view.ts';
import type { ClientList } from './schema.ts';

const { company, cpf } = demo('joint');
const other = demo('alone').company;
const bothScopes = 'reports:read reports:write';

let desk: Desk;
let own: string;
let openKey: string;

const tokenOf = async (client: string, scope = bothScopes): Promise<string> =>
  (await mintToken({ issuer: desk.sandbox.issuer, client, scope })).token;
const list = (body: object = {}, as = own) =>
  desk.call<ClientList>('POST', '/v1/client-orders/search', { as, body });
const contracts = ({ body }: { body: ClientList }) => body.items.map(({ contractId }) => contractId);

const archiveOldOrders = async (): Promise<void> => {
  const table = await startOrdersTable();
  const old = (contract: string, requester: string) =>
    oldOrder(`ord_${contract}`, {
      contrato_id: { S: contract },
      cliente_requisitante_id: { S: requester },
      participantes: { L: [{ M: { cliente_participante_id: { S: '52998224725' } } }] },
    });

  try {
    await table.load([old('archived', company.cnpj), old('foreign-archived', other.cnpj)]);
    await runCommand(
      registerWith({ orderStore, issuedReports: async () => [] }),
      archiveRun.command({ table: 'ordens' }),
      {
        pool: desk.db,
        env: { LASTRO_HOME: desk.home, AWS_ENDPOINT_URL_DYNAMODB: table.url },
      },
    );
  } finally {
    await table.close();
  }
};

beforeAll(async () => {
  desk = await openDesk();
  own = await tokenOf(company.cnpj);

  openKey = (await desk.decide(orderOf('joint', { contractId: 'open', amountCents: 7_300_000 }))).orderKey;
  const signatures = [{ document: cpf('bruno'), signedAt: new Date().toISOString() }];
  await desk.call('POST', `/v1/orders/${openKey}/signatures`, { body: { signatures } });
  await desk.decide(orderOf('joint', { contractId: 'refused', signers: [cpf('bruno')] }));
  await desk.decide(orderOf('alone', { contractId: 'foreign' }));
  await archiveOldOrders();
});
afterAll(() => desk.close());

describe("a customer's list of orders", () => {
  it('has their recent and archived orders, with those that await a signature first, and masks CPFs', async () => {
    const answer = await list();

    expect(answer.body, answer.text).toMatchObject({
      total: 3,
      awaiting: 1,
      next: null,
      clients: [{ clientId: company.cnpj, name: expect.stringMatching(/\w/) }],
    });
    expect(contracts(answer)).toEqual(['open', 'refused', 'archived']);
    expect(answer.body.items).toMatchObject([
      {
        orderId: openKey,
        amountCents: 7_300_000,
        stateText: 'Aguarda assinaturas',
        signedBy: ['Bruno Teixeira'],
        notSignedBy: ['Ana Beatriz Moraes', 'Carla Nogueira'],
        participants: expect.arrayContaining([expect.stringMatching(/^Ana /)]),
      },
      { state: 'refused', stateText: 'Sem quórum', awaitsSignature: false, notSignedBy: [] },
      { participants: [expect.stringContaining('*')] },
    ]);
  });

  it('finds their own orders by a part of the contract', async () => {
    expect((await list({ contract: 'ARCHIV' })).body).toMatchObject({
      total: 1,
      items: [{ contractId: 'archived' }],
    });
  });

  it('continues at its cursor, and takes a period in days', async () => {
    const first = await list({ limit: 1 });
    const lastMonth = new Date(Date.now() - 30 * 86_400_000).toISOString().slice(0, 10);

    expect(contracts(await list({ cursor: first.body.next }))).toEqual(['refused', 'archived']);
    expect(contracts(await list({ to: lastMonth }))).toEqual(['archived']);
    expect((await list({ from: lastMonth, to: lastMonth })).status).toBe(422);
    expect((await list({ cursor: 'page-2' })).body).toMatchObject({ type: '/problems/invalid-cursor' });
  });

  it("lists a participant's orders, and audits each order that it shows, without the CPF", async () => {
    const answer = await list({ clientId: cpf('ana'), limit: 1 }, await tokenOf(cpf('ana')));
    const { rows } = await desk.db.query(
      'SELECT acao, recurso, detalhe FROM trilha_auditoria WHERE requisicao = $1',
      [answer.headers.get('x-request-id')],
    );

    expect(rows).toEqual([
      { acao: 'client.list_orders', recurso: openKey, detalhe: expect.not.stringContaining(cpf('ana')) },
    ]);
  });

  it("refuses another customer's id, unmasked data, a missing scope and the bank's staff", async () => {
    const answers = [
      await list({ clientId: other.cnpj }),
      await list({ unmasked: true }),
      await list({}, await tokenOf(company.cnpj, 'reports:read')),
      await list({}, await tokenOf(company.cnpj, 'reports:write')),
      await list({}, await desk.token('CRD01', bothScopes)),
    ];

    expect(answers.map(({ status }) => status)).toEqual([403, 403, 403, 403, 403]);
  });

  it('is exported with reais, one state and Portuguese titles', async () => {
    const body = {
      kind: 'client-overview',
      parameters: { clientId: company.cnpj },
      format: 'xlsx',
      purpose: 'Conferência',
    };
    const { links } = (await desk.call<ReportView>('POST', '/v1/reports?wait=10', { as: own, body })).body;
    const download = () =>
      fetch(`${desk.url}${links.self}/download`, { headers: { authorization: `Bearer ${own}` } });
    await expect.poll(async () => (await download()).status, { timeout: 60_000 }).toBe(200);

    const [titles, ...rows] = await readSheet(Buffer.from(await (await download()).arrayBuffer()));
    expect(titles).toEqual([
      'Contrato',
      'Papel do cliente',
      'Tomador',
      expect.stringMatching(/^Criada em/),
      'Valor (R$)',
      'Situação',
      'Participantes',
      'Assinaram',
      'Ainda não assinaram',
      'Ordem',
    ]);
    expect(rows.map(([contract]) => contract)).toEqual(['refused', 'open', 'archived']);
    expect(rows[1]?.slice(4, 7)).toEqual([
      73_000,
      'Aguarda assinaturas',
      expect.stringMatching(/^\p{L}.*, /u),
    ]);
  });

  it('names the borrower of what a customer guarantees, and totals that apart', async () => {
    const guarantor = demo('expired_membership').company.cnpj;
    const guarantors = [{ type: 'company' as const, document: guarantor }];
    await desk.decide(orderOf('joint', { contractId: 'guaranteed', amountCents: 5_000_000, guarantors }));
    await desk.decide(orderOf('expired_membership', { contractId: 'borrowed', amountCents: 100_000 }));

    expect((await list({}, await tokenOf(guarantor))).body).toMatchObject({
      items: [
        { contractId: 'borrowed', role: 'borrower' },
        { contractId: 'guaranteed', role: 'guarantor', borrower: 'Aurora Alimentos S.A.' },
      ],
      totals: {
        borrower: { orders: 1, amountCents: 100_000, signedCents: 0 },
        guarantor: { orders: 1, amountCents: 5_000_000, signedCents: 0 },
      },
    });
  });

  it('is refused once the right to the customer is withdrawn', { tags: ['long'] }, async () => {
    const as = await tokenOf(other.cnpj);
    expect(contracts(await list({}, as))).toEqual(['foreign', 'foreign-archived']);

    const { client_id: clientId } = JSON.parse(Buffer.from(as.split('.')[1] ?? '', 'base64url').toString());
    await withdrawRight(desk.parts.reports, 'plantão', {
      clientId,
      right: { type: 'document', value: other.cnpj },
      reason: 'Conta encerrada',
    });

    await expect.poll(async () => (await list({}, as)).status, { timeout: 30_000, interval: 500 }).toBe(403);
  });
});
