/**
 * Runs generated scenarios (stories) on a real order desk, and compares the orders with the reference model
 * after each step.
 */

import { openChangingDesk } from '../services/builders/changing-desk.ts';
import { confirmedIn } from '../services/builders/confirmed.ts';
import { eventually, isDecided, isWaiting } from '../services/builders/desk.ts';
import {
  afterStep,
  awaitsReviewer,
  type Bank,
  type Order,
  openBank,
  verdictOf,
  worldOf,
} from './model-orders.ts';
import { distinct } from './model-party.ts';
import { areas, type Step, type Story } from './story.ts';
import { type Names, namesOf, recordsFor, requestFor, today } from './wire.ts';

export type Difference = { step: number; order: number; field: string; model: unknown; desk: unknown };

export const openModelDesk = async () => {
  const desk = await openChangingDesk({ RATE_LIMIT_PER_MINUTE: '1000000' });
  await desk.apply({
    areas: Object.entries(areas).map(([id, more]) => ({ id, name: id, notify: false, ...more })),
  });
  const as = await desk.token('*', 'orders:read orders:write');
  const wait = async (): Promise<void> => {
    await desk.settle();
    // After a mandate change, a background job re-evaluates the orders that still wait for their first
    // decision.
    await eventually('waiting orders to be decided again', async () => {
      const { rowCount } = await desk.db.query('SELECT FROM reconferencias WHERE mudou');
      return rowCount === 0 || undefined;
    });
  };
  let running: Promise<void> = Promise.resolve();
  let queued: Promise<void> | undefined;
  /**
   * Waits for the desk to become idle. Calls made while a wait is in progress share a single follow-up wait.
   */
  const settle = (): Promise<void> => {
    queued ??= running.then(() => {
      queued = undefined;
      running = wait();
      return running;
    });
    return queued;
  };
  let plays = 0;
  return { ...desk, as, settle, freshNames: () => namesOf(++plays) };
};

export type ModelDesk = Awaited<ReturnType<typeof openModelDesk>>;
type View = Awaited<ReturnType<ModelDesk['order']>>;

/** Returns the values to compare for an order, as [field, model's value, desk's value]. */
const claimsOf = (bank: Bank, order: Order, view: View, names: Names): [string, unknown, unknown][] => {
  const state = view.signingState ?? view.waiting?.reason ?? view.status;
  const claims: [string, unknown, unknown][] = [
    ['state', order.state, state],
    ['contradicted', order.isContradicted, view.contradicted],
  ];
  if (order.state === 'signed' || order.state === 'withdrawn') return claims;
  claims.push(['verdict', verdictOf(order), view.verdict]);
  const counted = (view.signing?.signatures ?? [])
    .filter(({ counts }) => counts)
    .map(({ document }) => names.letterOf(document));
  claims.push(['counted without power', [], order.powerless.filter((who) => counted.includes(who))]);
  const isHeld = verdictOf(order) !== 'quorum' || awaitsReviewer(bank, order);
  if (isHeld !== undefined) claims.push(['signable', !isHeld, view.presentation.signable]);
  for (const [n, { verdict, combinations, usable, empowered }] of order.parties.entries()) {
    const party = view.parties[n];
    const people = (party?.people ?? []).map((one) => ({ ...one, letter: names.letterOf(one.document) }));
    const letters = (ids: string[]) =>
      distinct(ids.map((id) => people.find((one) => one.id === id)?.letter)).join('');
    const enabled = people.filter((one) => one.enabled).map(({ letter }) => letter);
    claims.push(
      [`party ${n}: verdict`, verdict, party?.verdict],
      [
        `party ${n}: combinations`,
        combinations.map((set) => set.join('')),
        party?.combinations.map(letters).sort(),
      ],
      [`party ${n}: enabled without a usable grant`, [], enabled.filter((who) => !usable.includes(who))],
      [`party ${n}: may sign but not enabled`, [], empowered.filter((who) => !enabled.includes(who))],
    );
  }
  return claims;
};

/** Thrown when the real order desk rejects a step of the scenario. */
export class Refused extends Error {}

