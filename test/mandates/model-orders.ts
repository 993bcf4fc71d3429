/**
 * The reference model of orders over time, written from docs/reference/orders.md and signing-rules.md. Time is
 * measured in scenario step ids, and all steps fall on the same day.
 */

import { type Version, worldAt } from './model-history.ts';
import {
  type Charge,
  contains,
  type Decision,
  decideParty,
  distinct,
  recordsOf,
  type Verdict,
} from './model-party.ts';
import { type Act, attorneyTemplate, matches, plain } from './model-rules.ts';
import { chainOf, type Mandates, mandatesAt } from './model-terms.ts';
import {
  areas,
  type Company,
  changed,
  type Grant,
  headOffice,
  type Limit,
  type Request,
  type Step,
  type Story,
  Unspecified,
  type World,
} from './story.ts';

type Signature = { who: string; at: number };

/**
 * An order's use of a signer's amount limits, with the act and the company's record as it was when the order
 * was decided.
 */
type Use = Charge & { act: Act; record: Company | undefined };
type Certainty = 'certain' | 'possible';

export type Order = {
  id: number;
  request: Request;
  state: 'needs_review' | 'failed' | 'awaiting_signatures' | 'signed' | 'withdrawn';
  parties: Decision[];
  /** The steps at which the order first had a quorum (`decidedAt`) and became signed (`signedAt`). */
  decidedAt: number;
  signedAt?: number;
  isContradicted: boolean;
  asked: string[];
  signatures: Signature[];
  powerless: string[];
  /**
   * The amount limits that the order counts against, split into certain and possible ones because the
   * documentation leaves some cases unspecified.
   */
  charges: Record<Certainty, Use[]>;
};

export type Bank = {
  deceased: string[];
  versions: Version[];
  orders: Order[];
  note: (feature: string) => void;
};

export const openBank = ({ world, deceased }: Story, note: Bank['note'] = () => {}): Bank => ({
  deceased,
  versions: [{ at: -1, world }],
  orders: [],
  note,
});

export const worldOf = ({ versions }: Bank): World => versions.at(-1)?.world ?? {};

const withAmount = [
  'sign_credit_contract',
  'issue_credit_note',
  'sign_guarantee',
  'release_collateral',
  'close_fx_contract',
];

const actOf = ({ area, power, amount, platform, contract, requestedBy }: Request, party: number): Act => {
  const { product, guarantorPower = 'sign_guarantee' } = areas[area];
  const isOpen = amount === 'open' || (amount === undefined && (party > 0 || withAmount.includes(power)));
  return {
    power: party > 0 ? guarantorPower : power,
    channel: platform,
    product,
    amount: isOpen ? Infinity : amount,
    contract,
    requestedBy,
  };
};

export const verdictOf = ({ parties }: Pick<Order, 'parties'>): Verdict =>
  (['no_quorum', 'undetermined'] as const).find((worst) =>
    parties.some(({ verdict }) => verdict === worst),
  ) ?? 'quorum';

const outcome = (parties: Decision[]): string =>
  JSON.stringify(parties.map(({ verdict, combinations, empowered }) => [verdict, combinations, empowered]));

const hasOwnLimit = ({ limits }: Grant): boolean => limits?.some(({ per }) => per !== 'act') ?? false;

/**
 * Whether an order counts against the monthly limit (`porMes`) of the rule with this key. See "Limits per
 * period" in the manual.
 */
const usesTemplate = ({ record, under, who }: Use, key: number, grant: Grant, kind: Certainty): boolean => {
  const ruleOf = (wanted: number | undefined) => record?.rules.find((rule) => rule.key === wanted);
  if (under === key || !ruleOf(key)) return true;
  const limited = record?.people.filter((one) => one.who === who && hasOwnLimit(one)) ?? [];
  // The manual does not say at which moment the attorney must have a personal limit, or whether two rules
  // with a monthly limit (`porMes`) share one usage total.
  return kind === 'certain'
    ? hasOwnLimit(grant) && limited.some((one) => one.key === grant.key)
    : hasOwnLimit(grant) || limited.length > 0 || ruleOf(under)?.template === attorneyTemplate;
};

