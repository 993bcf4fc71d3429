import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { z } from 'zod';
import { openHttpClients } from '../../platform/connections/http-client.ts';
import type { ChannelDeps, Notice } from './channel.ts';
import { type ChannelName, channels } from './channels.ts';

// Fake providers. Each rejects requests that violate the provider's published format.
const text = (most: number) => z.string().min(1).max(most);
const formats = {
  // api.slack.com/reference/block-kit/blocks
  '/slack': z.strictObject({
    text: text(40_000),
    blocks: z
      .array(
        z.union([
          z.strictObject({
            type: z.literal('header'),
            text: z.strictObject({ type: z.literal('plain_text'), text: text(150) }),
          }),
          z.strictObject({
            type: z.literal('section'),
            text: z.strictObject({ type: z.literal('mrkdwn'), text: text(3_000) }),
          }),
        ]),
      )
      .max(50),
  }),
  // learn.microsoft.com/power-automate: "Post to a channel when a webhook request is received"; adaptivecards.io 1.4
  '/teams': z.strictObject({
    type: z.literal('message'),
    attachments: z.tuple([
      z.strictObject({
        contentType: z.literal('application/vnd.microsoft.card.adaptive'),
        contentUrl: z.null(),
        content: z.strictObject({
          $schema: z.url(),
          type: z.literal('AdaptiveCard'),
          version: z.literal('1.4'),
          body: z.array(z.looseObject({ type: z.literal('TextBlock'), text: z.string().min(1) })).min(1),
          actions: z.array(
            z.strictObject({ type: z.literal('Action.OpenUrl'), title: z.string(), url: z.url() }),
          ),
        }),
      }),
    ]),
  }),
  // twilio.com/docs/messaging/api/message-resource, …/voice/api/call-resource
  '/2010-04-01/Accounts/AC1/Messages.json': z.strictObject({
    From: z.literal('+5511900000000'),
    To: z.string().regex(/^\+\d+$/),
    Body: text(1_600),
  }),
  '/2010-04-01/Accounts/AC1/Calls.json': z.strictObject({
    From: z.literal('+5511900000000'),
    To: z.string().regex(/^\+\d+$/),
    Twiml: z
      .string()
      .max(4_000)
      .regex(/^<Response><Say language="pt-BR" loop="2">[^<>]+<\/Say><\/Response>$/),
  }),
} as const;

// ServiceNow's Table API (docs.servicenow.com), with the field lengths and resolution rules of its `incident`
// table.
const incidentSchema = z
  .strictObject({
    correlation_id: text(100),
    correlation_display: text(100),
    short_description: text(160),
    description: text(4_000),
    urgency: z.enum(['1', '2', '3']),
    impact: z.enum(['1', '2', '3']),
    assignment_group: text(32).optional(),
    work_notes: text(4_000).optional(),
    state: z.literal('6').optional(),
    close_code: text(40).optional(),
    close_notes: text(4_000).optional(),
  })
  .refine(
    ({ state, close_code, close_notes }) => !state || (close_code && close_notes),
    'state 6 needs both',
  );
const incidents: z.output<typeof incidentSchema>[] = [];
const answerIncidents = (
  method: string,
  { pathname, searchParams }: URL,
  sent: string,
): [number, unknown] => {
  const shown = (index: number) => ({
    state: '1',
    ...incidents[index],
    sys_id: String(index),
    number: `INC${index}`,
  });
  if (method === 'GET') {
    const [, id] =
      /^correlation_id=(.+)\^stateNOT IN6,7,8\^/.exec(searchParams.get('sysparm_query') ?? '') ?? [];
    const found = incidents.findIndex(({ correlation_id, state }) => correlation_id === id && !state);
    return [200, found < 0 ? [] : [shown(found)]];
  }
  const index = method === 'PATCH' ? Number(pathname.split('/').at(-1)) : incidents.length;
  incidents[index] = incidentSchema.parse({ ...incidents[index], ...JSON.parse(sent) });
  return [method === 'PATCH' ? 200 : 201, shown(index)];
};

