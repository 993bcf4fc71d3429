import type { MandateCompany, MandateDocument } from '../../../../../src/client/openapi.ts';
import { instrumentName } from '../../../../../src/shared/wording/mandates.ts';
import { longForm } from '../../../../../src/shared/wording/rules.ts';
import type { Violation } from '../../../api/problem.ts';
import { document, plainDocument } from '../../../format.ts';
import type { Option } from '../../../parts/field.tsx';
import { nextId } from '../../../parts/next-id.ts';
import { approvalFields, fact, instrumentFields, isGrant, personFields, rare } from './entry-fields.ts';
import {
  type Choices,
  type Field,
  type Item,
  itemOf,
  newRow,
  openRow,
  type Row,
  rowsIn,
  textIn,
  textsIn,
  type Values,
  withValue,
} from './rows.ts';
import { ruleFields } from './rule-fields.ts';

/** Converts a company's mandate record to and from the editor's form state. */

/** JSON pointer of the company in the request body. */
export const recordPointer = '/records/companies/0';

export const entryLists = ['people', 'rules', 'approvals'] as const;
export type EntryList = (typeof entryLists)[number];

/** The fields of the company itself. A stored company's CNPJ is in the page's heading instead. */
export const ownFields: readonly Field[] = [
  { name: 'name', label: 'Razão social', control: 'text', required: true, isWide: true },
  {
    name: 'cnpj',
    label: 'CNPJ',
    control: 'text',
    required: true,
    read: ({ cnpj }) => document(String(cnpj)),
    write: (typed) => ({ cnpj: plainDocument(String(typed)) }),
  },
  rare({
    name: 'active',
    label: 'Cadastro encerrado: ninguém assina',
    control: 'flag',
    sets: false,
    whenEmptied: true,
  }),
  rare({
    name: 'facts',
    label: 'Redação de uma condição',
    control: 'list',
    rows: {
      one: 'Redação',
      fields: [fact, { name: 'text', label: 'Como aparece nas ordens', control: 'text', required: true }],
    },
    read: ({ facts = {} }) => Object.entries(facts as Item).map(([id, text]) => ({ fact: id, text })),
    write: (rows) => ({
      facts: Object.fromEntries((rows as Item[]).map(({ fact: id = '', text = '' }) => [id, text])),
    }),
  }),
  rare({
    name: 'documents',
    label: 'Arquivo avulso',
    control: 'list',
    rows: {
      one: 'Documento',
      fields: [{ name: 'document', label: 'Arquivo', control: 'document', required: true }],
    },
    read: ({ documents }) => (documents as string[] | undefined)?.map((file) => ({ document: file })),
    write: (rows) => ({ documents: (rows as Item[]).map((row) => row.document ?? '') }),
  }),
];

export type List = EntryList | 'instruments';

type Tables = Readonly<Record<List, NonNullable<Field['rows']>>>;

export const tables: Tables = {
  instruments: { one: 'Documento', fields: instrumentFields },
  people: { one: 'Pessoa', fields: personFields },
  rules: { one: 'Cláusula', fields: ruleFields },
  approvals: { one: 'Aprovação', fields: approvalFields },
};

export const companyFields: readonly Field[] = [
  ...ownFields,
  { name: 'confirmedReadings', label: 'Leituras conferidas', control: 'several' },
  ...Object.entries(tables).map(([name, rows]): Field => ({ name, label: rows.one, control: 'list', rows })),
];

export const formOf = (record: MandateCompany): Row => openRow(companyFields, record);

export const recordOf = (form: Row): MandateCompany =>
  ({ cnpj: '', ...itemOf(companyFields, form) }) as MandateCompany;

/**
 * Returns a random unused instrument id. A sequential number could reuse the id of a removed instrument, and
 * the mandate as of a past date would then use the new instrument's dates.
 */
export const freeInstrumentId = (taken: readonly string[]): string => {
  const id = `instrumento-${100_000 + Math.floor(Math.random() * 900_000)}`;
  return taken.includes(id) ? freeInstrumentId(taken) : id;
};

export const addInstrument = (form: Row, kind = ''): Row => {
  const rows = rowsIn(form.values, 'instruments');
  const id = freeInstrumentId(rows.map(({ values }) => textIn(values, 'id')));
  const [source, another] = rows.filter(({ values }) => values.kind === 'procuracao');
  const delegatedFrom = kind === 'substabelecimento' && source && !another ? textIn(source.values, 'id') : '';
  const row = newRow(tables.instruments.fields, nextId(rows), { id, kind, delegatedFrom });
  return withValue(form, 'instruments', [...rows, row]);
};

