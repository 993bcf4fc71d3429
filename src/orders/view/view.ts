import { type ArchivedOrderDeps, readWholeOrders } from '../../archive/archive.ts';
import { type CitedMandate, isRevoked, type MandateProvenance } from '../../mandates/mandates.ts';
import { batched } from '../../platform/postgres/coalesce.ts';
import { type Db, preparing, unnestBatch } from '../../platform/postgres/pool.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import type { Language } from '../../quorum/quorum.ts';
import { maskEmail, maskPhone } from '../../shared/mask.ts';
import type { Explain } from '../callers.ts';
import type { EvidenceItem } from '../decide/facts.ts';
import type { ReviewRecord } from '../decide/review/records.ts';
import { isOverdue } from '../lifecycle/signing-state.ts';
import {
  actsOf,
  decidingParty,
  type OpenOrder,
  type OrderDecision,
  type OrderTerms,
  partiesAsStored,
  type StoredParty,
  secondsToNextAttempt,
  waitCauses,
} from '../model.ts';
import { groundsOf } from '../presentation/grounds.ts';
import { signingUrlOf } from '../presentation/notices.ts';
import { presentOrder } from '../presentation/order.ts';
import { reviewSentences } from '../presentation/reviews.ts';
import { orderWordings } from '../presentation/wording.ts';
import { recipientSql, storedPartiesSql } from '../store/decisions.ts';
import { declinedSql } from '../store/orders.ts';
import { reviewRecordsSql } from '../store/reviews.ts';
import { partiesView } from './acts.ts';
import {
  type CitingEvidence,
  certifiedCitations,
  citingEvidenceSql,
  clausesOf,
  readCitedMandates,
  simulatedCitations,
} from './cited-mandates.ts';
import { doubtsOf } from './doubts.ts';
import type { OrderView } from './schema.ts';
import { type SigningColumns, signingColumns, signingOf } from './signing.ts';
import { departedSigners, toPresent } from './stored-parties.ts';
import { type SummaryRow, summaryColumns, summaryOf } from './summary.ts';

export type { OrderView };
export type PartyView = OrderView['parties'][number];

/** The function that explains a decision in words, and the language that the caller requested. */
type Voice = { explain: Explain; language: Language };

/** The row of a full order. Timestamps inside its JSON columns are in PostgreSQL's format. */
type WholeRow = SummaryRow &
  SigningColumns & {
    parametros: OrderTerms;
    declined: string[];
    revisoes: ReviewRecord[];
    tentativas: number;
    partes: StoredParty[];
    /** While another decision holds the order: the parties of the decision that gave it a quorum. */
    partes_antes: StoredParty[] | null;
    eventos: OrderView['timeline'];
    evidencias: OrderView['evidence'];
    citacoes: CitingEvidence[];
    notificacoes: OrderView['notifications'];
  };

/**
 * Reads an order if it belongs to one of `areas` (null means any). Otherwise returns null, as if it did not
 * exist.
 * @param isSmall the caller knows the order to be small, so it can share a statement without delaying others
 */
export const readOrder = async (
  deps: ArchivedOrderDeps & { clock: () => Date },
  orderKey: string,
  areas: readonly string[] | null,
  voice: Voice,
  isSmall = false,
): Promise<OrderView | null> => {
  const readAlone = async (db: Db) => (await readRows(db, [{ orderKey, areas }]))[0];
  const stored = await (isSmall ? readInBatch(deps.db, { orderKey, areas }) : readAlone(preparing(deps.db)));
  const row = stored?.archived_at ? await readWholeOrders(deps, [orderKey], readAlone) : stored;

  return row ? orderOf(deps.db, row, voice, deps.clock()) : null;
};

type Wanted = { orderKey: string; areas: readonly string[] | null };

const readInBatch = batched((db: Db, wanted: readonly Wanted[]) => readRows(preparing(db), wanted));

