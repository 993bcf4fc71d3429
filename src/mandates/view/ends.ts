import { dayInBrazil } from '../../shared/brazil-time.ts';
import { endOfDay, startOfDay } from '../../shared/local-days.ts';
import { clauseWords, instrumentName } from '../../shared/wording/mandates.ts';
import { earliest, type Term, termOf } from '../model/instruments.ts';
import { grantOf, grantTermOf } from '../model/members.ts';
import type { Company, Instrument, Representative } from '../model/schema.ts';
import { lastDayOf } from '../model/terms.ts';
import type { EntryState } from './schema.ts';

export const endKinds = ['term', 'instrument', 'rule', 'approval'] as const;

/**
 * The expiry or revocation of a term of office, legal instrument, rule or approval in a company's record.
 * `index` is the entry's position in its list.
 */
export type End = {
  kind: (typeof endKinds)[number];
  index: number;
  /** The first instant at which the term of office, instrument, rule or approval is no longer in force. */
  at: string;
  /** The last day on which the term of office, instrument, rule or approval is in force. */
  day: string;
  isRevocation: boolean;
};

/**
 * Returns a representative's last day in office, ignoring revocations. A sub-delegation ends no later than
 * its parent grant.
 */
const lastDayInOffice = (company: Company, entry: Representative): string | undefined => {
  const chain = new Set<Representative>();
  for (let one: Representative | undefined = entry; one && !chain.has(one); one = grantOf(company, one).grant)
    chain.add(one);
  const terms = [...chain].map((one) => termOf(company, one));
  return earliest(...terms.map((term) => (term.afterTerm ? term.afterTermUntil : term.until)));
};

const instrumentTerm = (company: Company, { id }: Instrument): Term => termOf(company, { instrument: id });

const revokesFirst = ({ revokedAt }: Term, last: string | undefined): boolean =>
  revokedAt !== undefined && (last === undefined || Date.parse(revokedAt) < Date.parse(endOfDay(last)));

const endsOfEntry = (kind: End['kind'], index: number, term: Term, last: string | undefined): End[] => {
  const expiries = [...new Set([earliest(term.until, last), last])].flatMap((day) =>
    day === undefined || day.startsWith('9999') || revokesFirst(term, day)
      ? []
      : [{ kind, index, at: endOfDay(day), day, isRevocation: false }],
  );
  const { revokedAt: at } = term;
  return at !== undefined && revokesFirst(term, last)
    ? [...expiries, { kind, index, at, day: lastDayOf(at), isRevocation: true }]
    : expiries;
};

/**
 * Returns every expiry and revocation in a company's record, earliest first. An extended term of office has
 * two ends: the original and the extended one.
 */
export const endsOf = (company: Company): End[] => {
  const { people = [], instruments = [], rules = [], approvals = [] } = company;
  const plain = (kind: End['kind'], index: number, term: Term): End[] =>
    endsOfEntry(kind, index, term, term.until);
  return [
    ...people.flatMap((entry, index) =>
      endsOfEntry('term', index, grantTermOf(company, entry), lastDayInOffice(company, entry)),
    ),
    ...instruments.flatMap((one, index) => plain('instrument', index, instrumentTerm(company, one))),
    ...rules.flatMap((rule, index) => plain('rule', index, termOf(company, rule))),
    ...approvals.flatMap((approval, index) => plain('approval', index, termOf(company, approval))),
  ].sort((one, other) => Date.parse(one.at) - Date.parse(other.at));
};

/**
 * Returns the start of each prohibition and `require`, and of each free-text clause that needs a reviewer, in the same form
 * as an expiry (`End`), because signing powers that other rules grant may end at that moment.
 */
export const restrictionStartsOf = (company: Company): End[] =>
  (company.rules ?? []).flatMap((rule, index): End[] => {
    const { from } = termOf(company, rule);
    if (from === undefined || !(rule.forbid || rule.require || (rule.review && !rule.addsSigners))) return [];
    const at = startOfDay(from);
    return [{ kind: 'rule', index, at, day: lastDayOf(at), isRevocation: false }];
  });

/**
 * Returns the display name and role of the representative, instrument, rule or approval that expires or is
 * revoked.
 */
export const subjectOf = (
  { people, instruments, rules, approvals, facts }: Company,
  { kind, index }: Pick<End, 'kind' | 'index'>,
): { name: string; role: string | null } => {
  if (kind === 'term') return { name: people?.[index]?.name ?? '', role: people?.[index]?.role ?? null };
  if (kind === 'rule') return { name: rules?.[index]?.id ?? String(index + 1), role: null };
  if (kind === 'instrument') {
    const instrument = instruments?.[index];
    return { name: instrument ? instrumentName(instrument) : '', role: null };
  }
  const fact = approvals?.[index]?.fact ?? '';
  return { name: facts?.[fact] ?? fact, role: null };
};

/** Names a rule in Portuguese, by where the papers state it, or else by its id or position. */
export const ruleName = (company: Company, index: number): string => {
  const rule = company.rules?.[index];
  const instrument = company.instruments?.find(({ id }) => id === rule?.instrument);
  if (!instrument) return `Regra ${subjectOf(company, { kind: 'rule', index }).name}`;
  return `Regra de assinatura: ${instrumentName(instrument)}${rule?.clause ? `, ${clauseWords(rule.clause)}` : ''}`;
};

const stateOf = (term: Term, last: string | undefined, at: Date): EntryState => {
  const day = dayInBrazil(at);
  const revokedAt = revokesFirst(term, last) ? (term.revokedAt ?? null) : null;
  const dates = { from: term.from ?? null, until: earliest(term.until, last) ?? null, revokedAt };
  if (revokedAt !== null && new Date(revokedAt) <= at) return { state: 'revoked', ...dates };
  if (last !== undefined && last < day) return { state: 'expired', ...dates };
  if (term.from !== undefined && term.from > day) return { state: 'not_started', ...dates };
  if (term.until === undefined || term.until >= day) return { state: 'in_force', ...dates };
  return { state: term.afterTerm === 'stays' ? 'extended' : 'unconfirmed', ...dates };
};

export const deathOnRecord = 'Consta falecimento no cadastro da pessoa.';

const afterDeath = (state: EntryState): EntryState => ({
  ...state,
  ...(state.state !== 'expired' && state.state !== 'revoked' && { state: 'revoked', isDeceased: true }),
  doubt: deathOnRecord,
});

/**
 * Returns the state (in force, expired, …) at an instant of each representative, instrument, rule and
 * approval of a company, in the order in which its record lists them.
 */
export const statesOf = (company: Company, at: Date, deceased: readonly string[] = []) => {
  const { people = [], instruments = [], rules = [], approvals = [] } = company;
  const plain = (term: Term): EntryState => stateOf(term, term.until, at);
  return {
    people: people.map((entry) => {
      const state = stateOf(grantTermOf(company, entry), lastDayInOffice(company, entry), at);
      return deceased.includes(entry.cpf ?? '') ? afterDeath(state) : state;
    }),
    instruments: instruments.map((one) => plain(instrumentTerm(company, one))),
    rules: rules.map((rule) => plain(termOf(company, rule))),
    approvals: approvals.map((approval) => plain(termOf(company, approval))),
  };
};
