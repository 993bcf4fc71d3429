import { answerCells, type Omission, omissionsIn, type PersonalColumn } from '../lake/lake.ts';
import { isRecord, parseExact, valueText } from '../platform/columns/json.ts';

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

const omissionWords: Record<Omission, string> = {
  possible_cpf: '(omitido: pode ser o CPF de outra pessoa)',
  other_cpf: '(omitido: cita outra pessoa)',
  doubtful: '(omitido: pode ser de outra pessoa)',
};

/** A person's row in the lake, as they may see it. */
export const recordText = (
  record: Readonly<Record<string, unknown>>,
  personal: Readonly<Record<string, PersonalColumn>>,
  cpf: string,
  decimalColumns: readonly string[] = [],
): string => {
  const omissions = omissionsIn(record, personal, cpf);
  const textOf = (column: string, value: string): string =>
    decimalColumns.includes(column) ? decimalText(value) : oneLine(documentText(value));

  return answerCells(record)
    .filter(([, value]) => value !== null)
    .map(([column, value]) => {
      const omission = omissions.get(column);
      return `${column}: ${omission ? omissionWords[omission] : textOf(column, String(value))}`;
    })
    .join('; ');
};