const readRows = async (db: Db, wanted: readonly Wanted[]): Promise<(WholeRow | undefined)[]> => {
  const { rows } = await db.query<WholeRow & { n: number }>(
    `SELECT wanted.n::int, o.*
     FROM ${unnestBatch('$1::text[]', '$2::jsonb[]')} WITH ORDINALITY AS wanted (order_key, areas, n), LATERAL (
     SELECT ${summaryColumns}, e.pedido, e.parametros, e.tentativas, ${declinedSql} AS declined,
       coalesce(e.held_parties, ${storedPartiesSql}) AS partes, ${reviewRecordsSql} AS revisoes, ${signingColumns},
       CASE WHEN e.held_parties IS NOT NULL THEN ${storedPartiesSql} END AS partes_antes,
       ${citingEvidenceSql} AS citacoes,
       to_json(ARRAY(SELECT json_build_object('type', v.tipo_evento, 'at', v.data_evento, 'by', v.autor, 'name', u.nome,
           'detail', v.detalhe)
         FROM eventos_envelope v LEFT JOIN usuarios_portal u ON u.usuario_id = v.autor
         WHERE v.envelope_id = e.envelope_id ORDER BY v.sequencia)) AS eventos,
       to_json(ARRAY(SELECT json_build_object('partner', p.parceiro, 'receivedAt', p.recebida_em, 'sha256', p.hash_sha256)
         FROM evidence_receipts p WHERE p.envelope_id = e.envelope_id ORDER BY p.recebida_em, p.parceiro, p.consulta)) AS evidencias,
       to_json(ARRAY(SELECT json_build_object('person', nullif(n.destinatario, 'area'),
           'name', (SELECT nome FROM (${recipientSql}) q), 'template', n.modelo, 'channel', n.canal,
           'sentAt', n.enviada_em, 'statusAt', n.situacao_em,
           'status', CASE n.situacao WHEN 'enviada' THEN 'sent' WHEN 'entregue' THEN 'delivered' ELSE 'returned' END)
         FROM notificacoes n WHERE n.envelope_id = e.envelope_id ORDER BY n.enviada_em, n.destinatario)) AS notificacoes
     FROM order_states e
     WHERE envelope_id = wanted.order_key AND (wanted.areas IS NULL OR wanted.areas ? area_id) OFFSET 0) o
     -- This drops no row. It makes the planner expect one order instead of ten, whose cost could start the JIT compiler.
     LIMIT (SELECT cardinality($1::text[]))`,
    [wanted.map(({ orderKey }) => orderKey), wanted.map(({ areas }) => areas && JSON.stringify(areas))],
  );
  return wanted.map((_, index) => rows.find(({ n }) => n === index + 1));
};

const orderOf = async (db: Db, row: WholeRow, voice: Voice, now: Date): Promise<OrderView> => {
  const context = {
    ...voice,
    request: row.pedido,
    terms: row.parametros,
    declined: row.declined,
    reviews: row.revisoes,
    citationsOf: (party: StoredParty, power: string) => certifiedCitations(party, row.citacoes, power),
    mandatesOf: (cited: CitedMandate[]) => readCitedMandates(db, cited),
    reviewers: Object.fromEntries(row.eventos.flatMap(({ by, name }) => (name === null ? [] : [[by, name]]))),
  };
  const acts = await Promise.all(row.partes.map((party, index) => partyView(party, index, context)));
  const parties = partiesView(context, acts);
  const state = row.signing_state;
  const checked = row.partes.map((party, index) => ({
    ...party,
    combinations: acts[index]?.presentation.combinations ?? [],
  }));
  const signing =
    state && signingOf(row, { state, acts: actsOf(row.pedido), parties: checked, timeline: row.eventos });
  const order = { ...summaryOf(row), waiting: await waitingOf(preparing(db), row), signing, parties };
  const timeline = row.eventos.map((event) => ({ ...event, at: inUtc(event.at) }));
  const signingUrl = signingUrlOf({ orderKey: order.orderKey, request: row.pedido, terms: row.parametros });
  return {
    ...order,
    presentation: presentOrder(
      {
        ...order,
        timeline,
        departed: departedSigners(row.partes_antes ?? [], row.partes),
        isOverdue: isOverdue({ deadline: row.prazo_assinatura }, now),
      },
      row.parametros,
      orderWordings[voice.language],
    ),
    remindable: row.parametros.notifyParticipants && remindedPeople(order).length > 0,
    metadata: row.pedido.metadata,
    ...(signingUrl && { signingUrl }),
    ...(row.pedido.contract && { contract: row.pedido.contract }),
    certificate: row.partes[decidingParty(row.partes.map(({ verdict }) => verdict))]?.certificate ?? null,
    evidence: row.evidencias.map((kept) => ({ ...kept, receivedAt: inUtc(kept.receivedAt) })),
    notifications: row.notificacoes.map((sent) => ({
      ...sent,
      sentAt: inUtc(sent.sentAt),
      statusAt: sent.statusAt && inUtc(sent.statusAt),
    })),
    timeline,
  };
};

