/** Recognises columns of personal data by their names and by a sample of their values. */
import { isCpf, withCnpjDigits } from './wording/check-digits.ts';

/** `text`: free text or documents with CPFs inside. Names and contacts count only beside CPFs, or a link to them. */
export const personalKinds = ['cpf', 'name', 'contact', 'text'] as const;
export type PersonalKind = (typeof personalKinds)[number];

/** A whole value that is written like a CPF. As a number it may have lost two zeros, or gained a fraction. */
export const cpfLikePattern = '(?:000)?\\d{3}[. ]?\\d{3}[. ]?\\d{3}[-./ ]?\\d{2}|\\d{9,11}(?:\\.0+)?';

const cpfLike = new RegExp(`^(?:${cpfLikePattern})$`);
const punctuated = /\d{3}\.\d{3}\.\d{3}-\d{2}/;

const wordsOf = (column: string): string[] =>
  column
    .normalize('NFD')
    .replace(/\p{M}/gu, '')
    .replace(/([a-z])([A-Z])/g, '$1 $2')
    .toLowerCase()
    .split(/[^a-z]+/);

const hasWord = (column: string, ...lists: string[]): boolean =>
  wordsOf(column).some((word) => new RegExp(`^(${lists.join('|')})s?$`).test(word));

const phoneWords = 'telefone|fone|phone|telephone|celular|mobile|whatsapp|fax|tel|cel';
const addressWords = 'endereco|logradouro|rua|complemento|address|street';
const nameWords = 'nome|sobrenome|apelido|nm|name|surname|firstname|lastname|fullname|nomecompleto';
const personWords = [
  'cliente|titular|pessoa|tomador|devedor|pagador|favorecido|beneficiario|avalista|fiador|conjuge|mae|pai|socio',
  'responsavel|contato|customer|holder|payer|payee|borrower|guarantor|spouse|contact',
].join('|');
/** Words that make a name, an address or a phone number that of a thing, or a fact about it. */
const thingWords = [
  'produto|plano|campanha|agencia|banco|loja|filial|empresa|fantasia|estabelecimento|cidade|municipio|bairro|estado|uf',
  'pais|regiao|arquivo|tabela|evento|canal|categoria|segmento|cargo|profissao|area|modelo|marca|tipo|status|situacao',
  'product|plan|campaign|branch|bank|store|company|merchant|city|state|country|region|file|table|event|channel|category',
  'type|qtd|quantidade|count|flag|tem|has|id|cod|codigo|data|date|dominio|domain',
].join('|');

const digitsOf = (value: string): string => value.replace(/^(\d+)\.0+$/, '$1').replace(/\D/g, '');

const isCnpj = (digits: string): boolean =>
  digits.length === 14 && withCnpjDigits(digits.slice(0, 12)) === digits;

/** What the values that are written like CPFs say about their column. `numbers`: most fail the check digits. */
export type Evidence = 'cpfs' | 'numbers' | 'none';

/**
 * Judges a column by the values that are written like CPFs, so that CNPJs and other codes among them do not count. One
 * number in a hundred has a CPF's check digits, so one or two prove nothing in a column that `hadNumbers`.
 */
export const cpfEvidence = (column: string, sample: readonly string[], hadNumbers = false): Evidence => {
  const written = [...new Set(sample.map((value) => value.trim()))].filter(
    (value) => cpfLike.test(value) && !isCnpj(digitsOf(value)) && !/^(\d)\1*$/.test(digitsOf(value)),
  );
  if (written.length === 0) return 'none';

  const valid = written.filter((value) => isCpf(digitsOf(value).slice(-11).padStart(11, '0')));
  const isMany = valid.length >= 10 && 10 * valid.length > written.length;
  if (isMany || valid.some((value) => punctuated.test(value))) return 'cpfs';
  if (2 * valid.length <= written.length) return 'numbers';

  const isNamed = /cpf|cnpj|document/i.test(column);
  const isWhole = valid.some((value) => digitsOf(value).length >= 11) && !hasWord(column, phoneWords);
  return valid.length >= 3 || (!hadNumbers && (isNamed || isWhole)) ? 'cpfs' : 'none';
};

const cpfsInside = (text: string): string[] =>
  (text.match(/(?<![\p{L}\d])(\d{11}|\d{3}\.\d{3}\.\d{3}-\d{2})(?![\p{L}\d])/gu) ?? []).filter((found) =>
    isCpf(digitsOf(found)),
  );

/**
 * Whether texts or documents have CPFs inside: one with its punctuation or its label, or bare ones in most of them.
 * @param beside the values of the table's columns of CPFs, which count wherever they are
 */
export const mentionsCpfs = (sample: readonly string[], beside: readonly string[] = []): boolean => {
  const known = new Set(beside.map(digitsOf));
  const mentioning = sample.filter((text) => !cpfLike.test(text.trim()) && cpfsInside(text).length > 0);
  const isStated = (text: string): boolean =>
    /cpf/i.test(text) || cpfsInside(text).some((cpf) => punctuated.test(cpf) || known.has(cpf));

  const distinct = new Set(mentioning.flatMap(cpfsInside));
  return mentioning.some(isStated) || (distinct.size >= 3 && 2 * mentioning.length > sample.length);
};

const areMostly = (sample: readonly string[], pattern: RegExp): boolean =>
  2 * sample.filter((value) => pattern.test(value.trim())).length > sample.length;

/** Whether a column beside CPFs has people's names, or ways to reach them. Only a phone number can be a number. */
export const kindBesideCpfs = (
  { name, isText }: { readonly name: string; readonly isText: boolean },
  sample: readonly string[] = [],
): 'name' | 'contact' | undefined => {
  if (isText && areMostly(sample, /^[^\s@]+@[^\s@]+\.[^\s@]+$/)) return 'contact';
  if (hasWord(name, thingWords)) return undefined;
  if (hasWord(name, phoneWords)) return 'contact';
  if (!isText) return undefined;

  if (hasWord(name, 'e?mail', addressWords)) return 'contact';
  const isOnlyPerson = wordsOf(name).every((word) => hasWord(word, personWords));
  const hasFullNames = isOnlyPerson && areMostly(sample, /^\p{L}[\p{L}'.-]*( [\p{L}'.-]+)+$/u);
  return hasWord(name, nameWords) || hasFullNames ? 'name' : undefined;
};

const identifierWords =
  'id|uuid|cod|codigo|code|cd|num|numero|number|nr|nro|chave|key|matricula|contrato|contract|conta|account|cartao|card|proposta|pedido|ordem|order|cpf|cnpj|documento|login|e?mail';
const periodWords = 'ano|year|mes|month|dia|day|parcela|installment';

/** Whether a column's name says that it identifies a person or one person's record, as `cod_cliente` does and `cod_produto` does not. */
export const isNamedAsIdentifier = (column: string): boolean => {
  const qualifiers = wordsOf(column).filter((word) => !hasWord(word, identifierWords));
  const isOfThing = qualifiers.some((word) => hasWord(word, thingWords, periodWords));
  return !isOfThing && hasWord(column, identifierWords, nameWords, phoneWords, personWords);
};

/** A mask shows a part of a CPF, an e-mail address or a phone number. Of anything else it would show nothing. */
export const shownAs = (column: string, kind: PersonalKind): 'masked' | 'hidden' =>
  kind === 'cpf' || (kind === 'contact' && !hasWord(column, addressWords)) || hasWord(column, 'e?mail')
    ? 'masked'
    : 'hidden';
