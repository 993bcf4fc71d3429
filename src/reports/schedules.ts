import { z } from 'zod';
import type { Principal } from '../platform/http/auth.ts';
import { createOnce } from '../platform/http/create-once.ts';
import { operationsOf } from '../platform/http/operation.ts';
import { Problem } from '../platform/http/problem.ts';
import { principalOf, type Routes } from '../platform/http/routes.ts';
import type { Log } from '../platform/log.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { newId } from '../shared/ids.ts';
import { startOfDay } from '../shared/local-days.ts';
import { maskText } from '../shared/mask.ts';
import { failsWith } from '../shared/schema-violations.ts';
import { violation } from '../shared/wording/violations/violations.ts';
import { queryKind } from './report.ts';
import { onlyKindOf, orLakeReader, principalFor } from './requests/access.ts';
import { deliveryFields } from './requests/body.ts';
import { reportRequestSchema } from './requests/parse.ts';
import { anyKindFields } from './requests/query-request.ts';
import { acceptReport, type SubmitDeps, submitReport } from './requests/submit.ts';

const operation = operationsOf('reports');

/**
 * Schedules cannot name a person, because they are stored for months and the erasure of personal data does
 * not search them.
 */
const parametersWithoutPeople = reportRequestSchema.shape.parameters
  .unwrap()
  .pick({ areaId: true, contractId: true, details: true })
  .default({});

const bodySchema = z
  .strictObject({
    every: z
      .enum(['day', 'week', 'month'])
      .describe('Weekly schedules run on Monday, and monthly ones on the first.'),
    hour: z.number().int().min(0).max(23).default(6).describe('The hour of each run, in São Paulo.'),
    days: z
      .union([z.int().min(1).max(731), z.literal('all')])
      .optional()
      .describe(
        'How many whole days before the day of each run the report covers, or `all`. By default a monthly report covers the previous calendar month, a weekly one the previous week, and a daily one all days.',
      ),
    until: z.iso.datetime({ offset: true }).describe('When the schedule ends; at most one year from now.'),
    report: reportRequestSchema
      .omit({ from: true, to: true })
      .extend({ ...anyKindFields, ...deliveryFields, parameters: parametersWithoutPeople })
      .describe('As for `POST /v1/reports`.'),
  })
  .refine(({ days, report }) => days === undefined || report.kind !== queryKind, {
    path: ['days'],
    error: 'a query chooses its own period, for example with current_date',
  })
  .refine(({ report }) => report.query?.sql === undefined, {
    path: ['report', 'query'],
    error: 'expected a queryId or a dashboardId; save the query first',
  })
  .refine(
    ({ report }) =>
      !Object.values(report.query?.values ?? {}).some((value) => value && maskText(value) !== value),
    {
      path: ['report', 'query', 'values'],
      ...failsWith(violation('schedule_names_person')),
    },
  )
  .meta({
    title: 'NewReportSchedule',
    // Zod drops `examples` from schemas with transforms.
    'x-examples': {
      monthly: {
        value: {
          every: 'month',
          days: 365,
          until: '2027-06-30T03:00:00Z',
          report: { kind: 'order-trends', format: 'pdf', purpose: 'Acompanhamento mensal da área' },
        },
      },
    },
  });

const scheduleExample = {
  scheduleId: 'prg_01KCS0V3M8T5R2QX7N4B6W9YZA',
  every: 'month',
  covers: 'days',
  days: 365,
  failure: null,
  next: '2027-01-01T09:00:00.000Z',
  until: '2027-06-30T03:00:00.000Z',
  kind: 'order-trends',
  format: 'pdf',
} as const;

const scheduleSchema = z
  .object({
    scheduleId: z.string(),
    every: z.enum(['day', 'week', 'month']),
    covers: z
      .enum(['previous', 'days', 'all'])
      .describe(
        'What each report covers: the previous calendar month or week, the number of `days`, or all days.',
      ),
    days: z.number().nullable(),
    next: z.string().describe('When the next report will be requested.'),
    until: z.string(),
    kind: z.string(),
    format: z.string(),
    queryId: z.string().optional(),
    dashboardId: z.string().optional(),
    areaId: z.string().optional(),
    contractId: z.string().optional(),
    email: z.string().optional().describe('Who is told of each report.'),
    failure: z.string().nullable().describe('Why the last run produced no report.'),
  })
  .meta({ title: 'ReportSchedule', examples: [scheduleExample] });

const schedulesSchema = z
  .object({ items: z.array(scheduleSchema) })
  .meta({ title: 'ReportSchedules', examples: [{ items: [scheduleExample] }] });

type Schedule = z.output<typeof scheduleSchema>;

type Row = {
  programa_id: string;
  cliente_id: string;
  solicitante: string;
  direitos: { scopes: string[]; areas: string[]; clients: string[] };
  pedido: z.output<typeof bodySchema>['report'];
  cada: Schedule['every'];
  dias: number | null;
  cobre_anterior: boolean;
  proximo: Date;
  ate: Date;
  falha: string | null;
};

