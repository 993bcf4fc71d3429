// What a legal hold's subject matches today, so that a mistyped id does not pass for a protection.

import { findArchivedOrders, loadAreaCommands, type OrderKey } from '../../archive/archive.ts';
import { withLakeDeps } from '../../lake/lake.ts';
import type { Hold } from '../../platform/privacy/holds.ts';
import { counted } from '../../shared/wording/counted.ts';
import type { Installation } from '../contract.ts';

export type HoldSubject = Pick<Hold, 'kind' | 'subject' | 'clientIds'>;

/** The orders of a contract. `archived` is null if the archive could not be read. */
export type ContractOrders = { readonly desk: string[]; readonly archived: string[] | null };

/** A hold can be placed and listed while the object store is unavailable, so this returns null instead of failing. */
const archivedOrders = (
  { config, db, lake }: Installation,
  keys: readonly OrderKey[],
): Promise<string[] | null> =>
  withLakeDeps({ config, pool: db, lake }, (deps) => findArchivedOrders(deps, keys)).catch(() => null);

export const ordersOfContract = async (site: Installation, contractId: string): Promise<ContractOrders> => {
  const { rows } = await site.db.query<{ id: string }>(
    'SELECT envelope_id AS id FROM envelopes WHERE contrato_id = $1',
    [contractId],
  );
  const archived = await archivedOrders(site, [{ kind: 'contrato', value: contractId }]);

  return { desk: rows.map(({ id }) => id), archived };
};

export const countOrders = ({ desk, archived }: ContractOrders): number =>
  new Set([...desk, ...(archived ?? [])]).size;

/** `matchesNothing` is set only if that is known. */
export type Match = { readonly matchesNothing: boolean; readonly text?: string };

const contractMatch = (orders: ContractOrders): Match => {
  const { desk, archived } = orders;
  if (archived === null) {
    const text = `holds ${counted(desk.length, 'order')} in the desk, and any in the archive, which could not be read`;
    return { matchesNothing: false, text };
  }

  const total = countOrders(orders);
  return total === 0
    ? {
        matchesNothing: true,
        text: 'matches nothing yet: no order in the desk or the archive has that contract number',
      }
    : {
        matchesNothing: false,
        text: `holds ${counted(total, 'order')}: ${desk.length} in the desk, ${total - desk.length} in the archive`,
      };
};

const clientIdsText = async (site: Installation, clientIds: readonly string[]): Promise<string> => {
  const texts: string[] = [];

  for (const value of clientIds) {
    const orders = await archivedOrders(site, [
      { kind: 'requisitante', value },
      { kind: 'participante', value },
    ]);
    texts.push(orders ? `${value} (${counted(orders.length, 'archived order')})` : value);
  }
  return `client ids: ${texts.join(', ') || 'none'}`;
};

/** Whether what is given as the id of an order or an area is known only as a contract number. */
export const isOnlyContract = async (
  site: Installation,
  { kind, subject }: HoldSubject,
): Promise<boolean> => {
  if (kind !== 'order' && kind !== 'area') return false;

  const { kindOfId } = await loadAreaCommands();
  return (
    (await kindOfId(site, subject)) === undefined && countOrders(await ordersOfContract(site, subject)) > 0
  );
};

/** Says how many orders a contract has, and whether an order or an area matches nothing. */
export const matchOf = async (site: Installation, held: HoldSubject): Promise<Match> => {
  const { kind, subject, clientIds } = held;
  if (kind === 'contract') {
    return contractMatch(await ordersOfContract(site, subject));
  }

  // Any lake table may have a person or a company, so only a search of them all could show that none does.
  if (kind === 'person' || kind === 'company') {
    return { matchesNothing: false, ...(clientIds && { text: await clientIdsText(site, clientIds) }) };
  }

  const { kindOfId } = await loadAreaCommands();
  if ((await kindOfId(site, subject)) !== undefined) {
    return { matchesNothing: false };
  }

  const isContract = countOrders(await ordersOfContract(site, subject)) > 0;
  const advice = isContract ? '. It is a contract number: place the hold again with --kind contract' : '';
  return {
    matchesNothing: true,
    text: `matches nothing yet: no ${kind} in the desk or the archive has that id${advice}`,
  };
};
