import type { Order } from '../../../../src/client/openapi.ts';
import type { Violation } from '../../api/problem.ts';
import { document as masked, plainDocument } from '../../format.ts';

export type SignatureForm = {
  /** The CPFs of the order's people who signed. */
  readonly chosen: readonly string[];
  /** The CPF of a signer who is not listed on the order, as the user typed it. */
  readonly other: string;
  readonly signedAt: string;
  readonly file: File | null;
};

/** Checks only the format of a CPF. The API validates the check digits. */
const isCpf = (document: string): boolean => /^\d{11}$/.test(document);

/**
 * Returns the order's people who have no accepted signature yet, without duplicates. Those who were asked to
 * sign come first.
 */
export const signersToAsk = ({ parties, signing }: Order): { document: string; name: string }[] => {
  const signed = new Set(signing?.signatures.filter(({ counts }) => counts).map(({ person }) => person));
  const people = parties
    .flatMap((party) => party.people)
    .filter(({ id, document }) => !signed.has(id) && isCpf(document));
  const ordered = people.toSorted((one, other) => Number(other.signer) - Number(one.signer));
  return [...Map.groupBy(ordered, ({ document }) => document)].map(([document, [first]]) => ({
    document,
    name: `${first?.name ?? 'Sem nome'} (${masked(document)})`,
  }));
};

export const signersOf = ({ chosen, other }: SignatureForm): string[] => [
  ...new Set([...chosen, plainDocument(other)].filter(Boolean)),
];

/** Tolerated clock skew, which matches the API's. */
const clockSkewMs = 5 * 60_000;

/** Validates the form before its file is uploaded, because an uploaded scan stays attached to the order. */
export const checkSignatureForm = (
  form: SignatureForm,
  { createdAt, now, maxBytes }: { createdAt: string; now: Date; maxBytes: number },
): Violation[] => {
  const at = Date.parse(form.signedAt);
  const isInTime = at >= Date.parse(createdAt) - clockSkewMs && at <= now.getTime() + clockSkewMs;
  const checks: [isWrong: boolean, pointer: string, message: string][] = [
    [signersOf(form).length === 0, '/chosen', 'expected a signer'],
    [form.other.trim() !== '' && !isCpf(plainDocument(form.other)), '/other', 'expected a CPF'],
    [!isInTime, '/signedAt', "expected an instant between the order's creation and now"],
    [!form.file || form.file.size > maxBytes, '/file', 'expected the signed paper'],
  ];
  return checks.flatMap(([isWrong, pointer, message]) => (isWrong ? [{ pointer, message }] : []));
};
