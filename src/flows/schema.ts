import { z } from 'zod';

/** The kinds of data flow that record runs. A stream has none, and is listed only for its quarantine. */
export const runKinds = ['pipeline', 'load', 'consolidate', 'archive', 'transform'] as const;
export const flowKinds = [...runKinds, 'stream'] as const;

export type RunKindName = (typeof runKinds)[number];
export type FlowKind = (typeof flowKinds)[number];

const count = z.number().int();

const runFields = {
  runId: z.string(),
  kind: z.enum(runKinds),
  name: z.string().describe('The pipeline or table.'),
  source: z.string().describe('A file, a folder, or the cadence of a pipeline.'),
  window: z
    .object({ from: z.string(), to: z.string() })
    .optional()
    .describe('The period that a pipeline loaded. `to` is exclusive.'),
  state: z.enum(['running', 'done', 'failed', 'cancelled', 'rolled_back']),
  trigger: z.enum(['schedule', 'terminal', 'api', 'retry']),
  startedBy: z.string(),
  startedAt: z.string(),
  finishedAt: z.string().nullable(),
  rows: count.nullable().describe('Rows written, or orders archived. Null if the run counted none.'),
  quarantined: count,
  error: z.string().nullable().describe('CPFs, e-mail addresses and quoted values are masked.'),
};

const runExample = {
  runId: 'run_01KCXQ4N8Z5T2B7M3R9VJ6WYHD',
  kind: 'load',
  name: 'cobranca.parcelas',
  source: '/dados/parcelas-2026-12.csv',
  state: 'done',
  trigger: 'terminal',
  startedBy: 'iara@etl',
  startedAt: '2026-12-18T09:00:00.000Z',
  finishedAt: '2026-12-18T09:00:04.000Z',
  rows: 1_198,
  quarantined: 2,
  error: null,
};

const runSummarySchema = z.object(runFields).meta({ title: 'RunSummary' });

export const runSchema = z
  .object({
    ...runFields,
    counts: z.record(z.string(), z.number()).describe('The counts that `lastro runs show` prints.'),
    progress: z.object({ done: z.number(), total: z.number().optional(), unit: z.string() }).nullable(),
    retry: z
      .enum(['possible', 'not_failed', 'no_input', 'would_overwrite'])
      .describe('`would_overwrite`: it replaces the table, which a later run has written.'),
  })
  .meta({
    title: 'Run',
    examples: [
      { ...runExample, counts: { rows: 1_198, quarantined: 2 }, progress: null, retry: 'not_failed' },
    ],
  });

export const runPageSchema = z
  .object({ items: z.array(runSummarySchema), next: z.string().nullable() })
  .meta({ title: 'RunPage', examples: [{ items: [runExample], next: null }] });

export const retrySchema = z
  .object({ runId: z.string() })
  .meta({ title: 'RunRetry', examples: [{ runId: runExample.runId }] });

export const problems = ['failed', 'stale', 'missing_windows', 'checks', 'quarantine'] as const;

const flowSchema = z
  .object({
    kind: z.enum(flowKinds),
    name: z.string(),
    about: z.string().nullable(),
    table: z.string().describe('The lake table that it writes.'),
    problems: z
      .array(z.enum(problems))
      .describe(
        'What needs attention, worst first. Quarantined rows and a failed load count for seven days.',
      ),
    lastRun: runSummarySchema.nullable(),
    succeededAt: z.string().nullable().describe('When the last successful run ended.'),
    freshness: z
      .object({
        ageHours: z.number().nullable().describe('Since the newest loaded window ended.'),
        targetHours: z.number().nullable(),
        isLate: z.boolean(),
        staleTables: z.array(z.string()).describe('Tables whose newest row is older than its target.'),
      })
      .nullable()
      .describe('Null unless it is a pipeline whose definition the API can read.'),
    failingChecks: z.array(
      z.object({
        name: z.string(),
        outcome: z.string(),
        severity: z.enum(['critical', 'warning', 'info']),
        failingRows: count,
        figure: z.string().nullable().describe('What a `row_count` or `freshness` check found.'),
      }),
    ),
    isRemoved: z
      .boolean()
      .optional()
      .describe('True for a transform whose file was removed. Its table is no longer refreshed.'),
    behind: z
      .array(z.string())
      .optional()
      .describe(
        'The tables upstream, of those you may see, that could not be fetched or built, or have lost their definition.',
      ),
    missingWindows: count.describe('Holes in the ledger.'),
    quarantine: z.object({ table: z.string(), entries: count, newestAt: z.string() }).nullable(),
  })
  .meta({ title: 'DataFlow' });

