import type { CompanyMandate, MandateChange, MandatePreview } from '../../../../src/client/openapi.ts';
import type { Paper } from '../../parts/paper/use-paper.ts';
import { copiedValuesOf } from './editor/in-paper.ts';

/** Which papers a change rests on, and which of its values they lack. `stored` is the company as it is on record. */

type Change = Pick<MandateChange, 'document' | 'records' | 'isCorrection'>;
type Difference = MandatePreview['differences'][number];
type Cited = { cnpj: string; reference: string; name: string };

const companiesOf = ({ records }: Change): MandatePreview[] =>
  records.filter(({ kind }) => kind === 'companies');

/** Returns the file from which an entry on record was typed. The company's own fields come from its latest by-laws. */
const storedFileOf = (
  { section, before, after }: Difference,
  stored: CompanyMandate | undefined,
): unknown => {
  const entry = after ?? before;
  const instrument = stored?.record.instruments?.findLast(({ id, kind }) =>
    section === null ? kind === 'contrato_social' || kind === 'estatuto' : id === entry?.instrument,
  );
  return entry?.document ?? instrument?.document;
};

/** Returns the document that supports a change, then those that its new, edited and corrected entries cite. */
export const citedBy = (change: Change, stored: CompanyMandate | undefined): Cited[] => {
  const { document } = change;
  const supporting = document ? [{ ...document, reference: `sha256:${document.sha256}` }] : [];
  const ofEntries = companiesOf(change).flatMap(({ key: cnpj, differences, names }) =>
    differences
      .flatMap((difference) => [
        difference.after?.document,
        difference.after?.documents,
        change.isCorrection && stored?.record.cnpj === cnpj && storedFileOf(difference, stored),
      ])
      .flat()
      .filter((reference) => typeof reference === 'string')
      .map((reference) => {
        const file = stored?.documents.find(({ sha256 }) => `sha256:${sha256}` === reference);
        return { cnpj, reference, name: names[reference] ?? file?.name ?? 'Arquivo anexado' };
      }),
  );

  return [...supporting, ...ofEntries].filter(
    ({ reference }, index, all) => all.findIndex((one) => one.reference === reference) === index,
  );
};

/** Returns the new and edited entries of a change, without those that come from another file. */
export const entriesFor = (
  change: Change,
  reference: string,
  stored: CompanyMandate | undefined,
): Difference[] => {
  const isSupporting = reference === `sha256:${change.document?.sha256}`;

  return companiesOf(change).flatMap(({ differences }) =>
    differences.filter((difference) => {
      const { section, after } = difference;
      const id = section === 'instruments' ? after?.id : after?.instrument;
      const instrument = differences.find((one) => one.section === 'instruments' && one.after?.id === id);
      const file =
        instrument?.after?.document ?? (isSupporting ? reference : storedFileOf(difference, stored));
      return after && (file ?? reference) === reference;
    }),
  );
};

/** Returns the names, numbers, amounts and dates that a change enters and its paper's text lacks. */
export const absentValues = (
  change: Change,
  { source, reading }: Paper,
  stored: CompanyMandate | undefined,
): string[] => {
  if (!source || !reading) return [];

  const entered = entriesFor(change, source.key, stored).flatMap(({ section, before, after }) => {
    const known = copiedValuesOf(before).map(({ label }) => label);
    // A new paper ends earlier entries on a day that it does not state, and a founding paper has no CNPJ yet.
    const stated = {
      ...after,
      ...(before && !change.isCorrection && { until: undefined }),
      ...(section === null && { cnpj: undefined }),
    };
    return copiedValuesOf(stated).filter(({ label }) => !known.includes(label));
  });
  return [...new Set(entered.filter(({ isIn }) => !isIn(reading.text)).map(({ label }) => label))];
};
