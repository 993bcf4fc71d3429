import { type OpenAlerts, openAlerts } from '../../alerts/alerts.ts';
import { type Authenticate, openAuthentication } from '../../platform/http/auth.ts';
import { readIdentity } from '../../platform/http/identity-file.ts';
import { watchWithdrawals } from '../../platform/http/withdrawals.ts';
import { dataService, recordPart } from '../../platform/jobs/roles.ts';
import { watchBackups } from '../../recovery/recovery.ts';
import { type BaseParts, type ProcessDeps, watchProcess } from '../base-services.ts';
import { openDataParts } from './data-services.ts';

/** What every permanent worker has. One that takes orders has the rest of the desk's `Parts` too. */
export type WorkerParts = BaseParts & { readonly alerts: OpenAlerts };

/** Opens the services of a permanent data worker. Without an issuer, it serves its metrics only to its own machine. */
export const openDataWorker = async (
  deps: ProcessDeps,
): Promise<WorkerParts & { readonly authenticate: Authenticate }> => {
  const { config } = deps;
  const issuers = config.OIDC_ISSUER === undefined ? [] : readIdentity(config, config.OIDC_ISSUER).issuers;

  await using opening = new AsyncDisposableStack();
  const parts = await openDataParts(deps, { isPermanent: true });
  opening.defer(parts.close);
  const { probe, close } = watchProcess(parts, deps.databaseUrl, dataService);
  opening.defer(close);
  watchBackups(parts);

  const access = await watchWithdrawals(openAuthentication(...issuers), parts);
  opening.defer(access.close);
  const alerts = await openAlerts({ ...parts, env: process.env, probe, service: dataService });
  opening.defer(alerts.close);
  await recordPart(parts.db, 'data');

  const opened = opening.move();
  return { ...parts, alerts, authenticate: access.authenticate, close: () => opened.disposeAsync() };
};
