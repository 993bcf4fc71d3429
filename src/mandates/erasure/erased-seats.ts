/**
 * Replaces an erased person in a company's record with a nameless placeholder (a seat). Their entry cannot simply be
 * removed: rules such as "all partners" count the entries, and a power of attorney is checked against its grantors'
 * entries, so fewer signatures might then suffice.
 */
import { erasedText } from '../../platform/privacy/redact.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { erasedName, isErasedSeat } from '../../shared/wording/erased-seat.ts';
import { personalInstruments } from '../model/instruments.ts';
import { grantTermOf, isTransfer } from '../model/members.ts';
import type { Company, Entry, Representative } from '../model/schema.ts';
import { type ErasedIds, hasIds, withoutIds } from './erased-ids.ts';
import { hasTexts, type NamesPerson } from './erased-texts.ts';

/** Removes the title, registry reference and document from the powers of attorney that only this person holds. */
const withoutPersonalInstruments = (company: Company, cpf: string): Company => {
  const personal = personalInstruments(company, cpf);
  const instruments = company.instruments?.map((instrument) => {
    const { title, registry, document, ...dates } = instrument;
    return personal.includes(instrument) ? dates : instrument;
  });
  return personal.length > 0 ? { ...company, instruments } : company;
};

/** The fields of an entry that a seat keeps. A new field does not compile until it is listed. */
const staysInSeat: Record<keyof Representative, boolean> = {
  cpf: true,
  cnpj: true,
  role: true,
  title: true,
  from: true,
  until: true,
  afterTerm: true,
  afterTermUntil: true,
  weight: true,
  onlyConsents: true,
  delegatedBy: true,
  upTo: true,
  limits: true,
  suspended: true,
  access: true,
  instrument: true,
  revokedAt: true,
  name: false,
  email: false,
  phone: false,
  reservations: false,
  clause: false,
  text: false,
  document: false,
};

const seatOf = (entry: Representative): object => ({
  ...Object.fromEntries(Object.entries(entry).filter(([field]) => Reflect.get(staysInSeat, field))),
  name: erasedName,
  reservations: entry.reservations?.map(() => erasedText),
});

/** Redacts a person from the JSON of a record or change: `seat` replaces their CPF, and their entries lose what identifies them. */
export const redacted = (json: string, cpf: string, seat: string): string =>
  JSON.stringify(
    JSON.parse(json, (_, value) => {
      if (value === cpf) return seat;
      if (value?.cpf === seat && value.name !== undefined) return seatOf(value);
      return Array.isArray(value?.instruments) ? withoutPersonalInstruments(value, seat) : value;
    }),
  );

export const isInOffice = (company: Company, entry: Representative, at: Date): boolean => {
  const { until, afterTerm, afterTermUntil, revokedAt } = grantTermOf(company, entry);
  const isRevoked = revokedAt !== undefined && new Date(revokedAt) <= at;
  const today = dayInBrazil(at);
  return company.active !== false && !isRevoked && ((afterTerm ? afterTermUntil : until) ?? today) >= today;
};

/** Whether another person's record names somebody as their spouse or legal assistant. */
export const isRelativeIn = ({ kind, content }: Entry, cpf: string): boolean =>
  kind === 'people' && [content.spouse, ...(content.assistants ?? [])].includes(cpf);

export type Replacement = { cpf: string; seat: string; at: Date; namesPerson: NamesPerson; ids: ErasedIds };

/** Returns a current record with the person erased, or the reason why it still needs them. */
export const withoutPerson = (
  company: Company,
  { cpf, seat, at, namesPerson, ids }: Replacement,
): Company | 'in_office' | 'named_by_others' => {
  const own = (company.people ?? []).filter((entry) => entry.cpf === cpf);
  if (own.some((entry) => isInOffice(company, entry, at))) return 'in_office';
  if (company.active !== false && own.some((entry) => isTransfer(company, entry))) return 'named_by_others';

  const others = (company.people ?? []).filter((entry) => entry.cpf !== cpf);
  const json = redacted(JSON.stringify(company), cpf, seat);
  // A sub-delegate who was erased too no longer needs to know the delegator.
  const named = others.filter((entry) => !isErasedSeat(entry.cpf));
  const isNamed = JSON.stringify([named, company.rules]).includes(`"${cpf}"`) || hasTexts(json, namesPerson);
  // An instrument id that names the person is not replaced while another representative's entry cites it.
  return isNamed || hasIds(JSON.stringify(named), ids)
    ? 'named_by_others'
    : JSON.parse(withoutIds(json, ids));
};
