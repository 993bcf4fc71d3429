import { counted } from '../../../shared/wording/counted.ts';
import { longestTermOf, type Term, termOf } from '../instruments.ts';
import { boundsOf, grantTermOf, isSameGrant, validityOf } from '../members.ts';
import { type Company, documentOf, type Representative } from '../schema.ts';
import { spanOf } from '../terms.ts';
import type { Warning } from '../warning.ts';
import { citesPowerOfAttorney, isBounding, isPermitting, limitsHolders, mayOverlap } from './attorneys.ts';

const endOf = (term: Term): number => spanOf(validityOf(term)).end;

const heldPapers = (company: Company): Set<string> =>
  new Set((company.people ?? []).flatMap((entry) => boundsOf(company, entry).map(({ id }) => id)));

/** Warns about the rules of a power of attorney that nobody holds. */
export const holderWarnings = (company: Company, now: number): Warning[] => {
  const { name, instruments = [], rules = [] } = company;
  if (!instruments.some((one) => isBounding(company, one))) return [];

  const held = heldPapers(company);
  return rules.flatMap((rule, index): Warning[] => {
    const isGrant = (isPermitting(rule) || limitsHolders(rule)) && citesPowerOfAttorney(company, rule);
    if (!isGrant || held.has(rule.instrument ?? '') || endOf(termOf(company, rule)) <= now) return [];
    const message = `nobody in ${name} holds this rule's procuração, so the rule applies to nobody; add "instrument: ${rule.instrument}" to its attorneys`;
    return [{ code: 'holder_missing', path: ['rules', index, 'instrument'], message }];
  });
};

/** Warns about each procuração that the by-laws' longest term cuts short. */
export const termWarnings = (company: Company, now: number): Warning[] =>
  (company.instruments ?? []).flatMap((paper, index): Warning[] => {
    const limit = longestTermOf(company, paper);
    const isShortened = limit && (paper.until ?? '9') > (limit.lastDay ?? '');
    if (!isShortened || endOf(paper) <= now) return [];

    const effect = limit.lastDay
      ? `counts only until ${limit.lastDay}`
      : 'needs a review while it has no date; add "issued"';
    const message = `the by-laws of ${company.name} allow a procuração ${counted(limit.months, 'month')}, so "${paper.id}" ${effect}; if it is for court only, add "adJudicia: true"`;
    return [{ code: 'term_limited', path: ['instruments', index], message }];
  });

/** Warns about each prohibition in a power of attorney that does not say whom it binds. */
export const prohibitionWarnings = (company: Company, now: number): Warning[] =>
  (company.rules ?? []).flatMap((rule, index): Warning[] => {
    if (
      !rule.forbid ||
      rule.binds ||
      rule.for ||
      !citesPowerOfAttorney(company, rule) ||
      endOf(termOf(company, rule)) <= now
    )
      return [];

    const advice = rule.review ? 'move its text to their "reservations"' : 'add "binds: holders"';
    const message = `this prohibition binds everyone in ${company.name}; if it concerns only the attorneys, ${advice}, or else add "binds: company"`;
    return [{ code: 'prohibition_binds_all', path: ['rules', index, 'forbid'], message }];
  });

/** Names the powers of attorney that a person keeps when a change revokes another. */
export const remainingGrants = (before: Company, after: Company, now: number): Warning[] => {
  const { people = [] } = after;
  const earlierOf = (entry: Representative): Representative[] =>
    (before.people ?? []).filter((old) => isSameGrant(old, entry) && old.instrument === entry.instrument);
  const revoked = people.filter(
    (entry) =>
      grantTermOf(after, entry).revokedAt &&
      earlierOf(entry).some((old) => !grantTermOf(before, old).revokedAt),
  );

  return people.flatMap((entry, index): Warning[] => {
    const outlasts = (other: Representative): boolean =>
      documentOf(other) === documentOf(entry) &&
      mayOverlap(after, entry, other) &&
      endOf(grantTermOf(after, entry)) > Math.max(now, endOf(grantTermOf(after, other)));
    if (earlierOf(entry).length === 0 || !revoked.some(outlasts)) return [];

    const message = `${entry.name} still holds the procuração "${entry.instrument}"; revoke it too if all their powers should end`;
    return [{ code: 'grant_remains', path: ['people', index, 'instrument'], message }];
  });
};
