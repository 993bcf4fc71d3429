import { z } from 'zod';
import { parametersSchema } from '../lake/lake.ts';
import { basedOnSchema, versionSchema } from '../platform/http/versions.ts';
import { maxFileLength } from './dashboard-file.ts';
import {
  dashboardDefinitionSchema,
  panelSchema,
  queryDefinitionSchema,
  sharedWithSchema,
} from './definitions.ts';

const summary = z.object({
  id: z.string(),
  name: z.string(),
  about: z.string(),
  sharedWith: z.string().nullable(),
  owner: z.string().describe("The owner's name."),
  isOwn: z.boolean().describe('Only the owner can change it.'),
  changedAt: z.string(),
  version: versionSchema,
  redactedAt: z
    .string()
    .optional()
    .describe("When an erasure replaced a person's data in it. Absent once it is saved again."),
});

const stored = {
  owner: 'Iara Campos',
  isOwn: true,
  changedAt: '2026-12-18T15:05:12.000Z',
  version: '5d41402abc4b2a76',
};
const queryId = 'qry_01KCS0V3M8T5R2QX7N4B6W9YZA';
const dashboardId = 'dsh_01KCS0V3M8T5R2QX7N4B6W9YZB';

const query = {
  name: 'Ordens por dia',
  about: '',
  sql: 'SELECT data_criacao::date AS dia, count(*) AS ordens FROM gold.envelopes WHERE data_criacao >= $de GROUP BY ALL',
  parameters: [{ name: 'de', type: 'date' as const, value: '2026-01-01' }],
  timeZone: 'America/Sao_Paulo',
  chart: null,
  sharedWith: 'CRD01',
};
const dashboard = {
  name: 'Mesa',
  about: '',
  panels: [{ query: queryId, show: 'chart' as const }],
  sharedWith: 'CRD01',
};
const savedQuery = {
  id: queryId,
  ...query,
  ...stored,
  dashboards: [{ id: dashboardId, name: dashboard.name, sharedWith: dashboard.sharedWith }],
};

export const newQuerySchema = queryDefinitionSchema
  .extend({ sharedWith: sharedWithSchema.default(null) })
  .meta({ title: 'NewSavedQuery', examples: [query] });

export const editedQuerySchema = newQuerySchema
  .extend({ basedOn: basedOnSchema })
  .meta({ title: 'EditedSavedQuery', examples: [{ ...query, basedOn: stored.version }] });

export const savedQuerySchema = z
  .object({
    ...queryDefinitionSchema.shape,
    ...summary.shape,
    hiddenDefaults: z
      .array(z.string())
      .optional()
      .describe("Parameters whose default is null for the caller, because the owner's value may be a CPF."),
    dashboards: z
      .array(summary.pick({ id: true, name: true, sharedWith: true }))
      .describe(
        "Its owner's dashboards that show it, if the caller may open them. Their readers can open the query, whatever its `sharedWith`.",
      ),
  })
  .meta({ title: 'SavedQuery', examples: [savedQuery] });

export const newDashboardSchema = dashboardDefinitionSchema
  .extend({ sharedWith: sharedWithSchema.default(null) })
  .meta({ title: 'NewDashboard', examples: [dashboard] });

export const editedDashboardSchema = newDashboardSchema
  .extend({ basedOn: basedOnSchema })
  .meta({ title: 'EditedDashboard', examples: [{ ...dashboard, basedOn: stored.version }] });

export const dashboardSchema = summary
  .extend({
    panels: z.array(panelSchema),
    queries: z
      .array(savedQuerySchema)
      .describe('Lacks those that were deleted or are not shared with the caller.'),
    filters: parametersSchema.describe(
      "The queries' parameters, each name once, with the first panel's default.",
    ),
  })
  .meta({
    title: 'Dashboard',
    examples: [
      { id: dashboardId, ...dashboard, ...stored, queries: [savedQuery], filters: query.parameters },
    ],
  });

export const savedListSchema = z.object({ items: z.array(summary.meta({ title: 'SavedSummary' })) }).meta({
  title: 'SavedList',
  examples: [{ items: [{ id: queryId, name: query.name, about: '', sharedWith: 'CRD01', ...stored }] }],
});

export const dashboardFileSchema = z
  .strictObject({
    yaml: z.string().max(maxFileLength).describe('The format is in `docs/data/dashboards.md`.'),
  })
  .meta({ title: 'DashboardFile', examples: [{ yaml: 'id: mesa\nname: Mesa\n' }] });
