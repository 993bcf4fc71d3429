import { isSince, type Version } from '../releases.ts';
import { access } from './access.ts';
import { approvals } from './approvals.ts';
import { archive } from './archive.ts';
import { audit } from './audit.ts';
import { consolidations } from './consolidations.ts';
import { dashboards } from './dashboards.ts';
import { deletions } from './deletions.ts';
import { erasures } from './erasures.ts';
import { holds } from './holds.ts';
import { loads } from './loads.ts';
import { mandates } from './mandates.ts';
import { migrations } from './migrations.ts';
import { models } from './models.ts';
import { orders } from './orders.ts';
import { pipelines } from './pipelines.ts';
import { publications } from './publications.ts';
import { reconciliations } from './reconciliations.ts';
import { reportSchedules } from './report-schedules.ts';
import { reports } from './reports.ts';
import { signedContracts } from './signed-contracts.ts';
import type { Store } from './store.ts';
import { transforms } from './transforms.ts';

/** Every kind of stored data. A store may use the data of those above it. */
const stores: Record<string, Store<unknown>> = {
  pipelines,
  consolidations,
  loads,
  deletions,
  transforms,
  publications,
  migrations,
  archive,
  erasures,
  holds,
  reconciliations,
  access,
  orders,
  mandates,
  approvals,
  signedContracts,
  models,
  dashboards,
  reports,
  reportSchedules,
  audit,
};

export type NamedStore = [name: string, store: Store<unknown>];

/** A release's stores: those that run without `lastro up`, and those that run beside it. */
export const storesOf = (version: Version): Record<'unserved' | 'served', NamedStore[]> => {
  const known = Object.entries(stores).filter(([, { since }]) => isSince(version, since));

  return {
    unserved: known.filter(([, { isServed }]) => !isServed),
    served: known.filter(([, { isServed }]) => isServed),
  };
};