/**
 * Returns the recipients of a reminder: signers who have not signed yet or, if there is no quorum, the people
 * named in the suggested steps for reaching one. Somebody whose powers were revoked no longer speaks for the
 * company, and is not told of its orders.
 */
export const remindedPeople = ({
  verdict,
  parties,
  signing,
}: Pick<OrderView, 'verdict' | 'parties' | 'signing'>): string[] => {
  if (signing?.hold) return [];
  if (verdict === 'no_quorum') {
    const people = parties.flatMap(({ presentation, input }) => {
      const { groups, at, context } = input as QuorumInput;
      const revocations = (context?.revocations ?? {}) as Record<string, string[]>;
      return presentation.remedies
        .flatMap(({ steps }) => steps.flatMap(({ person }) => person ?? []))
        .filter((person) => !isRevoked({ person, revokedAt: revocations[person] }, groups, Date.parse(at)));
    });
    return [...new Set(people)];
  }
  if (signing?.state !== 'awaiting_signatures') return [];
  const open = signing.outdated
    ? parties
    : parties.filter((_, index) => signing.missing.some(({ party }) => party === index));
  const signers = new Set(
    open.flatMap(({ people }) => people.flatMap(({ id, signer }) => (signer ? [id] : []))),
  );
  // Include people whose signature counts for one party but who must sign again for another party.
  const needed = new Set(signing.missing.flatMap(({ anyOf }) => anyOf.flat()));
  return [...signers].filter(
    (id) => needed.has(id) || !signing.signatures.some(({ person, counts }) => counts && person === id),
  );
};

const inUtc = (instant: string): string => new Date(instant).toISOString();

/**
 * Cap on the count of other orders that wait for the same partner. A larger exact number would be of no use
 * to a user.
 */
const maxOthers = 1_000;

/** A statement of its own, because few orders wait, and it makes the read of every order costlier to plan. */
const countOthers = async (db: Db, row: WholeRow): Promise<number> => {
  if (row.parceiro_esperado === null) return 0;

  const { rows } = await db.query<{ count: number }>(
    `SELECT count(*)::int FROM (SELECT FROM order_states
       WHERE wait_reason IS NOT NULL AND parceiro_esperado = $1 AND envelope_id <> $2 LIMIT ${maxOthers}) o`,
    [row.parceiro_esperado, row.envelope_id],
  );
  return rows[0]?.count ?? 0;
};

const waitingOf = async (db: Db, row: WholeRow): Promise<OrderView['waiting']> => {
  const { wait_reason: reason, tentativas: attempts, data_atualizacao: tried } = row;
  if (reason === null) return null;
  const began = row.eventos.findLast(({ type }) => type === 'waiting' || type === 'held');
  const cause = waitCauses.find((one) => one === began?.detail['cause']);
  const rejectedOperation = began?.detail['rejectedOperation'];
  const next = tried.getTime() + secondsToNextAttempt(attempts - 1) * 1_000;
  return {
    reason,
    partner: row.parceiro_esperado,
    ...(cause && { cause }),
    ...(typeof rejectedOperation === 'string' && { rejectedOperation }),
    attempts,
    others: await countOthers(db, row),
    since: new Date(began?.at ?? tried).toISOString(),
    nextAttemptAt: reason === 'waiting_partner' ? new Date(next).toISOString() : null,
  };
};

