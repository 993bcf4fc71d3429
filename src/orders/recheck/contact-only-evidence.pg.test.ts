// @module-tag slow
import { decodeJwt } from 'jose';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { cpfOfPerson } from '../../../sandbox/natural-persons.ts';
import { type Desk, openDesk, orderOf } from '../../../test/services/builders/desk.ts';
import { openDecisions, verifyCertificate } from '../../quorum/quorum.ts';
import { readEvidence } from '../store/evidence.ts';
import type { OrderView } from '../view/view.ts';
import { recheckOrder } from './recheck.ts';

// A database from 0.1.0 can hold orders of individuals whose evidence has contacts instead of civil records. Those
// orders were decided as if everybody were a capable, unmarried adult.

const longAgo = '1900-01-01T00:00:00Z';
const adult = {
  alive: true,
  birthdays: { sixteenth: longAgo, eighteenth: longAgo },
  emancipated: false,
  capacity: 'full',
  assistants: [],
  marriage: { married: false },
};

let desk: Desk;
let signed: OrderView;
let open: OrderView;

const sign = async ({ orderKey, requester: { document } }) => {
  await desk.tick();
  const signatures = [{ document, signedAt: desk.parts.clock().toISOString() }];
  return (await desk.call('POST', `/v1/orders/${orderKey}/signatures`, { body: { signatures } })).body;
};

const orderOfPerson = (key) =>
  orderOf('alone', { requester: { type: 'person', document: cpfOfPerson(key) } });

beforeAll(async () => {
  desk = await openDesk();
  const { partners } = desk.parts;
  using _ = vi.spyOn(partners, 'civilRecords').mockImplementation(async (documents, call) => {
    const contacts = await partners.people(documents, call);
    return { ...contacts, value: contacts.value.map((contact) => ({ ...contact, ...adult })) };
  });

  signed = await sign(await desk.decide(orderOfPerson('somebody')));
  open = await desk.decide(orderOfPerson('represented'));
});
afterAll(() => desk.close());

it('verifies the certificate, whose evidence is still stored and readable', async () => {
  const { body: jwks } = await desk.call('GET', '/.well-known/jwks.json');
  const { certificate } = await desk.order(signed.orderKey);
  const [{ raw, sha256, receivedAt }] = await readEvidence(desk.db, signed.orderKey);
  const { document } = signed.requester;

  expect(raw).not.toContain('data_nascimento');
  expect(await verifyCertificate({ jwks }, certificate)).toMatchObject({ valid: true });
  expect(decodeJwt(certificate).evidence).toEqual([{ source: 'people', hash: `sha256:${sha256}` }]);

  const call = { requestId: 'req', recorded: { raw, sha256, receivedAt } };
  const { value } = await desk.parts.partners.civilRecords([document], call);
  expect(value).toMatchObject([{ document, capacity: null, birthdays: null }]);
});

it('leaves a signed order as it is when the civil record of its signer arrives', async () => {
  const decisions = openDecisions();
  const deps = { ...desk.parts.orders, keys: desk.parts.keys, decisions };
  using civilRecords = vi.spyOn(desk.parts.partners, 'civilRecords');

  await recheckOrder(deps, signed.orderKey, { cause: 'change', requestId: 'req', author: 'lastro' });
  await decisions.close();

  expect(civilRecords).toHaveBeenCalled();
  expect(await desk.order(signed.orderKey)).toMatchObject({ state: 'signed', signing: signed.signing });
});

it('checks the capacity of the signer of an open order', async () => {
  expect(open.verdict).toBe('quorum');

  expect(await sign(open)).toMatchObject({ state: 'on_hold', failureReason: 'person_incapable' });
});
