// Describes how an entry of a mandate changed, field by field.

import { type Names, named, reais } from '../../../../../src/shared/wording/mandates.ts';
import { date, day, time, wholeDocument } from '../../../format.ts';
import { documentName, instrumentOf, who } from './phrases.ts';

type Item = Readonly<Record<string, unknown>>;
type Format = (value: string, names: Names) => string;

const plain: Format = (value) => value;
const acts: Format = (value, names) => (value === '*' ? 'todos os atos' : named(value.split(','), names));

const fields: Readonly<Record<string, readonly [label: string, format: Format]>> = {
  name: ['Nome', plain],
  cpf: ['CPF', wholeDocument],
  role: ['Cargo', plain],
  title: ['Título', plain],
  email: ['E-mail', plain],
  phone: ['Telefone', plain],
  registry: ['Registro', plain],
  clause: ['Cláusula', plain],
  text: ['Texto', (value) => `“${value}”`],
  weight: ['Quotas', plain],
  issued: ['Data do documento', date],
  from: ['Desde', date],
  until: ['Até', date],
  afterTermUntil: ['No máximo até', date],
  afterTerm: ['Depois do mandato', (value) => (value === 'stays' ? 'segue no cargo' : 'um revisor confirma')],
  revokedAt: ['Revogação', (value) => `${day(value)}, às ${time(value)}`],
  upTo: ['Valor máximo', reais],
  above: ['Acima de', reais],
  power: ['Ato', acts],
  exceptPowers: ['Exceto', acts],
  powers: ['Atos outorgados', (value, names) => (value === '' ? 'nenhum' : acts(value, names))],
  grantedBy: ['Quem outorgou', (value, names) => who(value.split(','), names)],
  instrument: ['Instrumento', instrumentOf],
  document: ['Documento', documentName],
};

export type FieldChange = { label: string; before: string; after: string };

/** Returns the fields that differ, or undefined if one of them can only be read within the whole entry. */
export const fieldChanges = (before: Item, after: Item, names: Names): FieldChange[] | undefined => {
  const changed = [...new Set([...Object.keys(before), ...Object.keys(after)])].filter(
    (field) => JSON.stringify(before[field]) !== JSON.stringify(after[field]),
  );

  const changes = changed.flatMap((field) => {
    const [label, format] = fields[field] ?? [];
    if (!label || !format) return [];
    const words = (value: unknown): string =>
      value === undefined ? 'em branco' : format(String(value), names);
    return [{ label, before: words(before[field]), after: words(after[field]) }];
  });
  return changes.length === changed.length ? changes : undefined;
};
