import { withCnpjDigits } from '../../../../src/shared/wording/check-digits.ts';
import { issueDateOf, type Term, termsIn } from './dates.ts';
import { companyNameOf, type Found, peopleOf } from './names.ts';
import { type DescribedPerson, withDetails } from './person-details.ts';
import { findAll, oneLine, type PaperText, type Span } from './text.ts';

/** Suggests form values from a legal document's text. The clerk confirms each office, and enters the signing rules. */

export const paperKinds = {
  alteracao: 'Alteração contratual',
  revogacao: 'Revogação',
  substabelecimento: 'Substabelecimento',
  ata: 'Ata',
  estatuto: 'Estatuto',
  contrato_social: 'Contrato social',
  procuracao: 'Procuração',
};

export type PaperKind = keyof typeof paperKinds;

export type Suggestions = {
  readonly kind: (Span & { readonly value: PaperKind }) | undefined;
  readonly company: Found | undefined;
  readonly cnpj: Found | undefined;
  readonly issued: Found | undefined;
  /** The end of the term, if an ata or a procuração states only one. */
  readonly until: Found | undefined;
  /** The start of that term, if it is stated with its end. */
  readonly from: Found | undefined;
  /** Every term of office in the document. Unlike `until`, this is filled in for all kinds of document. */
  readonly terms: readonly Term[];
  readonly registry: Found | undefined;
  readonly people: readonly DescribedPerson[];
};

const kindSigns: Readonly<Record<PaperKind, RegExp>> = {
  alteracao: /alteracao\s+(contratual|(e\s+consolidacao\s+)?d[eo]\s+contrato)/,
  revogacao: /\brevogacao\s+d[ae]\s+(procuracao|mandato|poderes)/,
  substabelecimento: /\bsubstabelecimento\b/,
  ata: /(?<!\b[ad]a? )\bata\s+(d[aeo]|sumaria)\b/,
  estatuto: /(?<!\/)\bestatuto\b/,
  contrato_social: /contrato\s+(social|de\s+constituicao)|ato\s+constitutivo|constituicao\s+de\s+sociedade/,
  procuracao: /\bprocuracao\b|\boutorgante\b/,
};

/** A paper cites others, so the kind that it names first is its own. A registry's cover pages may come before it. */
const kindOf = ({ folded }: PaperText): Suggestions['kind'] => {
  const opening = folded.slice(0, 8_000);
  const named = Object.entries(kindSigns).flatMap(([value, sign]) => {
    const match = sign.exec(opening);
    return match
      ? [{ value: value as PaperKind, start: match.index, end: match.index + match[0].length }]
      : [];
  });
  return named.toSorted((a, b) => a.start - b.start)[0];
};

export const isCnpj = (text: string): boolean =>
  /^[0-9A-Z]{12}\d\d$/.test(text) && !/^(.)\1+$/.test(text) && withCnpjDigits(text.slice(0, 12)) === text;

/** How far after the company's name its CNPJ may stand. */
const maxDistance = 400;

const cnpjsIn = (paper: PaperText): Found[] =>
  [...paper.text.matchAll(/\b[\dA-Z]{2}\.?[\dA-Z]{3}\.?[\dA-Z]{3}\s?\/?\s?[\dA-Z]{4}\s?[-–]?\s?\d\d\b/g)]
    .map(({ index, 0: written }) => ({
      value: written.replace(/\W/g, ''),
      start: index,
      end: index + written.length,
    }))
    .filter(({ value }) => isCnpj(value));

/** Returns the CNPJ that follows the company's name. One that follows another company's is a partner's, and is not offered. */
const cnpjOf = (paper: PaperText, company: Found | undefined): Found | undefined => {
  const mentions = company ? findAll(paper, company.value) : [];

  const isOwn = ({ start }: Span): boolean => {
    const mention = mentions.findLast(({ end }) => end <= start && start - end < maxDistance);
    const between = paper.folded.slice(mention?.end ?? Math.max(0, start - maxDistance), start);
    return !/\b(ltda|eireli|s\.a|s\/a)\b/.test(between) && (mention !== undefined || start < 2_500);
  };
  return cnpjsIn(paper).find(isOwn);
};

