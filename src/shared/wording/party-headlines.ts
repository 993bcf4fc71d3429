import { shownDocument } from './documents.ts';

type Party = {
  readonly role: string;
  readonly type: string;
  readonly name: string | null;
  readonly document: string;
  readonly verdict: string;
  readonly presentation: { readonly role: string; readonly headline: string };
};

/**
 * Prefixes a guarantor's headline with their role and name. The headline of a person with a quorum already
 * starts with the name.
 */
export const headlineOf = ({ role, type, name, document, verdict, presentation }: Party): string => {
  if (role === 'requester') return presentation.headline;
  const who = type === 'person' && verdict === 'quorum' ? '' : ` ${name ?? shownDocument(document)}`;
  return `${presentation.role}${who}: ${presentation.headline}`;
};

/** The sentences of an order's `details` that name who signs, one for each party with a quorum. */
export const signerSentences = (parties: readonly Party[]): string[] =>
  parties
    .filter(({ verdict }) => verdict === 'quorum')
    .map((party) => headlineOf(party).replace(/\.?$/, '.'));

/** An order's `details` for a page that lists each party's signers itself. */
export const detailsWithoutSigners = (order: {
  readonly presentation: { readonly details: readonly string[] };
  readonly parties: readonly Party[];
}): string[] => {
  const listed = signerSentences(order.parties);
  return order.presentation.details.filter((sentence) => !listed.includes(sentence));
};
