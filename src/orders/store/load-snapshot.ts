import { pendingRecordsSql } from '../../mandates/mandates.ts';
import { batched } from '../../platform/postgres/coalesce.ts';
import { type Db, prepared, unnestBatch } from '../../platform/postgres/pool.ts';
import type { OrderSnapshot, PastDecision, StoredSignature } from '../judge/snapshot.ts';
import type { SigningRow } from '../lifecycle/signing-state.ts';
import { type InJson, jsonRows, selectList } from './columns.ts';
import { inputsSql, listedPeopleSql } from './decisions.ts';
import { evidenceSql, parseEvidence } from './evidence.ts';
import { deceasedPartiesSql, type OrderRow, orderRowColumns, parseOrderRow } from './orders.ts';
import { hasLostSignatureSql, signatureColumns } from './signatures.ts';
import { hasSignaturesSql, signingRowColumns, signingTables } from './signing.ts';

type Details = Pick<
  OrderSnapshot,
  | 'decidedAt'
  | 'inputs'
  | 'participants'
  | 'declineReason'
  | 'deceasedParties'
  | 'hasLostSignature'
  | 'evidence'
  | 'pendingRecords'
> & {
  signatures: InJson<StoredSignature>[];
  decisions: InJson<PastDecision>[];
};

type SnapshotRow = SigningRow & OrderRow & Details & { n: number };

const signaturesSql = jsonRows<Omit<StoredSignature, 'isNew'>>(
  signatureColumns,
  'assinaturas a WHERE a.envelope_id = e.envelope_id ORDER BY assinada_em, pessoa_id',
);

const participantsSql = jsonRows<OrderSnapshot['participants'][number]>(
  { party: 'parte', id: 'pessoa_id', name: 'nome', email: 'email', phone: 'telefone', signer: 'signatario' },
  'participantes p WHERE p.envelope_id = e.envelope_id',
);

const decisionsSql = jsonRows<PastDecision>(
  {
    party: 'parte',
    signers: 'signatarios',
    documents: 'documentos',
    decidedAt: `(entrada::json->>'at')::timestamptz`,
    stableUntil: `saida::json->>'stableUntil'`,
  },
  `(SELECT parte, entrada, saida, signatarios, documentos FROM outras_decisoes d WHERE d.envelope_id = e.envelope_id
    UNION ALL
    SELECT parte, entrada, saida, ${listedPeopleSql} FROM partes p WHERE p.envelope_id = e.envelope_id
   ) d ORDER BY "decidedAt"`,
);

const forSignatures = (list: string): string =>
  `CASE WHEN wanted.with_history OR ${hasSignaturesSql} OR ${hasLostSignatureSql} THEN ${list} ELSE '[]' END`;

const detailColumns = selectList<Details>({
  decidedAt: 'coalesce(e.decidido_em, e.data_criacao)',
  inputs: inputsSql,
  participants: participantsSql,
  declineReason: `(SELECT v.detalhe->>'reason' FROM eventos_envelope v
    WHERE v.envelope_id = e.envelope_id AND v.tipo_evento = 'declined' ORDER BY v.sequencia DESC LIMIT 1)`,
  deceasedParties: deceasedPartiesSql,
  hasLostSignature: hasLostSignatureSql,
  signatures: signaturesSql,
  pendingRecords: forSignatures(`to_json(${pendingRecordsSql})`),
  decisions: forSignatures(decisionsSql),
  evidence: forSignatures(evidenceSql('v.envelope_id = e.envelope_id')),
});

const snapshotsSql = prepared(
  'orders.snapshots',
  `SELECT wanted.n::int, o.*
   FROM ${unnestBatch('$1::text[]', '$2::boolean[]')} WITH ORDINALITY AS wanted (order_key, with_history, n),
     LATERAL (SELECT ${signingRowColumns}, ${orderRowColumns}, ${detailColumns}
       FROM ${signingTables} WHERE e.envelope_id = wanted.order_key OFFSET 0) o`,
);

const dateOrNull = (text: string | null): Date | null => (text === null ? null : new Date(text));

const parseSnapshot = ({ n: _, order, answers, reviews, ...row }: SnapshotRow): OrderSnapshot => {
  const {
    decidedAt,
    inputs,
    participants,
    declineReason,
    deceasedParties,
    hasLostSignature,
    signatures,
    decisions,
    evidence,
    pendingRecords,
    ...signing
  } = row;

  return {
    ...parseOrderRow({ order, answers, reviews }),
    signing,
    decidedAt,
    inputs,
    participants,
    declineReason,
    deceasedParties,
    hasLostSignature,
    pendingRecords,
    signatures: signatures.map((one) => ({
      ...one,
      signedAt: new Date(one.signedAt),
      reportedAt: new Date(one.reportedAt),
      receivedAt: dateOrNull(one.receivedAt),
    })),
    decisions: decisions.map((one) => ({
      ...one,
      decidedAt: new Date(one.decidedAt),
      stableUntil: dateOrNull(one.stableUntil),
    })),
    evidence: parseEvidence(evidence),
  };
};

/** `withHistory` loads the decisions and evidence that signatures are judged by, even if the order has none yet. */
type Wanted = { orderKey: string; withHistory?: boolean };

/** Loads all that a recheck needs of an order, or null. It is one statement, which concurrent calls share. */
export const loadSnapshot = batched<Db, Wanted, OrderSnapshot | null>(async (db, wanted) => {
  const { rows } = await db.query<SnapshotRow>(
    snapshotsSql([
      wanted.map(({ orderKey }) => orderKey),
      wanted.map(({ withHistory = false }) => withHistory),
    ]),
  );

  const found = new Map(rows.map((row) => [row.n, parseSnapshot(row)]));
  return wanted.map((_, index) => found.get(index + 1) ?? null);
});