const decide = (bank: Bank, order: Pick<Order, 'id' | 'request'>, world: Mandates): Decision[] => {
  const [least = [], most = []] = (['certain', 'possible'] as const).map((kind) => {
    const used = (company: string, grant: Grant, limit: Limit): number =>
      bank.orders.reduce((sum, { id, state, charges }) => {
        // The manual does not say whether, when an order is decided again, later orders that are still open
        // count against its signers' amount limits.
        if (kind === 'certain' && id > order.id && state !== 'signed') return sum;
        const charge = charges[kind].find(
          (one) =>
            one.company === company &&
            one.who === grant.who &&
            (kind === 'possible' || one.role === plain(grant.role)) &&
            matches(limit, one.act) &&
            (limit.rule === undefined || usesTemplate(one, limit.rule, grant, kind)),
        );
        const amount = id === order.id ? 0 : (charge?.act.amount ?? 0);
        return sum + (amount === Infinity && kind === 'certain' ? 0 : amount);
      }, 0);
    return order.request.parties.map((party, n) =>
      decideParty({
        world,
        deceased: bank.deceased,
        party,
        act: actOf(order.request, n),
        used,
        note: bank.note,
      }),
    );
  });
  if (outcome(least) !== outcome(most)) throw new Unspecified('how much of a limit is used');
  return least;
};

const knownAt = ({ versions }: Bank, at: number): Mandates => mandatesAt(worldAt(versions, at), at);

const hasPeriodLimits = (world: World, party: string): boolean =>
  recordsOf(world, party).some(
    ([, { people, rules }]) =>
      people.some(hasOwnLimit) || rules.some(({ template }) => template === attorneyTemplate),
  );

/**
 * Whether every party to the order has all the signatures it needs at `now`. See "When a signature counts" in
 * the manual.
 */
const isComplete = (bank: Bank, order: Order, now: number): boolean => {
  const signatures = order.signatures.map(({ who, at }) => ({ who, at: Math.max(at, order.decidedAt) }));
  const moments = new Map(
    distinct([now, ...signatures.map(({ at }) => at)]).map((at) => {
      const world = knownAt(bank, at);
      return [at, { world, parties: decide({ ...bank, note: () => {} }, order, world) }];
    }),
  );
  return order.request.parties.every((party, n) => {
    const hasPower = (who: string, at: number) => moments.get(at)?.parties[n]?.empowered.includes(who);
    const suffice = (some: Signature[], at: number) =>
      moments.get(at)?.parties[n]?.combinations.some((set) =>
        contains(
          some.map(({ who }) => who),
          set,
        ),
      );
    const rolesOf = (who: string, at: number) =>
      recordsOf(moments.get(at)?.world ?? {}, party).flatMap(([company, record]) =>
        record.people
          .filter((one) => one.who === who && one.isInOffice)
          .map(({ role }) => company + plain(role)),
      );
    const counting = signatures.filter(({ who, at }) => hasPower(who, at));
    if (counting.length < signatures.length && order.request.parties.length === 1)
      bank.note('signature without power');
    if (
      counting.some(({ who }) => !order.asked.includes(who)) &&
      bank.versions.some(({ world }) => hasPeriodLimits(world, party))
    )
      throw new Unspecified('which limits need a reservation');
    const takingPart = (at: number) =>
      counting.filter(
        (one) =>
          one.at <= at && hasPower(one.who, at) && contains(rolesOf(one.who, one.at), rolesOf(one.who, at)),
      );
    return (
      counting.some(({ at }) => suffice(takingPart(at), at)) ||
      (suffice(counting, now) && counting.some(({ at }) => suffice(counting, at)))
    );
  });
};

/**
 * Returns an order's signers who had no power to sign for any of its parties at the time of any of their
 * signatures.
 */
const powerlessIn = (bank: Bank, order: Order): string[] => {
  const withPower = order.signatures.filter(({ who, at }) =>
    decide(bank, order, knownAt(bank, Math.max(at, order.decidedAt))).some(({ empowered }) =>
      empowered.includes(who),
    ),
  );
  return distinct(order.signatures.map(({ who }) => who)).filter(
    (who) => !withPower.some((one) => one.who === who),
  );
};

