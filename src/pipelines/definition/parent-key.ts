import { seriesOf } from '../../platform/columns/series.ts';
import { sourceSlice } from './column-rules.ts';
import type { PipelineDeclaration } from './declaration.ts';
import { hasPlaceholder } from './url-template.ts';
import { readsFullLists } from './windows.ts';

/** The columns that name a row's parent, if parents replace their rows. A full list removes every missing row anyway. */
export const parentKeyOf = (
  pipeline: Pick<PipelineDeclaration, 'silver' | 'source' | 'windows'>,
): readonly string[] | undefined =>
  readsFullLists(pipeline) ? undefined : pipeline.silver.parentKey || undefined;

const unnests = /\b(unnest|json_each|unpivot|union)\b/i;

/** Whether `silver.sql` can turn one record into several rows. */
export const unnestsRecords = ({ silver }: Pick<PipelineDeclaration, 'silver'>): boolean =>
  unnests.test(silver.sql ?? '');

/** Whether a request with these parameters may return only some of its records, such as those of one day. */
export const requestsPeriod = ({ source }: Pick<PipelineDeclaration, 'source'>): boolean =>
  source.kind !== 'http' || hasPlaceholder(source, 'from', 'to', 'last', 'since');

/** Returns why the rows of `silver.parentKey` would not arrive all at once, so that a missing one proves nothing. */
export const parentKeyErrors = (declaration: PipelineDeclaration): string[] => {
  const { silver, source } = declaration;
  if (!silver.parentKey) {
    return [];
  }

  if (seriesOf(source.records)) {
    return ["silver.parentKey: a series' entries stay when a later response lacks them; remove the field"];
  }
  if (silver.deletes?.all !== undefined) {
    return ['silver.parentKey: cannot be used with silver.deletes.all; unnest the list in a transform'];
  }
  if (unnestsRecords(declaration)) {
    return [];
  }

  const slices = silver.parentKey
    .map((name) => silver.columns[name])
    .map((column) => column && sourceSlice(column));
  if (slices.includes(undefined)) {
    return [
      'silver.parentKey: expected a silver.sql that unnests each record, or columns that are read from a slice',
    ];
  }
  return requestsPeriod(declaration)
    ? ["silver.parentKey: a request for a period returns only some of a parent's rows; remove the field"]
    : [];
};
