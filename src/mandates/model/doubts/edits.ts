import { dayInBrazil } from '../../../shared/brazil-time.ts';
import { isPartner, roleId } from '../../../shared/wording/roles.ts';
import { chainOf, replacedAfter, startOf, termOf } from '../instruments.ts';
import { capitalAt, periodsOf } from '../partners/capital.ts';
import { shareholdingsOf } from '../partners/shareholdings.ts';
import { type Company, documentOf, type Instrument, type Representative } from '../schema.ts';
import type { Span } from '../terms.ts';
import { confirmationOf } from '../warning.ts';

/**
 * The edits that make a record doubtful, although its current version alone looks right. They are found in the stored
 * versions, so they outlast unrelated changes, and no file can leave them out.
 */

export type TermEdit = {
  code: 'term_still_in_force' | 'term_extended';
  /** The person and the role. */
  grant: string;
  /** The papers that the entry cited. */
  papers: string;
  /** The day after which the powers are in doubt. */
  lastDay: string;
  confirmation: string;
};

export type PartnerEdit = {
  code: 'partner_removed';
  /** How many partners, and how many quotas, the record had. */
  former: Size;
  missing: { heads: number; weight: number | undefined };
  /** The statements of the capital that the record had. */
  totals: string[];
  span: Span;
  confirmation: string;
};

export type Edit = TermEdit | PartnerEdit;

export type EditedVersion = {
  content: Company;
  storedAt: Date;
  /** A correction says that the version before it was wrong, and an erasure changes nobody's powers. */
  isExempt: boolean;
};

const grantOf = (entry: Representative): string => `${documentOf(entry)} ${roleId(entry.role)}`;

const paperKey = ({ id, issued, document }: Instrument): string => JSON.stringify([id, issued, document]);

const papersOf = (company: Company, { instrument, document }: Representative): string[] => [
  ...chainOf(company, instrument).slice(0, 1).map(paperKey),
  ...(document ? [document] : []),
];

/** Returns an entry's last day in office, or undefined if it has none. A revocation is not an edit of the term. */
const lastDayOf = (company: Company, entry: Representative): string | undefined => {
  const { until, afterTerm, afterTermUntil } = termOf(company, entry);
  return afterTerm ? afterTermUntil : until;
};

/** Whether an entry is the term that an edit left in doubt. */
export const isEditedTerm = (company: Company, entry: Representative, edit: TermEdit): boolean => {
  if (grantOf(entry) !== edit.grant) return false;

  const { from = '', until = '9', afterTerm } = termOf(company, entry);
  if (edit.code === 'term_still_in_force') return afterTerm === 'stays' && until === edit.lastDay;
  return from <= edit.lastDay && until > edit.lastDay && papersOf(company, entry).join() === edit.papers;
};

/** The last version that had a person in a role, with their entries there. */
type Terms = { company: Company; entries: Representative[] };

type History = { terms: Map<string, Terms>; papers: Set<string>; open: Edit[]; seen: string[] };

/** The same edit made again is another doubt, so the code counts its repetitions. */
const nextConfirmation = ({ seen }: History, details: unknown[]): string => {
  const key = JSON.stringify(details);
  seen.push(key);
  return confirmationOf([key, seen.filter((one) => one === key).length], []);
};

const termEditsOf = (
  history: History,
  { content, storedAt }: EditedVersion,
  entry: Representative,
): TermEdit[] => {
  const grant = grantOf(entry);
  const { company: before, entries = [] } = history.terms.get(grant) ?? { company: content };
  const { from = '', until = '9', afterTerm } = termOf(content, entry);
  const papers = papersOf(content, entry);
  const edit = (code: TermEdit['code'], lastDay: string): TermEdit[] => {
    const confirmation = nextConfirmation(history, [
      code,
      documentOf(entry).slice(-2),
      roleId(entry.role),
      lastDay,
    ]);
    return [{ code, grant, papers: papers.join(), lastDay, confirmation }];
  };

  const earlier = entries
    .map((old) => ({ ...termOf(before, old), lastDay: lastDayOf(before, old) }))
    .filter((old) => (old.from ?? '') <= until && from <= (old.until ?? '9'));
  if (
    earlier.length === 0 ||
    earlier.some((old) => (old.until ?? '9') === until && old.afterTerm === afterTerm)
  )
    return [];

  const isShortened = earlier.every((old) => old.afterTerm && until < (old.until ?? '9'));
  if (isShortened && afterTerm === 'stays') return edit('term_still_in_force', until);

  const lastDay =
    earlier
      .map((old) => old.lastDay ?? '9')
      .sort()
      .at(-1) ?? '9';
  const hasNewPaper = papers.some((paper) => !history.papers.has(paper));
  const isRevived = lastDay < dayInBrazil(storedAt) && until > lastDay;
  // The old board stays until the new one takes office, on whichever day that turns out to be.
  const awaitsSuccessor =
    replacedAfter(content, entry) === until && entries.some((old) => replacedAfter(before, old) === lastDay);
  return isRevived && !hasNewPaper && !awaitsSuccessor ? edit('term_extended', lastDay) : [];
};

