/** Finds which mandate features affect the outcome of a generated scenario (story). */
import { worldAt } from './model-history.ts';
import { afterStep, type Bank, type Order, openBank, verdictOf, worldOf } from './model-orders.ts';
import { mandatesAt } from './model-terms.ts';
import {
  type Change,
  type Company,
  headOffice,
  instantOf,
  type Section,
  type Step,
  type Story,
  Unspecified,
} from './story.ts';

/**
 * Names the effects that a scenario step had on orders, such as `put on hold` or `reopened`, for coverage
 * statistics.
 */
const eventsOf = (before: Bank, after: Bank, step: Step): string[] =>
  after.orders.flatMap((order, n) => {
    const old = before.orders[n];
    const { parties, amount } = order.request;
    const isHeld = (one: Order) => one.state === 'awaiting_signatures' && verdictOf(one) !== 'quorum';
    const events = old
      ? {
          [order.state]: old.state !== order.state,
          'put on hold': isHeld(order) && !isHeld(old),
          reopened: isHeld(old) && !isHeld(order) && order.state !== 'withdrawn',
          contradicted: order.isContradicted && !old.isContradicted,
          'signature reported after a change':
            step.do === 'sign' &&
            step.order === order.id &&
            before.versions.some(({ at }) => at > step.after),
        }
      : {
          [order.state]: true,
          guarantor: parties.length > 1,
          branch: parties.some((party) => party !== headOffice(party)),
          'missing amount': amount === undefined,
        };
    return Object.keys(events).filter((name) => events[name]);
  });

const summaryOf = ({ orders }: Bank): string =>
  JSON.stringify(
    orders.map((one) => [
      one.state,
      one.isContradicted,
      one.powerless,
      verdictOf(one),
      one.parties.map(({ combinations }) => combinations),
    ]),
  );

const fieldsOf: Record<string, [Section[], string[]]> = {
  'instrument dates': [['instruments'], ['from', 'until']],
  'delegated instrument': [['instruments'], ['delegatedFrom']],
  'revoked instrument': [['instruments'], ['revokedAt']],
  'revoked grant': [['people'], ['revokedAt']],
  'rule or approval of an instrument': [['rules', 'approvals'], ['instrument']],
};

const without = (bank: Bank, [sections, fields]: [Section[], string[]]): Bank => {
  const versions = structuredClone(bank.versions);
  const records: Company[] = versions.flatMap(({ world }) => Object.values(world));
  for (const entry of records.flatMap((record) => sections.flatMap((section): object[] => record[section])))
    for (const field of fields) Reflect.deleteProperty(entry, field);
  return { ...bank, versions, note: () => {} };
};

/**
 * Whether a signer's grant was revoked after they signed but before the signature was reported to the desk.
 */
const isRevokedSince = (bank: Bank, { id, after, who }: Step & { do: 'sign' }): boolean =>
  Object.values(mandatesAt(worldOf(bank), after)).some(({ people }) =>
    people.some((one) => one.isInOffice && who.includes(one.who) && one.revokedAt <= instantOf(id)),
  );

/**
 * Whether a shareholder signed an order before a transfer of company shares to another person on the same
 * day.
 */
const isSignedBeforeTransfer = ({ versions, orders }: Bank): boolean =>
  orders
    .flatMap(({ signatures }) => signatures)
    .some(({ who, at }) =>
      Object.values(mandatesAt(worldAt(versions, at), at)).some(({ people }) => {
        const holders = people.filter(({ weight }) => weight !== undefined);
        const sellers = holders.filter(({ isInOffice, revokedAt }) => isInOffice && revokedAt < 1);
        return (
          holders.some((one) => one.who === who) &&
          holders.some((buyer) =>
            sellers.some((one) => one.who !== buyer.who && one.revokedAt === buyer.begins),
          )
        );
      }),
    );

const revocationOf = (change: Change): unknown => ('set' in change ? change.set['revokedAt'] : undefined);

/**
 * Returns how legal instruments (such as powers of attorney) and revocations affected a scenario step, by
 * repeating the step without them.
 */
const instrumentEventsOf = (before: Bank, after: Bank, step: Step): string[] => {
  const differsWithout = (fields: [Section[], string[]]): boolean => {
    const other = without(before, fields);
    if (JSON.stringify(other.versions) === JSON.stringify(before.versions)) return false;
    try {
      return summaryOf(afterStep(other, step)) !== summaryOf(after);
    } catch (error) {
      if (error instanceof Unspecified) return false;
      throw error;
    }
  };
  const events = Object.entries(fieldsOf).flatMap(([name, fields]) => (differsWithout(fields) ? [name] : []));
  if (step.do === 'sign' && events.some((name) => name.startsWith('revoked')))
    events.push('signature after a revocation');
  if (step.do === 'sign' && isRevokedSince(after, step)) events.push('signature reported after a revocation');
  if (step.do !== 'change' || summaryOf(before) === summaryOf(after)) return events;
  const instant = revocationOf(step);
  if (instant === null) events.push('revocation undone');
  if (typeof instant !== 'number') return events;
  return [
    ...events,
    instant === instantOf(step.id) ? 'revoked now' : 'revoked in the past',
    ...(step.and ? ['replacement'] : []),
  ];
};

const featuresOf = (story: Story): Set<string> => {
  const features = new Set<string>();
  for (const { rules } of Object.values(story.world))
    if (rules.some(({ template }) => template)) features.add('template');
  let bank = openBank(story, (feature) => features.add(feature));
  for (const step of story.steps) {
    const next = afterStep(bank, step);
    for (const event of [...eventsOf(bank, next, step), ...instrumentEventsOf(bank, next, step)])
      features.add(event);
    bank = next;
  }
  if (isSignedBeforeTransfer(bank)) features.add('signature before a quota transfer');
  return features;
};

const features = [
  ...['template', 'guarantor', 'branch', 'missing amount', 'role spelling', 'capital without a holder'],
  ...['prohibition', 'lifted prohibition', 'missing fact', 'refused fact'],
  ...['clause in words', 'clause that adds signers', 'quorum through a holding', 'restricted holding'],
  ...['quorum by sub-delegation', 'sub-delegation bound by its grant', 'over a ceiling', 'limit used up'],
  ...['failed', 'needs_review', 'signed', 'withdrawn', 'put on hold', 'reopened', 'contradicted'],
  ...['signature without power', 'signature reported after a change'],
  ...[
    'instrument dates',
    'delegated instrument',
    'revoked instrument',
    'revoked grant',
    'rule or approval of an instrument',
  ],
  ...[
    'revoked now',
    'revoked in the past',
    'revocation undone',
    'replacement',
    'signature before a quota transfer',
    'signature after a revocation',
    'signature reported after a revocation',
  ],
];

/**
 * Returns the mandate features, such as delegation, that affect the outcome of fewer than `least` of the
 * generated scenarios.
 */
export const rareFeatures = (stories: Story[], least: number): string[] => {
  const reached = stories.flatMap((story) => [...featuresOf(story)]);
  return features.filter((feature) => reached.filter((one) => one === feature).length < least);
};
