import { openConfiguredPartners } from '../../partners/partners.ts';
import type { CliContext } from '../../platform/cli/context.ts';
import { silentLog } from '../../platform/log.ts';
import { openMetrics } from '../../platform/metrics.ts';
import type { InForceDeps } from '../changes/in-force.ts';
import { usesStoredRecords, withMandates } from '../source/sources.ts';

/** Opens the stored mandates and partner systems that orders query, for a read-only command. */
export const openSources = async (
  context: Pick<CliContext, 'config' | 'postgres'>,
): Promise<InForceDeps & { partners: ReturnType<typeof withMandates>; close: () => Promise<void> }> => {
  const config = context.config();
  const db = await context.postgres();
  const external = await openConfiguredPartners(config, {
    metrics: openMetrics('mandates'),
    log: silentLog(),
  });
  const jobs = { enqueueAll: () => Promise.reject(new Error('a preview sends no notification')) };
  const partners = withMandates({ db, jobs, clock: () => new Date(), config }, external);
  return { db, partners, usesStored: (partner) => usesStoredRecords(config, partner), close: partners.close };
};
