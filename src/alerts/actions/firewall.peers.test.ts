import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { CreateIPSetCommand, GetIPSetCommand, WAFV2Client } from '@aws-sdk/client-wafv2';
import { expect, it } from 'vitest';
import { pythonPrograms } from '../../../test/services/runner/python.ts';
import { openFirewall } from './firewall.ts';

it("updates an IP set in moto's emulation of AWS WAF", async () => {
  const program = join(await pythonPrograms('moto', '5.2.5', '[server]'), 'moto_server');
  const server = spawn(program, ['-p', '0']);
  const ended = once(server, 'exit');
  const endpoint = await new Promise<string>((resolve) => {
    createInterface(server.stderr).on('line', (line) => {
      const address = /Running on (http\S+)/.exec(line)?.[1];
      if (address) resolve(address);
    });
  });
  const settings = {
    region: 'sa-east-1',
    endpoint,
    credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
  };
  try {
    const client = new WAFV2Client(settings);
    const list = { Name: 'blocked', Scope: 'REGIONAL' } as const;
    const { Summary } = await client.send(
      new CreateIPSetCommand({ ...list, IPAddressVersion: 'IPV4', Addresses: [] }),
    );
    const firewall = openFirewall(Summary?.ARN ?? '', settings);
    for (const addresses of [['8.8.4.4', '9.9.9.9'], ['9.9.9.9'], []]) {
      await firewall(new Set(addresses));
      const { IPSet } = await client.send(new GetIPSetCommand({ ...list, Id: Summary?.Id }));
      expect(IPSet?.Addresses).toEqual(addresses.map((address) => `${address}/32`));
    }
  } finally {
    server.kill();
    await ended;
  }
}, 300_000);
