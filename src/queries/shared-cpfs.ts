/** Finds the CPFs in a saved query or dashboard, which its readers may lack the permission to see. */

import type { NamedValue } from '../lake/lake.ts';
import { isCnpj } from '../shared/cpf-cnpj.ts';
import { cpfCandidates } from '../shared/cpf-mentions.ts';
import { isCpf } from '../shared/wording/check-digits.ts';
import type { Definitions, Kind } from './definitions.ts';

/** Words in a parameter's or column's name that suggest a person or a document, as in `id_cliente` or `nr_doc`. */
const personWords =
  /cpf|doc|client|customer|pessoa|person|titular|socio|avalista|fiador|devedor|tomador|pagador|recebedor|favorecido|beneficiario|proponente|requisitante|signatario|participante|procurador|conjuge|correntista|usuario/;

/** Normalises the leading zeros of possible CPFs to give 11 digits: 12.345.678-90 becomes 012.345.678-90. */
const withUsualZeros = (text: string): string =>
  text
    .replace(/(?<!\d)0+(?=\d{11}(?!\d))/g, '')
    .replace(/(?<!\d)\d{1,2}(?=(?:[ ./-]?\d{3}){2}[ ./-]\d{2}(?!\d))/g, (start) => start.padStart(3, '0'));

/**
 * Whether a parameter's default may be a CPF. Numeric parameters are checked only if their name suggests a person,
 * since an amount such as 480000000 can pass the check digits. If the name contains "cpf", a partial CPF counts too.
 */
const hasCpf = ({ name, type, value }: NamedValue): boolean => {
  if (value === null) return false;
  if (name.includes('cpf') && !name.includes('cnpj') && /\d{3}/.test(value)) return true;
  if ((type === 'integer' || type === 'decimal') && !personWords.test(name)) return false;

  // Eight digits are far more often a date, such as 20260131, than a CPF that lost three zeros.
  const text = withUsualZeros(value).replace(/\b\d{8}\b/g, '');
  return cpfCandidates(text).some(isCpf);
};

/**
 * Clears parameter defaults that contain a CPF, because other users may lack the author's permission to see it.
 * `hiddenDefaults` lists the cleared parameters.
 */
export const withoutCpfDefaults = <Definition extends Definitions[Kind]>(
  definition: Definition,
): { definition: Definition; hiddenDefaults?: string[] } => {
  if (!('parameters' in definition)) return { definition };

  const parameters = definition.parameters.map((each) => (hasCpf(each) ? { ...each, value: null } : each));
  const hiddenDefaults = definition.parameters.filter(hasCpf).map(({ name }) => name);
  return { definition: { ...definition, parameters }, hiddenDefaults };
};

const groupedCpf = /(?<!\d)\d{1,3}[ .-]\d{3}[ .-]\d{3}[ ./-]\d{2}(?!\d)/g;
const hyphenatedCpf = /(?<!\d)\d{9}[/-]\d{2}(?!\d)/g;
/** Eleven digits, a CPF that lost up to two zeros, or one that is padded like a CNPJ. */
const plainNumber = /(?<!\d\.?)(?:000\d{11}|\d{9,11})(?![\da-z]|\.\d)/g;
/** The SQL before a number that is compared, as opposed to digits in a text or comment. */
const beforeNumber = /(?:[=<>]\s*|\bin\s*\([\d\s,]*)$/;
const clauseStart = /\b(?:select|from|where|and|or|on|when|then|else|having)\b/;
/** A shorter number that is ordered or calculated with is an amount. */
const amount = /(?:(?<!<)>=?|<=?|[*/+])\s*\d{1,10}\b|\bbetween\s+\d+\s+and\s+\d+/g;

/**
 * Whether one clause of SQL, or a sentence, has a CPF without punctuation. One number in a hundred passes the check
 * digits by chance, so the clause's words and its other numbers decide.
 */
const hasPlainCpf = (clause: string): boolean => {
  const numbers = [...clause.matchAll(plainNumber)].filter(([digits]) => !isCnpj(digits));
  const valid = numbers.filter(([digits]) => isCpf(digits.slice(-11).padStart(11, '0')));
  if (valid.length === 0) {
    return false;
  }
  if (clause.includes('cpf')) {
    return true;
  }

  const isWholeInText = ({ 0: digits, index }: RegExpExecArray): boolean =>
    digits.length >= 11 && !beforeNumber.test(clause.slice(0, index));
  return 2 * valid.length >= numbers.length && (personWords.test(clause) || valid.some(isWholeInText));
};

/** Whether SQL, a name or a description has a CPF. */
export const mentionsCpf = (text: string): boolean => {
  const punctuated = [groupedCpf, hyphenatedCpf].flatMap((pattern) => text.match(pattern) ?? []);
  if (punctuated.some((written) => isCpf(written.replace(/\D/g, '').padStart(11, '0')))) {
    return true;
  }

  return text.toLowerCase().replace(amount, ' ').split(clauseStart).some(hasPlainCpf);
};

/** Whether a definition has a CPF that, unlike a default, cannot be withheld without changing its meaning. */
export const hasWrittenCpf = (definition: Definitions[Kind]): boolean => {
  const sql = 'sql' in definition ? definition.sql : '';
  return [definition.name, definition.about, sql].some((text = '') => mentionsCpf(text));
};