/**
 * Returns the defaults for a new representative: the previous representative's term, and the
 * delegator if the instrument is a sub-delegation.
 */
const usualPerson = (people: readonly Row[], cited: Values): Values => {
  const { id, delegatedFrom } = cited;
  const within = (instrument: unknown) => people.filter(({ values }) => values.instrument === instrument);
  const [delegator, another] = delegatedFrom ? within(delegatedFrom) : [];
  const previous = within(id ?? '').at(-1);
  // Do not copy the term of office from a representative who is already stored: someone who joins later has a
  // different term.
  const typed = previous && !previous.stored ? previous.values : {};
  const term = ['from', 'until', 'afterTerm', 'afterTermUntil'].map((name) => [name, textIn(typed, name)]);
  return {
    ...Object.fromEntries(term),
    role: isGrant(cited) ? 'procurador' : '',
    'delegatedBy/cpf': delegator && !another ? plainDocument(textIn(delegator.values, 'cpf')) : '',
  };
};

/** Adds a representative, rule or approval to the form, under `instrument` if one is given. */
export const addEntry = (form: Row, list: EntryList, instrument?: Row, given: Values = {}): Row => {
  const rows = rowsIn(form.values, list);
  const cited = instrument?.values ?? {};
  const row = newRow(tables[list].fields, nextId(rows), {
    instrument: textIn(cited, 'id'),
    ...(list === 'people' && usualPerson(rows, cited)),
    ...(list === 'rules' && isGrant(cited) && { binds: 'holders' }),
    ...given,
  });
  const opened = cited.kind === 'substabelecimento' ? ['delegatedBy/cpf'] : [];
  return withValue(form, list, [...rows, { ...row, opened }]);
};

/** A new company starts with its articles of association, and with nobody who signs. */
export const newForm = (cnpj = ''): Row =>
  addInstrument(
    newRow(companyFields, 1, { cnpj: cnpj.length === 14 ? document(cnpj) : cnpj }),
    'contrato_social',
  );

export const instrumentOf = (form: Row, entry: Row): Row | undefined =>
  rowsIn(form.values, 'instruments').find(({ values }) => values.id === entry.values.instrument);

const mapRows = (form: Row, list: string, change: (row: Row) => Row | Row[]): Row =>
  withValue(form, list, rowsIn(form.values, list).flatMap(change));

/** Replaces a row of a list, or removes the row if `row` is omitted. */
export const withRow = (form: Row, list: string, id: number, row?: Row): Row =>
  mapRows(form, list, (other) => (other.id === id ? (row ?? []) : other));

/** Replaces a person's row. A name belongs to its CPF or CNPJ, so correcting it corrects the person's other rows too. */
export const withPerson = (form: Row, before: Row, after: Row): Row => {
  const documentIn = ({ values }: Row): string => plainDocument(textIn(values, 'cpf'));
  const name = textIn(after.values, 'name');
  const isRenamed =
    documentIn(after) === (before.stored?.cpf ?? before.stored?.cnpj) && name !== before.values.name;

  return mapRows(form, 'people', (row) => {
    if (row.id === before.id) {
      return after;
    }
    return isRenamed && documentIn(row) === documentIn(after) ? withValue(row, 'name', name) : row;
  });
};

/**
 * Replaces a legal instrument in the form, or removes it with the entries that cite it if `after` is omitted.
 * If its id changes, references are updated. A change to an empty or duplicate id is ignored, because it
 * would move entries to another instrument.
 */
export const withInstrument = (form: Row, before: Row, after?: Row): Row => {
  const [old, id] = [textIn(before.values, 'id'), after && textIn(after.values, 'id')];
  const next = withRow(form, 'instruments', before.id, after);
  if (id === old) return next;
  if (id === '' || rowsIn(form.values, 'instruments').some(({ values }) => values.id === id)) return form;
  const moved = (name: string) => (row: Row) => {
    if (row.values[name] !== old) return row;
    if (id !== undefined) return withValue(row, name, id);
    // An instrument delegated from the removed one keeps its dangling reference, so that the API rejects it
    // instead of treating it as independent.
    return name === 'instrument' ? [] : row;
  };
  const replacing = (row: Row): Row => {
    const replaced = textsIn(row.values, 'replaces');
    const position = replaced.indexOf(old);
    return id === undefined || position < 0 ? row : withValue(row, 'replaces', replaced.with(position, id));
  };

  return entryLists.reduce(
    (changed, list) => mapRows(changed, list, moved('instrument')),
    mapRows(mapRows(next, 'instruments', moved('delegatedFrom')), 'instruments', replacing),
  );
};

