// The names and phrases that the Portuguese descriptions of a mandate share.

import type { MandateCompany, MandateInstrument } from '../../../../../src/client/openapi.ts';
import { date, day, document, money, time } from '../../../format.ts';

/** Display names, by the identifier of what they name, such as a power, a person or an instrument. */
export type Names = Readonly<Record<string, string>>;

export const and = new Intl.ListFormat('pt-BR');
export const named = (keys: readonly string[], names: Names): string =>
  and.format(keys.map((key) => names[key] ?? key));
export const reais = (amount: string): string => money(Math.round(Number(amount) * 100));
export const given = (parts: readonly (string | false | undefined)[]): string[] =>
  parts.filter((part) => typeof part === 'string');
export const cited = (reference: string | undefined) => reference && `documento ${reference.slice(7, 15)}`;

export const instrumentKinds: Readonly<Record<MandateInstrument['kind'], string>> = {
  contrato_social: 'Contrato social',
  estatuto: 'Estatuto',
  ata: 'Ata',
  procuracao: 'Procuração',
  substabelecimento: 'Substabelecimento',
  outro: 'Outro documento',
};

/** An instrument's title, or its kind and date. One that is being typed may have no kind yet. */
export const instrumentName = ({ kind, title, issued }: Partial<MandateInstrument>): string =>
  title ?? `${kind ? instrumentKinds[kind] : 'Instrumento'}${issued ? ` de ${date(issued)}` : ''}`;

/**
 * Prefixes an instrument's id for use as a key in the map of display names, where the plain id could collide
 * with the key of a power or of a fact that rules require, such as a board approval.
 */
const instrumentKey = (id: string): string => `instrument ${id}`;
export const instrumentOf = (id: string, names: Names): string => names[instrumentKey(id)] ?? id;

/**
 * Describes the instrument and clause that a representative's powers, a signing rule or an approval come
 * from.
 */
export const citationWords = (
  { instrument, clause }: { instrument?: string; clause?: string },
  names: Names,
): string | undefined =>
  given([instrument && instrumentOf(instrument, names), clause && `cláusula ${clause}`]).join(', ') ||
  undefined;

export const revocationWords = (revokedAt: string | undefined): string | undefined =>
  revokedAt && `revogada em ${day(revokedAt)} às ${time(revokedAt)}`;

/** Adds the names of a company's people, keyed by CPF or CNPJ, and of its instruments to `names`. */
export const namesWith = (
  names: Names,
  { people = [], instruments = [] }: Pick<MandateCompany, 'people' | 'instruments'>,
): Names => ({
  ...names,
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

export const scopeWords = (
  { powers, channels, products }: { powers?: string[]; channels?: string[]; products?: string[] },
  names: Names,
): string[] =>
  given([
    powers && `para ${named(powers, names)}`,
    channels && `em ${named(channels, names)}`,
    products && `no produto ${and.format(products)}`,
  ]);
