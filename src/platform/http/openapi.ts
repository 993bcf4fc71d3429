import swagger from '@fastify/swagger';
import Fastify from 'fastify';
import { jsonSchemaTransform } from 'fastify-type-provider-zod';
import { violationCodeShape } from '../../shared/schema-violations.ts';
import { openOnce } from '../concurrency.ts';
import type { App } from './app.ts';
import { type JsonSchema, openSchemas } from './open-schemas.ts';
import { type ProblemType, problemTypes } from './problem.ts';

declare module 'fastify' {
  interface FastifySchema {
    /** Problem types specific to this route, in addition to those implied by its access and input. */
    problems?: readonly ProblemType[];
    /** True if the route accepts an `Idempotency-Key` and returns the new resource's `Location`. */
    creates?: boolean;
    /** True if a request may omit the body. The body's schema then gets `null`. */
    'x-optional-body'?: boolean;
    /** Route-specific headers of successful responses, with their descriptions. */
    answerHeaders?: Readonly<Record<string, string>>;
  }
}

type Headers = Record<string, { type: string; description: string }>;

const requestId: Headers = {
  'X-Request-Id': {
    type: 'string',
    description: 'Identifies the request in the logs. Echoed if the client sends one.',
  },
};

const rateLimit: Headers = {
  'RateLimit-Limit': { type: 'integer', description: 'Max requests per minute.' },
  'RateLimit-Remaining': { type: 'integer', description: 'Requests remaining in the current window.' },
  'RateLimit-Reset': { type: 'integer', description: 'Seconds until the window resets.' },
};

const retryAfter: Headers = {
  'Retry-After': { type: 'integer', description: 'Seconds to wait before retrying.' },
};

const challenge: Headers = {
  'WWW-Authenticate': { type: 'string', description: 'Why the token was rejected (RFC 6750).' },
};

const created: Headers = {
  Location: { type: 'string', description: 'URL of the created resource.' },
  'Idempotent-Replayed': {
    type: 'string',
    description: '`true` if this is the stored response to an earlier request with the same Idempotency-Key.',
  },
};

const idempotencyKey = {
  type: 'string',
  pattern: '^[!-~]{1,255}$',
  description:
    'A unique key that the client generates for each operation. A retry within 24 hours returns the first response and does not repeat the operation.',
  example: '7f0c2a9e-order-4711',
};

const problemSchema = {
  title: 'Problem',
  description: 'An error (RFC 9457). Branch on `type`, which is stable.',
  type: 'object',
  required: ['type', 'title', 'status'],
  properties: {
    type: { type: 'string', enum: Object.keys(problemTypes).map((name) => `/problems/${name}`) },
    title: { type: 'string' },
    status: { type: 'integer' },
    detail: { type: 'string', description: 'What went wrong and how to fix it.' },
    reason: {
      type: 'string',
      description:
        'The stable cause of some problems, such as `already_decided` for a `conflict` of an order.',
    },
    table: { type: 'string', description: 'For `query-invalid`: the table that the token may not read.' },
    requestId: { type: 'string' },
    violations: {
      type: 'array',
      description: 'Validation errors, up to 100.',
      items: {
        title: 'FieldViolation',
        type: 'object',
        required: ['pointer', 'message'],
        properties: {
          pointer: { type: 'string', description: 'JSON pointer into the request body (RFC 6901).' },
          message: { type: 'string' },
          code: { type: 'string', description: violationCodeShape.code.description },
          params: {
            type: 'object',
            additionalProperties: {},
            description: violationCodeShape.params.description,
          },
        },
      },
    },
  },
};

type Described = {
  method: string;
  isPublic: boolean;
  schema: { params?: unknown; querystring?: unknown; creates?: boolean; problems?: readonly ProblemType[] };
};

/**
 * Lists every problem type that a route can return. Errors raised before routing are covered in the API's
 * description.
 */
const problemsOf = ({ method, isPublic, schema }: Described): ProblemType[] => [
  ...(['rate-limited', 'unsupported-media-type', 'headers-too-large', 'internal', 'unavailable'] as const),
  ...(isPublic ? [] : (['unauthenticated', 'forbidden'] as const)),
  ...(['GET', 'HEAD'].includes(method)
    ? []
    : (['malformed-body', 'body-too-large', 'validation-failed'] as const)),
  ...(schema.params ? (['not-found', 'validation-failed'] as const) : []),
  ...(schema.querystring ? (['validation-failed'] as const) : []),
  ...(schema.creates ? (['request-in-progress', 'idempotency-key-reused'] as const) : []),
  ...(schema.problems ?? []),
];

