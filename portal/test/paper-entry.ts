import { expect } from 'vitest';
import type { MandateCompany } from '../../src/client/openapi.ts';
import { checkEntry } from '../../src/mandates/model/check.ts';
import { doubtsOf } from '../../src/mandates/model/doubts/find-doubts.ts';
import { mandateOf } from '../../src/mandates/model/powers.ts';
import { caseFor, caseOf } from '../../src/mandates/model/quorum-case.ts';
import { ownDebt } from '../../src/mandates/model/reading/implied-acts.ts';
import { withBuiltIn } from '../../src/mandates/model/reference-data.ts';
import type { Company } from '../../src/mandates/model/schema.ts';
import { companyWarnings } from '../../src/mandates/model/warnings.ts';
import { decideUnhashed } from '../../src/quorum/quorum.ts';
import { cnpjNumber, cpfNumber } from '../../test/services/builders/document-numbers.ts';
import {
  addEntry,
  addInstrument,
  choicesOf,
  companyFields,
  type EntryList,
  formOf,
  recordOf,
  tables,
  withInstrument,
  withRow,
} from '../src/pages/companies/editor/company-form.ts';
import {
  granted,
  holderFields,
  newGrant,
  newHolder,
  paperFields,
  unanswered,
  usesAllow,
} from '../src/pages/companies/editor/grant-form.ts';
import {
  openQuestions,
  unmentionedActs,
  withGeneralSigners,
  withLegalDefault,
} from '../src/pages/companies/editor/open-questions.ts';
import {
  type Choices,
  edit,
  type Field,
  fieldsFor,
  newRow,
  type Row,
  rowsIn,
} from '../src/pages/companies/editor/rows.ts';

/** Types papers into the portal's forms, and asks the engine who may sign. */

/** What a person types, by field name. A list of rows is an array of objects. */
export type Typed = { [field: string]: string | string[] | Typed[] };

const { powers } = withBuiltIn({ powers: [], platforms: [], signatureMethods: [] });
const offered = {
  powers: powers.map(({ key, name }) => ({ value: key, name })),
  channels: [],
  documents: [],
};

const typeInto = (fields: readonly Field[], row: Row, typed: Typed, choices: Choices): Row =>
  Object.entries(typed).reduce((before, [name, value]) => {
    const { shown, closed } = fieldsFor(fields, before);
    const field = [...shown, ...closed].find((one) => one.name === name);
    if (!field) throw new Error(`the form does not offer "${name}"`);

    const inner = field.rows?.fields;
    const given = inner
      ? (value as Typed[]).map((one, index) => typeInto(inner, newRow(inner, index + 1), one, choices))
      : (value as string | string[]);
    return edit(before, field, given, choices);
  }, row);

export const person = (name: string, more: Typed = {}): Typed => ({
  name,
  cpf: cpfNumber(name.charCodeAt(0)),
  ...more,
});

const submitted = (form: Row) => {
  const record = recordOf(form);
  const violations = openQuestions(record, form, offered);
  return { record, open: violations.map(({ pointer }) => pointer.split('/').at(-1)) };
};

export type ByLaws = { kind?: string; people: Typed[]; rules: Typed[]; answer?: 'silent' | 'allowed' };

/** Fills in *Nova empresa*. Returns the record, and the last path segment of each question that is still open. */
export const enterByLaws = ({ kind = 'contrato_social', people, rules, answer }: ByLaws) => {
  const blank = newRow(companyFields, 1, { cnpj: cnpjNumber(1), name: 'Empresa' });
  let form = addInstrument(blank, kind);
  const instrument = rowsIn(form.values, 'instruments')[0] as Row;
  const choices = () => choicesOf(recordOf(form), offered);

  for (const [list, entries] of Object.entries({ people, rules }) as [EntryList, Typed[]][])
    for (const typed of entries) {
      form = addEntry(form, list, instrument);
      const row = rowsIn(form.values, list).at(-1) as Row;
      form = withRow(form, list, row.id, typeInto(tables[list].fields, row, typed, choices()));
    }

  for (const question of unmentionedActs(recordOf(form), form, offered)) {
    if (answer === 'silent') form = withLegalDefault(form, question);
    if (answer === 'allowed') form = withGeneralSigners(form, question);
  }
  return submitted(form);
};

/** Enters R's procuração in the company's editor, or edits the one on record. Returns what `enterByLaws` does. */
export const editGrant = (stored: MandateCompany, typed: Typed) => {
  const isNew = !stored.instruments?.some(({ kind }) => kind === 'procuracao');
  let form = isNew ? addInstrument(formOf(stored), 'procuracao') : formOf(stored);
  const instrument = rowsIn(form.values, 'instruments').at(-1) as Row;
  const choices = choicesOf(stored, offered);

  if (isNew) {
    form = addEntry(form, 'people', instrument);
    const row = rowsIn(form.values, 'people').at(-1) as Row;
    form = withRow(form, 'people', row.id, typeInto(tables.people.fields, row, person('R'), choices));
  }

  const fields = tables.instruments.fields;
  return submitted(withInstrument(form, instrument, typeInto(fields, instrument, typed, choices)));
};

/** Fills in *Nova procuração* for the holders with these one-letter names. */
export const enterGrant = (record: MandateCompany, holders: string, typed: Typed): MandateCompany => {
  const choices = choicesOf(record, offered);
  const dated = {
    issued: '2026-01-10',
    until: '2027-01-10',
    grantedBy:
      record.people?.filter(({ role }) => role !== 'procurador').flatMap(({ cpf }) => cpf ?? []) ?? [],
    ...(!typed.upTo && { isUnlimited: 'on' }),
    ...typed,
  };
  const form = {
    paper: typeInto(paperFields({ onlyLimits: usesAllow(record) }), newGrant(record).paper, dated, choices),
    holders: [...holders].map((name, id) => typeInto(holderFields, newHolder(id), person(name), choices)),
  };

  expect(unanswered(record, form)).toEqual([]);
  return granted(record, form);
};

const now = '2026-06-15T15:00:00.000Z';

/**
 * Returns who may sign each act, such as `A B+C`; `review` if a reviewer decides, and `-` for nobody.
 * @param isOwnDebt a reviewer's answer to whether a mortgage secures the company's own debt
 */
export const signersOf = (
  record: MandateCompany,
  acts: readonly string[],
  reais: number,
  isOwnDebt: boolean | null = null,
): string[] => {
  const { entry, issues } = checkEntry('companies', JSON.parse(JSON.stringify(record)));
  expect(issues).toEqual([]);
  const content = entry?.content as Company;
  expect(companyWarnings(content, new Date(now))).toEqual([]);
  expect(doubtsOf({ content, version: 1 })).toEqual([]);

  const nameOf = (id: string): string => content.people?.find(({ cpf }) => cpf === id)?.name ?? id;
  const open = caseOf(mandateOf({ content, version: 1 }), now, nameOf);
  const facts = open.facts?.map((fact) => (fact.id === ownDebt.id ? { ...fact, holds: isOwnDebt } : fact));
  return acts.map((power) => {
    const input = caseFor({ ...open, facts }, { power, amountCents: reais * 100, channel: 'any' });
    const { verdict, coalitions } = decideUnhashed(input);
    const quorum = coalitions.minimal.map((set) => set.join('+')).join(' ');
    return { quorum, undetermined: 'review', no_quorum: '-' }[verdict];
  });
};
