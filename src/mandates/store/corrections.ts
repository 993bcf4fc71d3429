import { canonicalJson } from '../../shared/canonical-json.ts';
import type { Dated } from '../model/instruments.ts';
import type { Company, Instrument } from '../model/schema.ts';
import { withRevocations } from './known-at.ts';
import { type Matchers, pairUp, sameClause, sameRepresentative } from './same-entry.ts';

// A correction says that the version before it was mistyped. Reading the past "as known today" therefore starts by
// merging it into the earlier versions, newest first, for as long as they have the same mistake. Stored versions never
// change.

export type CompanyVersion = { content: Company; isCorrection?: boolean | undefined };

/** Three states of a record, list or entry: before and after a correction, and in an earlier version. */
type Merge<T> = { wrong: T; right: T; earlier: T };

const isSame = (one: unknown, other: unknown): boolean =>
  one === other || canonicalJson(one ?? null) === canonicalJson(other ?? null);

const fieldsOf = <T extends object>(...entries: T[]): (keyof T)[] =>
  [...new Set(entries.flatMap(Object.keys))] as (keyof T)[];

/** Corrects the fields that had the same wrong value. A revocation that was on record stays. */
const mergeFields = <T extends object>({ wrong, right, earlier }: Merge<T>): T => {
  const values = fieldsOf(earlier, right).map((field) => {
    const isCorrected = field !== 'revokedAt' && isSame(earlier[field], wrong[field]);
    return [field, (isCorrected ? right : earlier)[field]];
  });
  return Object.fromEntries(values.filter(([, value]) => value !== undefined));
};

const differingFields = <T extends object>(one: T, other: T): number =>
  fieldsOf(one, other).filter((field) => !isSame(one[field], other[field])).length;

/**
 * Recognises an entry whose very identity was mistyped, such as a CPF or the signers of a rule: it is the most similar
 * one that the correction adds to the same instrument.
 */
const mostSimilar: Matchers<Dated> = [1, 2, 3, Infinity].map(
  (max) => (one, other) => one.instrument === other.instrument && differingFields(one, other) <= max,
);

const pairs = <T>(ones: readonly T[], others: Set<T>, matchers: Matchers<T>): Map<T, T> =>
  pairUp(ones, others, matchers, (entry) => entry);

const mergeList = <T extends Dated>(
  { wrong, right, earlier }: Merge<readonly T[]>,
  matchers: { earlier: Matchers<T>; corrected: Matchers<T> },
): { kept: T[]; added: T[] } => {
  const added = new Set(right);
  const corrected = pairs(wrong, added, matchers.corrected);
  const repeated = pairs(earlier, new Set(wrong), matchers.earlier);

  const kept = earlier.flatMap((entry) => {
    const mistyped = repeated.get(entry);
    if (!mistyped) return [entry];

    const fixed = corrected.get(mistyped);
    return fixed ? [mergeFields({ wrong: mistyped, right: fixed, earlier: entry })] : [];
  });

  // An entry that was filed under the wrong instrument is new to the right one.
  const present = new Set(repeated.values());
  for (const [mistyped, fixed] of corrected)
    if (mistyped.instrument !== fixed.instrument && !present.has(mistyped)) added.add(fixed);

  // The earlier version may still have an entry that was removed by mistake. It is not added again.
  const unrepeated = earlier.filter((entry) => !repeated.has(entry));
  pairs(unrepeated, added, matchers.earlier);
  return { kept, added: [...added] };
};

/** Another `issued` is another instrument. */
const isSamePaper = (one: Instrument, other: Instrument): boolean =>
  one.id === other.id && (!one.issued || !other.issued || one.issued === other.issued);

const mergeVersion = ({ wrong, right, earlier }: Merge<Company>): Company => {
  const [wrongPapers = [], rightPapers = [], earlierPapers = []] = [wrong, right, earlier].map(
    ({ instruments }) => instruments,
  );
  const papers = mergeList(
    { wrong: wrongPapers, right: rightPapers, earlier: earlierPapers },
    { earlier: [isSamePaper], corrected: [(one, other) => one.id === other.id] },
  );
  // A removed instrument stays listed, so that an older entry that cites it keeps its limits.
  const instruments = [...papers.kept, ...papers.added, ...earlierPapers].filter(
    ({ id }, index, all) => all.findIndex((other) => other.id === id) === index,
  );

  const shared = earlierPapers.filter((paper) =>
    [...wrongPapers, ...rightPapers].some((other) => isSamePaper(paper, other)),
  );
  const known = new Set([undefined, ...[...shared, ...papers.added].map(({ id }) => id)]);
  const isOfKnownPaper = ({ instrument }: Dated): boolean => known.has(instrument);

  const merged = <T extends Dated>(listOf: (company: Company) => T[] | undefined, same: Matchers<T>): T[] => {
    const [wrongs = [], rights = [], earliers = []] = [wrong, right, earlier].map(listOf);
    const inSameInstrument = same.map(
      (matches) => (one: T, other: T) => one.instrument === other.instrument && matches(one, other),
    );
    const inSamePaper = inSameInstrument.map(
      (matches) => (one: T, other: T) => isOfKnownPaper(one) && matches(one, other),
    );
    const { kept, added } = mergeList(
      { wrong: wrongs, right: rights, earlier: earliers },
      { earlier: inSamePaper, corrected: [...inSameInstrument, ...same, ...mostSimilar] },
    );
    // An entry that turns out to come from a later instrument starts with that one.
    return [...kept, ...added].filter((entry) => earliers.includes(entry) || isOfKnownPaper(entry));
  };

  return {
    ...mergeFields({ wrong, right, earlier }),
    instruments,
    people: merged(withRevocations, sameRepresentative),
    rules: merged(({ rules }) => rules, sameClause),
    approvals: merged(({ approvals }) => approvals, sameClause),
  };
};

/**
 * Returns a company's versions as they would have been without the mistakes that later versions correct.
 * @param versions oldest first
 */
export const withCorrections = (versions: readonly CompanyVersion[]): Company[] => {
  const contents = versions.map(({ content }) => content);

  for (const [position, { content, isCorrection }] of versions.entries()) {
    let [wrong, right] = [contents[position - 1], content];
    for (let index = position - 1; isCorrection && wrong && index >= 0; index--) {
      const earlier = contents[index] as Company;
      right = mergeVersion({ wrong, right, earlier });
      contents[index] = right;
      wrong = earlier;
    }
  }
  return contents;
};
