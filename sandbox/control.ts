import { z } from 'zod';
import { type Changes, changeSchema } from './apis/changes.ts';
import type { Calls } from './calls.ts';
import { sandboxCases, undeterminedCases } from './cases.ts';
import type { Directory } from './directory.ts';
import { type Faults, faultSchema } from './faults.ts';
import { type HttpResponse, json, parseJson } from './http-response.ts';
import type { MailSink } from './mail.ts';
import { isSecret } from './secret.ts';
import type { SentNotifications } from './sent-notifications.ts';
import type { Webhooks } from './webhooks.ts';

export type ControlDeps = {
  directory: Directory;
  faults: Faults;
  changes: Changes;
  calls: Calls;
  sent: SentNotifications;
  webhooks: Webhooks;
  mail: MailSink;
  secret: string;
};

type Asked = {
  method: string;
  path: string;
  query: URLSearchParams;
  text: string;
  headers: Record<string, unknown>;
};

/** A route handler. `part` is the path's captured segment. */
type Answer = (deps: ControlDeps, asked: Asked, part: string) => HttpResponse;

const done: HttpResponse = { status: 204, body: '' };

/** Returns a handler that runs `work` and responds with 204. */
const doing =
  (work: (deps: ControlDeps, part: string) => void): Answer =>
  (deps, _, part) => {
    work(deps, part);
    return done;
  };

const adding =
  <T>(schema: z.ZodType<T>, add: (deps: ControlDeps, given: T) => unknown): Answer =>
  (deps, { text }) => {
    const { data, error } = schema.safeParse(parseJson(text));
    return error ? json(422, { error: z.prettifyError(error) }) : json(201, add(deps, data));
  };

const receiveWebhook = ({ webhooks }: ControlDeps, name: string, asked: Asked): HttpResponse => {
  const status = webhooks.receive(name, {
    headers: asked.headers,
    body: asked.text,
    failWith: Number(asked.query.get('status') ?? 500),
    failTimes: Number(asked.query.get('times') ?? 0),
  });
  return { status, body: '' };
};

const routes: readonly (readonly [method: string, path: RegExp, answer: Answer])[] = [
  ['GET', /^\/sandbox\/cases$/, () => json(200, sandboxCases())],
  ['GET', /^\/sandbox\/cases\/undetermined$/, () => json(200, undeterminedCases())],
  ['GET', /^\/sandbox\/companies$/, ({ directory }) => json(200, directory.list())],
  [
    'GET',
    /^\/sandbox\/companies\/([^/]+)$/,
    ({ directory }, _, cnpj) => {
      const company = directory.company(cnpj);
      return company ? json(200, company) : json(404, { error: 'no such company' });
    },
  ],
  ['GET', /^\/sandbox\/faults$/, ({ faults }) => json(200, faults.list())],
  ['POST', /^\/sandbox\/faults$/, adding(faultSchema, ({ faults }, fault) => faults.add(fault))],
  [
    'DELETE',
    /^\/sandbox\/faults(?:\/(\d+))?$/,
    doing(({ faults }, id) => faults.remove(id === '' ? undefined : Number(id))),
  ],
  ['GET', /^\/sandbox\/changes$/, ({ changes }) => json(200, changes.list())],
  ['POST', /^\/sandbox\/changes$/, adding(changeSchema, ({ changes }, change) => changes.add(change))],
  ['DELETE', /^\/sandbox\/changes$/, doing(({ changes }) => changes.clear())],
  [
    'GET',
    /^\/sandbox\/calls$/,
    ({ calls, sent }, { query }) =>
      json(200, { ...calls.snapshot(query.get('company') ?? undefined), notifications: sent.count() }),
  ],
  [
    'DELETE',
    /^\/sandbox\/calls$/,
    doing(({ calls, sent }) => {
      calls.reset();
      sent.reset();
    }),
  ],
  ['GET', /^\/sandbox\/mail$/, ({ mail }) => json(200, mail.list())],
  ['DELETE', /^\/sandbox\/mail$/, doing(({ mail }) => mail.clear())],
  ['GET', /^\/sandbox\/notifications$/, ({ sent }) => json(200, sent.list())],
  ['POST', /^\/sandbox\/webhooks\/([^/]+)$/, (deps, asked, name) => receiveWebhook(deps, name, asked)],
  ['GET', /^\/sandbox\/webhooks\/([^/]+)$/, ({ webhooks }, _, name) => json(200, webhooks.list(name))],
  ['DELETE', /^\/sandbox\/webhooks\/([^/]+)$/, doing(({ webhooks }, name) => webhooks.clear(name))],
];

/** Anybody may read the made-up companies and cases, and send a webhook. */
const openRoutes = /^(GET \/sandbox\/(cases|companies)(\/|$)|POST \/sandbox\/webhooks\/)/;

const isAllowed = ({ secret }: ControlDeps, { method, path, headers }: Asked): boolean =>
  openRoutes.test(`${method} ${path}`) ||
  isSecret(/^Bearer (.+)$/i.exec(String(headers['authorization']))?.[1], secret);

const refusal = json(401, {
  error: 'send the header "Authorization: Bearer SECRET", with the file sandbox-secret in LASTRO_HOME',
});

/** The sandbox's control API, which tests and demos use. */
export const handleControl = (deps: ControlDeps, asked: Asked): HttpResponse => {
  for (const [method, path, answer] of routes) {
    const match = method === asked.method ? path.exec(asked.path) : null;
    if (match)
      return isAllowed(deps, asked) ? answer(deps, asked, decodeURIComponent(match[1] ?? '')) : refusal;
  }
  return json(404, { error: 'no such path; see docs/start/sandbox.md' });
};
