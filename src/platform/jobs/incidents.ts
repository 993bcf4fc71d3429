import { hash } from 'node:crypto';
import { z } from 'zod';
import { maskText } from '../../shared/mask.ts';
import { defineNotice, type OnNotice } from '../../shared/notice.ts';
import type { Config } from '../config.ts';
import { connectionsOf } from '../connections/connections.ts';
import type { ServiceNowConnection } from '../connections/definition.ts';
import type { HttpClient } from '../connections/http-client.ts';
import { ExpectedError } from '../errors.ts';

/** A ServiceNow instance's Table API. */
export type ServiceNow = ServiceNowConnection & {
  /** A fixed bearer token, used instead of the connection's `auth` settings. */
  readonly token?: string;
  /**
   * The host of PUBLIC_URL. It tells apart the Lastro installations, such as staging and production, that
   * share a ServiceNow instance.
   */
  readonly installation?: string;
};

/**
 * What an incident is about, such as one table's consolidation. Each such subject has at most one open
 * incident, found by `id`.
 */
export type Subject = {
  /** Correlation id, such as `lastro:consolidate:kconnect.events`. */
  readonly id: string;
  /** The affected component, such as `Lastro consolidation`. */
  readonly part: string;
  /** The incident's title, such as `Consolidation of kconnect.events failed`. */
  readonly title: string;
};

/** ServiceNow leaves out the fields that its user may not read. */
const incidentSchema = z.object({
  sys_id: z.string().regex(/^\w+$/),
  number: z.string(),
  correlation_id: z.string().optional(),
  correlation_display: z.string().optional(),
  state: z.string().optional(),
});

type Incident = z.output<typeof incidentSchema>;

const errorSchema = z.object({ error: z.object({ message: z.string(), detail: z.string().nullish() }) });

/** A hibernating instance and a login page both answer 200 with HTML. */
const jsonIn = (body: Uint8Array): unknown => {
  try {
    return JSON.parse(Buffer.from(body).toString());
  } catch {
    return undefined;
  }
};

/** States of ServiceNow's incident table: 6 resolved, 7 closed, 8 cancelled. */
const resolved = '6';
const endedStates = [resolved, '7', '8'];

/**
 * One HTTP client per ServiceNow instance, so that its access token is reused. Idle sockets keep no process
 * alive.
 */
const clients = new WeakMap<ServiceNow, HttpClient>();

const call = async <Answer>(
  serviceNow: ServiceNow,
  schema: z.ZodType<Answer>,
  method: string,
  path: string,
  body?: Record<string, string>,
): Promise<Answer> => {
  const { url, token } = serviceNow;
  const { openHttpClient } = await import('../connections/http-client.ts');
  const client =
    clients.get(serviceNow) ??
    openHttpClient(token ? { ...serviceNow, auth: { type: 'bearer', token } } : serviceNow);
  clients.set(serviceNow, client);
  const response = await client.send({
    method,
    url: `${url.replace(/\/+$/, '')}/api/now/table/incident${path}`,
    headers: { accept: 'application/json', 'content-type': 'application/json' },
    body: body && JSON.stringify(body),
    timeoutMs: 10_000,
  });
  const reply = jsonIn(response.body);
  const parsed = response.status <= 299 ? z.object({ result: schema }).safeParse(reply) : undefined;
  if (parsed?.success) return parsed.data.result;
  // Only ServiceNow's own errors are quoted: a 401 or a gateway's page may echo the credentials, and an
  // unexpected record may be another team's.
  const own = response.status === 401 ? undefined : errorSchema.safeParse(reply).data?.error;
  const quoted = own ? `: ${maskText([own.message, own.detail || []].flat().join(': ')).slice(0, 200)}` : '';
  const advice =
    response.status === 403 && body?.close_code
      ? ` If the instance has no resolution code "${body.close_code}", set servicenow.closeCode; see docs/reference/connections.md.`
      : '';
  throw new Error(
    `ServiceNow returned ${response.status} for ${method}${parsed ? ', but not an incident' : ''}${quoted}${advice}`,
  );
};

const filterIgnored = (): Error =>
  new Error(
    "ServiceNow returned incidents that are not Lastro's, so it cannot find its own. Allow its user to read and query incident.correlation_id.",
  );

/**
 * Tests access to ServiceNow by querying its incident table; changes nothing.
 * @throws Error that says why the query failed
 */
export const probeServiceNow = async (serviceNow: ServiceNow): Promise<void> => {
  const { hasForeign } = await findOpen(serviceNow, 'lastro:doctor');
  if (hasForeign) throw filterIgnored();
};

const urgencies = { critical: '1', warning: '2', info: '3' } as const;

