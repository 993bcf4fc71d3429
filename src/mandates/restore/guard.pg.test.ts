// @module-tag slow
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { eventually } from '../../../test/services/builders/desk.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { type MandatesDesk, openMandatesDesk } from '../../../test/services/builders/mandates.ts';
import { company } from '../../../test/services/builders/sample-company.ts';
import type { OrderView } from '../../orders/view/view.ts';
import type { Call, Partners } from '../../partners/partners.ts';
import { withMandates } from '../mandates.ts';
import { guardUnconfirmed } from './guard.ts';
import { recheckOrdersOf } from './unconfirmed.ts';

let desk: MandatesDesk;
beforeAll(async () => {
  desk = await openMandatesDesk();
});
afterAll(() => desk.close());

const markUnconfirmed = (kind: string, key: string, lostHash = 'lost') =>
  desk.db.query('INSERT INTO unconfirmed_mandates VALUES ($1, $2, $3, now())', [kind, key, lostHash]);

const expectTrueCause = ({ presentation: { headline, details } }: Pick<OrderView, 'presentation'>): void => {
  expect(headline).toBe('Um cadastro desta ordem precisa ser confirmado após uma restauração');
  expect(details.join(' ')).toContain('lastro mandates unconfirmed');
  expect(details.join(' ')).not.toMatch(/sozinha|fazer nada/);
};

it('a lost death that is entered again during a read is not missed', async () => {
  const person = { cpf: cpfNumber(77), name: 'Helena Prado' };
  const enterDeath = () => desk.apply({ people: [{ ...person, deceased: true }] });
  const source = withMandates(desk.parts, undefined);
  const ask = async (partners: Partners) =>
    (await partners.civilRecords([person.cpf], { requestId: 'req_test' } as Call)).value;

  await enterDeath();
  const { rows } = await desk.db.query('SELECT hash_sha256 FROM mandatos WHERE chave = $1', [person.cpf]);
  await desk.apply({ people: [{ ...person, deceased: false }] });
  await markUnconfirmed('people', person.cpf, rows[0].hash_sha256);

  const civilRecords = vi.fn(source.civilRecords).mockImplementationOnce(async (...query) => {
    const outdated = await source.civilRecords(...query);
    await enterDeath();
    return outdated;
  });

  expect(await ask(guardUnconfirmed(desk.db, { ...source, civilRecords }))).toMatchObject([{ alive: false }]);
});

it('an order that waits for an unconfirmed mandate gives that cause and the next step', async () => {
  const cnpj = cnpjNumber(1);
  const options = { as: await desk.own() };
  await desk.apply({ companies: [company(1)] });
  const { orderKey, areaId, platform, signatureMethod, power, amountCents } = await desk.orderFor(cnpj);
  const requester = { type: 'company', document: cnpj };
  const body = { areaId, platform, signatureMethod, power, amountCents, requester };
  const simulate = () => desk.call<OrderView>('POST', '/v1/orders/simulate', { ...options, body });

  await markUnconfirmed('companies', cnpj);
  await eventually('the guard to see the record', async () => (await simulate()).body.waiting ?? undefined);
  expectTrueCause((await simulate()).body);

  const waiting = await desk.orderFor(cnpj);
  expectTrueCause(waiting);
  expect(waiting.waiting).toMatchObject({ reason: 'waiting_partner', cause: 'unconfirmed_mandate' });

  await recheckOrdersOf(desk.db, [{ kind: 'companies', key: cnpj }]);
  expectTrueCause(await desk.until(orderKey, ({ hold }) => hold === 'source_unavailable', options));

  await markUnconfirmed('areas', areaId);
  expect(await simulate()).toMatchObject({ status: 503, body: { reason: 'unconfirmed_mandate' } });
});