const problemResponses = (problems: readonly ProblemType[], common: Headers) => {
  const byStatus = Map.groupBy(new Set(problems), (name) => problemTypes[name].status);
  return Object.fromEntries(
    [...byStatus].map(([status, names]) => {
      const [first = 'internal'] = names;
      const example = { type: `/problems/${first}`, ...problemTypes[first] };
      const headers = {
        ...common,
        ...(status === 401 || status === 403 ? challenge : {}),
        ...([409, 429, 503].includes(status) ? retryAfter : {}),
      };
      const description = names.map((name) => `\`${name}\`: ${problemTypes[name].title}.`).join(' ');
      const content = { 'application/problem+json': { schema: { ...problemSchema, examples: [example] } } };
      return [status, { description, headers, content }];
    }),
  );
};

/** Extends a route's schema with the common headers and problem responses. */
const transform: typeof jsonSchemaTransform = (document) => {
  const { schema, url } = jsonSchemaTransform(document);
  if (!schema || schema.hide || !('route' in document)) return { schema, url };
  const { route } = document;
  const given = route.schema ?? {};
  const isPublic = route.config?.access === 'public';
  const common = { ...requestId, ...rateLimit };
  const own = Object.entries(given.answerHeaders ?? {}).map(([name, description]) => [
    name,
    { type: 'string', description },
  ]);
  const headers = { ...common, ...(given.creates ? created : {}), ...Object.fromEntries(own) };
  const successes = Object.entries((schema.response ?? {}) as Record<string, object>).map(
    ([status, answer]) => [status, { ...answer, headers }],
  );
  const method = String([route.method].flat()[0]);
  return {
    url,
    schema: {
      ...schema,
      'x-access': route.config?.access,
      ...(given.creates
        ? { headers: { type: 'object', properties: { 'Idempotency-Key': idempotencyKey } } }
        : {}),
      response: {
        ...Object.fromEntries(successes),
        ...problemResponses(problemsOf({ method, isPublic, schema: given }), common),
      },
    },
  };
};

type Response = { description?: string; content?: Record<string, { schema?: JsonSchema }> };
type Operation = {
  operationId?: string;
  summary?: string;
  parameters?: { name: string }[];
  requestBody?: { required: boolean };
  'x-optional-body'?: boolean;
  responses?: Record<string, Response>;
};
type Document = {
  paths: Record<string, Record<string, Operation>>;
  components: { schemas: Record<string, JsonSchema> };
};

/**
 * Moves titled schemas into `components`, so that code generators create named types. Titles must be unique,
 * since a second schema with the same title would replace the first.
 */
const withComponents = (document: { paths?: object; components?: object }): Document => {
  const schemas: Record<string, JsonSchema> = {};
  const walk = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(walk);
    if (typeof value !== 'object' || value === null) return value;
    const members = Object.entries(value).map(([name, member]) => [
      name,
      ['example', 'examples', 'default', 'enum', 'const'].includes(name) ? member : walk(member),
    ]);
    const copy = Object.fromEntries(members) as JsonSchema;
    // Common client generators cannot read a tuple schema with `items: false`, so its length is limited with
    // `maxItems` instead.
    if (copy.prefixItems && copy.items === false) {
      delete copy.items;
      copy.maxItems = copy.prefixItems.length;
    }
    // Nor can they read an object or a list as the default of a nullable field, so it moves to the field's own type.
    if (copy.anyOf && typeof copy.default === 'object' && copy.default !== null) {
      copy.anyOf[0] = { ...copy.anyOf[0], default: copy.default };
      delete copy.default;
    }
    if (typeof copy.title !== 'string') return copy;
    schemas[copy.title] = copy;
    return { $ref: `#/components/schemas/${copy.title}` };
  };
  const paths = walk(document.paths) as Document['paths'];
  // A route for both GET and HEAD becomes two operations, which need distinct ids.
  for (const { head } of Object.values(paths)) if (head) head.operationId = `${head.operationId}Headers`;
  return { ...document, paths, components: { ...document.components, schemas } };
};

const successes: Record<string, string> = {
  201: 'The resource was created.',
  202: 'The request was accepted, and the work continues in the background.',
  204: 'The request succeeded. The response has no body.',
};

const webhookHeaders = {
  'webhook-id': "The message's id, the same in every retry.",
  'webhook-timestamp': 'When this attempt was sent, in seconds since 1970.',
  'webhook-signature': 'Space-separated signatures: `v1,` and the base64 HMAC-SHA256 of `ID.TIMESTAMP.BODY`.',
};

const messageWebhook = {
  operationId: 'receiveMessage',
  summary: "Receive a message at an area's webhook or an order's callbackUrl",
  description:
    'Signed as Standard Webhooks specifies. Delivery is at least once: de-duplicate by `id`, and ignore unknown types.',
  security: [],
  parameters: Object.entries(webhookHeaders).map(([name, description]) => ({
    name,
    in: 'header',
    required: true,
    description,
    schema: { type: 'string' },
  })),
  requestBody: {
    required: true,
    content: { 'application/json': { schema: { $ref: '#/components/schemas/Message' } } },
  },
  responses: {
    '2XX': { description: 'The message was received.' },
    410: { description: 'The receiver is gone. The message is not sent again.' },
    default: { description: 'The delivery is retried with back-off.' },
  },
};

