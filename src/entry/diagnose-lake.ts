import type { Config } from '../platform/config.ts';
import type { Finding } from './doctor/finding.ts';
import { checkStoredData } from './doctor/stored-data.ts';

/**
 * Reports lake tables that nobody has given readers, SQL models that are unreadable because they
 * cannot inherit masks or row filters, and policy entries that match no table.
 */
export const checkTableReaders = (config: Config): Promise<Finding> =>
  checkStoredData(config, async (pool) => {
    const { reviewConfiguredPolicies } = await import('../lake/lake.ts');
    const { withoutReaders, closed, unreadable, unmatched, misspelt } = await reviewConfiguredPolicies(
      config,
      pool,
    );
    const problems = [
      {
        names: unreadable,
        found: 'closed:',
        advice: 'Repair a table that cannot be read, or remove its catalog entry with `lastro table drop`.',
      },
      {
        names: withoutReaders,
        found: 'closed until they have readers:',
        advice: 'Declare `readers` in their pipelines, or in LAKE_POLICIES; see docs/data/access.md.',
      },
      {
        names: closed,
        found: 'closed because they cannot inherit masks or row filters:',
        advice: '`lastro access explain --table NAME` says why; change the SQL, or declassify the model.',
      },
      {
        names: unmatched,
        found: 'entries of LAKE_POLICIES that match no table:',
        advice: 'Correct their names.',
      },
      {
        names: misspelt,
        found: 'misspelt entries, whose tables are closed because they would lack protection:',
        advice: 'Give each entry the name of its table.',
      },
    ].filter(({ names }) => names.length > 0);
    if (problems.length === 0) return { status: 'ok', found: 'every table has its policy' } as const;
    return {
      status: misspelt.length > 0 ? 'fail' : 'warn',
      found: problems.map(({ found, names }) => `${found} ${names.join(', ')}`).join('; '),
      advice: problems.map(({ advice }) => advice).join(' '),
    } as const;
  });
