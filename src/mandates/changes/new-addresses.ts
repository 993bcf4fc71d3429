import type { Tx } from '../../platform/postgres/pool.ts';
import { withNewAddress } from '../../shared/wording/addresses.ts';
import { type Company, type Entry, keyOf } from '../model/schema.ts';
import { readRecords } from '../store/records.ts';

/** Queues new invitations to these people, on the open orders that depend on the record with this CPF or CNPJ. */
export type InviteAgain = (
  tx: Tx,
  change: { record: string; cpfs: string[]; requestId: string },
) => Promise<void>;

/**
 * Returns the CPFs of the people whose contact address (e-mail, or else phone) the proposed record changes. It compares
 * with the stored record, so call it before storing the proposed one.
 */
export const peopleWithNewAddress = async (tx: Tx, proposed: Entry): Promise<string[]> => {
  if (proposed.kind !== 'people' && proposed.kind !== 'companies') return [];

  const key = keyOf(proposed);
  const [stored] = await readRecords(tx, [{ kind: proposed.kind, key }]);
  const changed =
    proposed.kind === 'people'
      ? withNewAddress([{ ...stored?.content, cpf: key }], [proposed.content])
      : withNewAddress((stored?.content as Company | undefined)?.people ?? [], proposed.content.people ?? []);
  return changed.flatMap(({ cpf }) => cpf ?? []);
};
