// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { OrderView } from '../../src/orders/view/view.ts';
import { dayInBrazil } from '../../src/shared/brazil-time.ts';
import { type ChangingDesk, openChangingDesk } from '../services/builders/changing-desk.ts';
import { cpfNumber } from '../services/builders/document-numbers.ts';
import { combinationsOf } from '../services/builders/mandates.ts';
import { isInvalid, isOverbooked, monthlyLimit, mustCount, type Order, storyOf } from './model-limits.ts';

let desk: ChangingDesk;
beforeAll(async () => {
  desk = await openChangingDesk({ RATE_LIMIT_PER_MINUTE: '1000000' });
});
afterAll(() => desk.close());

const openCompany = async (seed: number) => {
  const cpfOf = (who: string): string => cpfNumber(seed * 100 + who.charCodeAt(0));
  const attorney = { cpf: cpfOf('N'), name: 'N', role: 'procurador' };
  const others = [
    { cpf: cpfOf('S'), name: 'S', role: 'procurador', delegatedBy: { cpf: attorney.cpf } },
    { cpf: cpfOf('D'), name: 'D', role: 'diretor' },
  ];
  const rules = [{ power: '*', allow: [{ procurador: 1 }, { diretor: 1 }] }];
  const company = await desk.company([attorney, ...others], rules);
  const limits = [{ per: 'month', upTo: `${monthlyLimit}.00` }];

  return {
    place: (amount: number) => desk.orderFor(company.cnpj, { amountCents: amount * 100 }),
    limit: () => desk.store({ ...company, people: [{ ...attorney, limits }, ...others] }),
    die: (daysAgo: number) => {
      const diedOn = dayInBrazil(new Date(Date.now() - daysAgo * 86_400_000));
      return desk.apply({ people: [{ cpf: attorney.cpf, name: 'N', diedOn }] });
    },
    sign: (order: OrderView, who: string, signedAt: Date | undefined) =>
      desk.post(order, 'signatures', { signatures: [{ document: cpfOf(who), signedAt }] }),
  };
};

const play = async (seed: number): Promise<void> => {
  const company = await openCompany(seed);
  const steps = storyOf(seed);
  const instants: Date[] = [];
  const orders = new Map<number, Order & { view: OrderView }>();

  for (const [now, step] of steps.entries()) {
    const books = () => ({ steps: steps.slice(0, now + 1), orders: [...orders.values()] });
    const story = JSON.stringify(books().steps);
    const target = 'order' in step ? orders.get(step.order) : undefined;

    if (step.do === 'limit') await company.limit();
    if (step.do === 'die') await company.die(step.day === 'yesterday' ? 1 : 0);
    if (step.do === 'place') {
      orders.set(now, {
        id: now,
        amount: step.amount,
        reserves: false,
        view: await company.place(step.amount),
      });
    }
    if (step.do === 'withdraw' && target) {
      await desk.post(target.view, 'withdraw', { reason: 'Desistência' });
      orders.delete(target.id);
    }

    instants.push(await desk.instant());
    if (step.do === 'sign' && target) {
      const { body } = await company.sign(target.view, step.who, instants[step.at]);
      if (isInvalid(books(), target, step)) expect(body.state, story).not.toBe('signed');
      if (mustCount(books(), target, step)) expect(body.state, story).toBe('signed');
    }
    await desk.settle();

    for (const order of orders.values()) {
      const view = await desk.read(order.view);
      if (step.do === 'withdraw') expect(view.updatedAt, story).toBe(order.view.updatedAt);

      const report = steps.filter((one) => one.do === 'sign').find((one) => one.order === order.id);
      order.view = view;
      order.signed = view.state === 'signed' ? report : undefined;
      order.reserves = view.presentation.signable && combinationsOf(view).includes('N');
    }

    expect(isOverbooked(books()), story).toBe(false);
    for (const order of orders.values()) {
      expect(order.view.contradicted, `order ${order.id} of ${story}`).toBe(
        isInvalid(books(), order, order.signed),
      );
    }
  }
};

const seeds = Array.from({ length: 40 }, (_, index) => index + 1);

it.each(seeds.slice(0, 3))(
  'no limit is exceeded, and no death is overlooked, without a flag (seed %i)',
  play,
);

it.each(seeds.slice(3))('the same holds in further stories (seed %i)', { tags: ['long'] }, play);
