import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { generateSource } from 'oazapfts';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Desk, openDesk } from '../services/desk.ts';
import { pythonPrograms } from '../services/python.ts';

const run = promisify(execFile);
const root = join(import.meta.dirname, '../..');

const order = {
  areaId: 'CRD01',
  contractId: 'CCB-1',
  platform: 'bankline',
  signatureMethod: 'digital',
  power: 'sign_credit_contract',
  amountCents: 12_500_000,
  requester: { type: 'company', document: '12.ABC.345/01DE-35' },
  metadata: { proposal: 7 },
};

const typeScriptProgram = `
import * as lastro from './client.ts';

const { url, token, order, signers } = JSON.parse(process.argv[2] ?? '');
const options = { baseUrl: url, headers: { authorization: 'Bearer ' + token } };
const pause = () => new Promise((resolve) => setTimeout(resolve, 200));
const { orderKey } = (await lastro.createOrder(order, {}, options)).data as lastro.Order;
let read: lastro.Order | undefined;
for (; !read?.signing; await pause()) read = (await lastro.getOrder(orderKey, options)).data as lastro.Order;
const signatures = signers.map((document: string) => ({ document, signedAt: new Date().toISOString() }));
const signed = (await lastro.reportSignatures(orderKey, { signatures }, options)).data as lastro.Order;
let messages: unknown[] = [];
for (; messages.length < 2; await pause()) {
  const page = (await lastro.listMessages({}, options)).data as lastro.MessagePage;
  messages = page.messages.flatMap((each) =>
    'orderKey' in each && each.orderKey === orderKey ? [[each.type, each.contractId, each.metadata]] : []);
}
console.log(JSON.stringify({ status: read.status, signingState: signed.signingState, messages }));
`;

/** A response as a later release may send it: with a new field, a new status and a new type of message. */
const withAdditions = (body: { status?: unknown; messages?: object[] }): object => ({
  ...body,
  addedLater: true,
  ...(body.status === 'completed' && { status: 'archived' }),
  ...(body.messages && { messages: [{ type: 'envelope.archived' }, ...body.messages] }),
});

const laterRelease = createServer(async (request, response) => {
  const answer = await fetch(`${desk.url}${request.url}`, {
    method: request.method ?? 'GET',
    headers: { authorization: request.headers.authorization ?? '', 'content-type': 'application/json' },
    body: (await text(request)) || null,
  });
  response.writeHead(answer.status, { 'content-type': 'application/json' });
  response.end(JSON.stringify(withAdditions((await answer.json()) as object)));
});

let desk: Desk;
let folder: string;
beforeAll(async () => {
  desk = await openDesk();
  folder = await mkdtemp(join(tmpdir(), 'lastro-clients-'));
  await writeFile(join(folder, 'openapi.json'), await (await fetch(`${desk.url}/openapi.json`)).text());
  await once(laterRelease.listen(0, '127.0.0.1'), 'listening');
});
afterAll(async () => {
  laterRelease.close().closeAllConnections();
  await desk.close();
  await rm(folder, { recursive: true });
});

/** Client generators by name. Each generates a client and returns the command for a program that uses it. */
const generators: Record<string, () => Promise<[string, string]>> = {
  'openapi-python-client': async () => {
    const programs = await pythonPrograms('openapi-python-client', '0.29.1');
    // Disable the generator's post-generation hooks, which only format the code.
    await writeFile(join(folder, 'config.json'), '{ "post_hooks": [] }');
    const args = 'generate --path openapi.json --meta none --config config.json'.split(' ');
    const { stdout, stderr } = await run(join(programs, 'openapi-python-client'), args, { cwd: folder });
    // The generator has no types for downloads, whose bytes are in `Response.content`. Any other warning
    // fails the test.
    const warnings = `${stdout}${stderr}`.split(/^(?:WARNING|ERROR)/m).slice(1);
    expect(warnings.filter((warning) => !warning.includes('Unsupported content_type'))).toEqual([]);
    return [join(programs, 'python'), join(root, 'test/peers/generated_client.py')];
  },
  oazapfts: async () => {
    await symlink(join(root, 'node_modules'), join(folder, 'node_modules'));
    await writeFile(join(folder, 'client.ts'), await generateSource(join(folder, 'openapi.json')));
    await writeFile(join(folder, 'use.mts'), typeScriptProgram);
    return [process.execPath, 'use.mts'];
  },
};

describe.each(Object.entries(generators))('an unpatched client from %s', (_, generate) => {
  let command: [string, string];
  beforeAll(async () => {
    command = await generate();
  }, 600_000);

  it.each([
    ['this release', () => desk.url, 'completed'],
    ['a later release', () => `http://127.0.0.1:${(laterRelease.address() as AddressInfo).port}`, 'archived'],
  ])(
    'a generated client places, reads and signs an order against %s',
    { timeout: 120_000 },
    async (_, url, status) => {
      const token = await desk.token('CRD01', 'orders:read orders:write');
      const input = JSON.stringify({ url: url(), token, order, signers: ['90000000094', '90000000175'] });
      const { stdout } = await run(command[0], [command[1], input], { cwd: folder, timeout: 100_000 });
      expect(JSON.parse(stdout)).toEqual({
        status,
        signingState: 'signed',
        messages: ['envelope.quorum_decided', 'envelope.signed'].map((type) => [
          type,
          'CCB-1',
          { proposal: 7 },
        ]),
      });
    },
  );
});