/** A due schedule. Its report covers the local days from `first_day`, if there is one, until before `run_day`. */
type DueRow = Row & { first_day: string | null; run_day: string };

const viewOf = (row: Row): Schedule => ({
  scheduleId: row.programa_id,
  every: row.cada,
  covers: row.cobre_anterior ? 'previous' : row.dias === null ? 'all' : 'days',
  days: row.dias,
  failure: row.falha,
  next: row.proximo.toISOString(),
  until: row.ate.toISOString(),
  kind: row.pedido.kind,
  format: row.pedido.format,
  queryId: row.pedido.query?.queryId,
  dashboardId: row.pedido.query?.dashboardId,
  areaId: row.pedido.parameters?.areaId,
  contractId: row.pedido.parameters?.contractId,
  email: row.pedido.notify?.email,
});

/**
 * Returns SQL for the first occurrence after `at`: `hour` in São Paulo on the next day, week or month. All
 * arguments are SQL.
 */
const nextOccurrenceSql = (at: string, every: string, hour: string): string =>
  `(date_trunc(${every}, ${at} AT TIME ZONE 'America/Sao_Paulo' - ${hour} * interval '1 hour') + ('1 ' || ${every})::interval + ${hour} * interval '1 hour') AT TIME ZONE 'America/Sao_Paulo'`;

/** A schedule's hour is stored only as that of its next run. */
export const storedHourSql = "date_part('hour', proximo AT TIME ZONE 'America/Sao_Paulo')";

const longestDays = 366;
const maxSchedules = 100;

const requireEndWithinYear = (until: string, now: Date): void => {
  const latest = new Date(now.getTime() + longestDays * 86_400_000);
  if (new Date(until) <= now || new Date(until) > latest) {
    throw new Problem('validation-failed', 'The request is not valid; see violations.', {
      violations: [{ pointer: '/until', ...violation('schedule_end', { latest: latest.toISOString() }) }],
    });
  }
};

/** Stores a schedule with its owner's rights, and returns its id. @throws Problem `conflict` if they have too many */
const insertSchedule = async (
  tx: Db,
  { clientId, subject, scopes, areas, clients }: Principal,
  { every, hour, days, until, report }: z.output<typeof bodySchema>,
  now: Date,
): Promise<string> => {
  const held = await tx.query(
    'SELECT FROM relatorios_programados WHERE cliente_id = $1 AND solicitante = $2 LIMIT $3',
    [clientId, subject, maxSchedules],
  );
  if (held.rowCount === maxSchedules) {
    throw new Problem(
      'conflict',
      `At most ${maxSchedules} reports can be scheduled. Delete a schedule first.`,
      {
        members: { reason: 'too_many' },
      },
    );
  }

  const id = newId('prg', now);
  const rights = { scopes: [...scopes], areas: [...areas], clients: [...clients] };
  const coversPrevious = days === undefined && every !== 'day' && report.kind !== queryKind;
  await tx.query(
    `INSERT INTO relatorios_programados (programa_id, cliente_id, solicitante, direitos, pedido, cada, dias, proximo, ate, cobre_anterior)
     VALUES ($1, $2, $3, $4, $5, $6, $7, ${nextOccurrenceSql('$8::timestamptz', '$6::text', '$10::int')}, $9, $11)`,
    [
      id,
      clientId,
      subject,
      JSON.stringify(rights),
      JSON.stringify(report),
      every,
      typeof days === 'number' ? days : null,
      now,
      until,
      hour,
      coversPrevious,
    ],
  );
  return id;
};

