import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { decodeJwt } from 'jose';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ExpectedError } from '../src/platform/errors.ts';
import { runCommand } from '../test/services/builders/command-line.ts';
import { areas } from './areas.ts';
import { sandboxCases } from './cases.ts';
import { register as registerSandbox } from './cli.ts';
import { type Sandbox, startSandbox } from './sandbox.ts';
import { register as registerToken } from './token-cli.ts';

let home: string;
let sandbox: Sandbox;
beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'lastro-sandbox-'));
  sandbox = await startSandbox({ port: 0, home, companies: 0 });
});
afterAll(async () => {
  await sandbox.close();
  await rm(home, { recursive: true });
});

const run = async (args: string[], env: NodeJS.ProcessEnv = {}): Promise<string> => {
  const { stdout } = await runCommand(
    (program, context) => {
      registerSandbox(program, context);
      registerToken(program, context);
    },
    args,
    // A fake database with no stored bank departments (areas).
    {
      pool: { query: async () => ({ rows: [] }) } as never,
      env: { LASTRO_SANDBOX_PORT: new URL(sandbox.url).port, ...env },
    },
  );
  return stdout;
};

const failure = async (args: string[], env?: NodeJS.ProcessEnv): Promise<ExpectedError> => {
  const error = await run(args, env).catch((cause: unknown) => cause);
  return error instanceof ExpectedError
    ? error
    : expect.fail(`expected a ExpectedError, found ${String(error)}`);
};

describe('lastro sandbox', () => {
  it('prints the sandbox cases as JSON', async () => {
    expect(JSON.parse(await run(['sandbox', 'cases', '--json']))).toEqual(
      JSON.parse(JSON.stringify(sandboxCases())),
    );
  });

  it('prints the sandbox cases one per line', async () => {
    expect(await run(['sandbox', 'cases'])).toMatch(/^joint signature, alphanumeric CNPJ +quorum\n/);
    expect(await run(['sandbox', 'cases', '--undetermined'])).toContain('processing: needs_review');
  });

  it('adds, lists and clears injected faults', async () => {
    const added = await run([
      'sandbox',
      'faults',
      'add',
      'powers',
      'error',
      '--times',
      '3',
      '--status',
      '500',
    ]);
    expect(added).toMatch(/^#\d+ powers error 3 more times\n$/);
    expect(await run(['sandbox', 'faults'])).toBe(added);
    expect(JSON.parse(await run(['sandbox', 'faults', '--json']))).toMatchObject([{ status: 500 }]);
    await run(['sandbox', 'faults', 'clear']);
    expect(await run(['sandbox', 'faults'])).toBe('no faults\n');
  });

  it("prints the partners' request counts", async () => {
    expect(JSON.parse(await run(['sandbox', 'calls']))).toMatchObject({
      partners: { powers: { requests: 0 } },
    });
  });

  it.each([
    [['sandbox', 'faults', 'add', 'nobody', 'error'], 'found nobody'],
    [['sandbox', 'faults', 'add', 'powers', 'flood'], 'found flood'],
    [['sandbox', 'faults', 'add', 'powers', 'error', '--status', '200'], 'rejected'],
  ])(
    '`sandbox faults add` exits with 2 for an unknown partner, an unknown fault kind or a status that is not an error: %j',
    async (args, message) => {
      const error = await failure(args);
      expect(error.message).toContain(message);
      expect(error.exitCode).toBe(2);
    },
  );

  it('rejects a --times value that is not an integer', async () => {
    const add = run(['sandbox', 'faults', 'add', 'powers', 'error', '--times', 'x']);
    await expect(add).rejects.toThrow('expected an integer');
  });

  it('explains how to start the sandbox if it is not running', async () => {
    const error = await failure(['sandbox', 'faults'], { LASTRO_SANDBOX_PORT: '1' });
    expect(error).toMatchObject({ exitCode: 1, message: expect.stringContaining('npx lastro up') });
  });
});

describe('lastro token', () => {
  it('prints only the token, or its details with --json', async () => {
    const token = await run(['token', '--area', 'CRD01', '--scope', 'orders:write orders:read']);
    expect(token).toMatch(/^[\w-]+\.[\w-]+\.[\w-]+\n$/);
    expect(JSON.parse(await run(['token', '--area', 'CRD02', '--json']))).toMatchObject({
      client: 'area-CRD02',
      scope: 'orders:read orders:write',
    });
  });

  it("accepts an area only if the bank's parameters service has it", async () => {
    await using service = createServer((request, response) => {
      const isKnown = request.url?.endsWith('/7001');
      response.writeHead(isKnown ? 200 : 404, { 'content-type': 'application/json' });
      response.end(
        JSON.stringify(isKnown ? { ...areas[0], area_id: '7001' } : { codigo: 'AREA_NAO_ENCONTRADA' }),
      );
    });
    await once(service.listen(0, '127.0.0.1'), 'listening');
    const env = {
      PARTNERS_URL: `http://127.0.0.1:${(service.address() as AddressInfo).port}`,
    };

    expect(decodeJwt((await run(['token', '--area', '7001'], env)).trim())).toMatchObject({
      areas: ['7001'],
    });
    expect((await failure(['token', '--area', '7999'], env)).message).toContain('unknown area 7999');
  });

  it("issues a customer token whose client id does not reveal the customer's CPFs or CNPJs", async () => {
    const minted = JSON.parse(await run(['token', '--client', '12ABC34501DE35,52998224725', '--json'])) as {
      token: string;
    };
    expect(minted).toMatchObject({
      client: expect.stringMatching(/^client-[0-9a-f]{16}$/),
      scope: 'reports:read reports:write',
    });
    expect(decodeJwt(minted.token)).toMatchObject({ areas: [], clients: ['12ABC34501DE35', '52998224725'] });
    for (const args of [
      ['--client', '123'],
      ['--client', '52998224725', '--area', 'CRD01'],
      ['--client', '52998224725', '--scope', 'orders:read'],
    ])
      expect(await failure(['token', ...args])).toMatchObject({ exitCode: 2 });
  });

  it('exits with 2 for invalid arguments and with 1 if the sandbox is unreachable', async () => {
    expect(await failure(['token', '--area', 'NONE'])).toMatchObject({ exitCode: 2 });
    expect(await failure(['token'], { LASTRO_SANDBOX_PORT: '1' })).toMatchObject({ exitCode: 1 });
    const foreign = await failure(['token'], { OIDC_ISSUER: 'https://login.bank.example' });
    expect(foreign.message).toContain('login.bank.example');
  });
});
