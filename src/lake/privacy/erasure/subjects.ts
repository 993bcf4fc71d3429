/** Reads a table's declarations to find the columns that identify the person whom each row is about. */

import { type Personal, type PersonalColumn, parsePersonal } from '../../iceberg/governance.ts';
import type { Field } from '../../iceberg/schema/schema.ts';
import { rowHash } from '../../policies/decide.ts';
import type { TablePolicy } from '../../policies/table-policy.ts';

/** The placeholder for an anonymised value in a non-nullable column. */
export const anonymised = 'anonimizado';

export type Path = readonly string[];

/**
 * A column, or a place in a column's JSON documents, that identifies the person whom a row is about, and how to erase
 * that person. Column names are in lower case.
 */
export type Subject = Pick<PersonalColumn, 'retain'> & {
  readonly column: string;
  /** `keep`: the column identifies the person, but their erasure does not change the row. */
  readonly erase: 'delete' | 'anonymise' | 'keep';
  /** For one party of a JSON document: the legal ground for retaining the row despite that party's erasure request. */
  readonly keptOn?: string | undefined;
  /** The columns with data of the person whom this column identifies. */
  readonly own: readonly string[];
  /** The column's path in the source API's responses. */
  readonly field: string;
  /** The paths that are read instead if a record has no value at `field`. */
  readonly fallbacks?: readonly string[] | undefined;
  /** For a column of JSON documents, the path of the CPF or code that identifies the person. */
  readonly member?: Path | undefined;
  /** For one party of a JSON document, such as the payer: the paths of that party's fields. */
  readonly parts?: readonly Path[] | undefined;
  /** If this subject is one party of a JSON document, such as the payer: all parties of that document. */
  readonly allParties?: readonly Party[] | undefined;
  /** If the column has codes instead of CPFs: the column that issues them, such as `core.clientes.cod_cliente`. */
  readonly target?: string | undefined;
  /** Whether the column stores numbers, so that `007` in a raw copy is the code 7. */
  readonly isNumeric?: boolean;
  /** The periods for which other tables keep the rows. Only `withLinkedPeriods` looks them up. */
  readonly linkedPeriods?: readonly LinkedPeriod[];
  /** What may keep an erasure from deciding the person's rows. Only an erasure's walk sets them. */
  readonly doubts?: readonly Doubt[];
};

/** A reason to leave rows to the officer, with the SQL condition for those rows. */
export type Doubt = { readonly why: string; readonly rowsSql: (fields: readonly Field[]) => string };

/** Where a row has a code, such as a contract's number. */
export type CodeColumn = Pick<Subject, 'column' | 'field' | 'fallbacks' | 'member' | 'parts' | 'isNumeric'>;

/** The rows with one of `codes` in the column `from` are kept until a day, or `infinity` if the period has not begun. */
export type LinkedPeriod = {
  readonly from: CodeColumn;
  readonly codes: readonly string[];
  readonly until: string;
};

export type Party = {
  readonly member?: Path | undefined;
  readonly parts?: readonly Path[] | undefined;
  readonly target?: string | undefined;
};

export type Link = Subject & { readonly target: string };

export const isLink = (subject: Subject): subject is Link => subject.target !== undefined;

export type TypedColumn = Pick<Field, 'name' | 'type'>;

export const isNumeric = ({ type }: TypedColumn): boolean =>
  /^(int|long|float|double|decimal)/.test(String(type));

export const findField = <Column extends TypedColumn>(
  fields: readonly Column[],
  wanted: string | undefined,
): Column | undefined => fields.find(({ name }) => name.toLowerCase() === wanted?.toLowerCase());

export const parseTarget = (target: string): { table: string; column: string } => {
  const dot = target.lastIndexOf('.');
  return { table: target.slice(0, dot), column: target.slice(dot + 1) };
};

/** The tables that these declarations link to. */
export const linkedTables = (personal: Personal = {}): string[] =>
  parsePersonal(personal)
    .flatMap(([name, { via, parties = {} }]) =>
      [via, ...Object.values(parties).map((party) => party.via)].flatMap(
        (each) => targetOf(each, name) ?? [],
      ),
    )
    .map((target) => parseTarget(target).table);

/** Resolves `via` to a column. `core.clientes` means that table's column `name`; `core.clientes.id` means `id`. */
const targetOf = (via: string | undefined, name: string): string | undefined => {
  if (via === undefined) return undefined;

  const { table, column } = via.split('.').length === 2 ? { table: via, column: name } : parseTarget(via);
  return `${table}.${column.toLowerCase()}`;
};

/** `origin` and `fallbacks` are the paths from which a pipeline fills the column. */
type Declared = PersonalColumn & TypedColumn & Pick<Subject, 'fallbacks'> & { readonly origin: string };