/** `weight` is undefined if some partner has none. */
type Size = { heads: number; weight: number | undefined };

/** Returns the most partners and quotas that a record has had at once by each instant, and those instants. */
const sizesOf = (company: Company): (Size & { start: number })[] => {
  const { capital, unweighted } = shareholdingsOf(company);
  const offices = [...capital.others, ...unweighted];
  const others = offices.map((office) => ({ ...office, member: { ...office.member, weight: 1 } }));
  const starts = new Set([-Infinity, ...[...periodsOf(capital), ...unweighted].map(({ start }) => start)]);

  return [...starts]
    .sort((one, other) => one - other)
    .map((start) => ({
      start,
      heads: capitalAt({ pool: [], others, totals: [] }, start),
      weight: unweighted.length > 0 ? undefined : capitalAt(capital, start),
    }));
};

const totalsOf = ({ instruments = [] }: Company): string[] =>
  instruments.flatMap((paper) => (paper.capital ? JSON.stringify([startOf(paper), paper.capital]) : []));

const isAsLarge = (size: Size, former: Size): boolean =>
  size.weight !== undefined && former.weight !== undefined
    ? size.weight >= former.weight
    : size.heads >= former.heads;

/** Returns an edit with what is still missing from a version, or nothing if that version settles it. */
const stillMissing = (edit: PartnerEdit, { content, storedAt }: EditedVersion): PartnerEdit[] => {
  const { former, totals } = edit;
  const sizes = sizesOf(content);
  const end = sizes.find((size) => isAsLarge(size, former))?.start ?? Infinity;
  const isRestated = totalsOf(content).some((total) => !totals.includes(total));
  if (isRestated || end <= storedAt.getTime()) return [];

  const { heads, weight } = sizes.findLast(({ start }) => start <= storedAt.getTime()) as Size;
  const missing = {
    heads: Math.max(1, former.heads - heads),
    weight: weight === undefined || former.weight === undefined ? undefined : former.weight - weight,
  };
  return [{ ...edit, missing, span: { start: -Infinity, end } }];
};

const partnerEditsOf = (history: History, before: Company, version: EditedVersion): PartnerEdit[] => {
  const partnersOf = ({ people = [] }: Company): string[] => people.filter(isPartner).map(documentOf);
  const remaining = new Set(partnersOf(version.content));
  const removed = [...new Set(partnersOf(before))].filter((partner) => !remaining.has(partner));
  if (removed.length === 0) return [];

  const { heads, weight } = sizesOf(before).at(-1) as Size;
  const former = { heads, weight };
  const span = { start: -Infinity, end: Infinity };
  const edit: PartnerEdit = {
    code: 'partner_removed',
    former,
    missing: former,
    totals: totalsOf(before),
    span,
    confirmation: '',
  };
  const details = [edit.code, heads, weight, removed.map((partner) => partner.slice(-2))];
  return stillMissing(edit, version).map((open) => ({
    ...open,
    confirmation: nextConfirmation(history, details),
  }));
};

/**
 * Returns the edits that may leave the last of these versions in doubt.
 * @param versions oldest first
 */
export const editsIn = (versions: readonly EditedVersion[]): Edit[] => {
  const history: History = { terms: new Map(), papers: new Set(), open: [], seen: [] };

  for (const [index, version] of versions.entries()) {
    const { content, isExempt } = version;
    const { people = [] } = content;
    const before = versions[index - 1]?.content;

    history.open = history.open.flatMap((edit): Edit[] =>
      edit.code === 'partner_removed' ? stillMissing(edit, version) : [edit],
    );
    if (before && !isExempt) {
      const ofTerms = people.flatMap((entry) => termEditsOf(history, version, entry));
      const isRepeated = (edit: Edit): boolean =>
        'grant' in edit &&
        ofTerms.some(
          ({ code, grant, lastDay }) =>
            code === edit.code && grant === edit.grant && lastDay === edit.lastDay,
        );
      history.open = [
        ...history.open.filter((edit) => !isRepeated(edit)),
        ...ofTerms,
        ...partnerEditsOf(history, before, version),
      ];
    }

    for (const [grant, entries] of Map.groupBy(people, grantOf))
      history.terms.set(grant, { company: content, entries });
    for (const paper of people.flatMap((entry) => papersOf(content, entry))) history.papers.add(paper);
  }
  return history.open;
};
