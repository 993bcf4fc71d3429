import { nameIn } from '../../../../src/shared/wording/mandates.ts';
import { amount, centsOf, date, plainDocument } from '../../format.ts';
import { type FieldSpec, type RecordKind, specsOf } from './kinds.ts';

/** The value shown in one form field. An empty string means that the record omits the field. */
export type Value = string | readonly string[];
export type Values = Readonly<Record<string, Value>>;
export type StoredRecord = Readonly<Record<string, unknown>>;

/** Formats a CPF without masking it, because editors and approvers need every digit. */
export const fullCpf = (cpf: string): string => cpf.replace(/^(\d{3})(\d{3})(\d{3})(\d{2})$/, '$1.$2.$3-$4');

const shown = ({ type }: FieldSpec, stored: unknown): Value => {
  if (stored === undefined) return '';
  if (type === 'words') return [stored].flat().join(', ');
  if (Array.isArray(stored)) return type === 'cpfs' ? stored.map(fullCpf) : stored;
  if (type === 'amount') return amount(Number(String(stored).replace('.', '')));
  return type === 'cpf' ? fullCpf(String(stored)) : String(stored);
};

/** Converts a record to form values. Only the fields defined for its kind are included. */
export const valuesOf = (kind: RecordKind, record: StoredRecord): Values =>
  Object.fromEntries(specsOf(kind).map((spec) => [spec.name, shown(spec, record[spec.name])]));

const reais = (text: string): string => {
  const cents = centsOf(text);
  // Send unparseable text as "invalid". The API would accept "1.50", which in Brazil is more likely a typo
  // than one and a half.
  return cents === null
    ? 'invalid'
    : String(cents)
        .padStart(3, '0')
        .replace(/\d{2}$/, '.$&');
};

/**
 * Converts a form value for the API. Unparseable text is sent in a form that the API rejects, so that it
 * never silently becomes the default.
 */
const saved = ({ type, required }: FieldSpec, value: Value): unknown => {
  if (typeof value !== 'string') return type === 'cpfs' ? value.map(plainDocument) : value;
  const text = value.trim();
  if (text === '') return required && type === 'cpf' ? '' : undefined;
  if (type === 'words') return text.split(/[\s,]+/).filter(Boolean);
  if (type === 'flag') return text === 'true';
  if (type === 'amount') return reais(text);
  if (type === 'integer')
    return /^(\d+|\d{1,3}(\.\d{3})+)$/.test(text) ? Number(text.replaceAll('.', '')) : text;
  return type === 'cpf' ? plainDocument(text) : text;
};

/** Converts form values to a record. */
export const recordOf = (kind: RecordKind, values: Values): StoredRecord =>
  Object.fromEntries(
    specsOf(kind)
      .map((spec) => [spec.name, saved(spec, values[spec.name] ?? '')])
      .filter(([, value]) => value !== undefined),
  );

/** Formats a stored value for display. `names` maps catalog keys to their labels. */
export const valueWords = (
  spec: FieldSpec,
  stored: unknown,
  names: Readonly<Record<string, string>>,
): string => {
  if (typeof stored === 'boolean') return stored ? 'sim' : 'não';
  if (spec.type === 'day') return date(String(stored));
  if (spec.type === 'amount') return `R$\u00a0${shown(spec, stored)}`;

  const { options = {} } = spec;
  const nameOf = (key: string): string => {
    if (options === 'platforms' || options === 'signatureMethods') {
      return nameIn(options, key, names);
    }

    const known = options === 'powers' ? names : options;
    return Object.hasOwn(known, key) ? String(known[key]) : key;
  };
  return [shown(spec, stored)].flat().map(nameOf).join(', ') || 'nenhum';
};
