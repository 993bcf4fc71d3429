// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type ErasureDesk, openErasureDesk } from '../../../test/erasure/erasure-desk.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import type { ErasureDetails, ErasureRequestList, LegalHolds } from '../../client/openapi.ts';
import { listErasureRequests } from './erasure-requests.ts';

let desk: ErasureDesk;
let officer: string;

beforeAll(async () => {
  desk = await openErasureDesk();
  officer = await desk.token('*', 'privacy:read');
});
afterAll(() => desk.close());

const read = async <Body>(path: string): Promise<Body> =>
  (await desk.call<Body>('GET', `/v1/privacy/${path}`, { as: officer })).body;

const requestOf = async (reference: string): Promise<ErasureDetails> => {
  const { items } = await read<ErasureRequestList>(`erasures?reference=${reference}`);
  expect(items).toHaveLength(1);
  return read(`erasures/${items[0]?.id}`);
};

const erase = (cpf: string, reference: string) => desk.lastro('erase', cpf, '--reference', reference);

const load = (table: string, ...rows: string[]) =>
  desk.loadCsv(table, ['contrato,cpf', ...rows].join('\n'), '--key', 'contrato', '--personal', 'cpf:delete');

it('an erasure under a legal hold is kept in part, must be repeated once the hold is lifted, and is then complete', async () => {
  const cpf = cpfNumber(1);
  await load('credito.cobrados', `1,${cpf}`);
  await desk.lastro('hold', cpf, '--reason', 'Ação de cobrança');
  await erase(cpf, 'LGPD-1');

  const { items: holds } = await read<LegalHolds>('holds');
  expect(holds).toMatchObject([{ kind: 'person', subject: expect.stringMatching(/^\*{3}\./) }]);
  expect(JSON.stringify(holds)).not.toContain(cpf);
  expect(await requestOf('LGPD-1')).toMatchObject({
    state: 'kept_in_part',
    holdIds: [holds[0]?.id],
    kept: expect.arrayContaining([
      expect.objectContaining({ what: expect.stringContaining('credito.cobrados') }),
    ]),
  });

  await desk.lastro('hold', cpf, '--release');
  expect(await requestOf('LGPD-1')).toMatchObject({ state: 'to_repeat', repeatBecause: ['hold_lifted'] });

  await erase(cpf, 'LGPD-1');
  expect(await requestOf('LGPD-1')).toMatchObject({ state: 'complete', repeatBecause: [], kept: [] });
});

it('counts what later loads left out, and lists first the request whose person was stored again', async () => {
  const [cpf, other] = [cpfNumber(2), cpfNumber(3)];
  await load('credito.clientes', `1,${cpf}`, `9,${other}`);
  await erase(cpf, 'LGPD-2');
  await erase(other, 'LGPD-3');
  await load('credito.clientes', `1,${cpf}`, `2,${cpf}`);

  expect((await read<ErasureRequestList>('erasures')).items[0]).toMatchObject({ reference: 'LGPD-2' });
  expect(await requestOf('LGPD-2')).toMatchObject({ repeatBecause: ['stored_again'], leftOut: 1 });

  await erase(cpf, 'LGPD-4');
  expect(await requestOf('LGPD-2')).toMatchObject({ state: 'repeated', repeatedAs: 'LGPD-4' });
  expect(await requestOf('LGPD-4')).toMatchObject({ state: 'complete' });
});

it('a request that kept an order must be repeated when the retention period ends', async () => {
  const cnpj = cnpjNumber(5);
  const director = (n: number) => ({ cpf: cpfNumber(n), name: `Pessoa ${'ABC'[n - 5]}`, role: 'diretor' });
  const store = (...people: object[]) =>
    desk.apply({
      companies: [{ cnpj, name: 'Serra Ltda', people, rules: [{ power: '*', signers: [{ diretor: 1 }] }] }],
    });
  await store(director(5), director(6));
  const { orderKey } = await desk.orderFor(cnpj);
  const body = { reason: 'Desistência' };
  await desk.call('POST', `/v1/orders/${orderKey}/withdraw`, { as: await desk.own(), body });
  await store(director(6));
  await erase(cpfNumber(5), 'LGPD-5');

  const inYears = (years: number) =>
    listErasureRequests(desk.db, { reference: 'LGPD-5', limit: 1 }, new Date(Date.now() + years * 3.2e10));
  expect(await inYears(0)).toMatchObject([{ state: 'kept_in_part' }]);
  expect(await inYears(11)).toMatchObject([{ state: 'to_repeat', repeatBecause: ['retention_ended'] }]);
});

it.each(['erasures', 'erasures/sup_1', 'holds'])(
  '%s needs the privacy scope, for all areas',
  async (path) => {
    for (const as of [await desk.token('CRD01', 'privacy:read'), await desk.token('*', 'orders:read')]) {
      expect((await desk.call('GET', `/v1/privacy/${path}`, { as })).status).toBe(403);
    }
  },
);
