import { dataService } from '../../platform/jobs/roles.ts';
import { openSenders, type Senders } from '../../platform/messaging/senders.ts';
import { installationKeys, installationSecret } from '../../platform/security/installation-secrets.ts';
import { openConfiguredStore } from '../../platform/store/configured-store.ts';
import { measuredStore } from '../../platform/store/store-metrics.ts';
import { keepJournal } from '../../recovery/jobs.ts';
import { type BaseParts, openBaseParts, type ProcessDeps } from '../base-services.ts';
import { dataSecrets } from './data-secrets.ts';

export type DataParts = BaseParts & { readonly senders: Senders };

/** Opens what a data worker needs, which includes no issuer and no partner. */
export const openDataParts = async (
  deps: ProcessDeps,
  { isPermanent }: { isPermanent: boolean },
): Promise<DataParts> => {
  const { config } = deps;
  await using opening = new AsyncDisposableStack();
  const base = await openBaseParts(deps, { service: dataService, works: isPermanent, role: 'data' });
  opening.defer(base.close);
  const { db, metrics, clock } = base;

  const { store, close } = await openConfiguredStore(config);
  opening.defer(close);
  // After a restore, the journal replays the rotations of the secrets that are checked next.
  opening.defer(await keepJournal(config, { ...base, store: measuredStore(store, metrics) }));

  const needed = await dataSecrets(config);
  await installationSecret(config, db, 'PERSON_ID_KEY');
  if (needed.has('CERTIFICATE_KEYS')) await installationKeys(config, db);
  const webhookSecret = needed.has('WEBHOOK_SECRET')
    ? await installationSecret(config, db, 'WEBHOOK_SECRET')
    : undefined;

  const senders = openSenders(config, { webhookSecret, clock });
  opening.defer(senders.close);

  const opened = opening.move();
  return { ...base, senders, close: () => opened.disposeAsync() };
};
