import type { PersonalColumn } from '../lake/lake.ts';
import { isRecord, parseExact, valueText } from '../platform/columns/json.ts';
import { cpfsIn } from '../shared/cpf-mentions.ts';

/** The words by which a column's name says that it is about a second person. */
const otherPerson = new RegExp(
  `^(${[
    'aval|avalista|fiador|garantidor|coobrigad[oa]|codevedor|cotitular|procurador|representante|responsavel|testemunha',
    'conjuge|espos[oa]|companheir[oa]|mae|filiacao|filh[oa]|dependente|herdeir[oa]|soci[oa]|beneficiari[oa]|favorecid[oa]',
    'contraparte|gerente|atendente|operador|vendedor|analista',
    'guarantor|cosigner|attorney|witness|spouse|mother|father|dependent|beneficiary|payee|counterparty|manager',
  ].join('|')})(a|e?s)?$|^pai$`,
);

/** The columns in which pipelines and consolidations record a row's origin, by the column that marks each set. */
const provenanceColumns = {
  hash_linha: ['captura_id', 'posicao'],
  object_key: ['source', 'position', 'topic', 'kafka_partition', 'kafka_offset', 'ingested_at'],
  run_id: [],
};

const wordsOf = (column: string): string[] =>
  column
    .normalize('NFD')
    .replace(/\p{M}/gu, '')
    .replace(/([a-z])([A-Z])/g, '$1 $2')
    .toLowerCase()
    .split(/[^a-z]+/);

export const isAboutOtherPerson = (column: string): boolean =>
  wordsOf(column).some((word) => otherPerson.test(word));

const oneLine = (text: string): string =>
  text
    .trim()
    .split(/[\r\n]+/)
    .join(', ')
    .replaceAll('\t', ' ');

/** Formats `4329.640000` as `4.329,64`, without rounding. Integers are unchanged, since they may be identifiers. */
const decimalText = (text: string): string => {
  const [whole = '', fraction] = text.split('.');
  if (fraction === undefined) return text;

  return `${whole.replace(/\B(?=(\d{3})+$)/g, '.')},${fraction.replace(/0+$/, '').padEnd(2, '0')}`;
};

/** Lists a document's values by their paths, such as `cliente.nome`. */
const leavesOf = (value: unknown, path: readonly string[]): [string, unknown][] =>
  isRecord(value)
    ? Object.entries(value).flatMap(([name, member]) => leavesOf(member, [...path, name]))
    : [[path.join('.'), valueText(value).text]];

/** Formats a JSON object as `path: value` pairs, such as `cliente.nome: Ana`. Other text is returned unchanged. */
const documentText = (text: string): string => {
  if (!text.startsWith('{')) return text;

  try {
    return leavesOf(parseExact(text), [])
      .flatMap(([path, value]) => (value === null ? [] : [`${path}: ${value}`]))
      .join(', ');
  } catch {
    return text;
  }
};

/** Whether a value can be a CPF only if it has lost its leading zeros. */
const isShortNumber = (value: string): boolean => /^\d{1,10}$/.test(value);

/**
 * Whether a declaration says that a number is no CPF. The value cannot say so: 1 in 100 customer or account numbers
 * has valid check digits by chance.
 */
const isDeclaredNumber = (
  personal: Readonly<Record<string, PersonalColumn>>,
  column: string,
  value: string,
): boolean => {
  const name = column.toLowerCase();
  if (personal[name]?.via !== undefined) return /^\d+$/.test(value);

  const owners = Object.values(personal).filter((each) =>
    each.with?.some((own) => own.toLowerCase() === name),
  );
  return owners.length === 1 && isShortNumber(value) && !isAboutOtherPerson(column);
};

/**
 * A person's row in the lake, as they may see it. An erasure takes all personal columns to be theirs by default. Here
 * that would disclose a guarantor or a spouse, so a doubtful column is shown only if `with` lists it.
 */
export const recordText = (
  record: Readonly<Record<string, unknown>>,
  personal: Readonly<Record<string, PersonalColumn>>,
  cpf: string,
  decimalColumns: readonly string[] = [],
): string => {
  const technical = Object.entries(provenanceColumns).flatMap(([mark, others]) =>
    mark in record ? [mark, ...others] : [],
  );
  const cells = Object.entries(record).flatMap(([column, value]) =>
    value === null || technical.includes(column)
      ? []
      : [
          {
            column,
            value: decimalColumns.includes(column) ? decimalText(String(value)) : String(value),
            citesOther:
              !isDeclaredNumber(personal, column, String(value)) &&
              cpfsIn(String(value)).some((found) => found !== cpf),
          },
        ],
  );
  const isShared = cells.some(({ citesOther }) => citesOther);

  const declaredOwn = Object.entries(personal)
    .flatMap(([column, { erase, via, parties, with: along = [] }]) =>
      erase || via || parties ? [column, ...along] : [],
    )
    .map((column) => column.toLowerCase());
  const isDoubtful = (column: string): boolean =>
    !declaredOwn.includes(column.toLowerCase()) &&
    ((isShared && Object.hasOwn(personal, column.toLowerCase())) || isAboutOtherPerson(column));

  return cells
    .map(({ column, value, citesOther }) => {
      if (citesOther && isShortNumber(value)) return `${column}: (omitido: pode ser o CPF de outra pessoa)`;
      if (citesOther) return `${column}: (omitido: cita outra pessoa)`;
      return `${column}: ${isDoubtful(column) ? '(omitido: pode ser de outra pessoa)' : oneLine(documentText(value))}`;
    })
    .join('; ');
};