/**
 * Fits an id to `correlation_id`, which holds 100 characters and must not contain the query separator `^`.
 */
const correlationId = (id: string): string =>
  id.length <= 100 && !id.includes('^')
    ? id
    : `${id.replaceAll('^', '_').slice(0, 83)}:${hash('sha256', id).slice(0, 16)}`;

/**
 * Returns the suffix that names this Lastro installation in an incident's `correlation_display` field. It is
 * cut to fit that field's 100 characters.
 */
const markOf = ({ installation }: ServiceNow): string =>
  installation === undefined ? '' : ` @ ${installation.slice(0, 70)}`;

/**
 * Whether an incident belongs to this Lastro installation. One that names no installation counts too: it was
 * opened by an earlier release, or without PUBLIC_URL.
 */
const isOfInstallation = (serviceNow: ServiceNow, { correlation_display: display = '' }: Incident): boolean =>
  ['', markOf(serviceNow)].includes(/ @ \S+$/.exec(display)?.[0] ?? '');

const hiddenField = ({ state, correlation_display: display }: Incident): string | undefined => {
  if (!state) return 'state';
  return display === undefined ? 'correlation_display' : undefined;
};

/**
 * Finds the open incidents about one subject (such as a table's consolidation), newest first. ServiceNow
 * ignores a query clause that is invalid or that an ACL forbids, so the rows are filtered again here.
 * `unreadable` is an incident with a field that ServiceNow hides, so it may be closed or belong to another
 * Lastro installation.
 */
const findOpen = async (
  serviceNow: ServiceNow,
  subjectId: string,
): Promise<{ open: Incident[]; unreadable: Incident | undefined; hasForeign: boolean }> => {
  const id = correlationId(subjectId);
  const query = new URLSearchParams({
    sysparm_query: `correlation_id=${id}^stateNOT IN${endedStates.join(',')}^ORDERBYDESCsys_created_on`,
    sysparm_fields: Object.keys(incidentSchema.shape).join(','),
    sysparm_limit: '100',
  });
  const rows = await call(serviceNow, z.array(incidentSchema), 'GET', `?${query}`);
  const own = rows.filter(
    (row) =>
      row.correlation_id === id &&
      isOfInstallation(serviceNow, row) &&
      !endedStates.includes(row.state ?? ''),
  );
  return {
    open: own.filter((row) => !hiddenField(row)),
    unreadable: own.find(hiddenField),
    // ServiceNow compares text without regard to case.
    hasForeign: rows.some((row) => row.correlation_id?.toLowerCase() !== id.toLowerCase()),
  };
};

const correlationIdLostNotice = defineNotice({
  code: 'platform.correlation_id_lost',
  harmlessBecause: 'The incident is open, and only has to be resolved by hand.',
  message: ({ number }: { number: string }) =>
    `ServiceNow did not keep the correlation_id of ${number}, so Lastro cannot resolve it. Allow its user to read and write incident.correlation_id.`,
});

const correlationDisplayLostNotice = defineNotice({
  code: 'platform.correlation_display_lost',
  harmlessBecause: 'The incident is open, and the next failure opens another if it is resolved too early.',
  message: ({ number }: { number: string }) =>
    `ServiceNow did not keep the correlation_display of ${number}, so another installation may resolve it. Allow its user to read and write incident.correlation_display.`,
});

/**
 * Opens an incident with `description` or, if one is already open, adds `again` to it as a work note. Returns
 * the incident number. CPFs, e-mail addresses and phone numbers are masked, since the texts quote errors and
 * are stored in another system. If Lastro will be unable to resolve the new incident, `notice` gets a
 * warning; throwing would cause a retry and a duplicate incident.
 * @throws Error if the request to ServiceNow fails
 */
export const openIncident = async (
  serviceNow: ServiceNow,
  subject: Subject,
  {
    again,
    description,
    severity = 'warning',
    notice,
  }: { again: string; description: string; severity?: keyof typeof urgencies } & Partial<
    Pick<IncidentDeps, 'notice'>
  >,
): Promise<string> => {
  // If ServiceNow ignores the query's filter, the open incident may be missed. A duplicate incident is better
  // than none.
  const [found] = (await findOpen(serviceNow, subject.id)).open;
  if (found) {
    await call(serviceNow, incidentSchema, 'PATCH', `/${found.sys_id}`, { work_notes: maskText(again) });
    return found.number;
  }
  const mark = markOf(serviceNow);
  const made = await call(serviceNow, incidentSchema, 'POST', '', {
    correlation_id: correlationId(subject.id),
    correlation_display: `${subject.part.slice(0, 100 - mark.length)}${mark}`,
    short_description: maskText(subject.title).slice(0, 160),
    description: maskText(description),
    urgency: urgencies[severity],
    impact: '2',
    ...(serviceNow.assignmentGroup ? { assignment_group: serviceNow.assignmentGroup } : {}),
  });
  if (made.correlation_id !== correlationId(subject.id))
    notice?.(correlationIdLostNotice({ number: made.number }));
  else if (!(made.correlation_display ?? '').endsWith(mark))
    notice?.(correlationDisplayLostNotice({ number: made.number }));
  return made.number;
};

