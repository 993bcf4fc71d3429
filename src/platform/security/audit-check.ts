import type { Pool } from 'pg';
import type { Jobs, Queue } from '../jobs/jobs.ts';
import type { Log } from '../log.ts';
import type { Metrics } from '../metrics.ts';
import { queriedGauge } from '../postgres/queried-gauge.ts';
import type { Store } from '../store/store.ts';
import { type AuditVerdict, verifyAudit } from './audit.ts';
import { publicJwks, type SigningKeys } from './signing-keys.ts';

export const auditCheckQueue: Queue<object> = {
  name: 'audit-check',
  role: 'desk',
  retryLimit: 3,
  retryDelaySeconds: 60,
  retryDelayMaxSeconds: 3_600,
  expireInSeconds: 14_400,
};

/** Runs at night, since the check reads the whole trail. */
const cron = '40 5 * * *';

type Deps = {
  readonly db: Pool;
  readonly jobs: Pick<Jobs, 'work' | 'schedule'>;
  readonly clock: () => Date;
  readonly log: Log;
  readonly metrics: Metrics;
  readonly keys: SigningKeys;
  readonly store: Store;
};

/**
 * Verifies the audit trail against its seals and stores the verdict, so that the alert clears once the trail
 * is repaired.
 */
export const checkAudit = async ({
  db,
  clock,
  keys,
  store,
}: Pick<Deps, 'db' | 'clock' | 'keys' | 'store'>): Promise<AuditVerdict> => {
  const verdict = await verifyAudit({ db, store, jwks: publicJwks(keys) });
  await db.query(
    'INSERT INTO verificacoes_auditoria (verificada_em, integra, falhas) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING',
    [clock(), verdict.intact, JSON.stringify(verdict.faults.slice(0, 100))],
  );
  return verdict;
};

/** Verifies the audit trail against its seals every night, and exposes the latest result as a metric. */
export const workOnAuditChecks = async (deps: Deps): Promise<void> => {
  const { jobs, log } = deps;
  await jobs.work(auditCheckQueue, 1, async () => {
    const { intact, faults } = await checkAudit(deps);
    if (!intact) log.error({ faults: faults.slice(0, 10) }, 'the audit trail does not match its seals');
  });
  await jobs.schedule({ queue: auditCheckQueue, cron });
  queriedGauge(
    deps,
    {
      name: 'lastro_audit_intact',
      help: '1 if the audit trail matched its seals at the last check, otherwise 0.',
    },
    'SELECT integra::int AS value FROM verificacoes_auditoria ORDER BY verificada_em DESC LIMIT 1',
  );
};
