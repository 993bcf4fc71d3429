/** The options of a valid pipeline that have no effect. */
import { nearest } from '../shared/edit-distance.ts';
import { sourceFields, sourceSlice } from './definition/column-rules.ts';
import type { Check, CustomSource, HttpSource, Pipeline } from './definition/declaration.ts';
import { requestBody } from './definition/http-requests.ts';
import { templateTexts } from './definition/url-template.ts';
import { isIncremental } from './definition/windows.ts';
import { customSourceEffects, httpSourceEffects } from './edit-effects.ts';
import { checkName, lacksBounds } from './quality/check-sql.ts';

/** A custom source may keep fields of its own, so only those that look like a mistake count. */
const customSourceWarnings = (source: CustomSource): string[] => {
  const known = Object.keys(customSourceEffects);
  const foreign = Object.keys(source).filter((field) => !known.includes(field));

  const warnings = foreign.flatMap((field) => {
    if (Object.hasOwn(httpSourceEffects, field) && source.requestSettings !== undefined) {
      return `source.${field} applies only to an HTTP source; remove it`;
    }
    const meant = field.length > 4 ? nearest(field, known) : undefined;
    return meant ? `source.${field} has no effect; did you mean ${meant}?` : [];
  });
  return [...(source.definitionWarnings ?? []), ...warnings];
};

const slicesInRequests = (source: HttpSource): string[] => {
  const requests = source.parent ? [source, source.parent] : [source];
  const templates = templateTexts(requests.map((request) => [request.path, requestBody(request)]));
  return [...templates.join(' ').matchAll(/\{slice\.(\w+)/g)].map(([, name = '']) => name);
};

const sliceWarnings = ({ source, slices = [], silver }: Pipeline): string[] => {
  if (source.kind === 'custom') {
    const readsWhole = source.pathFrom !== undefined || source.databaseUrlFrom !== undefined;
    return readsWhole && slices.length > 1
      ? ['slices: a file or a table is read whole for each slice; remove them']
      : [];
  }
  if (source.kind !== 'http') {
    return [];
  }

  const requested = slicesInRequests(source);
  const names = [...new Set(slices.flatMap((slice) => Object.keys(slice)))];
  const unrequested = names.filter((name) => !requested.includes(name));
  const advice = (name: string): string => `put {slice.${name}} in the path or the body`;

  const requests = new Set(slices.map((slice) => JSON.stringify(requested.map((name) => slice[name]))));
  if (requests.size < slices.length) {
    const [name] = unrequested;
    return [`slices: several make the same request; ${name ? advice(name) : 'remove the repeated ones'}`];
  }

  // `silver.expects` gets the whole slice.
  const stored = Object.values(silver.columns).map(sourceSlice);
  const unused = silver.expects ? [] : unrequested.filter((name) => !stored.includes(name));
  return unused.map((name) => `slices: no request or column uses ${name}; ${advice(name)}, or remove it`);
};

const windowWarnings = (pipeline: Pipeline): string[] => {
  const { source, windows } = pipeline;
  if ('full' in windows || !(source.kind === 'stream' || isIncremental(pipeline))) {
    return [];
  }

  const stated = (['lookback', 'requestSpan'] as const).filter((field) =>
    windows.some((each) => each[field]),
  );
  return stated.map(
    (field) =>
      `windows: ${field} has no effect, because this source continues from its last position; remove it`,
  );
};

/** Silver also has a column for each undeclared field, so only a name that looks like a mistake counts. */
const checkedColumnWarnings = ({ silver }: Pipeline, check: Check): string[] => {
  const declared = Object.keys(silver.columns);
  const checked = 'columns' in check ? check.columns : 'column' in check ? [check.column] : [];
  const isDeclared = (column: string): boolean =>
    declared.some((name) => name.toLowerCase() === column.toLowerCase());
  const unknown = silver.sql === undefined ? checked.filter((column) => !isDeclared(column)) : [];

  return unknown.flatMap((column) => {
    const renamed = declared.find((name) => sourceFields(silver, name).includes(column));
    const meant = renamed ?? (column.length > 4 ? nearest(column, declared) : undefined);
    return meant
      ? `checks: "${checkName(check)}" reads ${column}, which is not in silver.columns; did you mean ${meant}?`
      : [];
  });
};

const boundWarnings = ({ checks = [] }: Pipeline): string[] =>
  checks.flatMap((check) => {
    const subject = check.kind === 'range' ? `range of ${check.column}` : check.kind;
    return lacksBounds(check) ? [`checks: ${subject} cannot run; give it min, max or both`] : [];
  });

/** Says what has no effect in a pipeline, each with its likely correction. */
export const pipelineWarnings = (pipeline: Pipeline): string[] => [
  ...(pipeline.source.kind === 'custom' ? customSourceWarnings(pipeline.source) : []),
  ...sliceWarnings(pipeline),
  ...windowWarnings(pipeline),
  ...boundWarnings(pipeline),
  ...(pipeline.checks ?? []).flatMap((check) => checkedColumnWarnings(pipeline, check)),
];
