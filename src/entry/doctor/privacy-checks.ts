import type { Config } from '../../platform/config.ts';
import { broadHoldScope, readHolds } from '../../platform/privacy/holds.ts';
import { readInventory } from '../../privacy/privacy.ts';
import { messageOf } from '../../shared/errors.ts';
import { counted } from '../../shared/wording/counted.ts';
import { type Finding, ok, unchecked, warn } from './finding.ts';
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

/** The `lastro doctor` check that names the lake's undeclared columns of CPFs. */
export const checkPersonalData = (config: Config): Promise<Finding> =>
  checkStoredData(config, async (db) => {
    const inventory = await readInventory({ config, db }).catch(messageOf);
    if (typeof inventory === 'string')
      return unchecked(inventory, 'Make the lake readable, then run `lastro doctor` again.');

    const columns = inventory.lake.flatMap(({ table, undeclared }) => {
      const isPublished = inventory.publications.some(({ tables }) => tables.includes(table));
      return undeclared.map((column) => `${table}.${column}${isPublished ? ' (published)' : ''}`);
    });
    if (columns.length === 0) return ok('no undeclared column of the lake looks like CPFs');

    return warn(
      `CPFs that are neither masked nor erased: ${columns.join(', ')}`,
      'Declare them, with `lastro load … --personal COLUMN:delete` or `personal` in their pipeline; see docs/reference/access-policies.md. For a second person in a row, such as a spouse, see docs/desk/two-people.md instead.',
    );
  });
