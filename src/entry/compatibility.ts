import { contractVersion } from '../partners/partners.ts';
import type { Config } from '../platform/config.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { wasConverted } from '../platform/postgres/upgrade/first-release.ts';

type Compatibility = { [Name in 'ORDER_RETENTION' | 'PARTNERS_CONTRACT']: NonNullable<Config[Name]> };

/** The settings whose defaults depend on the release that created the database. */
export const compatibilitySettings = async (config: Config, db: Db): Promise<Compatibility> => ({
  ORDER_RETENTION: config.ORDER_RETENTION ?? ((await wasConverted(db)) ? 'evidence' : 'orders'),
  PARTNERS_CONTRACT: await contractVersion(config, db),
});
