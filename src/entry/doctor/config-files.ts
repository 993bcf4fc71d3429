import { readFile } from 'node:fs/promises';
import { relative } from 'node:path';
import { addressProblems, configuredRoutes, configuredRules, parseRoutes } from '../../alerts/alerts.ts';
import { readMapping } from '../../archive/archive.ts';
import { checkConsolidation, declaredConsolidations } from '../../consolidate/consolidate.ts';
import { configuredPolicies } from '../../lake/lake.ts';
import { loadModels } from '../../models/models.ts';
import { loadAdapters } from '../../partners/partners.ts';
import { loadPipelines } from '../../pipelines/pipelines.ts';
import { type BrokenFile, formatBrokenFile } from '../../platform/cli/declared-files.ts';
import type { Config } from '../../platform/config.ts';
import { readAuthorities } from '../../platform/connections/authorities.ts';
import { connectionsOf } from '../../platform/connections/connections.ts';
import { readIdentity } from '../../platform/http/identity-file.ts';
import { readTextFile } from '../../platform/io/text-file.ts';
import { webhookPolicy } from '../../platform/messaging/webhooks.ts';
import { hasOwnPartners, requireSetting } from '../../platform/real-systems.ts';
import { loadSigningKeys } from '../../platform/security/signing-keys.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { checkTransforms } from '../../transforms/transforms.ts';
import { type FolderSetting, readLayout } from '../installation/config-layout.ts';
import { checkPartnerSources } from './connection-checks.ts';
import { checkCredentials } from './credentials.ts';
import { checkDocumentCertificate } from './document-certificate.ts';
import { type Checks, type Finding, fail, ok, unchecked, warn } from './finding.ts';
import { portalTokenFault } from './identity-checks.ts';
import { checkRouting } from './route-check.ts';
import { checkTrustStore } from './signature-checks.ts';

type FileCheck = (path: string, config: Config, env: NodeJS.ProcessEnv) => Promise<Finding>;

/** Builds a check that passes if `read` loads the file without throwing. */
const loads =
  (read: (...args: Parameters<FileCheck>) => unknown): FileCheck =>
  async (...args) => {
    await read(...args);
    return ok('valid');
  };

const definitions = (names: readonly string[], broken: readonly BrokenFile[]): Finding => {
  if (broken.length > 0) return fail(broken.map(formatBrokenFile).join('; '), 'Correct or remove the file.');
  return names.length > 0
    ? ok(names.join(', '))
    : warn(
        'defines nothing',
        'Lastro loads the .ts and .js files in this folder, but not in its subfolders.',
      );
};

const listAdapters = async (path: string): Promise<Finding> =>
  definitions(Object.keys(await loadAdapters(path)), []);

const checkAuthorities: FileCheck = async (path) => {
  const authorities = readAuthorities(path);
  const expired = authorities.filter(({ validToDate }) => validToDate.getTime() < Date.now());
  return expired.length === 0
    ? ok(`${plainCount(authorities.length, 'certificate')}`)
    : warn(
        `expired: ${expired.map(({ subject }) => subject.replaceAll('\n', ' ')).join('; ')}`,
        'Replace them.',
      );
};

const checkHolidays: FileCheck = async (path) => {
  const [header = ''] = (await readTextFile(path)).split(/\r?\n/, 1);
  const missing = ['uf', 'dia', 'nome'].filter((column) => !header.split(/\W+/).includes(column));
  return missing.length === 0
    ? ok('has the columns; the pipeline feriados_uf checks the rows')
    : fail(`the header lacks ${missing.join(', ')}`, 'Expected uf,dia,nome,desde,ate.');
};

const checkLogo: FileCheck = async (path) => {
  const bytes = await readFile(path);
  const [, png, jpeg] = /^(89504e47)|^(ffd8ff)/.exec(bytes.toString('hex', 0, 4)) ?? [];
  if (!png && !jpeg) return fail('neither PNG nor JPEG', 'Convert the image; renaming it is not enough.');
  const hasEnd = png ? bytes.includes('IEND') : bytes.includes('ffd9', 'hex');
  return hasEnd ? ok('valid') : fail('the image is truncated', 'Copy it again.');
};

const checkRoutes: FileCheck = async (_, config, env) => {
  const problems = addressProblems(await configuredRoutes(config, env), env, webhookPolicy(config));
  return problems.length === 0
    ? checkRouting(config, env)
    : fail(
        problems.join('; '),
        'Correct the variable. For a private webhook, see docs/reference/connections.md.',
      );
};

