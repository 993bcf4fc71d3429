/** An erasure cannot follow a link that is declared after it, so the table may have stored rows of erased people. */
import { declaredPersonal, screenStoredRows, type Table } from '../../lake/lake.ts';
import type { Work } from '../work.ts';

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

  const planned = { personal: request.personal };
  notices.push(...(await screenStoredRows({ ...deps, session }, request.table, before, planned)));
};
