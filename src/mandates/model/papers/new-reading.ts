import { compile } from '../compile.ts';
import type { Company } from '../schema.ts';
import { spanOf } from '../terms.ts';

/**
 * Whether release 0.4.0 may have found other signers in a record: a power of attorney has rules, a special clause
 * prevails, or a title sends a rule to review.
 */
export const hasNewReading = (company: Company, now: Date): boolean => {
  const { rules, precedence } = compile(company, { version: 0, prefix: '', limitsPerson: () => false });
  const affected = (precedence.signing ?? [])
    .filter(({ isGrant, prevailsWith }) => isGrant || prevailsWith.length > 0)
    .flatMap((clause) => clause.rules);

  return rules.some(
    (rule) =>
      spanOf(rule).end > now.getTime() && (affected.includes(rule.id) || rule.id.endsWith('/titulo-v0')),
  );
};
