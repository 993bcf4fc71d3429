import { document } from '../../../format.ts';
import type { Sentence } from '../../../parts/paper/sentences.ts';
import type { PaperKind, Suggestions } from '../../../parts/paper/suggestions.ts';
import { addInstrument, withInstrument } from '../editor/company-form.ts';
import { type Row, rowsIn, textIn, withValue } from '../editor/rows.ts';

/** Puts a paper's header into the company form. It never adds a person or a rule. */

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
  form: Row,
  reference: string,
  adds: boolean,
  isMistaken?: (reference: string) => boolean,
): Row => {
  const instruments = newInstruments(form);
  if (instruments.some(({ values }) => values.document === reference)) return form;

  const free = instruments.find(({ values }) => !values.document || isMistaken?.(textIn(values, 'document')));
  if (free) return withInstrument(form, free, withValue(free, 'document', reference));
  return adds ? withDocument(addInstrument(form), reference, false) : form;
};

const instrumentKinds: Partial<Record<PaperKind, string>> = {
  alteracao: 'contrato_social',
  revogacao: 'outro',
};

export const instrumentCiting = (form: Row, reference: string | undefined): Row | undefined =>
  rowsIn(form.values, 'instruments').find(({ values }) => reference && values.document === reference);

/** Fills in the blank fields of the instrument and, for a new company, its name and CNPJ. */
export const withHeader = (form: Row, instrument: Row, found: Suggestions): Row => {
  const isNewCompany = !form.stored;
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

  return withBlanksFilled(withPaper, {
    name: found.company?.value,
    cnpj: found.cnpj && document(found.cnpj.value),
  });
};

/** The longest `text` of a rule. */
const maxQuotation = 8_000;

export const quotationOf = ({ text, clause = '' }: Sentence) => ({
  text: text.slice(0, maxQuotation),
  clause,
});
