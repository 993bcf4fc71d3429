import { hash } from 'node:crypto';
import { type Compiled, compile } from '../compile.ts';
import { entriesInForce, type Versioned } from '../holdings.ts';
import { indexed } from '../members.ts';
import { countDoubts } from './count-doubts.ts';
import type { ClauseRef, Doubt, Examined, Wait } from './doubt.ts';
import { copyDoubts, holderDoubts } from './holder-doubts.ts';
import { productDoubts } from './product-doubts.ts';
import { ruleDoubts } from './rule-doubts.ts';
import { twoReadingDoubts } from './two-readings.ts';
import { unnamedActDoubts } from './unnamed-acts.ts';

/** Finds the doubts about a company's record. They do not depend on the day, so each version is examined once. */

type Counts = Record<Doubt['path'][0], number>;

const countsOf = ({ content: { rules = [], people = [], instruments = [] } }: Versioned): Counts => ({
  rules: rules.length,
  people: people.length,
  instruments: instruments.length,
});

const examine = (record: Versioned, confirmed: readonly string[], given: Compiled | undefined): Doubt[] => {
  const { content, headOffice, evidence: { edits = [], products = [] } = {} } = record;
  const company = indexed({ ...entriesInForce(record) });
  let known = given;
  const compiled = (): Compiled => {
    known ??= compile(company);
    return known;
  };
  const examined: Examined = { company, compiled, edits, products };

  const ofRules = ruleDoubts(examined);
  const isOfAmendment = ({ path: [list, position] }: Doubt): boolean =>
    list === 'rules' && ofRules.amending.has(position);
  const isCapitalInDoubt = edits.some(
    ({ code, confirmation }) => code === 'partner_removed' && !confirmed.includes(confirmation),
  );
  const found = [
    ...ofRules.doubts,
    ...twoReadingDoubts(examined).filter((doubt) => !isOfAmendment(doubt)),
    ...holderDoubts(examined),
    ...(headOffice ? copyDoubts(examined, content, headOffice.content) : []),
    ...countDoubts(examined),
    ...productDoubts(examined),
    ...unnamedActDoubts(examined, isCapitalInDoubt),
  ];

  // The doubts about a head office's entries are found in its own record.
  const counts = countsOf(record);
  return found.filter(({ path: [list, position] }) => position < counts[list]);
};

const maxRemembered = 20_000;

/** The doubts of recently read versions, by the hash of all that they depend on. */
const recent = new Map<string, Doubt[]>();

/** Returns the unconfirmed doubts about a record's own entries. Those of a branch depend on its head office too. */
export const ownDoubtsOf = (record: Versioned, compiled?: Compiled): Doubt[] => {
  const { content, evidence, headOffice } = record;
  if (content.active === false) return [];

  const key = hash('sha256', JSON.stringify([content, evidence, headOffice?.content]), 'base64');
  const known = recent.get(key);
  if (known) return known;

  const confirmed = [content, headOffice?.content].flatMap((one) => one?.confirmedReadings ?? []);
  const open = examine(record, confirmed, compiled).filter(
    ({ confirmation, alsoConfirmedBy = [] }) =>
      ![confirmation, ...alsoConfirmedBy].some((code) => confirmed.includes(code)),
  );
  if (recent.size >= maxRemembered) recent.clear();
  recent.set(key, open);
  return open;
};

/** Moves a wait of a head office's doubt to the positions that its entries have after those of a branch. */
const shifted = (wait: Wait, by: Counts): Wait => {
  const clause = ([rule, part]: ClauseRef): ClauseRef => [rule + by.rules, part];

  if (wait.kind === 'holders')
    return { ...wait, people: wait.people.map((position) => position + by.people) };
  if (wait.kind === 'count') return { ...wait, clause: clause(wait.clause) };
  if (wait.kind === 'product') return { ...wait, rule: wait.rule + by.rules };

  const { instrument, stricter } = wait;
  return {
    ...wait,
    ...(instrument !== undefined && { instrument: instrument + by.instruments }),
    ...(stricter && 'only' in stricter && { stricter: { only: stricter.only.map(clause) } }),
    ...(stricter && 'without' in stricter && { stricter: { without: stricter.without.map(clause) } }),
  };
};

/**
 * Returns the unconfirmed doubts about the entries that decide for a company, by their positions in `entriesInForce`.
 * @param compiled those entries without a prefix or further implied acts, if the caller has compiled them
 */
export const doubtsOf = (record: Versioned, compiled?: Compiled): Doubt[] => {
  if (!record.headOffice) return ownDoubtsOf(record, compiled);

  const own = ownDoubtsOf(record);
  const by = countsOf(record);
  const inherited = ownDoubtsOf(record.headOffice).map(
    ({ path: [list, position], waits, ...doubt }): Doubt => ({
      ...doubt,
      path: [list, position + by[list]],
      waits: waits.map((wait) => shifted(wait, by)),
    }),
  );
  return [...own, ...inherited];
};
