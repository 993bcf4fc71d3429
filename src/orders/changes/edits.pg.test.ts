// @module-tag slow
// @module-tag extended

import { afterAll, beforeAll, expect, it } from 'vitest';
import { startMailSink } from '../../../sandbox/mail.ts';
import {
  type ChangingDesk,
  openChangingDesk,
  representative,
} from '../../../test/services/builders/changing-desk.ts';
import { confirmedIn } from '../../../test/services/builders/confirmed.ts';
import { eventually } from '../../../test/services/builders/desk.ts';
import { notified, received } from '../../../test/services/builders/signing.ts';
import { notifyParticipants } from '../assembly/notification.ts';
import type { OrderView } from '../view/view.ts';

let desk: ChangingDesk;
beforeAll(async () => {
  desk = await openChangingDesk({
    PARTNERS_URL: undefined,
    MANDATES_SERVE: 'parameters,domains,powers,people,registry',
    NOTIFY_PARTNER_OF_HOLDS: 'true',
  });
  await desk.apply({ areas: [{ id: 'JUR01', name: 'Jurídico' }] });
});
afterAll(() => desk.close());

const [A, B] = [representative('A', 'diretor'), representative('B', 'gerente')];
const newCompany = () => desk.company([A, B], [{ power: '*', signers: [{ diretor: 1 }] }]);

const checksOf = async ({ orderKey }: OrderView): Promise<number> =>
  (await desk.db.query('SELECT conferencias FROM envelopes WHERE envelope_id = $1', [orderKey])).rows[0]
    .conferencias;

it('tells those who were asked to sign of each hold once, and asks them again when the order reopens', async () => {
  const company = await newCompany();
  const { orderKey } = await desk.orderFor(company.cnpj);
  await notified(desk, orderKey, 'signature_requested', 1);

  for (const [index, change] of [
    { until: '2020-01-01' },
    { reservations: ['Afastamento em discussão.'] },
  ].entries()) {
    await desk.store({ ...company, people: [{ ...A, ...change }, B] });
    await notified(desk, orderKey, 'order_held', index + 1);
    await notifyParticipants(desk.deps, { orderKey, requestId: 'req_repeated' }, new AbortController());

    await desk.store(...(await confirmedIn(desk.db, [company])));
    await notified(desk, orderKey, 'signature_requested', index + 2);
  }

  const notices = received(desk, orderKey);
  const [asked, held] = ['A signature_requested', 'A order_held'];
  expect(notices.map(({ destinatario, modelo }) => `${destinatario.nome} ${modelo}`)).toEqual([
    asked,
    held,
    asked,
    held,
    asked,
  ]);
  expect(notices[1]?.mensagem?.texto).toContain('Não a assine por enquanto');
});

it("Lastro's own e-mail tells of a hold without a setting", async ({ onTestFinished }) => {
  const sink = await startMailSink('127.0.0.1');
  onTestFinished(() => sink.close());
  const mailing = await openChangingDesk({ SMTP_URL: sink.url });
  onTestFinished(() => mailing.close());
  const company = await mailing.company([A], [{ power: '*', signers: [{ diretor: 1 }] }]);
  await notified(mailing, (await mailing.orderFor(company.cnpj)).orderKey, 'signature_requested', 1);

  await mailing.store({ ...company, active: false });

  const mail = await eventually('the notice', async () =>
    sink.list().find(({ subject }) => subject.startsWith('Ordem suspensa')),
  );
  expect(mail.to).toContain(A.email);
});

it('rechecks only the orders signed since an edit changes a power', async () => {
  const company = await newCompany();
  const early = await desk.sign(await desk.orderFor(company.cnpj), 'A');
  const open = await desk.orderFor(company.cnpj);
  const revokedAt = (await desk.instant()).toISOString();
  const late = await desk.sign(open, 'A');
  const before = [await checksOf(early), await checksOf(late)];

  await desk.store({ ...company, people: [{ ...A, email: 'novo@empresa.example' }, B] });
  expect([await checksOf(early), await checksOf(late)]).toEqual(before);

  await desk.store({ ...company, people: [{ ...A, revokedAt }, B] });
  expect(await checksOf(early)).toBe(before[0]);
  expect((await desk.read(late)).signing?.contradictedAt).toEqual(expect.any(String));
});
