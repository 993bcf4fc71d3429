// @module-tag slow
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { generateSource } from 'oazapfts';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Desk, openDesk } from '../services/builders/desk.ts';
import { closedDocument } from '../services/suites/closed-schemas.ts';

type Media = {
  schema?: object;
  example?: unknown;
  examples?: Record<string, { value: unknown }>;
};
type Answer = { headers?: Record<string, unknown>; content?: Record<string, Media> };
type Operation = {
  operationId?: string;
  security?: unknown[];
  parameters?: { name: string }[];
  requestBody?: { content: Record<string, Media> };
  responses: Record<string, Answer>;
};

let desk: Desk;
let document: { paths: Record<string, Record<string, Operation>>; components: object };
let operations: { name: string; operation: Operation }[];
beforeAll(async () => {
  desk = await openDesk();
  document = (await desk.call<typeof document>('GET', '/openapi.json', { as: null })).body;
  operations = Object.entries(document.paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({ name: `${method} ${path}`, operation })),
  );
});
afterAll(() => desk.close());

describe('the OpenAPI document', () => {
  it('gives every operation a unique id', () => {
    const ids = operations.map(({ operation }) => operation.operationId);
    expect(ids).not.toContain(undefined);
    expect(new Set(ids).size).toBe(ids.length);
  });

  it('gives no union an object or a list as its default, which client generators refuse', () => {
    const unions: unknown[] = [];
    JSON.stringify(document, (_, value) => {
      if (value?.anyOf && value.default instanceof Object) unions.push(value);
      return value;
    });

    expect(unions).toEqual([]);
  });

  it("documents every operation's errors as problem responses, with their headers", () => {
    for (const { name, operation } of operations) {
      const { responses, security } = operation;
      const errors = Object.entries(responses).filter(([status]) => Number(status) >= 400);
      const expected = ['429', '500', '503', ...(security?.length === 0 ? [] : ['401', '403'])];
      if (operation.requestBody) expected.push('400', '413', '422');
      expect([name, ...errors.map(([status]) => status)]).toEqual(expect.arrayContaining(expected));
      for (const [, { content }] of errors)
        expect(content?.['application/problem+json']?.schema).toEqual({
          $ref: '#/components/schemas/Problem',
        });
      for (const status of ['429', '503']) expect(responses[status]?.headers).toHaveProperty('Retry-After');
      for (const { headers } of Object.values(responses))
        expect(headers).toHaveProperty('RateLimit-Remaining');
    }
  });

  it('the OpenAPI document describes every response and the webhook requests', () => {
    expect(JSON.stringify(document)).not.toMatch(/Default Response|"items":false|\{\*\}/);
    expect(document).toHaveProperty('webhooks.message.post.requestBody');
    expect(document).toHaveProperty('webhooks.test.post.requestBody');
    expect(document).toHaveProperty('webhooks.report.post.requestBody');
    expect(document).toHaveProperty('components.schemas.Problem.properties.reason');
  });

  it('the OpenAPI document allows unknown fields in responses but not in requests, and its strict copy for tests allows none', () => {
    const allows = ({ components }: typeof document, name: string, value: object) =>
      new Ajv2020({
        strict: false,
        validateFormats: false,
        inlineRefs: false,
        code: { optimize: false },
      }).validate({ components, $ref: `#/components/schemas/${name}` }, value);
    const ended = {
      type: 'envelope.failed',
      id: 'm',
      orderKey: 'o',
      areaId: 'a',
      failureReason: 'abandoned',
      endedAt: '2026-01-01T00:00:00Z',
    };
    const messages = [
      ended,
      { ...ended, added: 1 },
      { ...ended, failureReason: 'added' },
      { type: 'envelope.added' },
    ];
    const closed = closedDocument(document);
    expect(messages.map((message) => allows(document, 'Message', message))).toEqual([true, true, true, true]);
    expect(messages.map((message) => allows(closed, 'Message', message))).toEqual([
      true,
      false,
      false,
      false,
    ]);
    expect(document).toHaveProperty('components.schemas.NewOrder.additionalProperties', false);
    expect(document).toHaveProperty(
      'components.schemas.Report.properties.request.properties.parameters.propertyNames.anyOf',
    );
  });

  it('has a schema-valid example for every JSON request and success response', () => {
    // Each schema is used once, so optimising its validator would cost more than it saves.
    const code = { inlineRefs: false, code: { optimize: false } };
    const ajv = new Ajv2020({ strict: false, validateFormats: false, allErrors: true, ...code });
    const { components } = closedDocument(document, { fields: false });
    for (const { name, operation } of operations) {
      const answers = Object.entries(operation.responses).filter(([status]) => status.startsWith('2'));
      const media = [operation.requestBody, ...answers.map(([, answer]) => answer)]
        .map((one) => one?.content?.['application/json'])
        .filter((one) => one !== undefined);
      for (const { schema, examples, example = Object.values(examples ?? {})[0]?.value } of media) {
        expect([name, example]).not.toEqual([name, undefined]);
        const isValid = ajv.validate({ components, ...schema }, example);
        expect([name, isValid ? [] : ajv.errors]).toEqual([name, []]);
      }
    }
  });
});

