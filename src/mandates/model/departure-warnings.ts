import { namesIn } from '../../quorum/quorum.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { isOwnerRole, roleStem } from '../../shared/wording/roles.ts';
import { isOfHeadOffice } from './branches.ts';
import { type Compiled, compile } from './compile.ts';
import { entriesInForce, type Versioned } from './holdings.ts';
import { addDays, earliest, isPowerOfAttorney, startOf, termOf } from './instruments.ts';
import { headCountsOf, type LoweredCount, loweredCountsOf } from './lowered-counts.ts';
import { countsWholeRole } from './papers/holders.ts';
import { isAboutQuotas } from './reading/implied-acts.ts';
import { type Company, documentOf, type Path } from './schema.ts';
import { contains, peopleAt, spanOf } from './terms.ts';
import type { Confirmable, Warning } from './warning.ts';

/** Warnings about how a person's departure or a board election changes who can sign. */

const loweredText = ({
  role,
  min,
  before,
  after,
}: Pick<LoweredCount, 'role' | 'min' | 'before' | 'after'>): string =>
  `{ ${role}: ${min} } needs ${after} instead of ${before} signatures; if the by-laws fix the number, write { ${role}: ${before} }; otherwise enter the successor or the renewal`;

/** Warns about each past or scheduled departure of an officer that lowers the number of signers needed for "all" or "majority". */
export const fewerSigners = (record: Versioned, now: Date): Confirmable[] => {
  const company = entriesInForce(record);
  if (!company.rules?.some(countsWholeRole)) return [];

  // Returns the field to attach the warning to: the rule, or else the entry of a person who left. Returns undefined if
  // this record has neither, because it inherits both from the head office.
  const ownPathOf = ({ path, departed }: LoweredCount): Path | undefined => {
    if (record.content.rules?.[Number(path[1])]) return path;
    const entry = departed.find((one) => !isOfHeadOffice(one));
    return entry && ['people', company.people?.indexOf(entry) ?? 0];
  };

  const warnings = loweredCountsOf(compile(company)).flatMap((lowered): Confirmable[] => {
    const { start, end, departed, confirmation } = lowered;
    const path = ownPathOf(lowered);
    if (!path || end <= now.getTime() || isOwnerRole(lowered.role)) return [];

    const day = dayInBrazil(new Date(start));
    const names = [...new Set(departed.map(({ name }) => name))].join(', ');
    const message = `from ${day}, fewer people sign for ${company.name}: without ${names || 'those who left'}, ${loweredText(lowered)}`;
    return [{ code: 'fewer_signers', path, day, confirmation, message }];
  });
  return [...new Map(warnings.map((one) => [`${one.path.join()} ${one.confirmation}`, one])).values()];
};

/**
 * Warns if deleting an officer's entry lowers how many must sign under "all" or "majority". Unlike an end date, a
 * deletion leaves no departure in the record.
 */
export const removedFromCount = (earlier: Company, later: Company, now: number): Warning[] => {
  const remaining = new Set(later.people?.map(documentOf));
  const removed = (earlier.people ?? []).filter((entry) => !remaining.has(documentOf(entry)));
  if (removed.length === 0 || !later.rules?.some(countsWholeRole)) return [];

  const currentIn = (company: Company) =>
    headCountsOf(compile(company)).filter(({ source }) => contains(spanOf(source.rule), now));
  const previous = currentIn(earlier);

  const warnings = currentIn(later).flatMap(({ source, role, min, pool, neededAt }): Warning[] => {
    const old = previous.find((one) => one.role === role && one.min === min);
    if (!old || isOwnerRole(role) || peopleAt(pool, now).size === 0) return [];

    const [before, after] = [old.neededAt(now), neededAt(now)];
    if (after >= before) return [];

    const message = `fewer people sign for ${later.name}: without the entries that this change deletes, ${loweredText({ role, min, before, after })}`;
    return [{ code: 'fewer_signers', path: source.path, message }];
  });
  return [...new Map(warnings.map((one) => [one.path.join(), one])).values()];
};

/** Warns about each rule that needs, or will need, manual review because a former partner's shares are unassigned. */
export const unassignedQuotaWarnings = (
  { name }: Company,
  { stated, explicit }: Compiled,
  now: number,
): Warning[] =>
  [...stated, ...explicit].flatMap(({ path, made }): Warning[] => {
    const asking = made.find(
      (rule) => spanOf(rule).end > now && namesIn(rule, ['needs']).some(isAboutQuotas),
    );
    if (!asking?.from) return [];

    const day = dayInBrazil(new Date(asking.from));
    const message = `from ${day}, some quotas of ${name} have no holder, so the partner who left still counts, and a reviewer decides if the others are too few; enter who holds those quotas, with "weight" and "from", or the instrument that states the new "capital"; if the other partners' "weight" already includes them, add the amendment to "instruments", with "from: ${day}" and the sum of their weights as "capital"`;
    return [{ code: 'quotas_unassigned', path, day, message }];
  });

/** Warns of an election that ends the old board's terms before those of the new board begin. */
export const boardGaps = (company: Company, today: string): Warning[] =>
  (company.instruments ?? []).flatMap((instrument, index): Warning[] => {
    const { people = [], name } = company;
    const { id, replaces } = instrument;
    const start = startOf(instrument);
    if (!replaces || !start || isPowerOfAttorney(instrument)) return [];

    const outgoing = people.filter((entry) => replaces.includes(entry.instrument ?? ''));
    const elected = people.filter(
      (entry) =>
        entry.instrument === id && outgoing.some(({ role }) => roleStem(role) === roleStem(entry.role)),
    );
    const firstDay = earliest(...elected.map((entry) => termOf(company, entry).from ?? start));
    if (!firstDay || firstDay <= start || firstDay <= today) return [];

    const message = `from ${start} to ${addDays(firstDay, -1)}, neither the old board of ${name} nor the new one signs; if the old one stays until the new one takes office, add "from: ${firstDay}" to "${id}"`;
    return [{ code: 'board_gap', path: ['instruments', index], day: start, message }];
  });
