import { upgradeCorrectedDepartures } from './corrected-departures.ts';
import { upgradeCorrectedMandates } from './corrected-mandates.ts';
import { upgradeCorrectedRules } from './corrected-rules.ts';
import { rollBackReplacements, upgradeCorrectedSigners } from './corrected-signers.ts';
import { seventhReleaseSteps } from './daily/bank/added-in-0-7.ts';
import { eighthReleaseScripts } from './daily/bank/added-in-0-8.ts';
import { ninthReleaseScripts } from './daily/bank/added-in-0-9.ts';
import { tenthReleaseScripts } from './daily/bank/added-in-0-10.ts';
import { bankScripts } from './daily/bank/bank.ts';
import { closingScripts } from './daily/closing/closing.ts';
import { dataScripts } from './daily/data.ts';
import { deskScripts } from './daily/desk.ts';
import { officeScripts } from './daily/office.ts';
import { upgradeBroadHolds, upgradeNarrowHold } from './holds.ts';
import { upgradeHome } from './home.ts';
import { openOrdersTable } from './orders-table.ts';
import { compareReleasedAnswers } from './released-answers.ts';
import { compareReleasedDecisions } from './released-decisions.ts';
import { compareReleasedOrders } from './released-orders.ts';
import { releasesSince, type Version } from './releases.ts';
import { rollBackRestrictions } from './restrictions.ts';
import { scripts } from './scripts.ts';
import {
  controlScripts,
  newInstallationScripts,
  type OpenScripts,
  type ScriptSet,
  upgradeScripts,
} from './second-day.ts';
import { upgradeUnfinishedWork } from './unfinished.ts';

type Scenario = {
  version: Version;
  run: (version: Version, folder: string, options: { short?: boolean }) => Promise<void>;
};

const forEachRelease = (
  prefix: string,
  run: Scenario['run'],
  first: Version = '0.1.0',
): Record<string, Scenario> =>
  Object.fromEntries(releasesSince(first).map((version) => [`${prefix}${version}`, { version, run }]));

const dailyScenarios = (
  name: string,
  version: Version,
  set: ScriptSet | OpenScripts,
): Record<string, Scenario> => ({
  [`daily-${name}-${version}`]: { version, run: upgradeScripts(set) },
  [`daily-${name}-${version}-new`]: { version, run: newInstallationScripts(set) },
});

export const scenarios: Record<string, Scenario> = {
  ...forEachRelease('', upgradeHome),
  'restrictions-0.3.0': { version: '0.3.0', run: rollBackRestrictions },
  'corrected-0.4.0': { version: '0.4.0', run: upgradeCorrectedMandates },
  'corrected-0.5.0': { version: '0.5.0', run: upgradeCorrectedSigners },
  'corrected-0.6.0': { version: '0.6.0', run: upgradeCorrectedRules },
  'answers-0.6.0': { version: '0.6.0', run: compareReleasedAnswers },
  'corrected-0.7.0': { version: '0.7.0', run: upgradeCorrectedDepartures },
  'answers-0.7.0': { version: '0.7.0', run: compareReleasedDecisions },
  'answers-0.9.0': { version: '0.9.0', run: compareReleasedOrders },
  'restrictions-0.5.0': { version: '0.5.0', run: rollBackReplacements },
  'holds-0.5.0': { version: '0.5.0', run: upgradeBroadHolds },
  'holds-0.6.0': { version: '0.6.0', run: upgradeNarrowHold },
  'orders-table-0.6.0': { version: '0.6.0', run: openOrdersTable },
  ...forEachRelease('unfinished-', upgradeUnfinishedWork),
  // Earlier releases lack the scripts' commands.
  ...forEachRelease('scripts-', upgradeScripts({ scripts }), '0.3.0'),
  ...forEachRelease('control-', controlScripts({ scripts }), '0.3.0'),
  ...dailyScenarios('desk', '0.5.0', deskScripts),
  ...dailyScenarios('data', '0.5.0', dataScripts),
  ...dailyScenarios('office', '0.6.0', officeScripts),
  ...dailyScenarios('bank', '0.6.0', bankScripts),
  ...dailyScenarios('bank', '0.7.0', { scripts: seventhReleaseSteps }),
  ...dailyScenarios('closing', '0.7.0', closingScripts),
  ...dailyScenarios('bank', '0.8.0', eighthReleaseScripts),
  ...dailyScenarios('bank', '0.9.0', ninthReleaseScripts),
  ...dailyScenarios('bank', '0.10.0', tenthReleaseScripts),
};
