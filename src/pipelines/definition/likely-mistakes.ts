/** The options that pass the schema of a declaration, but cannot be what their author meant. */
import { nearest } from '../../shared/edit-distance.ts';
import { checkName } from './check-name.ts';
import { sourceFields } from './column-rules.ts';
import type { Check, CustomSource, HttpSource, PipelineDeclaration } from './declaration.ts';
import { customSourceEffects, httpSourceEffects } from './edit-effects.ts';
import { requestBody } from './http-requests.ts';
import { templateTexts } from './url-template.ts';

/** A custom source may keep fields of its own, so only those that look like a mistake count. */
const customSourceErrors = (source: CustomSource): string[] => {
  const known = Object.keys(customSourceEffects);
  const foreign = Object.keys(source).filter((field) => !known.includes(field));

  const errors = foreign.flatMap((field) => {
    if (Object.hasOwn(httpSourceEffects, field) && source.requestSettings !== undefined) {
      return `source.${field} applies only to an HTTP source; remove it`;
    }
    const meant = field.length > 4 ? nearest(field, known) : undefined;
    return meant ? `source.${field} has no effect; did you mean ${meant}?` : [];
  });
  return [...(source.definitionErrors ?? []), ...errors];
};

/** The names of the slices' values that the requests contain. */
export const slicesInRequests = (source: HttpSource): string[] => {
  const requests = source.parent ? [source, source.parent] : [source];
  const templates = templateTexts(requests.map((request) => [request.path, requestBody(request)]));
  return [...templates.join(' ').matchAll(/\{slice\.(\w+)/g)].map(([, name = '']) => name);
};

const sliceErrors = ({ source, slices = [] }: PipelineDeclaration): string[] => {
  if (source.kind !== 'http') {
    const readsWhole = source.kind === 'custom' && (source.pathFrom ?? source.databaseUrlFrom) !== undefined;
    return readsWhole && slices.length > 1
      ? ['slices: a file or a table is read whole for each slice; remove them']
      : [];
  }

  const requested = slicesInRequests(source);
  const requests = new Set(slices.map((slice) => JSON.stringify(requested.map((name) => slice[name]))));
  const unrequested = slices.flatMap(Object.keys).find((name) => !requested.includes(name));
  const advice = unrequested
    ? `put {slice.${unrequested}} in the path or the body`
    : 'remove the repeated ones';

  return requests.size < slices.length ? [`slices: several make the same request; ${advice}`] : [];
};

/** Silver also has a column for each undeclared field, so only a name that looks like a mistake counts. */
const checkedColumnErrors = ({ silver }: PipelineDeclaration, check: Check): string[] => {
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

const lacksBounds = (check: Check): boolean =>
  (check.kind === 'range' || check.kind === 'row_count') && (check.min ?? check.max) === undefined;

const boundErrors = ({ checks = [] }: PipelineDeclaration): string[] =>
  checks.flatMap((check) => {
    const subject = check.kind === 'range' ? `range of ${check.column}` : check.kind;
    return lacksBounds(check) ? [`checks: ${subject} cannot run; give it min, max or both`] : [];
  });

/** Returns a sentence for each mistake, with its likely correction. */
export const likelyMistakes = (pipeline: PipelineDeclaration): string[] => [
  ...(pipeline.source.kind === 'custom' ? customSourceErrors(pipeline.source) : []),
  ...sliceErrors(pipeline),
  ...boundErrors(pipeline),
  ...(pipeline.checks ?? []).flatMap((check) => checkedColumnErrors(pipeline, check)),
];
