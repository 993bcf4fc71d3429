import { upgradeCorrectedDepartures } from './corrected-departures.ts';
import { upgradeCorrectedMandates } from './corrected-mandates.ts';
import { upgradeCorrectedRules } from './corrected-rules.ts';
import { upgradeCorrectedSigners } from './corrected-signers.ts';
import { upgradeBroadHolds, upgradeNarrowHold } from './holds.ts';
import { upgradeHome } from './home.ts';
import { runNextDay } from './next-day.ts';
import { upgradeNumericDocuments } from './numeric-documents.ts';
import { openOrdersTable } from './orders-table.ts';
import { compareReleasedMandates } from './released-mandates.ts';
import { compareReleasedOrders } from './released-orders.ts';
import { latestRelease, releasesSince, type Version } from './releases.ts';
import { rollBack } from './rollback.ts';
import { upgradeUnfinishedWork } from './unfinished.ts';

type Scenario = {
  version: Version;
  run: (version: Version, folder: string, options: { samples?: boolean }) => Promise<void>;
};

const forReleases = (versions: Version[], prefix: string, run: Scenario['run']): Record<string, Scenario> =>
  Object.fromEntries(versions.map((version) => [`${prefix}${version}`, { version, run }]));

export const scenarios: Record<string, Scenario> = {
  ...forReleases(releasesSince('0.1.0'), '', upgradeHome),
  ...forReleases(releasesSince('0.1.0'), 'unfinished-', upgradeUnfinishedWork),

  'corrected-0.4.0': { version: '0.4.0', run: upgradeCorrectedMandates },
  'corrected-0.5.0': { version: '0.5.0', run: upgradeCorrectedSigners },
  'corrected-0.6.0': { version: '0.6.0', run: upgradeCorrectedRules },
  'corrected-0.7.0': { version: '0.7.0', run: upgradeCorrectedDepartures },
  'holds-0.5.0': { version: '0.5.0', run: upgradeBroadHolds },
  'holds-0.6.0': { version: '0.6.0', run: upgradeNarrowHold },
  'orders-table-0.6.0': { version: '0.6.0', run: openOrdersTable },
  'numeric-documents-0.11.0': { version: '0.11.0', run: upgradeNumericDocuments },

  ...forReleases([latestRelease], 'orders-', compareReleasedOrders),
  ...forReleases([latestRelease], 'mandates-', compareReleasedMandates),
  ...forReleases([latestRelease], 'next-day-', runNextDay),
  ...forReleases([latestRelease], 'rollback-', rollBack),
};
