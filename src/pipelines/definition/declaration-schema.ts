import { z } from 'zod';
import { checkPrimitive, dialects, personalSchema, readersSchema } from '../../lake/lake.ts';
import { commonLeniencies } from '../../platform/columns/rule.ts';
import { nearest } from '../../shared/edit-distance.ts';
import { isCron } from './cron.ts';
import { isSecret } from './secrets.ts';

// Types are erased before a pipeline file runs, so these schemas reject invalid and misspelled options at
// runtime.

/** An object without other options. The message about an unknown one has its likely spelling. */
const strict = <Shape extends z.ZodRawShape>(shape: Shape) =>
  z.strictObject(shape, {
    error: (issue) => {
      const keys = issue.code === 'unrecognized_keys' ? issue.keys : [];
      const meant = keys.flatMap((key) => nearest(key, Object.keys(shape)) ?? []);
      const quoted = keys.map((key) => JSON.stringify(key)).join(', ');
      return meant.length > 0 ? `Unrecognized key: ${quoted}; did you mean ${meant.join(', ')}?` : undefined;
    },
  });

const whole = (min: number) => z.int().min(min).optional();
const fn = z.custom<() => never>((value) => typeof value === 'function', 'expected a function');
const isRight = (check: () => unknown): boolean => {
  try {
    check();
    return true;
  } catch {
    return false;
  }
};

const zone = z
  .string()
  .refine(
    (timeZone) => isRight(() => new Intl.DateTimeFormat('en-US', { timeZone })),
    'expected a time zone such as America/Sao_Paulo',
  );
const cron = z.string().refine(isCron, 'expected five fields such as "30 6 * * 1-5"');
const date = z
  .string()
  .refine((text) => isRight(() => z.iso.date().parse(text)), 'expected a date such as 2020-01-01');
const every = z.enum(['hour', 'day']);

const retry = strict({ tries: whole(1), delayMs: whole(0), maxDelayMs: whole(0) }).optional();
const secret = strict({ secret: z.string(), prefix: z.string().optional() });
const url = z.url('expected a URL');
const urlSetting = strict({ env: z.string(), default: url });
const size = z.int().min(1);

const end = {
  total: z.string().optional(),
  hasMore: z.string().optional(),
  ignoreCounts: z.literal(true).optional(),
};
const counted = { ...end, size, ordered: z.literal(false).optional() };
const linked = { ...end, size: size.optional() };

const member: z.ZodType = z.lazy(() =>
  z.union([z.string(), z.number(), z.boolean(), z.null(), z.custom(isSecret), z.array(member), jsonBody]),
);
const jsonBody = z.record(z.string(), member);

const request = {
  path: z.string().startsWith('/', 'expected a path that begins with /'),
  method: z.enum(['GET', 'POST']).optional(),
  body: z.union([z.string(), jsonBody]).optional(),
  jsonBody: jsonBody.optional(),
  pagination: z
    .discriminatedUnion('kind', [
      strict({ kind: z.literal('none'), ignoreCounts: z.literal(true).optional() }),
      strict({ kind: z.literal('page'), ...counted, first: whole(0) }),
      strict({ kind: z.literal('offset'), ...counted, first: whole(0) }),
      strict({
        kind: z.literal('cursor'),
        ...linked,
        at: z.string(),
        in: z.literal('header').optional(),
        first: z.string().optional(),
        endsOnRepeat: z.literal(true).optional(),
        param: z.string().min(1).optional(),
      }),
      strict({
        kind: z.literal('link'),
        ...linked,
        at: z.string().optional(),
        ordered: z.literal(false).optional(),
      }),
      strict({ kind: z.literal('odata'), ...counted }),
    ])
    .optional(),
  records: z.string().optional(),
  emptyOn: z.array(z.int()).readonly().optional(),
};