/**
 * Resolves the open incident about `subject` (such as one table's consolidation), if any, and its duplicates,
 * with `notes`. Returns the newest incident's number.
 * @throws Error if ServiceNow does not resolve it
 */
export const resolveIncident = async (
  serviceNow: ServiceNow,
  subject: Pick<Subject, 'id'>,
  notes: string,
): Promise<string | undefined> => {
  const { open, unreadable, hasForeign } = await findOpen(serviceNow, subject.id);
  if (open.length === 0 && hasForeign) throw filterIgnored();
  if (open.length === 0 && unreadable) {
    const field = hiddenField(unreadable);
    throw new Error(
      `ServiceNow hides the ${field} of ${unreadable.number}. Allow its user to read incident.${field}.`,
    );
  }
  for (const { sys_id: id, number } of open) {
    const { state = '' } = await call(serviceNow, incidentSchema, 'PATCH', `/${id}`, {
      state: resolved,
      close_code: serviceNow.closeCode ?? 'Resolved by request',
      close_notes: maskText(notes),
    });
    // ServiceNow silently skips a field that its user may not write, and still responds 200.
    if (!endedStates.includes(state))
      throw new Error(`ServiceNow left ${number} open. Allow its user to write incident.state.`);
  }
  return open[0]?.number;
};

/** Returns the configured ServiceNow instance, if any. @throws ExpectedError for a URL without a token */
export const configuredServiceNow = (
  config: Pick<Config, 'SERVICENOW_URL' | 'SERVICENOW_TOKEN' | 'LASTRO_CONNECTIONS' | 'PUBLIC_URL'>,
): ServiceNow | undefined => {
  const { SERVICENOW_URL: url, SERVICENOW_TOKEN: token } = config;
  const { servicenow } = connectionsOf(config);
  const own = config.PUBLIC_URL ? { installation: new URL(config.PUBLIC_URL).host } : {};
  if (servicenow) return { ...servicenow, ...own };
  if (url === undefined) return undefined;
  if (token === undefined) throw new ExpectedError('SERVICENOW_URL is set, but SERVICENOW_TOKEN is not');
  return { url, token, ...own };
};

export type IncidentDeps = {
  readonly serviceNow?: ServiceNow | undefined;
  /** Receives status messages, such as an opened incident or a failed request to ServiceNow. */
  readonly notice: OnNotice;
};

const incidentResolvedNotice = defineNotice({
  code: 'platform.incident_resolved',
  harmlessBecause: 'It reports a change that ServiceNow has recorded.',
  message: ({ resolved }: { resolved: string }) => `incident ${resolved} is resolved`,
});

const incidentOpenedNotice = defineNotice({
  code: 'platform.incident_opened',
  harmlessBecause: 'It reports a change that ServiceNow has recorded.',
  message: ({ opened }: { opened: string }) => `incident ${opened} is open in ServiceNow`,
});

const serviceNowFailedNotice = defineNotice({
  code: 'platform.service_now_failed',
  harmlessBecause: 'The outcome is recorded in Lastro, and the next one updates the incident.',
  message: ({ cause }: { cause: string }) => `could not update ServiceNow: ${cause}`,
});

/**
 * Opens or updates the subject's incident on a failure, and resolves it on success. Never throws: a ServiceNow outage
 * must neither hide nor cause a failure.
 */
export const reportOutcome = async (
  { serviceNow, notice }: IncidentDeps,
  subject: Subject,
  { error, docs }: { error?: string | undefined; docs: string },
): Promise<void> => {
  if (!serviceNow) return;
  try {
    if (error === undefined) {
      const resolved = await resolveIncident(serviceNow, subject, 'The problem has cleared.');
      if (resolved !== undefined) notice(incidentResolvedNotice({ resolved }));
      return;
    }
    const opened = await openIncident(serviceNow, subject, {
      notice,
      again: `Failed again: ${error}`,
      description: `${subject.title}: ${error}\nCommitted work is kept, and the next run resumes from there. See ${docs}.`,
    });
    notice(incidentOpenedNotice({ opened }));
  } catch (fault) {
    notice(serviceNowFailedNotice({ cause: String(fault) }));
  }
};
