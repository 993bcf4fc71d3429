import type { Citation, MandateProvenance } from '../../mandates/mandates.ts';
import type { Alternative, QuorumInput, QuorumOutput, Rule } from '../../quorum/contract.ts';
import { rulesInPlay } from '../../quorum/quorum.ts';
import { withFullStop } from '../../shared/written/sentence.ts';
import { approvalsUsed } from '../decide/review/approvals.ts';
import { liveAlternatives, usableMembers } from '../decide/review/relevance.ts';
import { evaluatedMembership } from '../decide/review/resolution.ts';
import type { Ground } from './schema.ts';
import type { OrderWording } from './wording.ts';

type Party = {
  input: QuorumInput;
  output: QuorumOutput;
  people: readonly { id: string; document: string; name: string | null; signer: boolean }[];
};

/**
 * A signer position (seat) that a person can fill under a rule. `group` is null if the rule requires that
 * specific person.
 */
type Seat = { rule: Rule; person: string; group: string | null };

/**
 * Returns the positions in signing rules (seats) that are filled by the people asked to sign, by the
 * companies that they sign for, and by those who delegated power to them.
 */
const seatsOf = ({ input, output, people }: Party): Seat[] => {
  const members = usableMembers(input, output, ['eligible']);
  const rules = rulesInPlay(input);
  const signers = new Set(people.filter(({ signer }) => signer).map(({ id }) => id));
  const isMet = (rule: Rule, { id }: Alternative): boolean =>
    output.alternatives.find((one) => one.rule === rule.id && one.alternative === id)?.satisfied !== false;
  const seats = (company: string | undefined, path: readonly string[]): Seat[] =>
    rules
      .filter((rule) => rule.for === company)
      .flatMap((rule) =>
        liveAlternatives(rule, input, output, ['eligible'], members)
          .filter((alternative) => isMet(rule, alternative))
          .flatMap(({ mandatory = [], requires = [] }): Seat[] => [
            ...mandatory.map((person) => ({ rule, person, group: null })),
            ...requires
              .flatMap(({ groups }) => groups)
              .flatMap((group) => members(group).map((person) => ({ rule, person, group }))),
          ]),
      )
      .flatMap((seat) => {
        if (signers.has(seat.person)) return [seat];
        const below = path.includes(seat.person) ? [] : seatsFor(seat.person, path);
        return below.length > 0 ? [seat, ...below] : [];
      });
  const known = new Map<string, Seat[]>();
  const seatsFor = (company: string, path: readonly string[]): Seat[] => {
    if (!known.has(company)) known.set(company, [...new Set(seats(company, [...path, company]))]);
    return known.get(company) ?? [];
  };
  return seats(undefined, []);
};

type Held = Pick<Seat, 'person' | 'group'>;

const withDelegators = (seats: readonly Held[], input: QuorumInput): Held[] => {
  const held = new Map(seats.map((seat) => [`${seat.person} ${seat.group}`, seat]));
  for (const { person, group } of held.values()) {
    const source = group === null ? undefined : evaluatedMembership(input, { person, group })?.source;
    if (source) held.set(`${source.person} ${source.group}`, source);
  }
  return [...held.values()];
};

const citedAs = (
  { instrument, clause, text, documents }: Citation,
  { fileNames }: MandateProvenance,
  words: OrderWording,
): Omit<Ground['citations'][number], 'kind' | 'subject' | 'people'> => ({
  source: words.ground.source(clause, instrument),
  instrument: instrument
    ? {
        kind: instrument.kind,
        title: instrument.title ?? null,
        issued: instrument.issued ?? null,
        registry: instrument.registry ?? null,
      }
    : null,
  clause: clause ?? null,
  text: text ?? null,
  documents: documents.map((sha256) => ({ sha256, name: fileNames[sha256] ?? null })),
});

const groundOf = (
  mandate: MandateProvenance,
  party: Party,
  seats: readonly Seat[],
  words: OrderWording,
): Ground[] => {
  const { input, people } = party;
  const { cnpj, name, version, stored, groups } = mandate;
  const at = Date.parse(input.at);
  const held = withDelegators(seats, input);
  const nameOf = (id: string): string => people.find((one) => one.id === id)?.name ?? words.unnamed;
  const grants = mandate.grants.flatMap((grant) => {
    if (at < (grant.start ?? at) || at >= (grant.end ?? Infinity)) return [];
    const seat = held.find(
      ({ person, group }) =>
        people.some(({ id, document }) => id === person && document === grant.person) &&
        (group === null || groups[group]?.includes(grant.group)),
    );
    if (!seat) return [];
    const subject = `${nameOf(seat.person)}, ${grant.role}`;
    return { kind: 'grant' as const, subject, people: [seat.person], ...citedAs(grant, mandate, words) };
  });
  const rules = mandate.rules.flatMap((rule) => {
    const named = [
      ...new Set(seats.filter((seat) => rule.ids.includes(seat.rule.id)).map(({ person }) => person)),
    ];
    if (named.length === 0) return [];
    const subject = words.ground.rule(words.all(named.map(nameOf).sort()));
    return { kind: 'rule' as const, subject, people: named, ...citedAs(rule, mandate, words) };
  });
  const approvals = mandate.approvals.flatMap((approval) => {
    const used = approvalsUsed(input).find(({ id }) => id === approval.id);
    if (!used || !('fact' in used) || !used.holds) return [];
    const subject = words.ground.approval(input.facts?.find(({ id }) => id === used.fact)?.text ?? used.fact);
    return { kind: 'approval' as const, subject, people: [], ...citedAs(approval, mandate, words) };
  });
  const citations = [...grants, ...rules, ...approvals];
  const hasSeats = held.some(({ group }) => group === null || Object.hasOwn(groups, group));
  if (citations.length === 0 && !hasSeats) return [];
  const record = words.ground.record(name, version);
  const text = withFullStop(
    stored ? `${record}, ${words.ground.stored(stored.approver, words.moment(stored.at))}` : record,
  );
  return [{ company: cnpj, version, approver: stored?.approver ?? null, text, citations }];
};

/**
 * Returns the records, instruments and clauses that gave a party's signers their powers at the time of the
 * decision.
 */
export const groundsOf = (
  party: Party,
  mandates: readonly MandateProvenance[],
  words: OrderWording,
): Ground[] => {
  if (mandates.length === 0 || party.output.verdict !== 'quorum') return [];
  const seats = seatsOf(party);
  return mandates.flatMap((mandate) => groundOf(mandate, party, seats, words));
};
