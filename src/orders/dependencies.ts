import type { Pool } from 'pg';
import type { Partners } from '../partners/partners.ts';
import type { Jobs } from '../platform/jobs/jobs.ts';
import type { Subscribers } from '../platform/messaging/outbox.ts';
import type { PersonIds } from '../platform/privacy/person-ids.ts';
import type { SigningKeys } from '../platform/security/signing-keys.ts';
import type { Store } from '../platform/store/store.ts';
import type { Decisions } from '../quorum/quorum.ts';

export type OrdersDeps = Subscribers & {
  db: Pool;
  jobs: Pick<Jobs, 'enqueue' | 'enqueueAll'>;
  partners: Partners;
  clock: () => Date;
  idOf: PersonIds;
  /** Holds the evidence and decisions of archived orders. */
  store: Store;
  /** Looks up an order in the archive. Absent if there is no archive. */
  archivedOrder?: (orderKey: string) => Promise<ArchivedOrder | undefined>;
  /**
   * Returns why a callback URL is not allowed, or undefined. If absent, a bad URL is detected only on
   * delivery.
   */
  callbackProblem?: (url: string, areas: readonly string[]) => string | undefined;
};

/** The dependencies of orders, plus the quorum engine, which decides orders and explains decisions. */
export type DecidingDeps = OrdersDeps & { decisions: Pick<Decisions, 'decide' | 'explain' | 'present'> };

/**
 * The dependencies for deciding orders, plus the certificate signing keys, which are needed to re-decide a
 * stored order.
 */
export type CertifyingDeps = DecidingDeps & { keys: SigningKeys };

/** The fields of an archived order that the API uses. */
export type ArchivedOrder = { readonly areaId: string; readonly archivedAt: Date };