export const flowListSchema = z.object({ items: z.array(flowSchema) }).meta({
  title: 'DataFlowList',
  examples: [
    {
      items: [
        {
          kind: 'load',
          name: runExample.name,
          about: null,
          table: runExample.name,
          problems: ['quarantine'],
          lastRun: runExample,
          succeededAt: runExample.finishedAt,
          freshness: null,
          failingChecks: [],
          missingWindows: 0,
          quarantine: { table: 'cobranca.parcelas_quarantine', entries: 2, newestAt: runExample.startedAt },
        },
      ],
    },
  ],
});

export const quarantineSchema = z
  .object({
    reasons: z.array(z.object({ reason: z.string(), entries: count })).describe('Most frequent first.'),
    mayReadContent: z.boolean().describe('Whether the token may pass `content=true`.'),
    items: z.array(
      z.object({
        id: z.string(),
        reason: z.string(),
        column: z.string().nullable().describe('The column at fault, if the table has it.'),
        columnType: z.string().nullable(),
        origin: z.string().describe('The file, object, response or partition.'),
        position: z.string().describe('The line, index or offset there.'),
        runId: z.string().nullable().describe('Null for pipelines and streams.'),
        quarantinedAt: z.string(),
        message: z.string().nullable().describe('Null without `content=true`, because it may quote a value.'),
        content: z.string().nullable().describe('The first 2,000 bytes. Null without `content=true`.'),
      }),
    ),
  })
  .meta({
    title: 'QuarantinePage',
    examples: [
      {
        reasons: [{ reason: 'value', entries: 1 }],
        mayReadContent: false,
        items: [
          {
            id: 'q_1f3a9c0e5b7d2468ace01357',
            reason: 'value',
            column: 'valor',
            columnType: 'decimal(18, 2)',
            origin: 'parcelas-2026-12.csv',
            position: '17',
            runId: runExample.runId,
            quarantinedAt: runExample.startedAt,
            message: null,
            content: null,
          },
        ],
      },
    ],
  });

const diagramNodeSchema = z.object({
  id: z.string().describe('For a table, its name.'),
  kind: z.enum(['source', 'table', 'publication']),
  name: z.string(),
  source: z
    .enum(['http', 'stream', 'custom', 'files', 'load'])
    .optional()
    .describe("For a source: its pipeline's kind of source, a consolidation's files, or a load's input."),
  flow: z
    .object({ kind: z.enum(flowKinds), name: z.string() })
    .nullable()
    .describe('The data flow that reads this source or writes this table, if you may see it.'),
  reads: z.array(z.string()).describe('The ids of the nodes directly upstream.'),
});

const lineageNodeSchema = diagramNodeSchema
  .extend({
    state: z
      .enum(['stored', 'missing', 'unreadable', 'failed'])
      .describe(
        "`missing`: not built yet. `failed`: a publication's last refresh. A source has its table's state. A flow's problems are in `GET /v1/flows`.",
      ),
    updatedAt: z.string().nullable().describe('When its rows last changed.'),
    mayQuery: z.boolean().describe('Whether it is a table that you may query.'),
  })
  .meta({ title: 'LineageNode' });

export const lineageSchema = z.object({ items: z.array(lineageNodeSchema) }).meta({
  title: 'Lineage',
  examples: [
    {
      items: [
        {
          id: 'gold.atrasos',
          kind: 'table',
          name: 'gold.atrasos',
          flow: { kind: 'transform', name: 'gold.atrasos' },
          reads: [],
          state: 'stored',
          updatedAt: runExample.finishedAt,
          mayQuery: true,
        },
      ],
    },
  ],
});

export type DiagramNode = z.output<typeof diagramNodeSchema>;
export type LineageNode = z.output<typeof lineageNodeSchema>;
export type Flow = z.output<typeof flowSchema>;
export type RunSummary = z.output<typeof runSummarySchema>;
export type RunView = z.output<typeof runSchema>;
export type QuarantinePage = z.output<typeof quarantineSchema>;
