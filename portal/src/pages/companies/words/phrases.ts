// The names and phrases that the Portuguese descriptions of a mandate share.

import type { MandateCompany } from '../../../../../src/client/openapi.ts';
import {
  and,
  boundNames,
  clauseWords,
  given,
  instrumentName,
  type Names,
} from '../../../../../src/shared/wording/mandates.ts';
import { date, day, document, time } from '../../../format.ts';

/** Names a supporting document by its file, or else by the start of its hash. */
export const documentName = (reference: string, names: Names): string =>
  names[reference] ? `“${names[reference]}”` : reference.slice(7, 15);

export const cited = (reference: string | undefined, names: Names): string | undefined =>
  reference && `documento ${documentName(reference, names)}`;

/**
 * Prefixes an instrument's id for use as a key in the map of display names, where the plain id could collide
 * with the key of a power or of a fact that rules require, such as a board approval.
 */
const instrumentKey = (id: string): string => `instrument ${id}`;

/** Whether the portal made up an instrument's id, which then tells a reader nothing. */
export const isGeneratedId = (id = ''): boolean => /^instrumento-\d+$/.test(id);

export const instrumentOf = (id: string, names: Names): string => names[instrumentKey(id)] ?? id;

/**
 * Describes the instrument and clause that a representative's powers, a signing rule or an approval come
 * from.
 */
export const citationWords = (
  { instrument, clause }: { instrument?: string; clause?: string },
  names: Names,
): string | undefined =>
  given([instrument && instrumentOf(instrument, names), clause && clauseWords(clause)]).join(', ') ||
  undefined;

export const revocationWords = (revokedAt: string | undefined): string | undefined =>
  revokedAt ? `revogada em ${day(revokedAt)} às ${time(revokedAt)}` : undefined;

/** Adds the names of a company's people, keyed by CPF or CNPJ, and of its instruments to `names`. */
export const namesWith = (
  names: Names,
  { people = [], instruments = [] }: Pick<MandateCompany, 'people' | 'instruments'>,
): Names => ({
  ...names,
  ...boundNames(instruments),
  ...Object.fromEntries(instruments.map((one) => [instrumentKey(one.id), instrumentName(one)])),
  ...Object.fromEntries(instruments.flatMap(({ id, until }) => (until ? [[`until ${id}`, until]] : []))),
  ...Object.fromEntries(people.map(({ cpf, cnpj, name }) => [cpf ?? cnpj, name])),
});

export const who = (keys: readonly string[], names: Names): string =>
  and.format(keys.map((key) => names[key] ?? document(key)));

export const termWords = ({ from, until }: { from?: string; until?: string }): string | undefined => {
  if (from && until) return `de ${date(from)} a ${date(until)}`;
  return (from && `desde ${date(from)}`) ?? (until && `até ${date(until)}`);
};

/** Describes an entry's term. One without an end of its own ends with the instrument that it cites. */
export const citedTermWords = (
  term: { from?: string; until?: string },
  instrument: string | undefined,
  names: Names,
): string => {
  const end = instrument === undefined ? undefined : names[`until ${instrument}`];
  const endsFirst = end !== undefined && (term.until === undefined || end < term.until);
  const parts = given([termWords(term), endsFirst && `termina com o instrumento, em ${date(end)}`]);
  return parts.join(', ') || 'sem prazo';
};
