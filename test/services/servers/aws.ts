import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort } from '../runner/free-port.ts';
import { pythonPrograms } from '../runner/python.ts';

export type AwsEmulator = {
  readonly endpoint: string;
  readonly region: string;
  readonly credentials: { accessKeyId: string; secretAccessKey: string };
  /** Calls an AWS operation for which Lastro has no SDK client, such as `secretsmanager.GetSecretValue`. */
  readonly call: (target: string, input: object) => Promise<Record<string, unknown>>;
  readonly close: () => Promise<void>;
};

/** Starts MiniStack, a third-party emulator of many AWS services on one port. Needs Python 3 with venv. */
export const startAws = async (): Promise<AwsEmulator> => {
  const programs = await pythonPrograms('ministack', '1.5.33');
  const port = await freePort();
  const endpoint = `http://127.0.0.1:${port}`;
  const region = 'sa-east-1';
  const credentials = { accessKeyId: 'test', secretAccessKey: 'test' };
  const server = spawn(join(programs, 'ministack'), {
    stdio: 'ignore',
    env: {
      ...process.env,
      GATEWAY_PORT: String(port),
      MINISTACK_HOST: '127.0.0.1',
      MINISTACK_REGION: region,
    },
  });
  const ended = once(server, 'exit');
  const isUp = (): Promise<boolean> =>
    fetch(`${endpoint}/_ministack/health`).then(
      ({ ok }) => ok,
      () => false,
    );
  while (!(await isUp())) {
    if (server.exitCode !== null) throw new Error(`MiniStack ended while starting: ${server.exitCode}`);
    await sleep(100);
  }
  return {
    endpoint,
    region,
    credentials,
    call: async (target, input) => {
      const service = target.startsWith('AWSEvents') ? 'events' : 'secretsmanager';
      const answer = await fetch(endpoint, {
        method: 'POST',
        body: JSON.stringify(input),
        headers: {
          'content-type': 'application/x-amz-json-1.1',
          'x-amz-target': target,
          authorization: `AWS4-HMAC-SHA256 Credential=test/20260101/${region}/${service}/aws4_request, SignedHeaders=host, Signature=0`,
        },
      });
      const text = await answer.text();
      if (!answer.ok) throw new Error(`${target}: ${answer.status} ${text}`);
      return text === '' ? {} : (JSON.parse(text) as Record<string, unknown>);
    },
    close: async () => {
      server.kill();
      await ended;
    },
  };
};
