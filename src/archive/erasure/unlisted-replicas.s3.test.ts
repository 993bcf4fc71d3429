import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { parseConfig } from '../../platform/config.ts';
import { checkReplicas } from './unlisted-replicas.ts';

type Reply = readonly [status: number, body: string];

const refusal = (status: number, code: string): Reply => [status, `<Error><Code>${code}</Code></Error>`];
const denied = refusal(403, 'AccessDenied');

const rule = (filter: string, status = 'Enabled'): Reply => [
  200,
  `<ReplicationConfiguration><Rule><Status>${status}</Status>${filter}
   <Destination><Bucket>arn:aws:s3:::copy</Bucket></Destination></Rule></ReplicationConfiguration>`,
];
const under = (prefix: string): string => `<Filter><Prefix>${prefix}</Prefix></Filter>`;

const unlisted = expect.stringContaining('Add s3://copy/desk?region=REGION');

type Case = { title: string; rules: Reply; versioning?: Reply; listed?: string; toDo?: unknown };

it.each<Case>([
  { title: 'no rules', rules: refusal(404, 'ReplicationConfigurationNotFoundError') },
  { title: 'a store without the call', rules: refusal(501, 'NotImplemented') },
  { title: 'a listed replica', rules: rule(under('')), listed: 's3://copy/desk/?region=us-east-1' },
  { title: 'a rule for the audit seals only', rules: rule(under('desk/audit/seals/')) },
  { title: "a rule for another program's folder", rules: rule(under('other/')) },
  {
    title: 'unreadable rules, and no versioning',
    rules: denied,
    versioning: [200, '<VersioningConfiguration/>'],
  },
  { title: 'an unlisted replica', rules: rule('<Filter/>'), toDo: unlisted },
  {
    title: 'a replica listed without its prefix',
    rules: rule(under('')),
    listed: 's3://copy',
    toDo: unlisted,
  },
  {
    title: 'a rule for one namespace',
    rules: rule('<Prefix>desk/warehouse/ordens/</Prefix>'),
    toDo: unlisted,
  },
  { title: 'a disabled rule', rules: rule(under(''), 'Disabled'), toDo: unlisted },
  {
    title: 'unreadable rules',
    rules: denied,
    toDo: expect.stringContaining('s3:GetReplicationConfiguration'),
  },
])('says what an erasure leaves to do with $title', async ({ rules, versioning = denied, listed, toDo }) => {
  Object.assign(process.env, { AWS_ACCESS_KEY_ID: 'test', AWS_SECRET_ACCESS_KEY: 'test' });
  const server = createServer(({ url = '' }, response) => {
    const [status, body] = url.includes('replication') ? rules : versioning;
    response.writeHead(status).end(body);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server[Symbol.asyncDispose]());

  const config = parseConfig({
    OBJECT_STORE: 's3://store/desk',
    OBJECT_STORE_REPLICAS: listed,
    AWS_ENDPOINT_URL: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
  });
  expect(await checkReplicas(config)).toEqual(toDo);
});
