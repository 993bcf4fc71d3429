import type { Db } from '../../platform/postgres/pool.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { isLocalDate, startOfDay } from '../../shared/local-days.ts';
import { asCompany } from '../model/individuals/attorneys.ts';
import { chainOf, type Dated, startOf, termOf } from '../model/instruments.ts';
import type { Company, Instrument, Person } from '../model/schema.ts';
import { undatedPart } from './as-known.ts';
import { type CompanyVersion, withCorrections } from './corrections.ts';
import { companyAsKnown } from './known-at.ts';

type StoredVersion = CompanyVersion & { storedAt: number };
type RecordVersion = Omit<StoredVersion, 'content'> & { content: Company | Person };

/** The work grows with the square of the versions. For a company with more, its whole past is taken as changed. */
const maxVersions = 60;

const instantOf = (date: string | undefined, absent: number): number =>
  date === undefined ? absent : Date.parse(isLocalDate(date) ? startOfDay(date) : date);

const undatedText = ({ from, until, afterTerm, afterTermUntil, revokedAt, ...rest }: Dated): string =>
  canonicalJson(rest);

/** The earliest instant that two datings of one entry can treat differently. */
const firstRedated = (one: Dated, other: Dated): number => {
  const earlier = (field: 'from' | 'until' | 'revokedAt', absent: number): number =>
    Math.min(instantOf(one[field], absent), instantOf(other[field], absent));
  const staysAlike = one.afterTerm === other.afterTerm && one.afterTermUntil === other.afterTermUntil;
  // Without an end of its own, an entry has its instrument's, which may be earlier.
  const inheritedEnd = one.instrument === undefined ? Infinity : -Infinity;

  return Math.min(
    one.from === other.from ? Infinity : earlier('from', -Infinity),
    one.until === other.until && staysAlike ? Infinity : earlier('until', inheritedEnd),
    one.revokedAt === other.revokedAt ? Infinity : earlier('revokedAt', Infinity),
  );
};

const firstDifferenceIn = (
  before: readonly Dated[],
  after: readonly Dated[],
  firstInstant: (entry: Dated) => number,
): number => {
  const [old, now] = [Map.groupBy(before, undatedText), Map.groupBy(after, undatedText)];

  const instants = [...new Set([...old.keys(), ...now.keys()])].flatMap((text) => {
    const [ones = [], others = []] = [old.get(text), now.get(text)];
    return [
      ...ones.map((one, index) => (others[index] ? firstRedated(one, others[index]) : firstInstant(one))),
      ...others.slice(ones.length).map(firstInstant),
    ];
  });
  return Math.min(...instants);
};

/** A lower bound for the first instant at which two readings of a company give different powers. */
const firstDifference = (before: Company, after: Company): number => {
  const [known = [], instruments = []] = [before.instruments, after.instruments];
  const firstInstant = (entry: Dated): number =>
    Math.min(
      ...[before, after]
        .filter((company) => chainOf(company, entry.instrument).length > 0 || entry.instrument === undefined)
        .map((company) => instantOf(termOf(company, entry).from, -Infinity)),
    );

  // A new legal document takes effect on its start date if it replaces documents or rules, or states the capital. Other
  // documents take effect only through the entries that cite them.
  const isKept = ({ id }: Instrument): boolean => known.some((old) => old.id === id);
  const replacing = instruments.filter(
    (instrument) =>
      !isKept(instrument) && (instrument.replaces ?? instrument.replacesRules ?? instrument.capital),
  );

  return Math.min(
    firstDifferenceIn(known, instruments.filter(isKept), () => -Infinity),
    ...replacing.map((instrument) => instantOf(startOf(instrument), -Infinity)),
    ...(['people', 'rules', 'approvals'] as const).map((list) =>
      firstDifferenceIn(before[list] ?? [], after[list] ?? [], firstInstant),
    ),
  );
};

const textWithoutContacts = ({ people = [], ...company }: Company): string =>
  canonicalJson({ ...company, people: people.map(({ email, phone, ...entry }) => entry) });

/**
 * Returns the earliest instant, in milliseconds, at which the last of a company's versions can change a power. That is
 * when it was stored, unless it is a correction or its dates change the past.
 * The result may be too early, but never too late.
 * @param stored oldest first
 */
export const companyChangedSince = (stored: readonly StoredVersion[]): number => {
  const [previous, last] = [stored.at(-2), stored.at(-1)];
  if (!previous || !last) return -Infinity;
  if (textWithoutContacts(previous.content) === textWithoutContacts(last.content)) return last.storedAt;
  if (stored.length > maxVersions || last.isCorrection) return -Infinity;

  // A signature on paper can precede the oldest version.
  const corrected = withCorrections(stored);
  const contents = [undatedPart(corrected[0] as Company, true), ...corrected];
  const versions = contents.map((content, index) => ({
    content,
    storedAt: stored[index - 1]?.storedAt ?? -Infinity,
  }));

  const instants = versions.slice(0, -1).map(({ content, storedAt }, index) => {
    // Repeating the previous version puts both readings in the same normal form.
    const between = contents.slice(index + 1, -1);
    const before = companyAsKnown(content, between.length > 0 ? between : [content]);
    const after = companyAsKnown(content, contents.slice(index + 1));

    // The oldest version also stands for those that retention has removed.
    const first = Math.max(firstDifference(before, after), index === 1 ? -Infinity : storedAt);
    return first < (versions[index + 1] as StoredVersion).storedAt ? first : Infinity;
  });
  return Math.min(last.storedAt, ...instants);
};

/**
 * Returns the earliest instant at which the newest version of a person's record changes whether they were alive, or
 * infinity if it changes no past instant.
 * @param versions newest first
 */
const deathChangedSince = (versions: readonly { content: Partial<Person>; storedAt: number }[]): number => {
  const [after, before] = versions.map(({ content }) => content);
  const isRedated = before?.diedOn !== after?.diedOn;
  const isRemoved = before?.deceased && !after?.deceased;

  return Math.min(
    ...(isRedated ? [before, after].map((person) => instantOf(person?.diedOn, Infinity)) : []),
    ...(isRemoved ? versions.filter(({ content }) => content.deceased).map(({ storedAt }) => storedAt) : []),
  );
};

/**
 * Returns the earliest instant at which a version of a stored company or person can change a power.
 * @param next a version that would follow it, to ask about that one instead
 */
export const readChangedSince = async (
  db: Db,
  document: string,
  version: number,
  next?: RecordVersion,
): Promise<Date> => {
  const isCompany = document.length === 14;
  const { rows } = await db.query<RecordVersion>(
    `SELECT conteudo::json AS content, correcao AS "isCorrection",
       floor(extract(epoch FROM vigente_desde) * 1000)::float8 AS "storedAt"
     FROM versoes_mandato WHERE tipo = $1 AND chave = $2 AND versao <= $3 ORDER BY versao DESC LIMIT ${maxVersions + 1}`,
    [isCompany ? 'companies' : 'people', document, version],
  );
  if (next) rows.unshift(next);

  // Only a death and powers of attorney can be backdated in a person's record.
  const ofDeath = deathChangedSince(rows);
  if (!isCompany && !rows.some(({ content }) => content.instruments)) {
    return new Date(Math.min(ofDeath, rows[0]?.storedAt ?? 0));
  }

  const versions = rows
    .reverse()
    .map(({ content, ...row }) => ({ ...row, content: 'cpf' in content ? asCompany(content) : content }));
  return new Date(Math.max(0, Math.min(ofDeath, companyChangedSince(versions))));
};