type PartyContext = Voice &
  Pick<OpenOrder, 'request' | 'terms' | 'declined'> & {
    reviews: readonly ReviewRecord[];
    reviewers: Record<string, string>;
    citationsOf: (party: StoredParty, power: string) => CitedMandate[];
    /**
     * Loads the mandate records behind a party's decision. Absent for a simulation, which stores no evidence.
     */
    mandatesOf?: (cited: CitedMandate[]) => Promise<MandateProvenance[]>;
  };

const partyView = async (stored: StoredParty, index: number, context: PartyContext): Promise<PartyView> => {
  const { input, output, people, checked: _, ...party } = stored;
  const words = orderWordings[context.language];
  const found = new Map(output.people.map((person) => [person.id, person]));
  const decided = JSON.parse(input) as QuorumInput;
  const cited = context.citationsOf(stored, decided.act.power);

  const decision = toPresent(stored, context, clausesOf(cited));
  const explained = await context.explain(decision);
  const names = { ...context.reviewers, ...decision.names };
  const mandates = (await context.mandatesOf?.(party.verdict === 'quorum' ? cited : [])) ?? [];
  const grounds = groundsOf({ input: decided, output, people }, mandates, words);
  const { combinations, combinationsTotal } = explained.presentation;
  const remaining = people.some(({ id }) => context.declined?.includes(id))
    ? { minimal: combinations.map((set) => set.people.toSorted()), total: combinationsTotal }
    : output.coalitions;
  const { minimal, total } = party.verdict === 'quorum' ? remaining : { minimal: [], total: 0 };
  const givesAval =
    party.role === 'guarantor' && party.type === 'person' && context.terms.guarantee === 'aval';
  const isAvalAlone =
    givesAval &&
    decided.context?.furtherAct === undefined &&
    party.verdict === 'quorum' &&
    !decided.context?.spouse;
  return {
    ...party,
    people: people.map(({ reservationTexts, ...person }) => ({
      ...person,
      ...(reservationTexts && { reservationTexts }),
      email: person.email && maskEmail(person.email),
      phone: person.phone && maskPhone(person.phone),
      status: found.get(person.id)?.status ?? 'uncertain',
      reasons: found.get(person.id)?.reasons ?? [],
      groups: explained.people[person.id]?.groups ?? [],
      impediments: explained.people[person.id]?.impediments ?? [],
    })),
    combinations: minimal,
    combinationsTotal: total,
    remedies: explained.remedies,
    presentation: {
      ...explained.presentation,
      role: words.role[party.role === 'requester' ? party.role : context.terms.guarantee],
      reviews: reviewSentences({ party: index, input: decided, reviews: context.reviews, names }, words),
      ...(grounds.length > 0 && { grounds }),
      ...(isAvalAlone && { spouseNote: words.avalAlone }),
    },
    input: decided,
    decision: output,
    doubts: doubtsOf(decided, output),
    explanation: explained.text,
  };
};

/** A decision that was not stored (`simulate`), as clients see it. */
export const decisionView = async (
  decision: OrderDecision,
  order: Voice & Pick<OpenOrder, 'request' | 'terms'>,
  evidence: readonly EvidenceItem[],
): Promise<
  Pick<OrderView, 'verdict' | 'failureReason' | 'presentation' | 'parties'> & {
    waiting: OrderDecision['wait'];
  }
> => {
  const citationsOf: PartyContext['citationsOf'] = (party, power) =>
    party.verdict === 'no_quorum' ? simulatedCitations(party, evidence, power) : [];
  const context = { ...order, reviews: [], reviewers: {}, citationsOf };
  const acts = await Promise.all(
    partiesAsStored(decision).map((party, index) => partyView(party, index, context)),
  );
  const view = {
    verdict: decision.verdict,
    failureReason: decision.failureReason,
    waiting: decision.wait,
    parties: partiesView(order, acts),
  };
  return { ...view, presentation: presentOrder(view, order.terms, orderWordings[order.language]) };
};