let got: { path: string; body: unknown; authorization: string | undefined }[] = [];
const provider = createServer(async (request, response) => {
  const parts: Buffer[] = [];
  for await (const part of request) parts.push(part as Buffer);
  const sent = Buffer.concat(parts).toString();
  const isForm = request.headers['content-type']?.startsWith('application/x-www-form-urlencoded');
  const path = request.url ?? '';
  if (path.startsWith('/api/now/table/incident')) {
    const [status, result] = answerIncidents(request.method ?? '', new URL(path, 'http://bank'), sent);
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify({ result }));
    return;
  }
  const format = formats[path as keyof typeof formats];
  const body: unknown = isForm ? Object.fromEntries(new URLSearchParams(sent)) : JSON.parse(sent);
  const { success, error } = format.safeParse(body);
  if (success) got.push({ path, body, authorization: request.headers.authorization });
  // Teams accepts at most 28 KB.
  const status = success && (path !== '/teams' || sent.length < 28_000) ? 200 : 400;
  response.writeHead(status).end(success ? 'ok' : z.prettifyError(error));
});
let deps: ChannelDeps;
beforeAll(async () => {
  await new Promise<void>((listening) => void provider.listen(0, '127.0.0.1', listening));
  const base = `http://127.0.0.1:${(provider.address() as AddressInfo).port}`;
  deps = {
    env: {
      SLACK_OPS: `${base}/slack`,
      TEAMS_OPS: `${base}/teams`,
      TWILIO_URL: base,
      TWILIO_ACCOUNT_SID: 'AC1',
      TWILIO_AUTH_TOKEN: 'hush',
      TWILIO_FROM: '+5511900000000',
    },
    sendWebhook: async () => {},
    sendAlert: openHttpClients([]).send,
    serviceNow: { url: base, token: 'hush', assignmentGroup: 'Mesa' },
  };
});
beforeEach(() => {
  got = [];
});
afterAll(() => new Promise((closed) => provider.close(closed)));

const at = new Date('2026-12-18T14:58:00Z');
const noticeOf = (count: number, summary: string): Notice => ({
  id: 'alm_1',
  receiver: 'plantao',
  group: 'PartnerAway',
  reason: 'new',
  at,
  ended: [],
  link: 'https://desk.example/portal/operacao',
  begun: Array.from({ length: count }, (_, index) => ({
    id: `alr_${index}`,
    name: 'PartnerAway',
    type: 'application',
    severity: 'critical',
    source: 'rules',
    state: 'firing',
    labels: {},
    annotations: { summary, description: 'As ordens esperam. '.repeat(40) },
    since: at,
    resolvedAt: null,
    acknowledged: null,
  })),
});

const targets = { slack: 'SLACK_OPS', teams: 'TEAMS_OPS', sms: '+5511912345678', phone: '+5511912345678' };

it.each(Object.entries(targets))(
  'the %s channel sends a valid request for one alert and for many alerts',
  async (name, target) => {
    const { send } = channels[name as ChannelName];
    await send(deps, target, noticeOf(1, 'O parceiro <powers> & outros não respondem'));
    await send(deps, target, noticeOf(300, 'Muito longo & <mais> '.repeat(50)));
    expect(got).toHaveLength(2);
    if (name !== 'phone')
      expect(JSON.stringify(got[1]?.body)).toContain('https://desk.example/portal/operacao');
    expect(JSON.stringify(got[0]?.body)).toMatch(/O parceiro (<powers> &|&lt;powers&gt; &amp;) outros/);
  },
);

it('fits an SMS into two UCS-2 segments, by shortening only its summary', async () => {
  await channels.sms.send(deps, targets.sms, { ...noticeOf(3, 'Muito longo '.repeat(50)), reason: 'again' });

  const text = String(Object(got[0]?.body).Body);
  expect(text).toHaveLength(134);
  expect(text).toMatch(/^\[Crítico\] Muito longo .*… e mais 2 \(ninguém assumiu ainda\)\nhttps:.*operacao$/);
});

it('keeps one ServiceNow incident per alert across repeated notifications, and resolves it', async () => {
  const { send } = channels.servicenow;
  const notice = noticeOf(2, `${'Muito longo '.repeat(50)}ana@banco.example`);
  await send(deps, 'incident', notice);
  await send(deps, 'incident', { ...notice, reason: 'again' });
  expect(incidents).toMatchObject([
    { work_notes: 'Ninguém assumiu ainda.' },
    { urgency: '1', assignment_group: 'Mesa' },
  ]);
  const [first] = notice.begun;
  await send(deps, 'incident', { ...notice, begun: [], ended: first ? [first] : [] });
  expect(incidents.map(({ state }) => state)).toEqual(['6', undefined]);
});

it('authenticates to Twilio, and omits the secret webhook URL from errors', async () => {
  await channels.sms.send(deps, targets.sms, noticeOf(1, 'Teste'));
  expect(got[0]?.authorization).toBe(`Basic ${Buffer.from('AC1:hush').toString('base64')}`);
  const broken = { ...deps, env: { SLACK_OPS: `${deps.env['TEAMS_OPS']}` } };
  const refusal = channels.slack.send(broken, 'SLACK_OPS', noticeOf(1, 'Teste'));
  await expect(refusal).rejects.toThrow(/^127\.0\.0\.1:\d+ returned 400/);
  await expect(refusal).rejects.not.toThrow('/teams');
});

it('makes no phone call for a non-critical or resolved alert', () => {
  const { takes } = channels.phone;
  expect([takes({ severity: 'critical' }, 'new'), takes({ severity: 'warning' }, 'new')]).toEqual([
    true,
    false,
  ]);
  expect(takes({ severity: 'critical' }, 'ended')).toBe(false);
});
