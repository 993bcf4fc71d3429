import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { pythonPrograms } from '../runner/python.ts';

/** Temporary credentials of a role. */
export type RoleCredentials = { accessKeyId: string; secretAccessKey: string; sessionToken: string };

/** A running moto server. */
export type Moto = AsyncDisposable & {
  readonly endpoint: string;
  /** The lines of its access log so far. */
  readonly requests: readonly string[];
  /** Returns temporary credentials for a role, as ECS gives them to a task. Call it before `enforceIam`. */
  readonly assumeRole: (arn: string) => Promise<RoleCredentials>;
  /** From now on, moto checks the signature and the IAM policies of every request. */
  readonly enforceIam: () => Promise<void>;
};

/**
 * Starts moto, an AWS emulator that can enforce IAM. It listens on 127.0.0.2, because Lastro's order archiver
 * uses dummy credentials for any endpoint on 127.0.0.1. Needs Python 3 with venv, or the path of an installed
 * `moto_server` in LASTRO_MOTO_SERVER.
 */
export const startMoto = async (): Promise<Moto> => {
  const program =
    process.env['LASTRO_MOTO_SERVER'] ??
    join(await pythonPrograms('moto', '5.2.7', '[server]'), 'moto_server');
  const server = spawn(program, ['--host', '127.0.0.2', '--port', '0'], {
    stdio: ['ignore', 'ignore', 'pipe'],
    env: { PATH: process.env['PATH'], AWS_EC2_METADATA_DISABLED: 'true', NO_COLOR: '1' },
  });
  const ended = once(server, 'exit');
  const requests: string[] = [];
  const endpoint = await new Promise<string>((resolve, reject) => {
    createInterface(server.stderr).on('line', (line) => {
      requests.push(line);
      const [, url] = /Running on (http:\/\/127\.0\.0\.2:\d+)/.exec(line) ?? [];
      if (url) resolve(url);
    });
    ended.then(() => reject(new Error(`moto exited:\n${requests.join('\n')}`)), reject);
  });
  const post = async (path: string, init: RequestInit): Promise<string> => {
    const response = await fetch(`${endpoint}${path}`, { method: 'POST', ...init });
    const text = await response.text();
    if (!response.ok) throw new Error(`moto returned ${response.status} for ${path}: ${text}`);
    return text;
  };
  return {
    endpoint,
    requests,
    assumeRole: async (RoleArn) => {
      const xml = await post('/', {
        body: new URLSearchParams({
          Action: 'AssumeRole',
          Version: '2011-06-15',
          RoleArn,
          RoleSessionName: 'task',
        }),
        headers: {
          authorization:
            'AWS4-HMAC-SHA256 Credential=test/20260101/sa-east-1/sts/aws4_request, SignedHeaders=host, Signature=0',
        },
      });
      const field = (name: string): string => new RegExp(`<${name}>([^<]+)<`).exec(xml)?.[1] ?? '';
      return {
        accessKeyId: field('AccessKeyId'),
        secretAccessKey: field('SecretAccessKey'),
        sessionToken: field('SessionToken'),
      };
    },
    enforceIam: async () => void (await post('/moto-api/reset-auth', { body: '0' })),
    [Symbol.asyncDispose]: async () => {
      server.kill();
      await ended;
    },
  };
};
