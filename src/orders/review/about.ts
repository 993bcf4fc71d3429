import { hash } from 'node:crypto';
import type { Fact, Membership, Rule } from '../../quorum/contract.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';

/** Hashes the subject that a reviewer saw. An answer applies only while its subject has this hash. */
export const hashOf = (subject: object): string => hash('sha256', canonicalJson(subject));

export const aboutFact = ({ id, text }: Fact): string => hashOf({ id, text: text ?? null });

export const aboutTerm = (group: string, { person, to, extension }: Membership): string =>
  hashOf({ group, person, to: to ?? null, until: extension?.to ?? null });

/**
 * Hashes a rule. The version belongs to the whole mandate, so it is included only for a rule without text.
 */
export const aboutRule = (rule: Rule): string => hashOf(rule.text ? { ...rule, version: null } : rule);

/** The hashes by which answers may refer to a rule. Release 0.3 included its version, and earlier ones also left out its text. */
export const hashesOfRule = (rule: Rule): string[] => {
  const { text: _, ...withoutText } = rule;
  return [aboutRule(rule), hashOf(rule), hashOf(withoutText)];
};
