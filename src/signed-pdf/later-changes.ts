import type { CheckedSignature, OriginalMatch } from './contract.ts';
import type { Cover } from './document/appearance.ts';
import { isOwnCaption } from './document/caption.ts';
import type { SignatureField } from './document/fields.ts';
import type { Update } from './document/history.ts';
import type { Findings } from './pki/chain.ts';
import { Refusal } from './refusal.ts';

/** Checked signatures, by the name of their field. */
export type Signers = ReadonlyMap<string, CheckedSignature>;

/** Replaces what PostgreSQL cannot store: NUL, or half of a surrogate pair. */
export const storable = (text: string): string => text.replaceAll(/[\p{Cc}\p{Cs}]/gu, ' ');

/** The names of the fields that an update shows on a page. */
export const stampsOf = ({ fields }: Update): string[] =>
  fields.filter(({ isVisible }) => isVisible).map(({ name }) => name);

const textOf = ({ words = [] }: Cover): string =>
  storable(words.flatMap(({ text, isCovered }) => (isCovered ? [text] : [])).join(' '));

/** Whether a trusted authority vouches for the holder's name. Otherwise the name could be any clause. */
const isIdentified = ({ status, doubts }: CheckedSignature): boolean =>
  status === 'valid' || (doubts?.every(({ code }) => code !== 'untrusted') ?? false);

/** A stamp on its own signer's caption is a caveat, and a stamp on anything else is a doubt. */
const checkStamps = (updates: readonly Update[], signers: Signers): Findings => {
  const findings: Findings = { caveats: [], doubts: [] };

  for (const update of updates) {
    const [signer, ...others] = stampsOf(update).map((name) => signers.get(name));
    const hasOwner = signer !== undefined && others.length === 0 && isIdentified(signer);
    for (const cover of update.covers ?? [])
      if (hasOwner && cover.words && isOwnCaption(cover.words, signer))
        findings.caveats.push(
          `A stamp covers its own signer's caption on page ${cover.page}: "${textOf(cover)}".`,
        );
      else findings.doubts.push({ code: 'covered', reason: cover.reason, page: cover.page });
  }
  return findings;
};

/** Returns the text beneath a field's stamp, line by line. */
export const textBeneath = ({ name }: SignatureField, updates: readonly Update[]) =>
  updates
    .flatMap((update) => (stampsOf(update).includes(name) ? (update.covers ?? []) : []))
    .flatMap((cover) => (cover.words ? [{ page: cover.page, text: textOf(cover) }] : []));

/** Checks what was added to the file after a signature. @throws Refusal */
export const checkLaterChanges = (
  field: SignatureField,
  updates: readonly Update[],
  signers: Signers,
): Findings => {
  const later = updates.filter(({ end }) => end > field.end);
  const refusal = later.find((update) => update.refusal)?.refusal;
  if (refusal) throw refusal;

  const fields = later.flatMap((update) => update.fields);
  if (fields.some(({ name, isTimestamp }) => !isTimestamp && field.forbids(name)))
    throw new Refusal(
      'change_forbidden',
      'The signer locked the document or a field, and a later signature breaks the lock.',
    );

  const findings = checkStamps(later, signers);
  if (fields.some(({ isVisible }) => isVisible))
    findings.caveats.push('A later signature is visible. What it shows was not examined.');
  return findings;
};

/** Decides whether a PDF still matches the unsigned contract, given the updates that follow the contract. */
export const matchOf = (updates: readonly Update[], signers: Signers): OriginalMatch => {
  const codes = updates.flatMap(({ refusal }) => refusal?.code ?? []);
  if (codes.includes('changed_after')) return 'differs';

  const isMarked = updates.flatMap(stampsOf).some((name) => {
    const signer = signers.get(name);
    return signer?.status !== 'valid' && !signer?.doubts;
  });
  return codes.length > 0 || isMarked || checkStamps(updates, signers).doubts.length > 0
    ? 'unknown'
    : 'matches';
};
