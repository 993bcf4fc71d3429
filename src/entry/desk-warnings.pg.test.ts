import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runCommand } from '../../test/services/builders/command-line.ts';
import { type TestDatabase, testDatabase } from '../../test/services/servers/postgres.ts';
import { register } from '../mandates/cli.ts';
import { parseConfig } from '../platform/config.ts';
import { allWarnings } from './doctor/definition-checks.ts';

let database: TestDatabase;
let env: NodeJS.ProcessEnv;

beforeAll(async () => {
  database = await testDatabase();
  env = { DATABASE_URL: database.url, LASTRO_HOME: await mkdtemp(join(tmpdir(), 'lastro-webhook-areas-')) };
  const stdin = 'areas: [{ id: PROD, name: Produtos }]';
  await runCommand(register, ['mandates', 'apply', '-'], { pool: database.pool, env, stdin });
});

afterAll(async () => {
  await database.drop();
  await rm(env['LASTRO_HOME'] ?? '', { recursive: true, force: true });
});

const partner = { PARTNERS_URL: 'https://bank.example' };

it.each([
  ['PROD', {}, []],
  ['prod', {}, ['there is no area prod, so it gets no message; did you mean PROD?']],
  ['JUR01', {}, ['there is no area JUR01, so it gets no message; correct the id']],
  ['prod', partner, ['did you mean PROD?']],
  // The partner may have this area, although it has no order yet.
  ['PROD2', partner, []],
])(
  'a webhook for the area %s, with the settings %j, gets the warnings %j',
  async (area, settings, expected) => {
    const webhooks = { sign: { url: 'https://bank.example', areas: [area], signingSecrets: ['s'] } };
    const given = { ...env, ...settings, LASTRO_CONNECTIONS: JSON.stringify({ webhooks }) };
    const warnings = await allWarnings(parseConfig(given), given);

    expect(warnings.map(({ found }) => found)).toEqual(expected.map((text) => expect.stringContaining(text)));
  },
);