const http = strict({
  kind: z.literal('http'),
  base: z.union([url, urlSetting]),
  ...request,
  headers: z.record(z.string(), z.union([z.string(), secret])).optional(),
  auth: z
    .strictObject({
      kind: z.literal('client_credentials'),
      url: urlSetting,
      id: secret,
      secret,
      scope: z.string().optional(),
    })
    .optional(),
  parent: z
    .strictObject({ ...request, slice: z.record(z.string().regex(/^\w+$/), z.string().min(1)) })
    .refine(({ slice }) => Object.keys(slice).length > 0, "slice: expected a value such as { order: 'id' }")
    .optional(),
  incremental: z
    .strictObject({
      field: z.string().min(1),
      format: z.enum(['iso', 'epoch', 'epoch_ms']).optional(),
      overlapSeconds: whole(0),
    })
    .optional(),
  rateLimit: strict({ requests: z.int().min(1), perSeconds: z.number().positive() }).optional(),
  retry,
  timeoutMs: whole(1),
  maxBytes: whole(1),
});

const custom = z.looseObject({ kind: z.literal('custom'), name: z.string(), read: fn, retry });

const stream = strict({ kind: z.literal('stream'), name: z.string() });

const cadence = strict({
  every: z.enum(['minute', 'hour', 'day']),
  cron: cron.optional(),
  from: date,
  lag: whole(0),
  lookback: whole(0),
  requestSpan: whole(1),
  catchUpSpan: whole(1),
});

const fullList = strict({
  full: z.literal(true),
  every,
  cron: cron.optional(),
  asOf: z.boolean().optional(),
  guard: strict({ minShare: z.number().min(0).max(1).optional(), minRows: whole(0) }).optional(),
});

const isNumber = (type: string): boolean => /^(int|long|float|double|decimal)/.test(type);
const isTime = (type: string): boolean => /^(date|timestamp)/.test(type);

const column = z
  .strictObject({
    type: z.string().refine((type) => isRight(() => checkPrimitive(type)), {
      error: ({ input }) => `expected a type such as string, date or decimal(18,2), found ${input}`,
    }),
    from: z
      .union([
        z.string(),
        strict({ slice: z.string() }),
        strict({ request: z.enum(['from', 'to']) }),
        z.array(z.string()).min(1).readonly(),
      ])
      .optional(),
    fallbackFrom: z.array(z.string()).min(1).readonly().optional(),
    format: z
      .string()
      .refine(
        (format) =>
          /^(epoch|epoch_ms|iso|date)$/.test(format) ||
          (/yyyy|HH/.test(format) && !/[A-Za-z]/.test(format.replaceAll(/yyyy|MM|dd|HH|mm|ss|T|Z/g, ''))),
        "expected epoch, epoch_ms, or a pattern of yyyy MM dd HH mm ss; with rules: 'common', yyyy-MM-dd also reads 1996-5-30",
      )
      .optional(),
    zone: zone.optional(),
    decimal: z.enum(['.', ',']).optional(),
    dateOrder: z.enum(['dmy', 'mdy']).optional(),
    accept: z.array(z.enum(commonLeniencies)).readonly().optional(),
    required: z.boolean().optional(),
    json: z.enum(['string', 'number', 'boolean']).optional(),
    doc: z.string().optional(),
  })
  .refine(
    ({ type, decimal }) => decimal === undefined || isNumber(type),
    'decimal applies only to numeric columns',
  )
  .refine(
    ({ type, dateOrder }) => dateOrder === undefined || isTime(type),
    'dateOrder applies only to date and timestamp columns',
  )
  .refine(
    ({ type, format, zone: own }) => (format ?? own) === undefined || isTime(type) || type === 'string',
    'format and zone apply only to date and timestamp columns',
  );

const mode = z.enum(['evolve', 'freeze', 'quarantine_row', 'quarantine_value']).optional();
const names = z.array(z.string()).readonly();
const someNames = names.refine((all) => all.length > 0, 'expected at least one column');

const silver = strict({
  rules: z.literal('common').optional(),
  columns: z
    .record(z.string(), column)
    .refine((all) => Object.keys(all).length > 0, 'expected at least one column'),
  key: someNames,
  parentKey: z.union([someNames, z.literal(false)]).optional(),
  newest: names.optional(),
  ignore: names.optional(),
  discontinued: names.optional(),
  schema: z.looseObject({}).optional(),
  contract: z
    .strictObject({ table: z.enum(['evolve', 'freeze']).optional(), columns: mode, types: mode })
    .optional(),
  sql: z.string().optional(),
  deletes: strict({ field: z.string(), value: z.string(), all: z.string().optional() }).optional(),
  partition: z
    .strictObject({ column: z.string(), by: z.enum(['day', 'month', 'year', 'identity']) })
    .optional(),
  budget: z.union([strict({ rows: z.int().min(0) }), strict({ share: z.number().min(0).max(1) })]).optional(),
  expects: fn.optional(),
});

