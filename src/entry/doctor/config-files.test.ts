// @module-tag slow
import { execFile } from 'node:child_process';
import { mkdir, mkdtempDisposable, readFile, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { parseConfig } from '../../platform/config.ts';
import { configFolderSettings } from '../installation/config-folder.ts';
import { configFileChecks } from './config-files.ts';

/**
 * Returns the failures that `doctor --config-only` reports for a configuration folder containing one file.
 */
const failures = async (
  name: string,
  content: object | string,
  settings: NodeJS.ProcessEnv = {},
): Promise<string> => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'lastro-config-'));
  await writeFile(
    join(folder.path, name),
    content instanceof Buffer || typeof content === 'string' ? content : JSON.stringify(content),
  );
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
])(
  'doctor fails connections.yml only if a secret, file or partner connection that it needs is missing or invalid: %j',
  async (connections, expected) => {
    expect(await failures('connections.yml', connections)).toMatch(expected);
  },
);

it('doctor fails if a partner system has no connection and is not replaced by stored mandates through MANDATES_SERVE', async () => {
  const settings = { MANDATES_SERVE: 'parameters,domains,people,registry,notifications' };
  expect(await failures('README.md', {}, settings)).toContain('no source for powers');
  expect(await failures('connections.yml', { partners: { powers: { url } } }, settings)).toBe('');
});

it.each([
  ['cognito', 'audience', { OIDC_AUDIENCE: 'portal' }],
  ['entra', 'PORTAL_SCOPE', { PORTAL_SCOPE: 'openid api://app/.default' }],
])("doctor fails if the API would reject the portal's tokens from %s", async (preset, advice, remedy) => {
  const identity = { issuers: [{ preset, roles: { reader: { scopes: ['orders:read'] } } }] };
  expect(await failures('identity.yml', identity)).toContain(advice);
  expect(await failures('identity.yml', identity, remedy)).toBe('');
});

const routesTo = (address: string): string =>
  `receivers:\n  ops:\n    name: Ops\n    addresses:\n      - ${address}\nroutes: [{ tell: ops }]\n`;

it.each([
  ['slack', 'hooks.example/MARKER', /^HOOK: expected a URL/],
  ['webhook', 'https://10.1.1.1/MARKER', /^HOOK: expected a public address/],
  ['teams', 'https://10.1.1.1/MARKER', /^$/],
])('checks the URL of a %s alert receiver without printing it', async (channel, HOOK, expected) => {
  const found = await failures('alert-routes.yml', routesTo(`${channel}: HOOK`), { HOOK });
  expect(found).toMatch(expected);
  expect(found).not.toContain('MARKER');
});

it.each([`slack: ${url}/MARKER`, `slack: ${url}/MARKER: [`, `{ slack:${url}/MARKER }`, 'slack: !MARKER x'])(
  'rejects the invalid alert address %s without quoting it in the error',
  async (address) => {
    const refusal = failures('alert-routes.yml', routesTo(address));
    await expect(refusal).rejects.toThrow(/addresses|line 5/);
    await expect(refusal).rejects.not.toThrow('MARKER');
  },
);

it.each(['89504e470d0a1a0a0000', 'ffd8ffe00010'])(
  'doctor fails for a PNG or JPEG logo that ends within its header (bytes %s)',
  async (start) => {
    expect(await failures('logo.png', Buffer.from(start, 'hex'))).toContain('truncated');
  },
);

it("accepts the manifest that the production guide's command generates for a folder with symlinks, hidden files and a shared module", async () => {
  const run = promisify(execFile);
  await using folder = await mkdtempDisposable(join(tmpdir(), 'lastro-config-'));
  const files = {
    'package.json': '{"type":"commonjs"}',
    'files/SHA256SUMS': "A vendor's list",
    'files/none.ts': 'export const none = async (): Promise<never[]> => [];',
    'partners/._names.ts': '\0 Mac OS X',
    'partners/names.ts': `import { definePartnerAdapter } from 'lastro/partners';
      import { none } from '../files/none.ts';
      export default definePartnerAdapter('companies', none, { examples: [] });`,
  };
  for (const [name, content] of Object.entries(files)) {
    await mkdir(dirname(join(folder.path, name)), { recursive: true });
    await writeFile(join(folder.path, name), content);
  }
  await symlink('SHA256SUMS', join(folder.path, 'files/link'));
  const guide = await readFile(
    new URL('../../../docs/reference/configuration-folder.md', import.meta.url),
    'utf8',
  );
  await run('sh', ['-c', /^find .*/m.exec(guide)?.[0] ?? 'false'], { cwd: folder.path });
  const { stdout } = await run(
    process.execPath,
    [join(import.meta.dirname, '../lastro.ts'), 'doctor', '--config-only'],
    {
      env: { LASTRO_CONFIG: folder.path, LASTRO_HOME: join(folder.path, '.home'), PARTNERS_URL: url },
    },
  );
  expect(stdout).toMatch(/ok +partners +companies/);
});
