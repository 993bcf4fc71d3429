import { plainDocument } from '../../../format.ts';
import type { Sentence } from '../../../parts/paper/sentences.ts';
import type { PaperKind, Suggestions } from '../../../parts/paper/suggestions.ts';
import { addEntry, addInstrument, type Tables, withInstrument, withRow } from '../editor/company-form.ts';
import { type Row, rowsIn, textIn, withValue } from '../editor/rows.ts';
import type { OfferedPerson, Takers } from './offers.tsx';

/** Puts what a paper offers into the company form. It never chooses a role, or who signs with whom. */

/** Sets those of the values whose fields are empty. */
export const withBlanksFilled = (row: Row, values: Readonly<Record<string, string | undefined>>): Row =>
  Object.entries(values).reduce(
    (filled, [name, value]) =>
      value && textIn(filled.values, name).trim() === '' ? withValue(filled, name, value) : filled,
    row,
  );

const newInstruments = (form: Row): Row[] =>
  rowsIn(form.values, 'instruments').filter(({ stored }) => !stored);

/**
 * Cites a document in the first new instrument that has none, or a mistaken one. With `adds`, it gets an instrument of
 * its own otherwise.
 */
export const withDocument = (
  tables: Tables,
  form: Row,
  reference: string,
  adds: boolean,
  isMistaken?: (reference: string) => boolean,
): Row => {
  const instruments = newInstruments(form);
  if (instruments.some(({ values }) => values.document === reference)) return form;

  const free = instruments.find(({ values }) => !values.document || isMistaken?.(textIn(values, 'document')));
  if (free) return withInstrument(form, free, withValue(free, 'document', reference));
  return adds ? withDocument(tables, addInstrument(tables, form), reference, false) : form;
};

const entriesOf = (form: Row, list: string, instrument: Row): Row[] =>
  rowsIn(form.values, list).filter(({ values }) => values.instrument === instrument.values.id);

/** Fills the instrument's first blank entry of a list, or adds one. */
const withEntry = (
  tables: Tables,
  form: Row,
  instrument: Row,
  list: 'people' | 'rules',
  values: Record<string, string | undefined>,
): Row => {
  const isBlank = (row: Row): boolean =>
    !row.stored && (list === 'people' ? ['cpf', 'name'] : ['text']).every((name) => !row.values[name]);
  const blank = entriesOf(form, list, instrument).find(isBlank);
  if (blank) return withRow(form, list, blank.id, withBlanksFilled(blank, values));

  const longer = addEntry(tables, form, list, instrument);
  const added = rowsIn(longer.values, list).at(-1) as Row;
  // A new entry repeats the previous one's role, which the paper has not said of this person.
  const unassigned = list === 'people' ? { ...added, values: { ...added.values, role: '' } } : added;
  return withRow(longer, list, added.id, withBlanksFilled(unassigned, values));
};

const hasPerson = (form: Row, instrument: Row, cpf: string): boolean =>
  entriesOf(form, 'people', instrument).some(({ values }) => plainDocument(textIn(values, 'cpf')) === cpf);

const instrumentKinds: Partial<Record<PaperKind, string>> = {
  alteracao: 'contrato_social',
  revogacao: 'outro',
};

const filled = (
  tables: Tables,
  form: Row,
  instrument: Row,
  found: Suggestions,
  isNewCompany: boolean,
): Row => {
  const kind = found.kind && (instrumentKinds[found.kind.value] ?? found.kind.value);
  const dated = withBlanksFilled(instrument, {
    kind,
    issued: found.issued?.value,
    from: kind === 'procuracao' ? found.from?.value : undefined,
    until: kind === 'procuracao' ? found.until?.value : undefined,
    registry: found.registry?.value,
  });
  const keepsKind = !isNewCompany || !kind || instrument.edited.includes('kind');
  const withPaper = withInstrument(form, instrument, keepsKind ? dated : withValue(dated, 'kind', kind));
  if (!isNewCompany) return withPaper;

  const named = withBlanksFilled(withPaper, { name: found.company?.value, cnpj: found.cnpj?.value });
  // A procuração also names those who grant it, so its people are included one by one.
  const people = kind === 'procuracao' || kind === 'substabelecimento' ? [] : found.people;
  // An estatuto names nobody, so the row that the form starts with is still empty when its ata comes.
  const used = rowsIn(named.values, 'people').filter(
    ({ stored, edited, values }) =>
      people.length === 0 || stored || edited.length > 0 || values.instrument === instrument.values.id,
  );

  return people
    .filter(({ cpf }) => !hasPerson(form, instrument, cpf.value))
    .reduce(
      (next, { cpf, name }) =>
        withEntry(tables, next, instrument, 'people', {
          cpf: cpf.value,
          name: name?.value,
          from: found.from?.value,
          until: found.until?.value,
        }),
      withValue(named, 'people', used),
    );
};

/** The longest `text` of a rule. */
const maxQuotation = 8_000;

export const quotationOf = ({ text, clause }: Sentence) => ({ text: text.slice(0, maxQuotation), clause });

/** Returns what the company form takes from the paper in sight. An instrument must cite that paper. */
export const takersOf = (
  tables: Tables,
  form: Row,
  reference: string | undefined,
  { isNewCompany, onChange }: { isNewCompany: boolean; onChange: (form: Row) => void },
): Takers => {
  const instrument = rowsIn(form.values, 'instruments').find(
    ({ values }) => reference && values.document === reference,
  );
  if (!instrument) return {};

  const include = (person: OfferedPerson) => () =>
    onChange(withEntry(tables, form, instrument, 'people', person));
  return {
    fill: (found) => onChange(filled(tables, form, instrument, found, isNewCompany)),
    actionsOf: (person) =>
      hasPerson(form, instrument, person.cpf)
        ? 'No formulário'
        : { 'Incluir no formulário': include(person) },
    quote: (sentence) => onChange(withEntry(tables, form, instrument, 'rules', quotationOf(sentence))),
  };
};
