import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';

const read = (path: string): Promise<string> => readFile(new URL(`../../${path}`, import.meta.url), 'utf8');

type Schema = { anyOf?: { $ref?: string }[]; properties?: Record<string, { enum?: string[] }> };

describe('docs/desk/orders.md', () => {
  it("the guide's polling loop waits until the order is completed, even if the verdict arrives first", async () => {
    const lines = (await read('docs/desk/orders.md'))
      .split('\n')
      .filter((line) => /^(field\(\)|until) /.test(line));
    const statuses = ['processing', 'completed'];
    const server = createServer((_, response) =>
      response.end(JSON.stringify({ status: statuses.shift(), verdict: 'quorum' })),
    ).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const API = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const options = { env: { ...process.env, API, AUTH: 'Authorization: Bearer token' }, timeout: 60_000 };
    await promisify(execFile)('bash', ['-c', lines.join('\n')], options).finally(() => server.close());
    expect(statuses).toEqual([]);
  });

  it('its reference names exactly the message types that have no orderKey field in the OpenAPI document', async () => {
    const schemas: Record<string, Schema> = JSON.parse(await read('surface/current/openapi.json')).components
      .schemas;
    const types = (schemas['Message']?.anyOf ?? []).flatMap(({ $ref = '' }) => {
      const { properties = {} } = schemas[$ref.split('/').at(-1) ?? ''] ?? {};
      return (properties['type']?.enum ?? []).map((type) => ({ type, hasKey: 'orderKey' in properties }));
    });
    const [, sentence = ''] = /`metadata`; (.*) do not\./.exec(await read('docs/reference/orders.md')) ?? [];
    const named = [...sentence.matchAll(/`([\w.]+)\*?`/g)].map(([, prefix = '']) => prefix);
    expect(types.filter(({ hasKey }) => !hasKey)).not.toEqual([]);
    for (const { type, hasKey } of types)
      expect([type, hasKey]).toEqual([type, !named.some((prefix) => type.startsWith(prefix))]);
  });
});
