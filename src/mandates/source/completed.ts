import {
  type CivilRecord,
  type PartnerName,
  type PartnerResult,
  PartnerUnavailable,
  PartnerUnconfigured,
  type PersonContact,
} from '../../partners/partners.ts';
import { responseOf } from './responses.ts';

type Asked<T> = { partner: PartnerName; at: Date; documents: readonly string[]; stored: T[] };
type AskRest<T> = ((documents: readonly string[]) => Promise<PartnerResult<T[]>>) | undefined;

/**
 * Defines which stored records of people or companies lack data (`isOpen`), and how to fill one in from the
 * partner system's record.
 */
type Completion<T> = {
  isOpen: (stored: T) => boolean;
  merge: (stored: T, theirs: T) => T;
  /** If true, an outage of the partner system is an error. Otherwise the stored data may be returned as partial. */
  mustAnswer?: boolean;
};

/**
 * Combines the stored items with the partner system's response for the remaining CPFs and CNPJs. The recorded
 * evidence keeps the stored data and the partner's response apart.
 */
export const completed = async <T extends { document: string }>(
  { partner, at, documents, stored }: Asked<T>,
  askRest: AskRest<T>,
  { isOpen, merge, mustAnswer }: Completion<T> = { isOpen: () => false, merge: (own) => own },
): Promise<PartnerResult<T[]>> => {
  const own = new Map(stored.map((one) => [one.document, one]));
  const rest = documents.filter((document) => !own.has(document) || isOpen(own.get(document) as T));
  if (!askRest || rest.length === 0) return responseOf(partner, stored, at);
  let theirs: PartnerResult<T[]>;
  try {
    theirs = await askRest(rest);
  } catch (error) {
    if (!(error instanceof PartnerUnavailable) || rest.some((document) => !own.has(document))) throw error;

    const isPartial = !(error instanceof PartnerUnconfigured);
    if (isPartial && mustAnswer) throw error;
    return { ...responseOf(partner, stored, at), isPartial };
  }
  if (stored.length === 0) return theirs;
  for (const one of theirs.value) {
    const known = own.get(one.document);
    if (!known || isOpen(known)) own.set(one.document, known ? merge(known, one) : one);
  }
  return responseOf(partner, [...own.values()], at, { partnerAnswer: theirs.raw });
};

/**
 * Returns the partner system's data (`theirs`) with the stored name and contact details. Death, legal capacity and
 * marriage are not overridden, because the stored data may come from a company's record, which lacks them.
 */
const withStoredContact = <T extends PersonContact>({ name, email, phone }: T, theirs: T): T => ({
  ...theirs,
  name,
  email: email ?? theirs.email,
  phone: phone ?? theirs.phone,
});

const needsPartner = ({ alive, isGrantor }: PersonContact): boolean => alive === null || isGrantor === true;

/**
 * Merges a person's stored data with the partner system's. A person who granted a power of attorney is treated as dead
 * or legally incapable if either source says so.
 */
const mergedContact = <T extends PersonContact>(own: T, theirs: T): T => {
  const contact = withStoredContact(own, theirs);
  if (!own.isGrantor) return contact;

  const keepsOwn = own.capableFrom !== undefined && theirs.capableFrom !== null;
  return { ...contact, alive: theirs.alive ?? own.alive, ...(keepsOwn && { capableFrom: own.capableFrom }) };
};

const worstFirst = ['represented', 'assisted', 'full'] as const;

/**
 * Merges stored and partner records. The partner fills the gaps in a grantor's stored record, which may contain only
 * the power of attorney.
 */
export const mergedRecord = (own: CivilRecord, theirs: CivilRecord): CivilRecord => ({
  ...mergedContact(own, theirs),
  ...(own.isGrantor && {
    capacity: worstFirst.find((one) => one === own.capacity || one === theirs.capacity) ?? null,
    birthdays: own.birthdays ?? theirs.birthdays,
    emancipated: own.emancipated || theirs.emancipated,
    assistants: own.assistants ?? theirs.assistants,
    marriage: own.marriage ?? theirs.marriage,
  }),
});

/**
 * Completes stored people with the partner system's data, if they have no personal record or have granted a power of
 * attorney.
 */
export const completedPeople = <T extends PersonContact>(
  asked: Asked<T>,
  askRest: AskRest<T>,
): Promise<PartnerResult<T[]>> => completed(asked, askRest, { isOpen: needsPartner, merge: mergedContact });

/**
 * Completes stored civil records from the partner system. It also asks about everybody in `asked.stored` who has granted
 * a power of attorney, such as a guarantor's spouse, because the grantor's death would end that power. For the same
 * reason, a request with a grantor fails if the partner system is down, instead of using the stored records alone.
 */
export const completedCivilRecords = (
  asked: Asked<CivilRecord>,
  askRest: AskRest<CivilRecord>,
): Promise<PartnerResult<CivilRecord[]>> => {
  const grantors = asked.stored.flatMap(({ document, isGrantor }) => (isGrantor ? document : []));
  const documents = [...new Set([...asked.documents, ...grantors])];

  return completed({ ...asked, documents }, askRest, {
    isOpen: needsPartner,
    merge: mergedRecord,
    mustAnswer: grantors.length > 0,
  });
};