const partiesOf = ({
  name,
  parties = {},
  retain,
  origin,
  fallbacks,
  field = origin,
  erase: ofColumn,
}: Declared): Subject[] =>
  Object.entries(parties).map(([path, { erase, ground, via, with: along }]) => {
    const member = path.split('.');
    const parent = member.slice(0, -1);
    const hasOwnObject =
      parent.length > 0 &&
      !Object.keys(parties).some((other) => other !== path && other.startsWith(`${parent.join('.')}.`));

    return {
      column: name.toLowerCase(),
      erase: erase ?? 'keep',
      keptOn: erase ? undefined : ground,
      retain,
      own: [name.toLowerCase()],
      field: `${ofColumn ? origin : field}.${path}`,
      fallbacks: fallbacks?.map((each) => `${each}.${path}`),
      member,
      parts: hasOwnObject && !along ? [parent] : [member, ...(along ?? []).map((each) => each.split('.'))],
      target: targetOf(via, member.at(-1) ?? path),
    };
  });

/**
 * Returns the identifying columns that a table declares with `erase`, `via` or `parties`. A column
 * that is only masked does not count.
 */
export const declaredSubjects = (
  { personal, layout }: Pick<TablePolicy, 'personal' | 'layout'>,
  { fields }: { readonly fields: readonly TypedColumn[] },
): Subject[] => {
  const present = fields.flatMap(({ name, type }): Declared[] => {
    const column = name.toLowerCase();
    const declared = personal.get(column);
    const paths = { origin: layout?.fields?.[column] ?? name, fallbacks: layout?.fallbacks?.[column] };
    return declared ? [{ ...declared, name, type, ...paths }] : [];
  });
  const identifying = present.filter(({ erase, via }) => erase ?? via);

  const columns = identifying.flatMap((declared): Subject[] => {
    const { name, erase = 'keep', retain, field, via, parties = {}, with: along } = declared;
    const path = field?.split('.');
    const member = path?.[0] === name && path.length > 1 ? path.slice(1) : path;
    if (member && Object.hasOwn(parties, member.join('.'))) return [];

    // If several columns identify people, as in a row about two people, the other personal columns belong to
    // none of them unless the declaration lists them in `with`.
    const others = along ?? (identifying.length === 1 ? present.map((each) => each.name) : []);
    // Anonymising any person in a silver row also empties the row's hash. Otherwise, a reader could recover the erased
    // values by hashing guesses until one matches.
    const hash = personal.has(rowHash) && !others.includes(rowHash) ? [rowHash] : [];
    const own = [name, ...others, ...hash].map((each) => each.toLowerCase());
    const link = { target: targetOf(via, name), isNumeric: isNumeric(declared) };
    const paths = { field: field ?? declared.origin, fallbacks: declared.fallbacks };
    return [{ column: name.toLowerCase(), erase, retain, ...paths, member, own, ...link }];
  });

  const parties = present
    .map(partiesOf)
    .flatMap((allParties) => allParties.map((party) => ({ ...party, allParties })));
  return [...columns, ...parties];
};

/**
 * Returns the personal columns that anonymising could miss in a table with several people per row, because they are
 * assigned to nobody. For example, `nome_pagador` is unassigned until `cpf_pagador` lists it in its `with` setting.
 */
export const unassignedColumns = (
  { personal }: Pick<TablePolicy, 'personal'>,
  fields: readonly TypedColumn[],
): string[] => {
  const subjects = declaredSubjects({ personal }, { fields });
  const columns = subjects.filter(({ parts }) => !parts);
  if (columns.length < 2 || !columns.some(({ erase }) => erase === 'anonymise')) return [];

  const assigned = subjects.flatMap(({ own }) => own);
  return fields
    .map(({ name }) => name.toLowerCase())
    .filter((name) => personal.has(name) && !assigned.includes(name));
};

/** Describes the result of `unassignedColumns`, and its remedy. */
export const unassignedText = (table: string, columns: readonly string[]): string =>
  `${table} has several people in a row, and does not say whose data is in ${columns.join(', ')}, so anonymising would leave it. Give each person's CPF or code column a "with" that lists their columns, as in --personal COLUMN:with=${columns[0]} (join several with +, or write with=none)`;

/**
 * Picks the columns that identify a row's owner, preferring `erase: delete`, then `keep`, then `anonymise`. For
 * example, a contract belongs to its borrower (`delete`), not to its guarantor (`anonymise`).
 */
export const ownersAmong = (subjects: readonly Subject[]): readonly Subject[] => {
  const byStrength = (['delete', 'keep', 'anonymise'] as const).map((wanted) =>
    subjects.filter(({ erase }) => erase === wanted),
  );
  return byStrength.find(({ length }) => length > 0) ?? [];
};

/** The columns by which different people can delete one row. A CPF beside a customer code is usually one person's. */
export const deletingColumns = (subjects: readonly Subject[]): Subject[] => {
  const deleting = subjects.filter(({ erase }) => erase === 'delete');
  return deleting.filter((one) => deleting.some((other) => other !== one && other.target === one.target));
};