const usualApprovals = [
  'autorização de todos os sócios',
  'autorização de sócios com a maioria do capital',
  'autorização de sócios com três quartos do capital',
  'autorização do conselho de administração',
  'autorização da assembleia geral',
];

const usualRoles = [
  'administrador',
  'diretor',
  'presidente',
  'vice-presidente',
  'procurador',
  'sócio',
  'sócio-administrador',
  'titular',
  'tesoureiro',
  'conselheiro',
  'síndico',
  'inventariante',
  'administrador judicial',
];

/**
 * The form's options that do not come from the record: the installation's powers and channels, and
 * the company's files.
 */
export type Offered = {
  readonly powers: readonly Option[];
  readonly channels: readonly Option[];
  readonly documents: readonly Pick<MandateDocument, 'sha256' | 'name'>[];
};

/** Removes empty and duplicate options. The first option with each value is kept. */
const distinct = (options: readonly Option[]): Option[] =>
  [...Map.groupBy(options, ({ value }) => value)].flatMap(([value, [first]]) =>
    value && first ? [first] : [],
  );

const named = (values: readonly string[]): Option[] =>
  distinct(values.map((value) => ({ value, name: value })));

export const choicesOf = (record: MandateCompany, offered: Offered): Choices => {
  const { people = [], rules = [], approvals = [], instruments = [], facts = {} } = record;
  const alternatives = rules.flatMap(({ allow, require, signers }) =>
    (allow ?? require ?? signers ?? []).map(longForm),
  );
  const held = people.map(({ role }) => role);
  const titles = people.flatMap(({ title }) => title ?? []);
  const members = distinct(
    people.map(({ cpf, cnpj, name }) => ({ value: cpf ?? cnpj ?? '', name: name ?? '' })),
  );
  const limits = people.flatMap((person) => person.limits ?? []);
  return {
    roles: named([
      ...held,
      ...titles,
      ...alternatives.flatMap(({ roles = {} }) => Object.keys(roles)),
      ...usualRoles,
    ]),
    people: members,
    individuals: members.filter(({ value }) => value.length !== 14),
    holdings: members.filter(({ value }) => value.length === 14),
    powers: offered.powers,
    channels: offered.channels,
    products: named([...rules, ...limits].flatMap(({ products = [] }) => products)),
    facts: distinct([
      ...Object.entries(facts).map(([value, name]) => ({ value, name: name || value })),
      ...named([
        ...rules.flatMap(({ needs = [], unless = [] }) => [...needs, ...unless]),
        ...alternatives.flatMap(({ needs = [] }) => needs),
        ...approvals.map((approval) => approval.fact),
        ...usualApprovals,
      ]),
    ]),
    instruments: instruments.map((one, index) => ({
      value: one.id,
      name: `${index + 1}. ${instrumentName(one)}`,
    })),
    rules: named(rules.flatMap(({ id }) => id ?? [])),
    documents: distinct(offered.documents.map(({ sha256, name }) => ({ value: `sha256:${sha256}`, name }))),
  };
};

/**
 * Maps a validation error's JSON pointer to the form field that shows the value, since the record and the
 * form differ in shape.
 */
const shownPointer = (pointer: string): string =>
  pointer
    .replace(/(\/people\/\d+)\/cnpj$/, '$1/cpf')
    .replace(/\/delegatedBy$/, '/delegatedBy/cpf')
    .replace(/\/(allow|require|signers)(\/\d+)\b.*/, '/signers$2')
    .replace(/\/facts\/.*/, '/facts')
    .replace(
      /\/(power|powers|exceptPowers|suspended|channels|products|needs|unless|grantedBy|replaces|replacesRules)\/\d+$/,
      '/$1',
    );

export const shownViolations = (violations: readonly Violation[] = []): Violation[] =>
  violations.map((one) => ({ ...one, pointer: shownPointer(one.pointer) }));
