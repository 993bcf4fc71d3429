/** Looks for erased people among the rows that a table has already stored. It changes no row. */

import type { Pool } from 'pg';
import { transaction } from '../../../../platform/postgres/pool.ts';
import { openScreening, type Screening } from '../../../../platform/privacy/screening.ts';
import type { Notice } from '../../../../shared/notice.ts';
import { planFiles } from '../../../iceberg/scan/scan.ts';
import type { Table } from '../../../iceberg/table.ts';
import { type SessionDeps, scanGroups } from '../../../scan.ts';
import { inGroups } from '../../../scan-groups.ts';
import type { Planned } from './identity.ts';
import { screenRows } from './rows.ts';

/** Counts every record of an erased person as stored, whatever a write would do with it. */
const asStored = (screening: Screening): Screening => ({
  ...screening,
  count: (place, { treatment, suppression: { id, reference }, ...verdict }) => {
    if (treatment !== 'keep') {
      const { deferredBy, isDeferred, isAfterEnd, afterUnblock } = verdict;
      const reasons = { deferredBy, isDeferred, isAfterEnd, afterUnblock };
      screening.count(place, { treatment: 'new', suppression: { id, reference }, ...reasons });
    }
  },
});

/**
 * Records, for the privacy officer, the erased people among the rows of the table `name`. Safe to kill and to repeat.
 * @param stored that table, or its history table
 */
export const screenStoredRows = async (
  deps: SessionDeps & { readonly pool: Pool },
  name: string,
  stored: Table,
  planned?: Planned,
): Promise<Notice[]> => {
  const { lake, session, pool } = deps;
  const screening = asStored(await openScreening(lake.erasures));

  const plan = await planFiles(lake, stored);
  for await (const relation of scanGroups(deps, plan, inGroups(deps, plan.files))) {
    await screenRows({ lake, session, screening }, name, relation, planned);
  }

  return await transaction(pool, (tx) => screening.record(tx, name, { isTotal: true }));
};
