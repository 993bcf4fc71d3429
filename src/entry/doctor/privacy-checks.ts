import type { Pool } from 'pg';
import {
  configuredPolicies,
  findDamagedTables,
  findUndeclared,
  openConfiguredLake,
  surveyTables,
} from '../../lake/lake.ts';
import { withOpened } from '../../platform/cli/context.ts';
import type { Config } from '../../platform/config.ts';
import { broadHoldScope, readHolds } from '../../platform/privacy/holds.ts';
import { messageOf } from '../../shared/errors.ts';
import { counted } from '../../shared/wording/counted.ts';
import { type Finding, fail, ok, unchecked, warn } from './finding.ts';
import { checkStoredData } from './stored-data.ts';

/** The `lastro doctor` check that names the broad holds. */
export const checkHolds = (config: Config): Promise<Finding> =>
  checkStoredData(config, async (pool) => {
    const holds = await readHolds(pool);
    const areas = holds.filter(({ isBroad }) => isBroad).map(({ id }) => id);
    if (areas.length === 0) return ok(`${counted(holds.length, 'legal hold')} in force`);

    return warn(
      `the legal hold on ${areas.join(', ')} may date from release 0.5.0 or earlier, so it also keeps ${broadHoldScope}`,
      `Hold the companies and people whose data the lawsuit needs, then run \`lastro hold ${areas[0]} --narrow\`.`,
    );
  });

const readLake = (config: Config, pool: Pool): Promise<{ damaged: string[]; undeclared: string[] }> =>
  withOpened(openConfiguredLake({ config, pool }), async ({ lake }) => {
    await findDamagedTables(lake);
    const undeclared = await findUndeclared(lake, await configuredPolicies(config, pool));
    const { unreadable } = await surveyTables(lake);

    return {
      damaged: unreadable.map(({ problem }) => problem),
      undeclared: undeclared.flatMap(({ table, columns }) => columns.map((column) => `${table}.${column}`)),
    };
  });

/** The `lastro doctor` check that names the lake's undeclared personal columns, and the tables that cannot be searched. */
export const checkPersonalData = (config: Config): Promise<Finding> =>
  checkStoredData(config, async (db) => {
    const found = await readLake(config, db).catch(messageOf);
    if (typeof found === 'string')
      return unchecked(found, 'Make the lake readable, then run `lastro doctor` again.');

    const problems = [
      {
        names: found.damaged,
        text: 'erasures and access answers cannot search every table',
        advice:
          'Restore the damaged files from a backup, or drop the table with `lastro table drop` and load it again.',
      },
      {
        names: found.undeclared,
        text: 'personal data that is masked for readers, but not declared',
        advice:
          'Declare each column, with `lastro load … --personal COLUMN:delete` or `personal` in its pipeline or policy entry; `clear` lifts a mask. `lastro plan` shows which tables that would close. See docs/reference/access-policies.md.',
      },
    ].filter(({ names }) => names.length > 0);
    if (problems.length === 0) return ok('the personal data that was found in the lake is masked');

    return fail(
      problems.map(({ text, names }) => `${text}: ${names.join(', ')}`).join('; '),
      problems.map(({ advice }) => advice).join(' '),
    );
  });
