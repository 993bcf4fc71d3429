import { isDeepStrictEqual } from 'node:util';
import { parse, stringify } from 'yaml';
import { z } from 'zod';
import { Problem } from '../platform/http/problem.ts';
import { readBySchema } from '../platform/http/violations.ts';
import type { Db, Tx } from '../platform/postgres/pool.ts';
import { withinYamlDepth } from '../platform/yaml-nesting.ts';
import { messageOf } from '../shared/errors.ts';
import { defineNotice, type Notice } from '../shared/notice.ts';
import { keepingFilterTypes, openDashboard, putDashboard } from './dashboards.ts';
import {
  dashboardDefinitionSchema,
  idSchema,
  type Kind,
  type QueryDefinition,
  queryDefinitionSchema,
  sharedWithSchema,
} from './definitions.ts';
import { type Change, listSaved, putSaved, type User } from './store.ts';

const fileSchema = dashboardDefinitionSchema.extend({
  id: idSchema,
  sharedWith: sharedWithSchema.default(null),
  queries: z
    .array(queryDefinitionSchema.extend({ id: idSchema }))
    .max(24)
    .refine((all) => new Set(all.map(({ id }) => id)).size === all.length, 'expected each id once')
    .default([]),
});
export type DashboardFile = z.output<typeof fileSchema>;

export const maxFileLength = 500_000;

/** @throws Problem `validation-failed` */
export const parseDashboardFile = (text: string): DashboardFile => {
  const refused = (violations: { pointer: string; message: string }[]): Problem =>
    new Problem('validation-failed', 'The dashboard file is not valid; see violations.', { violations });
  if (text.length > maxFileLength)
    throw refused([{ pointer: '', message: `expected at most ${maxFileLength} characters` }]);

  let content: unknown;
  try {
    // Every value of the file is text, so `value: 1250.50` keeps its digits without quotes.
    content = withinYamlDepth(() =>
      parse(text, { schema: 'failsafe', customTags: ['null'], logLevel: 'error' }),
    );
  } catch (error) {
    throw refused([{ pointer: '', message: `expected YAML: ${messageOf(error).split('\n')[0]}` }]);
  }

  const { data, violations } = readBySchema(fileSchema, content);
  if (!data) throw refused(violations);
  return data;
};

/** A query with its keys in a fixed order and without empty ones, so that two exports can be compared. */
const queryEntry = (id: string, { name, about, sql, parameters, timeZone, chart }: QueryDefinition) => ({
  id,
  name,
  about: about || undefined,
  timeZone,
  parameters:
    parameters.length === 0
      ? undefined
      : parameters.map(({ name, type, value }) => ({ name, type, value: value ?? undefined })),
  chart: chart
    ? { axis: chart.axis, value: chart.value, split: chart.split, type: chart.type, units: chart.units }
    : undefined,
  sql,
});

/** Writes a dashboard and its queries as YAML. @throws Problem `not-found` */
export const exportDashboard = async (db: Db, user: User | null, id: string): Promise<string> => {
  const { dashboard, queries } = await openDashboard(db, user, id);
  const { name, about, panels } = dashboard.definition;

  const file = {
    id,
    name,
    about: about || undefined,
    sharedWith: dashboard.sharedWith ?? undefined,
    panels: panels.map(({ query, show }) => ({ query, show })),
    queries: [...queries.values()].map((query) => queryEntry(query.id, query.definition)),
  };
  return stringify(file, { lineWidth: 0 });
};

export type Applied = {
  readonly kind: Kind;
  readonly id: string;
  readonly outcome: 'created' | 'changed' | 'unchanged';
};

const outcomeOf = (before: unknown, after: unknown): Applied['outcome'] =>
  before === undefined ? 'created' : isDeepStrictEqual(before, after) ? 'unchanged' : 'changed';

const storeFile = async (tx: Tx, change: Change, file: DashboardFile): Promise<Applied[]> => {
  const { id, sharedWith, queries, ...definition } = file;
  const applied: Applied[] = [];

  for (const { id: queryId, ...query } of queries) {
    const [before] = await listSaved(tx, change.user, 'query', [queryId]);
    const outcome = outcomeOf(before?.definition, query);
    if (outcome !== 'unchanged')
      await putSaved(tx, change, 'query', {
        id: queryId,
        sharedWith: before?.sharedWith ?? null,
        definition: query,
      });
    applied.push({ kind: 'query', id: queryId, outcome });
  }

  const [before] = await listSaved(tx, change.user, 'dashboard', [id]);
  await putDashboard(tx, change, { id, sharedWith, definition });
  const outcome = outcomeOf(before && [before.definition, before.sharedWith], [definition, sharedWith]);
  return [...applied, { kind: 'dashboard', id, outcome }];
};

/**
 * Makes the stored dashboard and queries equal to a file, matching them by id. It deletes nothing, and leaves each
 * query's own sharing as it is.
 * @throws Problem as `putDashboard` and `keepingFilterTypes`
 */
export const applyDashboard = (tx: Tx, change: Change, file: DashboardFile): Promise<Applied[]> =>
  keepingFilterTypes(
    tx,
    change.user,
    file.queries.map(({ id }) => id),
    () => storeFile(tx, change, file),
  );

const dashboardStaysNotice = defineNotice({
  code: 'queries.dashboard_stays',
  harmlessBecause: "Nothing is deleted, and the file's own dashboard is applied whole.",
  message: ({ id }: { id: string }) =>
    `the dashboard ${id} has the same name, and stays; if this file replaces it, run \`lastro dashboard delete ${id}\``,
});

const queryStaysNotice = defineNotice({
  code: 'queries.query_stays',
  harmlessBecause: 'Nothing is deleted, and the dashboard follows its file.',
  message: ({ id }: { id: string }) => `the query ${id} is no longer on this dashboard, and stays saved`,
});

/** Says what applying a file leaves behind, since it deletes nothing. Call it before `applyDashboard`. */
export const leftoverNotices = async (db: Db, user: User, file: DashboardFile): Promise<Notice[]> => {
  const dashboards = await listSaved(db, user, 'dashboard');
  const stored = dashboards.find(({ id }) => id === file.id);
  if (!stored) {
    return dashboards
      .filter(({ definition }) => definition.name === file.name)
      .map(({ id }) => dashboardStaysNotice({ id }));
  }

  const others = dashboards.filter((each) => each !== stored).flatMap(({ definition }) => definition.panels);
  const used = new Set([
    ...[...file.panels, ...others].map(({ query }) => query),
    ...file.queries.map(({ id }) => id),
  ]);
  const shown = new Set(stored.definition.panels.map(({ query }) => query));
  return [...shown].filter((id) => !used.has(id)).map((id) => queryStaysNotice({ id }));
};
