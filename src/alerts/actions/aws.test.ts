import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { openServices } from './ecs.ts';
import { openFirewall } from './firewall.ts';

// A fake of Amazon ECS and WAF: JSON bodies, with the operation's name in a header.
type Call = Record<string, unknown>;
const calls: [string, Call][] = [];
let tasks = 2;
let list = { Addresses: [] as unknown, LockToken: '0' };

const answers: Record<string, (call: Call) => object> = {
  UpdateService: ({ desiredCount }) => {
    tasks = Number(desiredCount ?? tasks);
    return {};
  },
  DescribeServices: () => ({ services: [{ desiredCount: tasks }] }),
  GetIPSet: () => ({ IPSet: { Addresses: list.Addresses }, LockToken: list.LockToken }),
  UpdateIPSet: ({ Addresses, LockToken }) => {
    if (LockToken !== list.LockToken) return { __type: 'WAFOptimisticLockException' };
    list = { Addresses, LockToken: `${list.LockToken}'` };
    return {};
  },
};
const aws = createServer(async (request, response) => {
  const parts: Buffer[] = [];
  for await (const part of request) parts.push(part as Buffer);
  const operation = String(request.headers['x-amz-target']).split('.')[1] ?? '';
  const call = JSON.parse(Buffer.concat(parts).toString()) as Call;
  calls.push([operation, call]);
  const answer = answers[operation]?.(call) ?? { __type: 'UnknownOperationException' };
  response.writeHead('__type' in answer ? 400 : 200, { 'content-type': 'application/x-amz-json-1.1' });
  response.end(JSON.stringify(answer));
});

let settings: Parameters<typeof openServices>[1];
beforeAll(async () => {
  await new Promise<void>((listening) => void aws.listen(0, '127.0.0.1', listening));
  settings = {
    region: 'sa-east-1',
    endpoint: `http://127.0.0.1:${(aws.address() as AddressInfo).port}`,
    credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
  };
});
afterAll(async () => {
  aws.closeAllConnections();
  await new Promise((closed) => aws.close(closed));
});

it('restarts an ECS service, and scales it up by one task until the limit', async () => {
  const services = openServices('desk/lastro-{service}', settings);
  await services.restart('worker');
  expect(calls.at(-1)).toEqual([
    'UpdateService',
    { cluster: 'desk', service: 'lastro-worker', forceNewDeployment: true },
  ]);
  expect(await services.scale('api')).toBe('scaled lastro-api from 2 to 3 tasks');
  tasks = 10;
  await expect(services.scale('api')).rejects.toThrow('scale it further manually');
});

it('syncs the WAF IP set with the blocked addresses, without overwriting a concurrent change', async () => {
  const firewall = openFirewall('arn:aws:wafv2:sa-east-1:123456789012:regional/ipset/blocked/0b1c', settings);
  await firewall(new Set(['8.8.4.4', '2001:4860:4860::8844', '9.9.9.9']));
  expect(list.Addresses).toEqual(['8.8.4.4/32', '9.9.9.9/32']);
  expect(calls.at(-1)).toMatchObject(['UpdateIPSet', { Name: 'blocked', Id: '0b1c', Scope: 'REGIONAL' }]);
  const { length } = calls;
  await firewall(new Set(['9.9.9.9', '8.8.4.4']));
  expect(calls.slice(length).map(([operation]) => operation)).toEqual(['GetIPSet']);

  const read = answers['GetIPSet'];
  answers['GetIPSet'] = (call) => {
    const found = read?.(call) ?? {};
    list = { ...list, LockToken: 'of somebody else' };
    return found;
  };
  await expect(firewall(new Set())).rejects.toThrow();
  answers['GetIPSet'] = read ?? (() => ({}));
  await firewall(new Set());
  expect(list.Addresses).toEqual([]);
});
