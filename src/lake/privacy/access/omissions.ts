/** Decides which values of a person's own row may be somebody else's, and so stay out of their access answer. */

import { cpfsIn } from '../../../shared/cpf-mentions.ts';
import type { PersonalColumn } from '../../iceberg/governance.ts';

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

/** The cells of a row, without those that record its origin. */
export const answerCells = (record: Readonly<Record<string, unknown>>): [string, unknown][] => {
  const technical = Object.entries(provenanceColumns).flatMap(([mark, others]) =>
    mark in record ? [mark, ...others] : [],
  );
  return Object.entries(record).filter(([column]) => !technical.includes(column));
};

/**
 * - `other_cpf`: the value has somebody else's CPF.
 * - `possible_cpf`: it would be one with leading zeros.
 * - `doubtful`: its column may be about somebody else.
 */
export type Omission = 'other_cpf' | 'possible_cpf' | 'doubtful';

/**
 * Returns the columns to omit from a row. An erasure takes all personal columns to be the person's by default. Here
 * that would disclose a guarantor or a spouse, so a doubtful column is shown only if `with` lists it.
 */
export const omissionsIn = (
  record: Readonly<Record<string, unknown>>,
  personal: Readonly<Record<string, PersonalColumn>>,
  cpf: string,
): Map<string, Omission> => {
  const cells = answerCells(record).map(([column, value]) => ({ column, text: String(value ?? '') }));
  const citingOthers = cells.filter(
    ({ column, text }) =>
      !isDeclaredNumber(personal, column, text) && cpfsIn(text).some((found) => found !== cpf),
  );

  const declaredOwn = Object.entries(personal)
    .flatMap(([column, { erase, via, parties, with: along = [] }]) =>
      erase || via || parties ? [column, ...along] : [],
    )
    .map((column) => column.toLowerCase());
  const isDoubtful = (column: string): boolean =>
    !declaredOwn.includes(column.toLowerCase()) &&
    ((citingOthers.length > 0 && Object.hasOwn(personal, column.toLowerCase())) ||
      isAboutOtherPerson(column));

  return new Map<string, Omission>([
    ...cells.filter(({ column }) => isDoubtful(column)).map(({ column }) => [column, 'doubtful'] as const),
    ...citingOthers.map(
      ({ column, text }) => [column, isShortNumber(text) ? 'possible_cpf' : 'other_cpf'] as const,
    ),
  ]);
};
