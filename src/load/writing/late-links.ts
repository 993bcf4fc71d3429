/** An erasure cannot follow a link that is declared after it, so the table may have stored rows of erased people. */
import { declaredPersonal, scan, screenRows, type Table } from '../../lake/lake.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { openScreening, type Screening } from '../../platform/privacy/screening.ts';
import type { Work } from '../work.ts';

/** Counts every record of an erased person as stored, because a link alone removes none. */
const asStored = (screening: Screening): Screening => ({
  ...screening,
  count: (place, { treatment, suppression: { id, reference }, deferredBy, isDeferred, afterUnblock }) => {
    if (treatment !== 'keep') {
      const suppression = { id, reference };
      screening.count(place, { treatment: 'new', suppression, deferredBy, isDeferred, afterUnblock });
    }
  },
});

/**
 * Looks for erased people among the stored rows if the load declares a new link, and records them for the privacy
 * officer. Call it before the link is stored, so that a killed load looks again.
 */
export const screenLinkedRows = async (work: Work, before: Table): Promise<void> => {
  const { deps, request, target, session, notices } = work;
  const known = new Map(declaredPersonal(before.metadata.properties));
  const hasNewLink = Object.entries(request.personal ?? {}).some(
    ([name, { via }]) => via !== undefined && via !== known.get(name)?.via,
  );
  if (!hasNewLink || request.replace || target.columns.length === 0 || work.screening.isIdle) {
    return;
  }

  const screening = asStored(await openScreening(deps.lake.erasures));
  using stored = await scan({ ...deps, session }, before);
  await screenRows({ lake: deps.lake, session, screening }, request.table, stored.relation, {
    personal: request.personal,
  });
  notices.push(...(await transaction(deps.pool, (tx) => screening.record(tx, request.table))));
};
