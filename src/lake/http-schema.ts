import { z } from 'zod';
import { isTimeZone } from '../shared/zones.ts';
import { parameterTypes, valueError } from './query/named-values.ts';

const count = z.number().int();

const listed = {
  table: z.string(),
  kind: z.enum(['table', 'view']),
  about: z.string(),
  source: z.string().describe('The source of the rows.'),
  readers: z.enum(['everyone', 'own_areas', 'administrators']),
  rows: count.nullable().describe('Null for views.'),
  files: count.nullable(),
  bytes: count.nullable(),
  changed: z.string().nullable(),
};

const envelopes = {
  table: 'gold.envelopes',
  kind: 'table',
  about: 'Uma linha por ordem de assinatura, como está agora',
  source: 'mesa de ordens',
  readers: 'own_areas',
  rows: 1_284_511,
  files: 61,
  bytes: 41_200_000,
  changed: '2026-12-18T15:05:12.000Z',
} as const;

export const tablePageSchema = z
  .object({
    items: z.array(
      z
        .object({
          ...listed,
          snapshots: count.nullable(),
          matches: z
            .array(z.object({ name: z.string(), about: z.string() }))
            .optional()
            .describe('With `q`: the columns whose name or description has one of its words.'),
        })
        .meta({ title: 'ListedTable' }),
    ),
  })
  .meta({ title: 'TablePage', examples: [{ items: [{ ...envelopes, snapshots: 250 }] }] });

export const tableSchema = z
  .object({
    ...listed,
    readerAreas: z.array(z.string()).optional().describe('Present if only these areas may read the table.'),
    areaColumn: z
      .string()
      .optional()
      .describe('Present if readers get only the rows with their area in this column.'),
    purposes: z.array(z.string()).describe('Purposes for which access to personal columns can be granted.'),
    partitionBy: z.array(z.string()),
    columns: z.array(
      z.object({
        name: z.string(),
        type: z.string(),
        about: z.string(),
        shown: z
          .enum(['clear', 'masked', 'hidden'])
          .describe('How the column appears without an access grant. `hidden` columns are null.'),
        pseudonym: z.string().optional().describe('The column that stands for its CPFs in joins and counts.'),
      }),
    ),
    versions: z
      .array(
        z.object({
          id: z.string(),
          at: z.string(),
          operation: z.string(),
          rows: count.nullable(),
          addedRows: count,
          addedFiles: count,
          removedFiles: count,
        }),
      )
      .describe('Newest first, at most 50. `t AT (VERSION => id)` reads one.'),
  })
  .meta({
    title: 'LakeTable',
    examples: [
      {
        ...envelopes,
        purposes: ['auditoria'],
        partitionBy: ['month(data_criacao)'],
        columns: [{ name: 'requisitante_id', type: 'string', about: 'CPF ou CNPJ', shown: 'masked' }],
        versions: [
          {
            id: '2218764310975',
            at: '2026-12-18T15:05:12.000Z',
            operation: 'overwrite',
            rows: 1_284_511,
            addedRows: 1_204,
            addedFiles: 1,
            removedFiles: 1,
          },
        ],
      },
    ],
  });

export const timeZoneSchema = z
  .string()
  .max(64)
  .refine(isTimeZone, 'expected a time zone such as America/Sao_Paulo')
  .describe('The time zone in which the query cuts days and reads times without an offset.');

/** A query's `$name` placeholders with their values. */
export const parametersSchema = z
  .array(
    z
      .strictObject({
        name: z.string().regex(/^[a-z][a-z0-9_]{0,39}$/, 'expected lower-case letters, digits and _'),
        type: z.enum(parameterTypes),
        value: z
          .string()
          .max(1_000)
          .nullable()
          .default(null)
          .describe('As text, such as `2026-01-31` or `1250.50`.'),
      })
      .superRefine(({ type, value }, context) => {
        const detail = value === null ? undefined : valueError(type, value);
        if (detail) context.addIssue({ code: 'custom', path: ['value'], message: detail.message, detail });
      }),
  )
  .max(30)
  .refine((all) => new Set(all.map(({ name }) => name)).size === all.length, 'expected each name once')
  .describe('Values for `$name` in the query. They are bound, never pasted into the SQL.');

