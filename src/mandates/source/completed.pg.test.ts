import { afterAll, beforeAll, expect, it } from 'vitest';
import { cpfOfPerson } from '../../../sandbox/natural-persons.ts';
import {
  type ChangingDesk,
  openChangingDesk,
  reasonsOf,
} from '../../../test/services/builders/changing-desk.ts';
import { combinationsOf } from '../../../test/services/builders/mandates.ts';

let desk: ChangingDesk;
beforeAll(async () => {
  desk = await openChangingDesk({ PARTNERS_URL: undefined, MANDATES_FIRST: 'true' });
});
afterAll(() => desk.close());

const directedBy = (...cpfs: string[]) =>
  desk.company(
    cpfs.map((cpf, index) => ({ cpf, name: `Diretor ${index + 1}`, role: 'diretor' })),
    [{ power: '*', signers: [{ diretor: 1 }] }],
  );

it('applies a death reported by the people partner to a stored company representative', async () => {
  const { cnpj } = await directedBy(cpfOfPerson('deceased'));
  expect((await desk.orderFor(cnpj)).waiting?.reason).toBe('needs_review');
});

it("a married guarantor's spouse, known only to the partner system, must also sign, even if the guarantor is a stored director", async () => {
  const document = cpfOfPerson('husband');
  const { cnpj } = await directedBy(document);
  const order = await desk.orderFor(cnpj, { guarantors: [{ type: 'person', document }] });
  expect(combinationsOf(order, 1)).toEqual(['Diretor 1 + Paula Salles']);
});

it('an order is decided while the people partner is down, but signing completes only once the partner responds', async () => {
  const document = cpfOfPerson('somebody');
  const { cnpj } = await directedBy(document);
  desk.sandbox.faults.add({ partner: 'people', kind: 'wrong_shape' });
  const order = await desk.orderFor(cnpj);
  expect(order.verdict).toBe('quorum');
  const signatures = [{ document, signedAt: new Date().toISOString() }];
  const { body } = await desk.post(order, 'signatures', { signatures });
  expect([body.signing?.hold?.reason, reasonsOf(body)]).toEqual(['source_unavailable', ['unconfirmed']]);
  desk.sandbox.faults.remove();
  expect((await desk.post(order, 'signatures', { signatures })).body.signingState).toBe('signed');
});
