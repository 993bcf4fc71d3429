import type { QuorumInput, Reservation, Rule } from '../contract.ts';
import { decideUnhashed } from '../engine/engine.ts';
import { isAbout, isForAct, isForPower } from '../engine/rule-scope.ts';
import type { Decision } from '../engine/verdict.ts';
import { namesIn } from '../explain/named-ids.ts';
import { english } from '../explain/wording-en.ts';
import type { Finding, LintSubject } from './finding.ts';

/**
 * A channel and product to test. Each is either a name that a rule or signer restriction uses, or a
 * placeholder for all other names.
 */
export type ActScope = { channel: string; product: string | undefined; name: string };

/**
 * A class of acts that the rules of a power treat identically: those with an amount in `[minCents,
 * maxCents)`, or those without an amount.
 */
export type ActClass = ActScope & {
  power: string;
  range: { minCents: number; maxCents: number | null } | null;
};

export type Act = QuorumInput['act'];

export const actOf = ({ power, channel, product, range }: Omit<ActClass, 'name'>): Act => ({
  power,
  channel,
  amountCents: range === null ? null : range.minCents,
  ...(product === undefined ? {} : { product }),
});

/** Returns a name that is not in `names`, to represent all other channels or products. */
const otherThan = (names: readonly string[]): string => {
  let name = 'other';
  while (names.includes(name)) name = `${name}_`;
  return name;
};

const distinct = (names: readonly string[]): string[] => [...new Set(names)].sort();

/** Returns the restrictions (reservations) on every person and every membership. */
const reservationsOf = ({ people, groups }: LintSubject): Reservation[][] =>
  [...people, ...groups.flatMap(({ members }) => members)].map(({ reservations = [] }) => reservations);

/**
 * Returns the channel and product combinations that rules and reservations distinguish, plus one placeholder
 * for any other of each, and acts without a product.
 */
export const scopesOf = (subject: LintSubject, rules: readonly Rule[]): ActScope[] => {
  const reservations = reservationsOf(subject).flat();
  const scoped = [...rules, ...reservations];
  const channels = distinct(scoped.flatMap((one) => one.channels ?? []));
  const products = distinct(scoped.flatMap((one) => one.products ?? []));
  const channelScopes = [
    ...channels.map((channel) => ({ channel, name: `, channel ${channel}` })),
    { channel: otherThan(channels), name: channels.length > 0 ? ', any other channel' : '' },
  ];
  const productScopes = [
    ...products.map((product) => ({ product, name: `, product ${product}` })),
    ...(products.length > 0 ? [{ product: otherThan(products), name: ', any other product' }] : []),
    { product: undefined, name: products.length > 0 ? ', no product' : '' },
  ];
  return channelScopes.flatMap((one) =>
    productScopes.map((other) => ({
      channel: one.channel,
      product: other.product,
      name: `${one.name}${other.name}`,
    })),
  );
};

export const powersOf = ({ rules }: LintSubject): string[] =>
  distinct(rules.flatMap(({ power, exceptPowers = [] }) => [power, ...exceptPowers]));

/**
 * Returns the amounts at which a decision may change: the bounds of the rules' amount ranges, and the first
 * cent above each signer's limit.
 */
const cutsOf = (subject: LintSubject, rules: readonly Rule[]): number[] => {
  const limits = reservationsOf(subject)
    .flat()
    .flatMap((one) => {
      if (one.kind === 'value_limit') return [one.maxCents + 1];
      return one.kind === 'period_limit' ? [Math.max(0, one.maxCents - (one.usedCents ?? 0) + 1)] : [];
    });
  const ends = rules.flatMap(({ band }) => [band?.minCents ?? 0, band?.maxCents ?? 0]);
  return [...new Set([0, ...ends, ...limits])]
    .filter((cut) => cut <= Number.MAX_SAFE_INTEGER)
    .sort((a, b) => a - b);
};

/**
 * Yields one class of acts for each channel, product and amount range that a power's rules and the signers'
 * restrictions distinguish. Acts without an amount are included only if some rule has no amount range (band).
 */
export function* actClassesOf(subject: LintSubject, power: string): Generator<ActClass> {
  const rules = subject.rules.filter((rule) => isForPower(rule, power));
  const cuts = cutsOf(subject, rules);
  const ranges: ActClass['range'][] = cuts.map((minCents, index) => ({
    minCents,
    maxCents: cuts[index + 1] ?? null,
  }));
  if (rules.some(({ band }) => band === undefined)) ranges.push(null);
  for (const scope of scopesOf(subject, rules)) for (const range of ranges) yield { power, ...scope, range };
}

