import { z } from 'zod';
import { areaIdPattern, parametersSchema, timeZoneSchema } from '../lake/lake.ts';
import { brazilZone } from '../shared/brazil-time.ts';
import { failsWith } from '../shared/schema-violations.ts';
import { violation } from '../shared/wording/violations/violations.ts';

/** PostgreSQL's JSON cannot store a NUL or half of a surrogate pair. */
const text = (max: number) =>
  z
    .string()
    .max(max)
    .refine(
      (value) => value.isWellFormed() && !value.includes('\0'),
      'expected well-formed text without NUL',
    );

export const idSchema = z
  .string()
  .regex(/^[\w-]{1,64}$/, failsWith({ code: 'key', message: 'expected 1 to 64 letters, digits, - and _' }));
export const nameSchema = text(120).trim().min(1);
export const sqlSchema = text(50_000).min(1);

export const sharedWithSchema = z
  .string()
  .max(64)
  .refine((area) => area === '*' || areaIdPattern.test(area), failsWith(violation('area_id')))
  .nullable()
  .describe(
    "The area that may open it, `*` for every area, or null for the owner alone. It runs with each reader's own rights.",
  );

export const queryDefinitionSchema = z.strictObject({
  name: nameSchema,
  about: text(1_000).default(''),
  sql: sqlSchema,
  parameters: parametersSchema.default([]).describe('The `$name` placeholders, with their default values.'),
  timeZone: timeZoneSchema.default(brazilZone),
  chart: z
    .strictObject({
      axis: text(255),
      value: text(255).optional(),
      split: text(255).optional(),
      type: z
        .enum(['line', 'columns', 'bars'])
        .optional()
        .describe(
          '`bars` are horizontal. Default: a line for dates, and otherwise columns or bars, whichever fits the labels.',
        ),
      units: z
        .record(text(255), z.enum(['reais', 'percent', 'fraction']))
        .optional()
        .describe('By column. `percent` shows 12.5 as 12,5%, and `fraction` shows 0.125 so.'),
    })
    .nullable()
    .default(null)
    .describe('The columns to draw. If null, the portal guesses them.'),
});
export type QueryDefinition = z.output<typeof queryDefinitionSchema>;

export const panelSchema = z.strictObject({
  query: idSchema.describe('The id of a saved query.'),
  show: z.enum(['figure', 'chart', 'table']),
});

export const dashboardDefinitionSchema = z.strictObject({
  name: nameSchema,
  about: text(1_000).default(''),
  panels: z.array(panelSchema).max(24).default([]),
});
export type DashboardDefinition = z.output<typeof dashboardDefinitionSchema>;

export type Definitions = { query: QueryDefinition; dashboard: DashboardDefinition };
export type Kind = keyof Definitions;