const testMessageSchema = {
  type: 'object',
  required: ['type', 'id', 'at'],
  properties: {
    type: { type: 'string', enum: ['test'] },
    id: { type: 'string' },
    at: { type: 'string', format: 'date-time' },
  },
};

const testWebhook = {
  ...messageWebhook,
  operationId: 'receiveTestMessage',
  summary: 'Receive the message of POST /v1/receivers/test',
  description: 'Signed like every message, and sent once.',
  requestBody: { required: true, content: { 'application/json': { schema: testMessageSchema } } },
  responses: { '2XX': messageWebhook.responses['2XX'] },
};

const reportProperties = {
  type: { type: 'string', description: '`report.completed` or `report.failed`.' },
  id: { type: 'string' },
  reportId: { type: 'string' },
  kind: { type: 'string' },
  rows: { type: ['integer', 'null'] },
  bytes: { type: ['integer', 'null'] },
  sha256: { type: ['string', 'null'] },
  expiresAt: { type: ['string', 'null'], format: 'date-time' },
  failure: {
    type: ['object', 'null'],
    required: ['reason', 'message'],
    properties: { reason: { type: 'string' }, message: { type: 'string' } },
  },
  link: { type: 'string', description: "The report's URL in this API." },
  endedAt: { type: 'string', format: 'date-time' },
};

const reportMessageSchema = {
  type: 'object',
  required: Object.keys(reportProperties),
  properties: reportProperties,
};

const reportWebhook = {
  ...messageWebhook,
  operationId: 'receiveReportMessage',
  summary: 'Receive the outcome of a report at its notify.callbackUrl',
  requestBody: { required: true, content: { 'application/json': { schema: reportMessageSchema } } },
};

const webhooks = {
  message: { post: messageWebhook },
  report: { post: reportWebhook },
  test: { post: testWebhook },
};

/**
 * Finishes the OpenAPI document for clients: every response gets a description, its schema allows fields and
 * values that later releases may add, and the wildcard parameter `*` is renamed to `key`.
 */
const asContract = (document: Document): object => {
  const bodies: JsonSchema[] = [];
  const operations = Object.values(document.paths).flatMap((methods) => Object.values(methods));
  for (const operation of operations) {
    const { summary, parameters = [], requestBody, responses = {} } = operation;
    // @fastify/swagger marks every body as required.
    if (requestBody && operation['x-optional-body']) requestBody.required = false;
    delete operation['x-optional-body'];

    for (const parameter of parameters) if (parameter.name === '*') parameter.name = 'key';
    for (const [status, response] of Object.entries(responses)) {
      if (response.description === 'Default Response')
        response.description = successes[status] ?? `The result of "${summary}".`;
      for (const { schema } of Object.values(response.content ?? {})) if (schema) bodies.push(schema);
    }
  }
  const { schemas } = document.components;
  openSchemas(bodies, schemas);
  const paths = Object.entries(document.paths).map(([path, methods]) => [
    path.replace('{*}', '{key}'),
    methods,
  ]);
  return {
    ...document,
    paths: Object.fromEntries(paths),
    ...(schemas.Message && { webhooks }),
  };
};

/** The API reference page, as a separate lazily loaded app, since its library is 4 MB of code. */
const docsPage = openOnce(async () => {
  const page = Fastify();
  await page.register((await import('@scalar/fastify-api-reference')).default, {
    routePrefix: '/docs',
    // Disable every feature that would send the OpenAPI document, or the page's visitor, to a third party.
    configuration: {
      url: '/openapi.json',
      telemetry: false,
      withDefaultFonts: false,
      hideClientButton: true,
      showDeveloperTools: 'never',
      agent: { disabled: true },
      mcp: { disabled: true },
    },
  });
  return page;
});

/** Serves the OpenAPI document at `/openapi.json`, and the API reference page under `/docs`. */
export const describeApi = async (app: App, version: string): Promise<void> => {
  await app.register(swagger, {
    openapi: {
      openapi: '3.1.0',
      info: {
        title: 'Lastro',
        version,
        description:
          'The signature-order desk. Errors are `application/problem+json` (RFC 9457); `GET` their `type` to read what it means. Malformed, incomplete or oversized HTTP requests get the same format, with status 400, 408 or 431. Responses are open: a later release may add fields, enum values and variants.',
      },
      components: { securitySchemes: { bearer: { type: 'http', scheme: 'bearer', bearerFormat: 'JWT' } } },
      security: [{ bearer: [] }],
    },
    transform,
  });
  const options = { config: { access: 'public' }, schema: { hide: true } } as const;
  let document: object | undefined;
  app.get('/openapi.json', options, async () => {
    document ??= asContract(withComponents(app.swagger() as object));
    return document;
  });
  for (const url of ['/docs', '/docs/*'])
    app.get(url, options, async (request, reply) => {
      const { statusCode, headers, rawPayload } = await (await docsPage()).inject(request.url);
      const { connection: _, ...own } = headers;
      return reply.code(statusCode).headers(own).send(rawPayload);
    });
};