export const querySchema = z
  .strictObject({
    sql: z.string().min(1).max(50_000),
    maxRows: count.min(1).max(10_000).default(1_000),
    parameters: parametersSchema.optional(),
    timeZone: timeZoneSchema
      .optional()
      .describe("The zone in which the query cuts days. Default: the installation's, LASTRO_ZONE."),
  })
  .meta({
    title: 'LakeQuery',
    examples: [{ sql: 'SELECT area_id, count(*) AS ordens FROM gold.envelopes GROUP BY ALL', maxRows: 100 }],
  });

const noticeSchema = z
  .discriminatedUnion('code', [
    z.object({
      code: z.literal('masked_column'),
      table: z.string(),
      column: z.string(),
      pseudonym: z.string().nullable().describe('The column of the table to use instead.'),
      message: z.string(),
    }),
    z.object({ code: z.literal('not_a_pseudonym'), column: z.string(), message: z.string() }),
    z.object({ code: z.literal('null_pseudonym'), column: z.string(), message: z.string() }),
    z.object({
      code: z.enum(['ambiguous_number', 'ambiguous_date']),
      literal: z.string(),
      readAs: z.string(),
      message: z.string(),
    }),
    z.object({ code: z.literal('hidden_default'), parameter: z.string(), message: z.string() }),
  ])
  .meta({ title: 'QueryNotice' });

export const noticesSchema = z
  .array(noticeSchema)
  .optional()
  .describe(
    'Why the result may be wrong: the query compares masks, compares a pseudonym with something else, uses the pseudonym of a code that is no CPF, has a literal with two readings, or lacks a default that is not shared.',
  );

export const queryResultSchema = z
  .object({
    columns: z.array(z.object({ name: z.string(), type: z.string() })),
    rows: z.array(z.array(z.unknown())),
    truncated: z.boolean().describe('True if the result was truncated at the row limit or at 8 MiB.'),
    elapsedMs: count,
    timeZone: z
      .string()
      .describe('The zone that the query ran in. Instants in `rows` are always written in UTC.'),
    notices: noticesSchema,
    hiddenColumns: z
      .array(z.int())
      .optional()
      .describe(
        'The positions, from 0, of the columns whose values are null because they are hidden from the caller.',
      ),
  })
  .meta({
    title: 'LakeAnswer',
    examples: [
      {
        columns: [
          { name: 'area_id', type: 'varchar' },
          { name: 'ordens', type: 'bigint' },
        ],
        rows: [['CRD01', 8_214]],
        truncated: false,
        elapsedMs: 42,
        timeZone: 'UTC',
      },
    ],
  });

const request = {
  table: z.string().max(255),
  purpose: z.string().max(64),
  reason: z.string().min(5).max(1_000),
  until: z.iso.datetime({ offset: true }),
};
const requested = {
  table: 'gold.envelopes',
  purpose: 'fraude',
  reason: 'Caso 4711 da prevenção',
  until: '2026-12-31T03:00:00.000Z',
};

export const accessRequestSchema = z
  .strictObject(request)
  .meta({ title: 'NewDataAccess', examples: [requested] });

const access = {
  ...requested,
  id: 'acc_01KCS0V3M8T5R2QX7N4B6W9YZA',
  clientId: 'portal',
  subject: 'maria',
  status: 'requested',
  requestedAt: '2026-12-18T15:05:12.000Z',
  decidedBy: null,
} as const;

export const accessSchema = z
  .object({
    ...request,
    id: z.string(),
    clientId: z.string(),
    subject: z.string(),
    status: z.enum(['requested', 'granted', 'refused', 'ended']),
    requestedAt: z.string(),
    decidedBy: z.string().nullable(),
  })
  .meta({ title: 'DataAccess', examples: [access] });

export const accessListSchema = z
  .object({ items: z.array(accessSchema) })
  .meta({ title: 'DataAccessList', examples: [{ items: [access] }] });
