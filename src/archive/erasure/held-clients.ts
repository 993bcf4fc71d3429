// An order may name a party by a client id, the order service's own code, which Lastro cannot compare with a CPF or
// CNPJ. A hold on a person or a company therefore carries their client ids.

import type { Lake, Table } from '../../lake/lake.ts';
import { type Hold, isOnParty } from '../../platform/privacy/holds.ts';
import { readDocument } from '../../shared/written/document.ts';
import { bareId, type IdKind, possibleDocuments } from '../items/party-ids.ts';
import { archiveKinds } from '../table/id-kinds.ts';
import type { ArchivedRow } from '../table/parquet-reader.ts';
import { anonymousId } from './anonymise.ts';
import { isClient } from './client-id.ts';

/** An id that was stored as a number has lost its leading zeros. */
const comparable = (id: string): string => (/^\d+\??$/.test(id) ? bareId(id) : id);

/** Whether a hold carries one of these client ids. */
export const holdsClient = ({ clientIds = [] }: Hold, ids: readonly string[]): boolean =>
  clientIds.some((held) => ids.some((id) => comparable(id) === comparable(held)));

/** In a column of customer codes, even digits that pass for a document may be a code. */
const isClientId = (id: string, kind: IdKind): boolean => {
  if (id === anonymousId) {
    return false;
  }

  if (readDocument(id) !== undefined) {
    return kind === 'codes' && /^\d+$/.test(id);
  }
  return kind !== 'documents' || possibleDocuments(id).length === 0;
};

/** Returns the ids of the holds that may cover an order, because nobody has stated their client ids. */
export type PossibleHolds = (row: ArchivedRow) => readonly string[];

/** @param identified a client id whose owner's CPF is known, so that the holds on that owner are known too */
export const openPossibleHolds = async (
  { lake, table }: { readonly lake: Lake; readonly table: Table | null },
  holds: readonly Hold[],
  identified?: string,
): Promise<PossibleHolds> => {
  const unstated = holds.filter((hold) => isOnParty(hold) && !hold.clientIds).map(({ id }) => id);
  if (unstated.length === 0) {
    return () => [];
  }

  const kinds = await archiveKinds(lake, table);
  const isUnknown = (id: string, kind: IdKind): boolean =>
    isClientId(id, kind) && !(identified !== undefined && isClient(id, identified));

  return (row) => {
    const hasUnknownParty =
      isUnknown(row.cliente_requisitante_id, kinds.requester) ||
      (row.cliente_participante_id ?? []).some((id) => isUnknown(id, kinds.participant));
    return hasUnknownParty ? unstated : [];
  };
};
