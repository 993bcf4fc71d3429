// A row may have a person's document in a form that an erasure would not recognise: without its leading zeros, if no
// run has rewritten it yet, or as digits that fit both a CPF and a CNPJ. Such digits are the person's only if another
// version of the order has their document in full.

import type { Lake, Table } from '../../lake/lake.ts';
import { readDocument } from '../../shared/written/document.ts';
import type { Spellings } from '../items/party-ids.ts';
import { bareId, spellingsOf } from '../items/party-ids.ts';
import { itemOf, rowOf } from '../items/row-codec.ts';
import { withPartyIds } from '../mapping/documents.ts';
import { archiveKinds } from '../table/id-kinds.ts';
import type { ArchivedRow } from '../table/parquet-reader.ts';
import { isClient } from './client-id.ts';
import type { Identifier } from './pii-scan.ts';

const idsOf = (row: ArchivedRow): string[] => [
  row.cliente_requisitante_id,
  ...(row.cliente_participante_id ?? []),
];

/** Recognises a client in the archive's rows. Without a client, it changes and finds nothing. */
export const openSubjectIds = async (lake: Lake, table: Table, clientId: string | undefined) => {
  const kinds = clientId === undefined ? {} : await archiveKinds(lake, table);
  const none: Spellings = { certain: [], ambiguous: [] };
  const [requester = none, participant = none] =
    clientId === undefined
      ? []
      : [kinds.requester, kinds.participant].map((kind) => spellingsOf(clientId, kind));
  const hasAmbiguousForm = requester.ambiguous.length > 0;
  const bare = bareId(clientId ?? '');

  /** By order id, the document with the client's digits that some version has in full. */
  const documents = new Map<string, string>();

  const isAmbiguous = (row: ArchivedRow): boolean =>
    hasAmbiguousForm &&
    (requester.ambiguous.includes(row.cliente_requisitante_id) ||
      (row.cliente_participante_id ?? []).some((id) => participant.ambiguous.includes(id)));

  const isShortCpf = readDocument(clientId ?? '')?.length === 11 && bare.length < 11;
  const isStoredShort = isShortCpf && [...requester.certain, ...participant.certain].includes(bare);

  const identifiers: Identifier[] = isStoredShort ? [{ kind: 'cpf', value: bare }] : [];

  return {
    isAmbiguous,
    /** The CPF without its zeros, as a mention may have it. */
    identifiers,
    /** Notes a row that says whose the ambiguous digits in its order's other versions are. */
    note: (row: ArchivedRow): void => {
      const whole = hasAmbiguousForm && idsOf(row).find((id) => bareId(id) === bare && readDocument(id));
      if (whole && !isClient(documents.get(row.ordem_id), clientId ?? '')) {
        documents.set(row.ordem_id, whole);
      }
    },
    isSettled: (row: ArchivedRow): boolean => documents.has(row.ordem_id),
    /** Returns a row in which each id that is the client's is written so that `isClient` recognises it. */
    read: (row: ArchivedRow): ArchivedRow => {
      if (clientId === undefined) {
        return row;
      }

      const converter =
        ({ certain, ambiguous }: Spellings) =>
        (id: string): string => {
          const isOwn =
            certain.includes(id) ||
            (ambiguous.includes(id) && isClient(documents.get(row.ordem_id), clientId));
          return isOwn && !isClient(id, clientId) ? clientId : id;
        };
      const convert = { requester: converter(requester), participant: converter(participant) };

      const changes =
        convert.requester(row.cliente_requisitante_id) !== row.cliente_requisitante_id ||
        row.cliente_participante_id?.some((id) => convert.participant(id) !== id);
      return changes ? { ...row, ...rowOf(withPartyIds(itemOf(row), convert)) } : row;
    },
  };
};

export type SubjectIds = Awaited<ReturnType<typeof openSubjectIds>>;
