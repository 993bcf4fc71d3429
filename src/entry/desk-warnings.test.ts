import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Pool } from 'pg';
import { expect, it } from 'vitest';
import { runCommand } from '../../test/services/builders/command-line.ts';
import { startGateway } from '../../test/services/servers/gateway.ts';
import { register as partnerCommands } from '../partners/cli.ts';
import type { RegisterCommands } from '../platform/cli/context.ts';
import { messageOf } from '../shared/errors.ts';
import { register as doctorCommand } from './commands/doctor.ts';
import { configFolderSettings } from './installation/config-folder.ts';

type Files = Readonly<Record<string, string>>;

/** Runs a command that needs no database, on a configuration folder with these files. */
const run = async (register: RegisterCommands, args: string[], files: Files, settings = {}) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'lastro-desk-warnings-'));
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder.path, name)), { recursive: true });
    await writeFile(join(folder.path, name), text);
  }

  const given = { LASTRO_CONFIG: folder.path, LASTRO_HOME: join(folder.path, '.home'), ...settings };
  const env = { ...given, ...(await configFolderSettings(given)) };
  return await runCommand(register, args, { pool: {} as Pool, env });
};

const doctor = (files: Files, settings = {}) =>
  run(doctorCommand, ['doctor', '--config-only', '--strict'], files, settings);

const https = 'url: "https://bank.example"';
const bearer = 'auth: { type: bearer, token: t }';
const connections = (text: string): Files => ({ 'connections.yml': text });
const partners = (own: string): Files => connections(`partners: { default: { ${https} }, ${own} }`);

const library = new URL('../partners/adapters/adapter.ts', import.meta.url).href;
const script = (code: string): string =>
  `import { definePartnerAdapter as define } from '${library}';\n${code}`;
const people = (options = '{}'): string => `export default define('people', async () => [], ${options});`;
const adapter = (code: string, name = 'people.mjs'): Files => ({
  ...partners(''),
  'partners/domains.mjs': script("export default define('domains', async () => null);"),
  [`partners/${name}`]: script(code),
});

it.each<[warning: string, files: Files, settings?: object]>([
  ['civilRecords is an operation of people', partners(`powers: { ${https}, lacks: [civilRecords] }`)],
  [
    'headers.Authorization is replaced',
    partners(`powers: { ${https}, ${bearer}, headers: { Authorization: a } }`),
  ],
  ['partners.powers is not used', partners(`powers: { ${https} }`), { MANDATES_SERVE: 'powers' }],
  ['sources.b has the url of sources.a', connections(`sources: { a: { ${https} }, b: { ${https} } }`)],
  ['partners.default replaces PARTNERS_TOKEN', partners(''), { PARTNERS_TOKEN: 't' }],
  [
    'servicenow replaces SERVICENOW_URL',
    connections(`servicenow: { ${https} }`),
    { SERVICENOW_URL: 'https://a' },
  ],
  ['no partner has a connection', { 'partners/people.mjs': script(people()) }],
  ['people.ts.txt: only .ts', adapter(people(), 'people.ts.txt')],
  ['is an empty list', adapter('export default [];')],
  [
    'the export civil is not loaded',
    adapter(`${people()} export const civil = define('civilRecords', () => []);`),
  ],
  ['because MANDATES_SERVE lists people', adapter(people()), { MANDATES_SERVE: 'people' }],
  [
    'its connection lists it under lacks',
    {
      ...adapter("export default define('companies', () => []);"),
      ...partners(`registry: { ${https}, lacks: [companies] }`),
    },
  ],
  ['definePartnerAdapter has no option timeoutMs', adapter(people('{ timeoutMs: 1 }'))],
  ['has no option fond; did you mean found?', adapter(people('{ examples: [{ input: {}, fond: true }] }'))],
  ['did you mean documents?', adapter(people('{ examples: [{ input: { document: [] }, found: true }] }'))],
])('doctor --strict fails with the warning: %s', async (warning, files, settings) => {
  const { stdout, exitCode } = await doctor(files, settings);

  expect(stdout.split('\n').filter((line) => /^ {2}(warn|fail)/.test(line))).toEqual([
    expect.stringContaining(warning),
  ]);
  expect(exitCode).toBe(1);
});

