import type { Order } from '../../../../src/client/openapi.ts';
import { isLocalDate } from '../../../../src/shared/local-days.ts';
import { violationText } from '../../../../src/shared/wording/violations/violations.ts';
import type { Violation } from '../../api/problem.ts';
import { date, isoDay, document as masked, plainDocument } from '../../format.ts';
import { signatureOf } from './who-signs.ts';

export type SignatureForm = {
  /** The CPFs of the order's people who signed. */
  readonly chosen: readonly string[];
  /** The CPF of a signer who is not listed on the order, as the user typed it. */
  readonly other: string;
  /** For a person who stands for several parties: the CPFs and CNPJs of those that they signed for. */
  readonly capacities?: Readonly<Record<string, readonly string[]>>;
  readonly signedOn: string;
  /** The day that the user has confirmed, although it lies long before the order. */
  readonly confirmedDay?: string | undefined;
  readonly file: File | null;
};

/** Checks only the format of a CPF. The API validates the check digits. */
const isCpf = (document: string): boolean => /^\d{11}$/.test(document);

/** The recorded day of each signature on paper, by CPF. */
export const paperDaysOf = ({ signing }: Pick<Order, 'signing'>): Map<string, string> =>
  new Map(
    signing?.signatures.flatMap(({ document, signedOn, onPaper }) =>
      signedOn && onPaper ? [[document, signedOn]] : [],
    ),
  );

/**
 * Returns the order's people who lack an accepted signature for a party, or have one on paper whose day can be
 * corrected, without duplicates. Those who were asked to sign come first.
 */
export const signersToAsk = ({ parties, signing }: Order): { document: string; name: string }[] => {
  const days = paperDaysOf({ signing });
  const correction = (day?: string): string => (day ? `: corrigir a data de ${date(day)}` : '');

  const people = parties
    .flatMap((party) =>
      party.people.filter(
        ({ id, document }) => !signatureOf({ signing }, party, id)?.counts || days.has(document),
      ),
    )
    .filter(({ document }) => isCpf(document));
  const ordered = people.toSorted((one, other) => Number(other.signer) - Number(one.signer));
  return [...Map.groupBy(ordered, ({ document }) => document)].map(([document, [first]]) => ({
    document,
    name: `${first?.name ?? 'Sem nome'} (${masked(document)})${correction(days.get(document))}`,
  }));
};

export const signersOf = ({ chosen, other }: SignatureForm): string[] => [
  ...new Set([...chosen, plainDocument(other)].filter(Boolean)),
];

/** Returns the signers who stand for several parties, such as an administrator who also gives an aval. */
export const signersOfSeveral = ({ parties }: Pick<Order, 'parties'>, form: SignatureForm) =>
  signersOf(form).flatMap((document) => {
    const own = parties.filter(({ people }) => people.some((person) => person.document === document));
    const name = own[0]?.people.find((person) => person.document === document)?.name ?? masked(document);
    return own.length > 1 ? [{ document, name, parties: own }] : [];
  });

/** Whether the form only corrects recorded days. Those signatures keep their scan. */
export const isCorrection = (form: SignatureForm, days: ReadonlyMap<string, string>): boolean =>
  signersOf(form).length > 0 && signersOf(form).every((document) => days.has(document));

/** How far back the API accepts a day. */
const maxYears = 5;

/** A paper is often signed some days before its order is entered. Much earlier, the day is more likely mistyped. */
const maxDaysBeforeOrder = 30;

/** Whether a day lies so long before an order that the form asks about it. */
export const isLongBefore = (day: string, { createdAt }: Pick<Order, 'createdAt'>): boolean =>
  Date.parse(isoDay(new Date(createdAt))) - Date.parse(day) > maxDaysBeforeOrder * 86_400_000 &&
  isLocalDate(day);

/** Validates the form before its file is uploaded, because an uploaded scan stays attached to the order. */
export const checkSignatureForm = (
  form: SignatureForm,
  { today, maxBytes, isFileOptional }: { today: string; maxBytes: number; isFileOptional?: boolean },
): Violation[] => {
  const earliest = `${Number(today.slice(0, 4)) - maxYears}${today.slice(4)}`;
  const isInTime = form.signedOn >= earliest && form.signedOn <= today;

  const checks: [isWrong: boolean, pointer: string, text: string][] = [
    [signersOf(form).length === 0, '/chosen', 'Marque quem assinou.'],
    [form.other.trim() !== '' && !isCpf(plainDocument(form.other)), '/other', violationText('cpf')],
    [!isInTime, '/signedOn', violationText('signing_day', { maxYears, found: form.signedOn })],
    [form.file ? form.file.size > maxBytes : !isFileOptional, '/file', violationText('document_file')],
  ];
  return checks.flatMap(([isWrong, pointer, text]) => (isWrong ? [{ pointer, text }] : []));
};