/** HTTP routes to create, list and delete the caller's report schedules. */
export const scheduleRoutes =
  (deps: SubmitDeps): Routes =>
  (app) => {
    const { db, clock } = deps;
    app.post(
      '/v1/reports/schedules',
      operation(
        'reports:write',
        {
          body: bodySchema,
          response: { 201: scheduleSchema },
          operationId: 'createReportSchedule',
          creates: true,
          problems: ['conflict'],
          summary: "Schedule a recurring report with this token's permissions",
        },
        orLakeReader,
      ),
      async (request, reply) => {
        const principal = principalFor(request, 'reports:write', request.body.report.kind);
        requireEndWithinYear(request.body.until, clock());
        await acceptReport(deps, principal, request.body.report);

        const id = await createOnce(deps, { request, reply }, '/v1/reports/schedules', (tx) =>
          insertSchedule(tx, principal, request.body, clock()),
        );
        const { rows } = await db.query<Row>('SELECT * FROM relatorios_programados WHERE programa_id = $1', [
          id,
        ]);
        if (!rows[0])
          throw new Problem('not-found', 'The schedule of this Idempotency-Key has been deleted.');
        return viewOf(rows[0]);
      },
    );
    app.get(
      '/v1/reports/schedules',
      operation(
        'reports:read',
        {
          response: { 200: schedulesSchema },
          operationId: 'listReportSchedules',
          summary: "List the caller's report schedules",
        },
        orLakeReader,
      ),
      async (request) => {
        const { clientId, subject } = principalOf(request);
        const { rows } = await db.query<Row>(
          `SELECT * FROM relatorios_programados
           WHERE cliente_id = $1 AND solicitante = $2 AND pedido->>'kind' = coalesce($3, pedido->>'kind')
           ORDER BY programa_id`,
          [clientId, subject, onlyKindOf(request, 'reports:read')],
        );
        return { items: rows.map(viewOf) };
      },
    );
    app.delete(
      '/v1/reports/schedules/:scheduleId',
      operation(
        'reports:write',
        {
          params: z.object({ scheduleId: z.string().max(64) }),
          response: { 204: z.null() },
          operationId: 'endReportSchedule',
          summary: 'Delete a schedule; its reports are kept',
        },
        orLakeReader,
      ),
      async (request, reply) => {
        const { clientId, subject } = principalOf(request);
        const { rowCount } = await db.query(
          `DELETE FROM relatorios_programados
           WHERE programa_id = $1 AND cliente_id = $2 AND solicitante = $3 AND pedido->>'kind' = coalesce($4, pedido->>'kind')`,
          [request.params.scheduleId, clientId, subject, onlyKindOf(request, 'reports:write')],
        );
        if (rowCount !== 1) throw new Problem('not-found', 'No such schedule.');
        return reply.code(204).send(null);
      },
    );
  };

/**
 * Submits the scheduled reports that are due. Each occurrence has an idempotency key, so it yields one report even if
 * the process is killed before the schedule advances, or two processes run at once. A limit or a technical failure
 * delays only that occurrence; any other rejection is recorded in the schedule. Rights that were withdrawn since are
 * checked when the report is generated.
 */
export const submitScheduledReports = async (deps: SubmitDeps & { readonly log: Log }): Promise<number> => {
  const { db, clock, log } = deps;
  const now = clock();
  await db.query('DELETE FROM relatorios_programados WHERE ate <= $1', [now]);
  const { rows } = await db.query<DueRow>(
    `SELECT p.*, to_char(midnight, 'YYYY-MM-DD') AS run_day,
       to_char(midnight - CASE WHEN cobre_anterior THEN ('1 ' || cada)::interval ELSE dias * interval '1 day' END, 'YYYY-MM-DD') AS first_day
     FROM relatorios_programados p, date_trunc('day', proximo AT TIME ZONE 'America/Sao_Paulo') AS midnight
     WHERE proximo <= $1 ORDER BY proximo`,
    [now],
  );
  let placed = 0;
  for (const row of rows) {
    const failure = await submitOccurrence(deps, row).catch((error: unknown) => {
      log.error(
        { err: error, scheduleId: row.programa_id },
        'could not start a scheduled report; retrying in a minute',
      );
      return 'later';
    });
    if (failure === 'later') continue;
    if (failure === null) placed += 1;
    await advanceSchedule(db, row, { now, failure });
  }
  return placed;
};

const submitOccurrence = async (deps: SubmitDeps, row: DueRow): Promise<string | null> => {
  const { scopes, areas, clients } = row.direitos;
  const principal = {
    clientId: row.cliente_id,
    subject: row.solicitante,
    scopes: new Set(scopes),
    areas: new Set(areas),
    clients: new Set(clients),
  };
  const period = { ...(row.first_day && { from: startOfDay(row.first_day) }), to: startOfDay(row.run_day) };
  const occurrenceKey = `${row.programa_id}/${row.proximo.toISOString()}`;
  try {
    await submitReport(
      deps,
      { principal, requestId: occurrenceKey, origin: 'api' },
      row.pedido.kind === queryKind ? row.pedido : { ...row.pedido, ...period },
      occurrenceKey,
    );
    return null;
  } catch (error) {
    if (!(error instanceof Problem)) throw error;
    return error.type === 'report-limit' || error.type === 'request-in-progress' ? 'later' : error.message;
  }
};

/** Whether each report begins where the one before it ended, so that no other report has its orders. */
const isConsecutive = ({ cobre_anterior, cada, dias }: Row): boolean =>
  cobre_anterior || (cada === 'day' && dias === 1) || (cada === 'week' && dias === 7);

/**
 * Advances a schedule. After downtime, a schedule of consecutive periods makes up each missed report, and any other
 * goes on from now.
 */
const advanceSchedule = (db: Db, row: Row, { now, failure }: { now: Date; failure: string | null }) =>
  db.query(
    `UPDATE relatorios_programados SET proximo = ${nextOccurrenceSql('$3::timestamptz', 'cada', storedHourSql)}, falha = $4
     WHERE programa_id = $1 AND proximo = $2`,
    [row.programa_id, row.proximo, isConsecutive(row) ? row.proximo : now, failure],
  );