it.each<[what: string, files: Files]>([
  ['a merge key', connections(`partners: { default: &d { ${https} }, powers: { <<: *d, timeoutMs: 900 } }`)],
  ['lacks in the default entry', connections(`partners: { default: { ${https}, lacks: [companies] } }`)],
  [
    'tls that only the token request uses',
    partners(
      'powers: { url: "http://a", tls: {}, auth: { type: oauth, tokenUrl: "https://a", clientId: a } }',
    ),
  ],
  [
    'a named export that is in the list',
    adapter("export const a = define('people', () => []); export default [a];"),
  ],
])('doctor --strict accepts %s', async (_, files) => {
  expect(await doctor(files)).toMatchObject({ exitCode: 0 });
});

it('advises the right name for a folder of adapters', async () => {
  expect(await doctor({ 'adapters/people.mjs': '' }).catch(messageOf)).toContain('did you mean partners/?');
});

const area = {
  areaId: '101',
  sigla: 'A',
  name: 'A',
  costCentre: '1',
  active: true,
  product: null,
  platforms: ['BANKLNE'],
  signatureMethods: ['TOKEN'],
  requesterTypes: ['company'],
  powers: [{ power: 'P10', consultsPowers: true, guarantee: 'aval' }],
  guarantorPower: 'P21',
  amount: { required: false, minCents: null, maxCents: null },
  guarantors: { min: 0, max: 5 },
  maxRepresentatives: 5,
  evidenceMaxAgeSeconds: 0,
  undeterminedLimitSeconds: 60,
  refusalEmail: null,
  draftRetentionDays: 1,
  evidenceRetentionDays: 1,
  callbackAllowed: false,
  notifyParticipants: false,
};
const domains = {
  platforms: [{ key: 'BANKLINE', name: 'B', kind: 'web', requiresRegistry: false }],
  signatureMethods: [{ key: 'TOKEN', name: 'T' }],
  powers: [{ key: 'P10', name: 'P' }],
};
const powers = {
  representatives: [],
  groups: [{ id: 'A', members: [] }],
  rules: [],
  groupNames: { AA: 'diretor' },
};

it('partner check warns of what only the examples show, and still passes', async () => {
  await using gateway = await startGateway((_, response) =>
    response.writeHead(200, { 'content-type': 'application/json' }).end('{}'),
  );
  const example = (input: object): string => JSON.stringify({ examples: [{ input, found: true }] });
  const webhook = `{ ${https}, areas: ['101', '110'], signingSecrets: [s] }`;
  const files = {
    ...connections(`partners: { default: { url: "${gateway.url}" } }\nwebhooks: { sign: ${webhook} }`),
    'partners/all.mjs': script(`export default [
      define('parameters', async ({ areaId }) => (areaId === '101' ? ${JSON.stringify(area)} : null), ${example({ areaId: '101' })}),
      define('powers', async () => (${JSON.stringify(powers)}), ${example({ company: '11222333000181', power: 'P10' })}),
      define('domains', (_, http) => http.get('/', { header: {} }).then(() => (${JSON.stringify(domains)})), ${example({})}),
    ];`),
  };

  const { stderr, exitCode } = await run(partnerCommands, ['partner', 'check'], files, {
    MANDATES_SERVE: 'notifications,registry',
  });

  expect(stderr.trim().split('\n')).toEqual([
    'warning: domains: http.get has no option header; did you mean headers?',
    'warning: parameters: area 101 has BANKLNE, which is not among the platforms of domains; did you mean BANKLINE?',
    expect.stringContaining('has P21, which is not among the powers of domains'),
    'warning: powers: groupNames has AA, which is no group of any example; did you mean A?',
    'warning: webhooks.sign.areas: parameters has no area 110, so it gets no message',
    expect.stringContaining('note: people has no adapter'),
    expect.stringContaining('note: civilRecords has no adapter'),
  ]);
  expect(exitCode).toBe(0);
});