const decided = (bank: Bank, order: Order, now: number): Order => {
  const world = mandatesAt(worldOf(bank), now);
  const parties = decide(bank, order, world);
  const verdict = verdictOf({ parties });
  const isFirst = order.state === 'needs_review';
  if (verdict !== 'quorum')
    return { ...order, parties, state: isFirst && verdict === 'no_quorum' ? 'failed' : order.state };
  const asked = parties.flatMap(({ combinations }) => combinations.flat());
  const possible = order.request.parties.flatMap((party, n) =>
    recordsOf(world, party).flatMap(([company, record]) =>
      record.people
        .filter(({ who }) => asked.includes(who))
        .flatMap((grant) =>
          chainOf(grant).map(({ who, role }) => ({
            company,
            who,
            role,
            signer: grant.who,
            act: actOf(order.request, n),
            record,
          })),
        ),
    ),
  );
  const certain = parties.flatMap(({ charges }, n) =>
    charges.map((one) => ({ ...one, act: actOf(order.request, n), record: world[one.company] })),
  );
  return {
    ...order,
    parties,
    state: 'awaiting_signatures',
    decidedAt: isFirst ? now : order.decidedAt,
    asked: distinct([...order.asked, ...asked]),
    charges: { certain, possible: [...order.charges.possible, ...certain, ...possible] },
  };
};

const judged = (bank: Bank, order: Order, now: number): Order => {
  if (order.state === 'signed')
    return { ...order, isContradicted: !isComplete(bank, order, order.signedAt ?? now) };
  if (order.state !== 'awaiting_signatures') return order;
  if (!isComplete(bank, order, now))
    return { ...order, powerless: powerlessIn({ ...bank, note: () => {} }, order) };
  const kept = (charges: Order['charges']['certain']) =>
    charges.filter(({ signer }) => order.signatures.some(({ who }) => who === signer));
  const charges = { certain: kept(order.charges.certain), possible: kept(order.charges.possible) };
  return { ...order, state: 'signed', signedAt: now, charges };
};

/**
 * Whether a signature waits for a reviewer although the order has a quorum ("Conditional signers" in the manual).
 * Undefined where the model does not tell, as after a change of the mandate.
 */
export const awaitsReviewer = (bank: Bank, order: Order): boolean | undefined => {
  const { parties, signatures, powerless, decidedAt } = order;
  const changedAt = bank.versions.at(-1)?.at ?? -1;
  const signedBy = (kind: Certainty) =>
    signatures.filter(({ who }) => parties.some(({ conditional }) => conditional[kind].includes(who)));

  if (parties.length === 1 && signedBy('certain').some(({ at }) => Math.max(at, decidedAt) >= changedAt))
    return true;
  return signedBy('possible').length + powerless.length === 0 ? false : undefined;
};

const isOpen = ({ state }: Order): boolean => state === 'needs_review' || state === 'awaiting_signatures';

const afterChange = (before: Bank, step: Step & { do: 'change' }): Bank => {
  const bank = {
    ...before,
    versions: [...before.versions, { at: step.id, world: changed(worldOf(before), step) }],
  };
  const follow = (others: Order[]) =>
    before.orders.map((order) => {
      const known = { ...bank, orders: others };
      if (!isOpen(order)) return judged(known, order, step.id);
      const isOwn = order.request.parties.map(headOffice).includes(step.company);
      if (
        !isOwn &&
        outcome(decide(before, order, mandatesAt(worldOf(before), step.id))) !== outcome(order.parties)
      )
        throw new Unspecified('whether the use of a limit alone decides an order again');
      return judged(known, decided(known, order, step.id), step.id);
    });
  const orders = follow(before.orders);
  const summary = (all: Order[]) => all.map(({ state, parties }) => state + outcome(parties)).join();
  if (summary(orders) !== summary(follow(orders)))
    throw new Unspecified('which order is decided again first');
  return { ...bank, orders };
};

/**
 * Returns the reference model's state after one more scenario step. Throws `Unspecified` if the manual allows
 * several results.
 */
export const afterStep = (bank: Bank, step: Step): Bank => {
  if (step.do === 'change') return afterChange(bank, step);
  const charges = { certain: [], possible: [] };
  if (step.do === 'place') {
    const { id, request } = step;
    const draft: Order = {
      id,
      request,
      state: 'needs_review',
      parties: [],
      decidedAt: id,
      isContradicted: false,
      asked: [],
      signatures: [],
      powerless: [],
      charges,
    };
    return { ...bank, orders: [...bank.orders, decided(bank, draft, id)] };
  }
  const orders = bank.orders.map((order): Order => {
    if (order.id !== step.order || order.state !== 'awaiting_signatures') return order;
    if (step.do === 'withdraw') return { ...order, state: 'withdrawn', charges };
    const signatures = [...order.signatures, ...step.who.map((who) => ({ who, at: step.after }))];
    return judged(bank, { ...order, signatures }, step.id);
  });
  return { ...bank, orders };
};
