import {
  type CommitDeps,
  dependentModels,
  findTable,
  keptTables,
  ownerProperty,
  staleModels,
} from '../../lake/lake.ts';
import type { Notice } from '../../shared/notice.ts';
import { domainsStaleNotice } from './notices.ts';

/** Returns the stale domains of an events table. A run without `--domains` leaves them stale. */
export const staleDomains = async ({ lake, pool }: CommitDeps, events: string): Promise<string[]> => {
  const stale = await staleModels(pool);
  for (const name of await keptTables(pool)) {
    stale.delete(name);
  }

  const domains: string[] = [];
  for (const name of (await dependentModels(pool, events)).filter((model) => stale.has(model))) {
    const table = await findTable(lake, name);
    if (table?.metadata.properties[ownerProperty] === `domains of ${events}`) domains.push(name);
  }
  return domains;
};

export const staleDomainNotices = (domains: readonly string[]): Notice[] => {
  if (domains.length === 0) return [];
  return [domainsStaleNotice({ domains })];
};