/**
 * Returns one class of acts for each distinct set of matching rules and signer restrictions. The combinations
 * of channel, product and amount can be very many, so at most `maxClasses` classes are examined; `isWhole`
 * says whether those were all.
 */
export const distinctClasses = (
  subject: LintSubject,
  powers: readonly string[],
  maxClasses: number,
): { classes: ActClass[]; isWhole: boolean } => {
  const bySignature = new Map<string, ActClass>();
  let seen = 0;
  for (const power of powers)
    for (const actClass of actClassesOf(subject, power)) {
      seen += 1;
      if (seen > maxClasses) return { classes: [...bySignature.values()], isWhole: false };
      const signature = signatureOf(subject, actOf(actClass));
      if (!bySignature.has(signature)) bySignature.set(signature, actClass);
    }
  return { classes: [...bySignature.values()], isWhole: true };
};

/**
 * Returns a key for the rules and reservations that match an act. Acts with equal keys get the same decision
 * at every instant.
 */
const signatureOf = (subject: LintSubject, act: Act): string => {
  const { rules } = subject;
  const about = rules.flatMap((rule, index) => (isAbout(rule, act) ? [index] : []));
  const held = reservationsOf(subject).map((reservations) =>
    reservations.flatMap((one, index) => {
      const used = one.kind === 'period_limit' ? (one.usedCents ?? 0) : 0;
      const exceeds =
        !('maxCents' in one) || (act.amountCents !== null && act.amountCents + used > one.maxCents);
      return isForAct(one, act) && exceeds ? [index] : [];
    }),
  );
  return JSON.stringify([about, held]);
};

/**
 * Reduces the linted input (subject) to the rules that match an act, and the groups and people that those
 * rules name. Nothing else can affect the act's decision.
 */
export const narrowedTo = (subject: LintSubject, act: Act): LintSubject => {
  const { groups, rules, people } = subject;
  // Delegations and representing companies may depend on any group or rule.
  const isEntangled =
    subject.version === 3 ||
    people.some(({ company }) => company) ||
    groups.some(({ members }) => members.some(({ source }) => source));
  if (isEntangled) return subject;

  const about = rules.filter((rule) => isAbout(rule, act));
  const named = new Set(namesIn(about, ['group']));
  const within = groups.filter(({ id }) => named.has(id));
  const involved = new Set([
    ...within.flatMap(({ members }) => members.map(({ person }) => person)),
    ...namesIn(about, ['mandatory', 'notTogether']),
  ]);
  return { ...subject, rules: about, groups: within, people: people.filter(({ id }) => involved.has(id)) };
};

/** Decides sample acts for one lint check, within a work budget. */
export type Probe = {
  /** Returns the decision, or undefined if it would exceed the remaining budget. */
  decide: (subject: LintSubject, act: Act, limit?: number) => Decision | undefined;
  isSpent: () => boolean;
};

// The engine takes microseconds for up to twelve people, and about a millisecond per person and alternative
// above that. With these cost units, each lint check takes at most about half a minute.
const smallCase = 12;
const costOf = ({ people, rules }: LintSubject): number =>
  people.length <= smallCase
    ? 1
    : people.length * rules.reduce((sum, { alternatives = [] }) => sum + alternatives.length, 1);

/**
 * Creates a `Probe`, which decides sample acts without checking channel access. Its budget counts people and
 * alternatives rather than time, so the same rules get the same findings on any machine.
 */
export const newProbe = (budget = 20_000): Probe => {
  let left = budget;
  let spent = false;
  return {
    decide: (subject, act, limit = 1) => {
      const narrowed = narrowedTo(subject, act);
      left -= costOf(narrowed);
      if (left < 0) {
        spent = true;
        return undefined;
      }
      return decideUnhashed({ ...narrowed, act, requester: '', requiresChannelAccess: false, limit });
    },
    isSpent: () => spent,
  };
};

/** Builds the warning that a lint check ran out of budget and may have missed problems. */
export const notFullyChecked = (what: string): Finding => ({
  severity: 'warning',
  code: 'not_fully_checked',
  pointer: '/rules',
  message: `the rules are too large to check in full: ${what}`,
  remedy: 'check the rules of each power separately, or look fewer days ahead',
});

export const describeRange = (range: ActClass['range']): string => {
  if (range === null) return 'acts without an amount';
  const { minCents, maxCents } = range;
  if (maxCents === null) return `acts of ${english.money(minCents)} or more`;
  return `acts from ${english.money(minCents)} to under ${english.money(maxCents)}`;
};

export const describeScope = ({ power, name }: Pick<ActClass, 'power' | 'name'>): string =>
  `power ${power}${name}`;