/** Whether a paper names a company, and not this one. A founding paper has no CNPJ yet, so its name is enough. */
export const isOfAnotherCompany = (
  { text, suggestions }: { text: PaperText; suggestions: Suggestions },
  { cnpj, name = '' }: { cnpj: string; name?: string },
): boolean => {
  if (cnpj.length !== 14 || findAll(text, cnpj.slice(0, 8)).length > 0) return false;
  if (suggestions.cnpj) return true;

  const isNamed = findAll(text, name.replace(/\s(ltda|limitada|eireli|s[./]?a)\b.*/i, '')).length > 0;
  return !isNamed && (suggestions.company !== undefined || cnpjsIn(text).length > 0);
};

const stamp =
  /(?<=\bcertifico\s+o\s+)(registro|arquivamento)\s+(em\s+[\d/:\s]{10,20})?sob\b[^\d;]{0,15}\d[\d./-]{4,}\d/gi;
const boardNumber = /\bJUCE[A-Z]{1,3}\b[^\d.;]{0,30}\d[\d./-]{4,}\d/g;
const nire = /\bNIRE\b[^\d;]{0,20}\d[\d. -]{9,14}\d/g;
const notaryBook =
  /\blivro\b[^\d;]{0,8}\d[\w.-]*[\s,;–-]+(folhas?|fls?|p[aá]ginas?)\b[^\d;]{0,8}\d+([/-]\d+)?/gi;

/** Returns the paper's own registration. A later paper also cites the founding one's, which is passed over. */
const registryOf = ({ text, folded }: PaperText, kind: PaperKind | undefined): Found | undefined => {
  const matches = (...patterns: RegExp[]) => patterns.flatMap((pattern) => [...text.matchAll(pattern)]);
  const isCited = ({ index }: RegExpExecArray): boolean =>
    /\b(registrad|arquivad|inscrit|constitu|contrato|com\s+registro)[^.;]*$/.test(
      folded.slice(Math.max(0, index - 120), index),
    );

  const [match] =
    kind === undefined || kind === 'contrato_social' || kind === 'estatuto'
      ? matches(stamp, boardNumber, nire, notaryBook)
      : [...matches(stamp), ...matches(notaryBook, boardNumber).filter((found) => !isCited(found))];
  return match && { value: oneLine(match[0]), start: match.index, end: match.index + match[0].length };
};

const termOf = (terms: readonly Term[], kind: PaperKind | undefined): Term | undefined => {
  const [first, ...others] = kind === 'ata' || kind === 'procuracao' ? terms : [];
  if (!first || others.some(({ until }) => until.value !== first.until.value)) return undefined;

  return others.every(({ from }) => from?.value === first.from?.value) ? first : { until: first.until };
};

/**
 * Returns the distinct terms of office that may be this person's. By default, these are all terms in the document. If
 * each term is written beside somebody's name, a person with terms of their own gets only those.
 */
export const termsFor = ({ terms, people }: Suggestions, cpf: string): Term[] => {
  const own = people.find((person) => person.cpf.value === cpf)?.terms ?? [];
  const isEachBesideName = people.flatMap((person) => person.terms).length === terms.length;
  const possible = isEachBesideName && own.length > 0 ? own : terms;

  return [...new Map(possible.map((term) => [`${term.from?.value} ${term.until.value}`, term])).values()];
};

export const suggestionsOf = (paper: PaperText): Suggestions => {
  const kind = kindOf(paper);
  const company = companyNameOf(paper);
  const terms = termsIn(paper);
  const term = termOf(terms, kind?.value);
  return {
    kind,
    company,
    cnpj: cnpjOf(paper, company),
    issued: issueDateOf(paper, kind?.value === 'ata'),
    from: term?.from,
    until: term?.until,
    terms,
    registry: registryOf(paper, kind?.value),
    people: withDetails(paper, peopleOf(paper), terms),
  };
};
