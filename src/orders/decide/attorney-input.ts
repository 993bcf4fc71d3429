import { withDebtor } from '../../mandates/mandates.ts';
import { type CivilRecord, type CompanyPowers, withPersonIds } from '../../partners/partners.ts';
import type { QuorumInput, Rule } from '../../quorum/contract.ts';
import { ruleApplies, standingOf } from '../../quorum/quorum.ts';
import type { OrderFacts, PartyAttorneys } from './facts.ts';
import { attorneyPower, withMissingAmountOpen } from './party-act.ts';
import { civilReservations, type InputFacts, notesOf } from './quorum-input.ts';

/**
 * Adds attorneys to an individual's quorum input. The individual's attorneys become an extra rule that allows signing.
 * Spousal consent becomes a restriction that either the spouse or the spouse's attorneys can satisfy.
 */

/**
 * Keeps attorneys only if their grantor could sign in person: alive, legally capable and with no pending review. For
 * example, a guarantor of unknown marital status needs a review even if an attorney signs.
 * @param reviewed the input without attorneys, after the reviewers' answers
 */
export const usableAttorneys = (
  { own, spouse }: PartyAttorneys,
  reviewed: QuorumInput,
  records: ReadonlyMap<string, CivilRecord>,
  { idOf }: InputFacts,
): PartyAttorneys => {
  const { people } = standingOf(reviewed);
  const couldSign = ({ company: cpf }: CompanyPowers): boolean =>
    people.some(({ id, status }) => id === idOf(cpf) && status === 'eligible') &&
    (records.get(cpf)?.capacity ?? 'full') === 'full';

  const isOfAge = reviewed.rules.some((rule) => rule.id === 'own-signature' && ruleApplies(rule, reviewed));
  const isConsenting = spouse !== null && reviewed.context?.spouse === idOf(spouse.company);
  return {
    own: own && isOfAge && couldSign(own) ? own : null,
    spouse: isConsenting && couldSign(spouse) ? spouse : null,
  };
};

/**
 * Returns a restriction that requires spousal consent, and the rules by which the spouse or their attorneys give it.
 */
const spousalConsent = (
  spouse: string,
  ofAttorneys: readonly Rule[],
): Required<Pick<QuorumInput, 'rules' | 'restrictions'>> => {
  const scope = { version: 1, power: '*' };
  const inPerson: Rule = {
    ...scope,
    id: 'spouse-signature',
    coverage: 'complete',
    alternatives: [{ id: 'alone', mandatory: [spouse] }],
  };
  const rules = [inPerson, ...ofAttorneys];
  const metBy = rules.filter(({ onlyLimits }) => !onlyLimits).map(({ id }) => ({ rule: id }));

  return {
    rules: rules.map((rule) => ({ ...rule, onlyLimits: true })),
    restrictions: [{ ...scope, id: 'spousal-consent', kind: 'special_clause', metBy }],
  };
};

const withKnownDebt = (
  powers: CompanyPowers,
  { party, terms: { securesOwnDebt } }: InputFacts,
): CompanyPowers => {
  if (party.role === 'guarantor' || securesOwnDebt === false) return withDebtor(powers, 'other');
  return securesOwnDebt ? withDebtor(powers, 'self') : powers;
};

/**
 * @param input the input without attorneys, whose rules must not name the spouse
 * @returns the input with attorneys, and the attorneys who were added to `input.people`
 */
export const withAttorneys = (
  input: QuorumInput,
  attorneys: PartyAttorneys,
  facts: InputFacts,
  contacts: OrderFacts['contacts'],
): { input: QuorumInput; added: CompanyPowers['representatives'] } => {
  const { idOf, party, at } = facts;
  const [own, ofSpouse] = [attorneys.own, attorneys.spouse].map((powers) => {
    const settled = powers && withKnownDebt(powers, facts);
    return settled && { ...settled, ...withPersonIds(settled, idOf) };
  });
  const grants = [own, ofSpouse].flatMap((powers) => powers ?? []);
  const spouse = input.context?.spouse;
  const consent = typeof spouse === 'string' ? spousalConsent(spouse, ofSpouse?.rules ?? []) : undefined;

  const representatives = grants.flatMap((powers) => powers.representatives);
  const holders = new Map(representatives.map((holder) => [idOf(holder.document), holder]));
  const added = [...holders].filter(([id]) => !input.people.some((person) => person.id === id));
  const answers = facts.settlements.filter((settlement) => settlement.party === party.index);
  // A person may sign one order both as an attorney and in their own name. Put such people in a second group that has
  // no limits, or the engine would apply the power of attorney's limits to their own signature too.
  const inPerson = {
    id: 'in-person',
    members: input.people.flatMap(({ id }) => (holders.has(id) ? { person: id } : [])),
  };

  const power = attorneyPower(facts, party);
  const extended: QuorumInput = {
    ...input,
    version: 3,
    act: { ...input.act, power },
    context: {
      ...input.context,
      ...notesOf({ representatives }, contacts, idOf),
      groupNames: Object.assign({}, ...grants.map(({ groupNames }) => groupNames)),
      grantors: Object.fromEntries(
        grants.flatMap(({ company, groups }) => groups.map(({ id }) => [id, idOf(company)])),
      ),
    },
    facts: [...(input.facts ?? []), ...grants.flatMap((powers) => powers.facts ?? [])],
    groups: [inPerson, ...grants.flatMap(({ groups }) => groups)],
    rules: [
      ...input.rules.map((rule) => ({ ...rule, power })),
      ...(own?.rules ?? []),
      ...(consent?.rules ?? []),
    ],
    restrictions: [...grants, consent].flatMap((part) => part?.restrictions ?? []),
    people: [
      ...input.people,
      ...added.map(([id, { document }]) => ({
        id,
        reservations: civilReservations(contacts.get(document), { id, own: answers, at }),
      })),
    ],
  };
  return { input: withMissingAmountOpen(extended, facts, party), added: added.map(([, holder]) => holder) };
};