/** A sample program that uses the generated client. */
const program = `
import * as lastro from './client.ts';

export const use = async (baseUrl: string, token: string) => {
  lastro.defaults.baseUrl = baseUrl;
  lastro.defaults.headers = { authorization: 'Bearer ' + token };
  const order: lastro.NewOrder = {
    areaId: 'CRD01', platform: 'bankline', signatureMethod: 'digital', power: 'sign_credit_contract',
    amountCents: 12500000, requester: { type: 'company', document: '12ABC34501DE35' },
  };
  const idempotencyKey = 'order-4711';
  const placed = await lastro.createOrder(order, { idempotencyKey });
  if (placed.status !== 201) throw new Error(placed.data.title);
  const again = await lastro.createOrder(order, { idempotencyKey });
  const refused = await lastro.createOrder({ ...order, amountCents: -1 });
  const problem = refused.status === 422 ? refused.data : undefined;
  for (;;) {
    const { status, data } = await lastro.listMessages({ limit: 10 });
    if (status !== 200) throw new Error(data.detail);
    const [decided] = data.messages.flatMap((message) =>
      message.type === 'envelope.quorum_decided' && 'parties' in message && message.orderKey === placed.data.orderKey ? [message] : []);
    if (!decided) continue;
    return {
      sameOrder: again.status === 201 && again.data.orderKey === placed.data.orderKey,
      problem: [problem?.type, problem?.violations?.[0]?.pointer],
      verdict: decided.verdict,
      signers: decided.parties.flatMap(({ people }) => people.map(({ name }) => name)).length,
    };
  }
};
`;

describe('generated TypeScript client', () => {
  it('places an order idempotently, and reads an error and the result through the generated client', async () => {
    await using closing = new AsyncDisposableStack();
    const folder = await mkdtemp(join(tmpdir(), 'lastro-client-'));
    closing.defer(() => rm(folder, { recursive: true, force: true }));
    await writeFile(join(folder, 'openapi.json'), JSON.stringify(document));
    const source = await generateSource(join(folder, 'openapi.json'));
    // Use absolute import paths, because the folder has no node_modules.
    const withPaths = source.replaceAll(/"(@oazapfts\/runtime[^"]*)"/g, (_, name: string) =>
      JSON.stringify(fileURLToPath(import.meta.resolve(name))),
    );
    await writeFile(join(folder, 'client.ts'), withPaths);
    await writeFile(join(folder, 'use.ts'), program);
    const tsc = fileURLToPath(new URL('../../node_modules/.bin/tsc', import.meta.url));
    const options = '--noEmit --strict --skipLibCheck --target esnext --module nodenext --types'.split(' ');
    const checked = await promisify(execFile)(
      tsc,
      [...options, '', '--allowImportingTsExtensions', join(folder, 'use.ts')],
      { cwd: folder },
    ).catch((error: { stdout: string }) => error);
    expect(checked.stdout).toBe('');

    const { use } = (await import(join(folder, 'use.ts'))) as {
      use: (url: string, token: string) => Promise<unknown>;
    };
    expect(await use(desk.url, await desk.token('CRD01', 'orders:read orders:write'))).toEqual({
      sameOrder: true,
      problem: ['/problems/validation-failed', '/amountCents'],
      verdict: 'quorum',
      signers: expect.any(Number),
    });
  });
});
