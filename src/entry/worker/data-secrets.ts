import { configuredRoutes, signsWebhooks } from '../../alerts/alerts.ts';
import type { Config } from '../../platform/config.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { hasSecret, type SecretName } from '../../platform/security/installation-secrets.ts';

/** The secrets that a data worker with these settings needs, each with its purpose. */
export const dataSecrets = async (config: Config): Promise<Map<SecretName, string>> => {
  const needed = new Map<SecretName, string>([['PERSON_ID_KEY', 'to keep erased people out']]);
  if (config.ARCHIVE_SCHEDULE !== 'off') needed.set('CERTIFICATE_KEYS', "to sign the archive's receipts");
  if (signsWebhooks(await configuredRoutes(config, process.env)))
    needed.set('WEBHOOK_SECRET', 'to sign the webhooks of ALERT_ROUTES');
  return needed;
};

/** @throws ExpectedError naming every missing secret. With the embedded database, they are generated instead. */
export const requireDataSecrets = async (config: Config): Promise<void> => {
  if (config.DATABASE_URL === undefined) return;

  const missing = [...(await dataSecrets(config))].filter(([name]) => !hasSecret(config, name));
  if (missing.length === 0) return;

  const names = missing.map(([name, purpose]) => `${name} (${purpose})`).join(', ');
  throw new ExpectedError(
    `a data worker needs ${names}. All processes that share a DATABASE_URL need the same values. For a new installation, generate them with \`lastro secrets new\`.`,
  );
};
