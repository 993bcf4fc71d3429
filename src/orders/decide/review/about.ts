import { hash } from 'node:crypto';
import type { Fact, Membership, QuorumInput, Reservation, Rule } from '../../../quorum/contract.ts';
import { canonicalJson } from '../../../shared/canonical-json.ts';

/**
 * Hashes the item under review (such as a rule or fact) as the reviewer saw it. An answer applies only while
 * the item still has this hash.
 */
export const hashOf = (subject: object): string => hash('sha256', canonicalJson(subject));

export const aboutFact = ({ id, text }: Fact): string => hashOf({ id, text: text ?? null });

export const aboutTerm = (group: string, { person, to, extension }: Membership): string =>
  hashOf({ group, person, to: to ?? null, until: extension?.to ?? null });

/**
 * Hashes a rule. Its `version` is that of the whole mandate, so it is included only if the rule has no text.
 */
export const aboutRule = ({ under: _, ...rule }: Rule): string =>
  hashOf(rule.text ? { ...rule, version: null } : rule);

/**
 * Returns every hash by which a stored review answer may refer to a rule. Release 0.3 hashed the rule with
 * its `version`; earlier releases hashed it with its `version` but without its `text`.
 */
export const hashesOfRule = (rule: Rule): string[] => {
  const { text: _, ...withoutText } = rule;
  return [aboutRule(rule), hashOf(rule), hashOf(withoutText)];
};

const reservationsAbout = (owner: object, reservations: readonly Reservation[] = []): object[] =>
  reservations.flatMap((one, index) => (one.kind === 'other' ? { ...owner, index, ...one } : []));

/** Returns a hash of everything in an order's inputs that a reviewer could be asked about, with its place. */
export const subjectsOf = (inputs: readonly QuorumInput[]): string[] =>
  inputs.flatMap(({ facts = [], rules, people, groups }, party) =>
    [
      ...facts.filter(({ holds }) => holds === null).map(aboutFact),
      ...rules.filter(({ coverage }) => coverage === 'unknown').map(aboutRule),
      ...people.flatMap(({ id, reservations }) => reservationsAbout({ person: id }, reservations)),
      ...groups.flatMap(({ id: group, members }) =>
        members.flatMap((member) => [
          ...(member.extension?.status === 'unconfirmed' ? [aboutTerm(group, member)] : []),
          ...reservationsAbout({ group, person: member.person }, member.reservations),
        ]),
      ),
    ].map((subject) => hashOf({ party, subject })),
  );
