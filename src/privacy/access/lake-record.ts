import type { PersonalColumn } from '../../lake/lake.ts';
import { cpfsIn } from '../../shared/cpf-mentions.ts';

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
  object_key: ['source', 'position', 'topic', 'kafka_partition', 'kafka_offset'],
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

/**
 * A person's row in the lake, as they may see it. An erasure takes all personal columns to be theirs by default. Here
 * that would disclose a guarantor or a spouse, so a doubtful column is shown only if `with` lists it.
 */
export const recordText = (
  record: Readonly<Record<string, unknown>>,
  personal: Readonly<Record<string, PersonalColumn>>,
  cpf: string,
): string => {
  const technical = Object.entries(provenanceColumns).flatMap(([mark, others]) =>
    mark in record ? [mark, ...others] : [],
  );
  const cells = Object.entries(record).flatMap(([column, value]) =>
    value === null || technical.includes(column)
      ? []
      : [{ column, value: String(value), citesOther: cpfsIn(String(value)).some((found) => found !== cpf) }],
  );
  const isShared = cells.some(({ citesOther }) => citesOther);

  const declaredOwn = Object.entries(personal)
    .flatMap(([column, { erase, with: along = [] }]) => (erase ? [column, ...along] : []))
    .map((column) => column.toLowerCase());
  const isDoubtful = (column: string): boolean =>
    !declaredOwn.includes(column.toLowerCase()) &&
    ((isShared && Object.hasOwn(personal, column.toLowerCase())) || isAboutOtherPerson(column));

  return cells
    .map(({ column, value, citesOther }) => {
      if (citesOther) return `${column}: (omitido: cita outra pessoa)`;
      return `${column}: ${isDoubtful(column) ? '(omitido: pode ser de outra pessoa)' : oneLine(value)}`;
    })
    .join('; ');
};