const check = <Options extends z.ZodRawShape>(kind: string, options: Options) =>
  strict({
    kind: z.literal(kind),
    ...options,
    name: z.string().optional(),
    onFail: z.enum(['warn', 'stop', 'quarantine']).optional(),
    severity: z.enum(['critical', 'warning', 'info']).optional(),
  });
const bound = z.union([z.string(), z.number()]).optional();
const text = z.string();

const gold = strict({
  name: z.string().regex(/^[a-z][a-z0-9_]{0,60}$/, 'expected a name such as selic_acumulada'),
  about: text.optional(),
  columns: z.record(text, strict({ doc: text })).optional(),
  zone: zone.optional(),
  sql: text,
  dialect: z.enum(dialects).optional(),
  key: someNames,
  incremental: strict({ column: text, of: text.optional() }).optional(),
  tests: z
    .array(strict({ name: text, sql: text }))
    .readonly()
    .optional(),
  readers: readersSchema.optional(),
  personal: personalSchema.optional(),
  declassify: z.string().trim().min(1).optional(),
});

export const isPipelineName = (name: string): boolean => /^[a-z][a-z0-9_]{0,60}$/.test(name);

/** Strict schema of a declaration. `definePipeline` checks the relations between its parts. */
const declarationSchema = strict({
  name: z.string().refine(isPipelineName, 'expected lower-case letters, digits and _'),
  about: text,
  source: z.discriminatedUnion('kind', [http, custom, stream]),
  zone: zone.optional(),
  windows: z.union([
    fullList,
    z
      .array(cadence)
      .readonly()
      .refine((all) => all.length > 0, 'expected at least one cadence'),
  ]),
  slices: z.array(z.record(text, text)).readonly().optional(),
  readers: readersSchema.optional(),
  personal: personalSchema.optional(),
  silver,
  gold: z.array(gold).readonly().optional(),
  checks: z
    .array(
      z.discriminatedUnion('kind', [
        check('not_null', { column: text }),
        check('unique', { columns: someNames }),
        check('accepted_values', { column: text, values: names }),
        check('range', { column: text, min: bound, max: bound }),
        check('reference', { column: text, table: text, to: text }),
        check('row_count', { min: whole(0), max: whole(0) }),
        check('freshness', { column: text, hours: z.number().positive() }),
        check('source', { hours: z.number().positive().optional() }),
        check('sql', { sql: text, show: names.optional() }),
      ]),
    )
    .readonly()
    .optional(),
  freshness: z
    .strictObject({
      hours: z.number().positive(),
      tables: z
        .array(
          strict({
            table: text,
            column: text,
            hours: z.number().positive(),
            by: text.optional(),
            except: z.record(text, z.number().positive()).optional(),
          }),
        )
        .readonly()
        .optional(),
    })
    .optional(),
  costPerCall: z.number().min(0).optional(),
  /** Present if the declaration was derived from an already validated pipeline. */
  checked: z.literal(true).optional(),
});

type Issue = z.core.$ZodIssue;

/** Formats a zod issue. For a union, it reports the errors of the closest alternative. */
const plain = (issue: Issue, above: readonly PropertyKey[] = []): string[] => {
  const path = [...above, ...issue.path];
  if (issue.code === 'invalid_union' && issue.errors.length > 0) {
    const depth = (issues: readonly Issue[]): number => Math.max(...issues.map((each) => each.path.length));
    const closest = issue.errors.reduce((best, next) => (depth(next) > depth(best) ? next : best));
    return closest.flatMap((each) => plain(each, path));
  }
  return [`${path.join('.')}: ${issue.message}`];
};

/** Validates a pipeline declaration against its schema, and returns the errors, each with its path. */
export const shapeErrors = (declaration: unknown): string[] =>
  (declarationSchema.safeParse(declaration).error?.issues ?? []).flatMap((issue) => plain(issue));

/** Validates a gold table's declaration against its schema, and returns the errors, each with its path. */
export const goldErrors = (declaration: unknown): string[] =>
  (gold.safeParse(declaration).error?.issues ?? []).flatMap((issue) => plain(issue));