/** A change in the model replaces the whole record, but the desk lifts a restriction only if told to. */
const withLifts = (company: { people?: object[]; instruments?: object[] }): object => {
  const { people, instruments, ...rest }: typeof company = JSON.parse(JSON.stringify(company));
  return {
    active: true,
    ...rest,
    people: people?.map((entry) => ({ revokedAt: false, suspended: false, ...entry })),
    instruments: instruments?.map((paper) => ({ revokedAt: false, ...paper })),
  };
};

const playerOf = (desk: ModelDesk, names: Names) => {
  const { as } = desk;
  const keys = new Map<number, string>();
  const instants = new Map<number, string>();
  // The model says how a record decides as it is written.
  const store = async (records: { companies: object[] }): Promise<void> => {
    await confirmedIn(desk.db, records.companies)
      .then((companies) => desk.apply({ ...records, companies: companies.map(withLifts) }))
      .catch((error: unknown) => {
        throw new Refused(String(error));
      });
  };
  const post = async (path: string, body: object, headers = {}): Promise<View> => {
    const answer = await desk.call('POST', `/v1/orders${path}`, { as, body, headers });
    if (answer.status >= 300) throw new Refused(answer.text);
    return answer.body;
  };
  const take = async (step: Step, bank: Bank): Promise<void> => {
    const start = new Date().toISOString();
    names.starts.set(step.id, start);
    if (step.do === 'change') {
      await store(recordsFor(names, worldOf(bank), [step.company]));
      await desk.settle();
    } else if (step.do === 'place') {
      const { orderKey } = await post('', requestFor(names, step.request), {
        'idempotency-key': crypto.randomUUID(),
      });
      keys.set(step.id, orderKey);
      await desk.until(orderKey, (order) => isDecided(order) || isWaiting(order), { as });
    } else if (step.do === 'withdraw') {
      await post(`/${keys.get(step.order)}/withdraw`, { reason: 'O cliente desistiu.' });
    } else {
      const signedAt = instants.get(step.after) ?? start;
      instants.set(step.after, signedAt);
      const signatures = step.who.map((who) => ({ document: names.documentOf(who), signedAt }));
      await post(`/${keys.get(step.order)}/signatures`, { signatures });
    }

    const end = await desk.instant();
    if (!instants.has(step.id)) instants.set(step.id, end.toISOString());
  };
  return { store, take, read: (id: number) => desk.order(keys.get(id) ?? '', { as }) };
};

const playOn = async (desk: ModelDesk, names: Names, story: Story): Promise<Difference | undefined> => {
  const { store, take, read } = playerOf(desk, names);
  names.starts.set(-1, new Date().toISOString());
  await store(recordsFor(names, story.world, Object.keys(story.world), story.deceased));
  await desk.settle();
  let bank = openBank(story);
  for (const step of story.steps) {
    bank = afterStep(bank, step);
    await take(step, bank);
    const concerned = step.do === 'place' ? step.id : step.do === 'change' ? undefined : step.order;
    for (const order of bank.orders) {
      // Read only the orders that this step can affect. All orders, including ended ones, are read after the
      // last step.
      const isEnded = order.state === 'failed' || order.state === 'withdrawn';
      const isRead =
        order.id === concerned || (step.do === 'change' && !isEnded) || step === story.steps.at(-1);
      const claims = isRead ? claimsOf(bank, order, await read(order.id), names) : [];
      const [field, model, found] = claims.find(([, a, b]) => JSON.stringify(a) !== JSON.stringify(b)) ?? [];
      if (field) return { step: step.id, order: order.id, field, model, desk: found };
    }
  }
  return undefined;
};

/**
 * Runs a scenario with new people and companies, and returns the first difference between the reference model
 * and the real desk.
 */
export const play = async (desk: ModelDesk, story: Story): Promise<Difference | undefined> => {
  const names = desk.freshNames();
  const result = playOn(desk, names, story);
  await result.catch(() => {});
  // The model covers a single day, so replay the story if midnight passed.
  return names.day === today() ? result : play(desk, story);
};