const fileChecks: Record<FolderSetting, FileCheck> = {
  LASTRO_CONNECTIONS: async (_, config) => checkCredentials(connectionsOf(config)),
  OIDC_IDENTITY_FILE: async (_, config) =>
    portalTokenFault(readIdentity(config, requireSetting(config, 'OIDC_ISSUER'))) ?? ok('valid'),
  LASTRO_PARTNERS: async (path, config) => {
    const found = await listAdapters(path);
    return found.status !== 'ok' || hasOwnPartners(config)
      ? found
      : warn(`${found.found}: no partner has a connection`, 'Add partners.default to connections.yml.');
  },
  LASTRO_PIPELINES: async (path) => {
    const { listed, broken } = await loadPipelines(path);
    const names = listed.flatMap(({ own, pipeline }) => (own ? pipeline.name : []));
    return definitions(names, broken);
  },
  LASTRO_TRANSFORMS: async (path) => {
    const files = await checkTransforms(path);
    const names = files.flatMap(({ table, transform }) => (transform ? table : []));
    const broken = files.flatMap(({ fault }) => (fault === undefined ? [] : { file: path, error: fault }));
    return definitions(names, broken);
  },
  LASTRO_CONSOLIDATIONS: async (_, config) => {
    const declared = declaredConsolidations(config);
    for (const each of declared) await checkConsolidation(each);
    return ok(declared.map(({ input }) => input.table).join(', ') || 'no entries');
  },
  LASTRO_MODELS: async (path) => {
    const { listed, broken } = await loadModels(path);
    const names = listed.map(({ model }) => model.name);
    return definitions(names, broken);
  },
  ALERT_ROUTES: checkRoutes,
  ALERT_RULES: loads((_, config) => configuredRules(config)),
  LAKE_POLICIES: loads((_, config) => configuredPolicies(config)),
  LASTRO_ORDERS_MAPPING: loads((path) => readMapping(path)),
  LASTRO_STATE_HOLIDAYS: checkHolidays,
  BANK_LOGO: checkLogo,
  DOCUMENT_CERTIFICATE: (_, config) => checkDocumentCertificate(config),
  SIGNATURE_TRUST: (path) => checkTrustStore(path),
  CERTIFICATE_KEYS: loads((path) => loadSigningKeys({ path })),
  NODE_EXTRA_CA_CERTS: checkAuthorities,
};

export const skippedSecrets = unchecked(
  "it needs the deployment's settings or secrets",
  'Before a deployment, run this without --no-secrets.',
);

const needsSecrets: FileCheck = async () => skippedSecrets;

const checksWithoutSecrets: typeof fileChecks = {
  ...fileChecks,
  ALERT_ROUTES: loads(async (path) => parseRoutes(await readTextFile(path), path)),
  LASTRO_CONNECTIONS: loads((_, config) => connectionsOf(config)),
  LASTRO_PARTNERS: listAdapters,
  OIDC_IDENTITY_FILE: needsSecrets,
  DOCUMENT_CERTIFICATE: needsSecrets,
  CERTIFICATE_KEYS: needsSecrets,
};

/** One check for each file of the configuration folder. None of them opens a connection. */
export const configFileChecks = async (
  config: Config,
  env: NodeJS.ProcessEnv,
  { secrets = true } = {},
): Promise<Checks> => {
  const { LASTRO_CONFIG: source } = config;
  const { LASTRO_CONFIG_ROOT: root } = env;
  if (!source || !root) return {};
  const files = Object.entries(await readLayout(root, source)) as [FolderSetting, string][];
  const checkOf = secrets ? fileChecks : checksWithoutSecrets;
  const checks = files.map(([setting, path]) => [
    relative(root, path),
    () =>
      env[setting] === path
        ? checkOf[setting](path, config, env)
        : warn(
            `not used and not checked, because ${setting} is set`,
            `Unset ${setting}, or remove the file.`,
          ),
  ]);
  // Ignore errors here, because an unreadable connections file is reported by its own check.
  const sources = secrets ? await checkPartnerSources(config).catch(() => undefined) : undefined;
  return {
    folder: () => ok(source),
    ...Object.fromEntries(checks),
    ...(sources?.status === 'fail' && { 'partner sources': () => sources }),
  };
};
