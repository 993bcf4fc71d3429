import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parseConfig } from '../../platform/config.ts';
import { configFolderSettings } from '../installation/config-folder.ts';
import { configFileChecks } from './config-files.ts';

/** The failures of `doctor --config-only` for a folder with one file. */
const failures = async (name: string, content: object, settings: NodeJS.ProcessEnv = {}): Promise<string> => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'lastro-config-'));
  await writeFile(join(folder.path, name), JSON.stringify(content));
  const LASTRO_HOME = join(folder.path, '.home');
  const given = { LASTRO_CONFIG: folder.path, LASTRO_HOME, OIDC_ISSUER: 'https://id.example', ...settings };
  const env = { ...given, ...(await configFolderSettings(given)) };
  const checks = Object.values(await configFileChecks(parseConfig(env), env));
  const findings = await Promise.all(checks.map((check) => check()));
  return findings
    .flatMap(({ status, found, advice }) => (status === 'fail' ? `${found} ${advice}` : []))
    .join();
};

const url = 'https://bank.example';
const unset = { env: 'NO_SUCH_SECRET' };

it.each<[object, RegExp]>([
  [
    { partners: { default: { url, auth: { type: 'bearer', token: unset } } } },
    /partners.default: .*NO_SUCH_SECRET/,
  ],
  [
    { sources: { a: { url, tls: { cert: 'files/a.pem', key: 'files/a.key' } } } },
    /files.a.pem cannot be read/,
  ],
  [{ servicenow: { url, headers: { key: { file: 'files/key' } } } }, /servicenow: .*files.key/],
  [{ webhooks: { a: { url, signingSecrets: ['short'] } } }, /webhooks.a: signingSecrets/],
  [
    { kafka: { a: { brokers: ['k:1'], auth: { type: 'plain', username: 'u', password: unset } } } },
    /kafka.a: /,
  ],
  [{ partners: { powers: { url } } }, /no source for parameters/],
  [{ partners: { default: { url, headers: { env: 'production' } } } }, /^$/],
])('checks what connections.yml refers to: %j', async (connections, expected) => {
  expect(await failures('connections.yml', connections)).toMatch(expected);
});

it('fails if MANDATES_SERVE leaves out a partner that has no connection', async () => {
  const settings = { MANDATES_SERVE: 'parameters,domains,people,registry,notifications' };
  expect(await failures('README.md', {}, settings)).toContain('no source for powers');
  expect(await failures('connections.yml', { partners: { powers: { url } } }, settings)).toBe('');
});

it.each([
  ['cognito', 'audience', { OIDC_AUDIENCE: 'portal' }],
  ['entra', 'PORTAL_SCOPE', { PORTAL_SCOPE: 'openid api://app/.default' }],
])("fails if the portal's tokens from %s would be refused", async (preset, advice, remedy) => {
  const identity = { issuers: [{ preset, roles: { reader: { scopes: ['orders:read'] } } }] };
  expect(await failures('identity.yml', identity)).toContain(advice);
  expect(await failures('identity.yml', identity, remedy)).toBe('');
});
