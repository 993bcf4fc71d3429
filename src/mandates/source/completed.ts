import {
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
type Completion<T> = { isOpen: (stored: T) => boolean; merge: (stored: T, theirs: T) => T };

/**
 * Combines the stored items with the partner system's response for the remaining CPFs and CNPJs. The recorded
 * evidence keeps the stored data and the partner's response apart.
 */
export const completed = async <T extends { document: string }>(
  { partner, at, documents, stored }: Asked<T>,
  askRest: AskRest<T>,
  { isOpen, merge }: Completion<T> = { isOpen: () => false, merge: (own) => own },
): Promise<PartnerResult<T[]>> => {
  const own = new Map(stored.map((one) => [one.document, one]));
  const rest = documents.filter((document) => !own.has(document) || isOpen(own.get(document) as T));
  if (!askRest || rest.length === 0) return responseOf(partner, stored, at);
  let theirs: PartnerResult<T[]>;
  try {
    theirs = await askRest(rest);
  } catch (error) {
    if (!(error instanceof PartnerUnavailable) || rest.some((document) => !own.has(document))) throw error;
    return { ...responseOf(partner, stored, at), isPartial: !(error instanceof PartnerUnconfigured) };
  }
  if (stored.length === 0) return theirs;
  for (const one of theirs.value) {
    const known = own.get(one.document);
    if (!known || isOpen(known)) own.set(one.document, known ? merge(known, one) : one);
  }
  return responseOf(partner, [...own.values()], at, { partnerAnswer: theirs.raw });
};

/**
 * Fills in stored representatives with data from the partner system for people, unless they have their own
 * stored person record. Their entry in a company's record gives only a name and contact details, and nothing
 * about death, legal capacity or marriage.
 */
export const completedPeople = <T extends PersonContact>(
  asked: Asked<T>,
  askRest: AskRest<T>,
): Promise<PartnerResult<T[]>> =>
  completed(asked, askRest, {
    isOpen: ({ alive }) => alive === null,
    merge: ({ name, email, phone }, theirs) => ({
      ...theirs,
      name,
      email: email ?? theirs.email,
      phone: phone ?? theirs.phone,
    }),
  });
