import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import type { MandateChangeSummary, OrderSummary } from '../../../../src/client/openapi.ts';
import { reasonWords } from '../../../../src/shared/wording/erased-seat.ts';
import { money } from '../../../../src/shared/wording/formats.ts';
import { and } from '../../../../src/shared/wording/mandates.ts';
import type { Query } from '../../api/client.ts';
import { document, instantAfterVerb, isoDay, startOfDay } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { colleagueName } from '../../parts/owner.tsx';
import { useDesk } from '../../session/session.tsx';
import { deadline } from '../../words/deadline.ts';
import { invitationStates } from '../../words/invitations.ts';
import { orderState, progressWords, type State } from '../../words/order-state.ts';
import { partyName } from '../../words/words.ts';
import { CompanyLink, useIsClient } from '../companies/links.tsx';
import { flowState, isCatchingUp, problemSentences } from '../flows/flow-words.ts';
import { FlowLink, useFlows } from '../flows/links.tsx';
import { type OrderSearch, orderQuery } from '../orders/order-query.ts';
import { useLapses } from './lapses.tsx';
import { ReviewQuestion } from './review-question.tsx';
import { joined, type Task, type TaskList } from './task-list.ts';

const longWaitDays = 3;
const recentDays = 7;

const daysAgo = (days: number): string | undefined => startOfDay(isoDay(new Date()), -days);

type Listed = Pick<OrderSummary, 'orderKey' | 'contractId' | 'amountCents'> & {
  requester: Parameters<typeof partyName>[0];
};

const orderTask = (
  { orderKey, requester, contractId, amountCents }: Listed,
  state: State,
  about: ReactNode,
  to: '/ordens/$orderKey' | '/revisao/$orderKey' = '/ordens/$orderKey',
): Task => ({
  key: orderKey,
  link: (
    <Link to={to} params={{ orderKey }}>
      {partyName(requester)}
    </Link>
  ),
  contractId,
  amountCents,
  about,
  state,
});

/** A recheck that finds no change ends the order's hold without an event, so only asking again shows it. */
const isBeingRechecked = ({ hold }: OrderSummary): boolean => hold === 'changed';

const useOrders = (query: Query<'GET /v1/orders'>, limit = 50) =>
  useApiQuery('GET /v1/orders', {
    query: { ...query, limit },
    again: (page) => (page?.items.some(isBeingRechecked) ? 2_000 : false),
  });

/** Reviews that this user may give. Those of their own orders and answers wait for somebody else. */
const useReviews = (): TaskList => {
  const { may, person } = useDesk();
  const isClient = useIsClient();
  const when = may('orders:review');
  const orders = useApiQuery('GET /v1/reviews', { when });
  const documents = useApiQuery('GET /v1/reviews/documents', { when: when && !isClient });
  const ceilings = useApiQuery('GET /v1/reviews/ceilings', { when });

  const isOthers = ({ createdBy }: Pick<OrderSummary, 'createdBy'>): boolean => createdBy.id !== person.id;
  const tasks = [
    ...(orders.data?.items ?? [])
      .filter((order) => isOthers(order) && (order.owner?.id ?? person.id) === person.id)
      .map((order, position) =>
        orderTask(
          order,
          { ...deadline(order.decideBy), ...(order.owner && { detail: 'com você' }) },
          <ReviewQuestion orderKey={order.orderKey} position={position} />,
          '/revisao/$orderKey',
        ),
      ),
    ...(documents.data?.items ?? [])
      .filter(isOthers)
      .map((order) =>
        orderTask(order, { tone: 'warn', word: 'Documento assinado' }, 'Conferir o PDF recebido'),
      ),
    ...(ceilings.data?.items ?? [])
      .filter(({ reviewer }) => reviewer.id !== person.id)
      .map(
        ({ reviewId, answers, reviewer, upToCents }): Task => ({
          key: reviewId,
          link: <Link to="/revisao">{document(answers[0]?.party ?? '')}</Link>,
          about: joined(upToCents === null ? 'sem teto' : `até ${money(upToCents)}`, reviewer.name),
          state: { tone: 'warn', word: 'Teto a aprovar' },
        }),
      ),
  ];

  return {
    name: 'revisar',
    title: 'Para você revisar',
    tasks,
    isCut: [orders, documents].some(({ data }) => data && data.total > data.items.length),
    queries: [orders, documents, ceilings],
  };
};

export const changeLink = ({ id, subjects }: MandateChangeSummary) => (
  <Link to="/empresas/alteracoes/$changeId" params={{ changeId: id }}>
    {subjects[0]}
    {subjects.length > 1 && ` e mais ${subjects.length - 1}`}
  </Link>
);

const useChanges = (): TaskList[] => {
  const { may, person } = useDesk();
  const isClient = useIsClient();
  const [mayApprove, mayWrite] = [may('mandates:approve'), may('mandates:write')];
  const changes = useApiQuery('GET /v1/mandates/changes', { when: !isClient && (mayApprove || mayWrite) });
  const { items = [], received = [], returned = [], next = null } = changes.data ?? {};

  const toApprove = items
    .filter(({ author, contributors }) => mayApprove && ![author.id, ...contributors].includes(person.id))
    .toSorted((a, b) => Date.parse(a.proposedAt) - Date.parse(b.proposedAt))
    .map(
      (change): Task => ({
        key: change.id,
        link: changeLink(change),
        about: joined(change.reason, colleagueName(change.owner)),
        state: { tone: 'warn', word: `proposta ${instantAfterVerb(change.proposedAt)}` },
      }),
    );
  const own = items
    .filter(({ owner }) => owner.id === person.id)
    .toReversed()
    .map(
      (change): Task => ({
        key: change.id,
        link: changeLink(change),
        about: change.reason,
        state: change.isOutdated
          ? { tone: 'bad', word: 'O cadastro mudou: refaça' }
          : { tone: 'off', word: `enviada ${instantAfterVerb(change.proposedAt)}` },
      }),
    );
  const toCorrect = returned.map(
    (change): Task => ({
      key: change.id,
      link: changeLink(change),
      about: joined(reasonWords(change.note ?? ''), change.decidedBy?.name ?? change.decidedBy?.id),
      state: { tone: 'bad', word: `recusada ${instantAfterVerb(change.decidedAt ?? change.proposedAt)}` },
    }),
  );
  const toRead = (mayWrite ? received : []).map(
    ({ cnpj, company, name, sha256, uploadedAt }): Task => ({
      key: `${cnpj} ${sha256}`,
      link: <CompanyLink cnpj={cnpj} name={company ?? document(cnpj)} />,
      about: name,
      state: { tone: 'warn', word: `enviado ${instantAfterVerb(uploadedAt)}` },
    }),
  );

  return [
    { name: 'corrigir', title: 'Suas alterações recusadas', tasks: toCorrect, isCut: false, queries: [] },
    {
      name: 'aprovar',
      title: 'Para você aprovar',
      tasks: toApprove,
      isCut: next !== null,
      queries: [changes],
    },
    {
      name: 'propostas',
      title: 'Suas propostas à espera de aprovação',
      tasks: own,
      isCut: next !== null,
      queries: [],
    },
    {
      name: 'documentos',
      title: 'Documentos enviados pelas empresas',
      tasks: toRead,
      isCut: false,
      queries: [],
    },
  ];
};

/** The orders that the order list shows for `search`, and the link to that list. */
const useOrderList = (search: OrderSearch) => {
  const found = useOrders(orderQuery(search));

  return {
    orders: found.data?.items ?? [],
    page: (
      <Link to="/ordens" search={search}>
        Ver na lista de ordens
      </Link>
    ),
    isCut: Boolean(found.data?.next),
    queries: [found],
  };
};

const requests: Partial<Record<OrderSummary['state'] | NonNullable<OrderSummary['hold']>, string>> = {
  changed: 'Aguardar a nova decisão',
  source_unavailable: 'Aguardar a resposta do parceiro',
  needs_review: 'Pedir a resposta de um revisor',
  no_quorum: 'Atualizar os poderes, ou retirar a ordem',
  outdated: 'Consultar os poderes outra vez',
  signed: 'Conferir se as assinaturas valem',
  refused: 'Resolver a pendência e refazer a ordem',
};

const withState = (order: OrderSummary): Task =>
  orderTask(order, orderState(order), requests[order.hold ?? order.state]);

const useHeld = (): TaskList => {
  const { orders, ...list } = useOrderList({ visao: 'suspensas' });
  // Events update the listed orders in place, so some may have reopened.
  const held = orders.filter(({ state }) => state === 'on_hold');

  return { ...list, name: 'suspensas', title: 'Ordens suspensas', tasks: held.map(withState) };
};

const useUnreached = (): TaskList => {
  const found = useApiQuery('GET /v1/orders/unreached');
  const tasks = (found.data?.items ?? []).map(({ people, ...order }) =>
    orderTask(
      order,
      invitationStates[people[0]?.status ?? 'not_sent'],
      `Convidar ${and.format(people.flatMap(({ name }) => name ?? []))}`,
    ),
  );

  return {
    name: 'sem-convite',
    title: 'Ordens paradas por falta de convite',
    tasks,
    isCut: found.data?.hasMore ?? false,
    queries: [found],
  };
};

const useTroubledOrders = (): TaskList => {
  const queries = [
    useOrders({ state: 'outdated' }),
    useOrders({ contradicted: 'true', updatedSince: daysAgo(recentDays) }),
  ];

  return {
    name: 'problemas',
    title: 'Ordens com problema',
    tasks: queries.flatMap(({ data }) => data?.items ?? []).map(withState),
    isCut: queries.some(({ data }) => data?.next),
    queries,
  };
};

/** The user's recent orders without a quorum, unless they have placed the same order again. */
const useRefused = (): TaskList => {
  const mine = useOrders({ mine: 'true', from: daysAgo(recentDays - 1) }, 200);
  const orders = mine.data?.items ?? [];
  const subjectOf = ({ requester, power, contractId }: OrderSummary): string =>
    joined(requester.document, power, contractId);
  const latest = orders.filter(
    (order) => order === orders.find((other) => subjectOf(other) === subjectOf(order)),
  );

  return {
    name: 'sem-quorum',
    title: 'Suas ordens sem quórum',
    scope: `nos últimos ${recentDays} dias, sem as refeitas`,
    tasks: latest.filter(({ state }) => state === 'refused').map(withState),
    isCut: Boolean(mine.data?.next),
    queries: [mine],
  };
};

const useLongWaiting = (): TaskList => {
  const { orders, ...list } = useOrderList({ visao: 'assinatura', ate: daysAgo(longWaitDays)?.slice(0, 10) });
  const taskOf = (order: OrderSummary): Task => {
    if (order.state !== 'awaiting_signatures') return withState(order);

    const remindedAt = order.progress?.remindedAt;
    const word = `criada ${instantAfterVerb(order.createdAt)}`;
    const detail = remindedAt && `lembrete ${instantAfterVerb(remindedAt)}`;
    return orderTask(order, { tone: 'warn', word, detail }, progressWords(order));
  };

  return {
    ...list,
    name: 'assinatura',
    title: `Esperam assinatura há ${longWaitDays} dias ou mais`,
    tasks: orders.toReversed().map(taskOf),
  };
};

const useTroubledFlows = (): TaskList => {
  const flows = useFlows();

  return {
    name: 'dados',
    title: 'Cargas e pipelines com problema',
    tasks: (flows.data?.items ?? [])
      .filter((flow) => flow.problems.length > 0 && !isCatchingUp(flow))
      .toSorted((one, other) => Number(other.problems[0] === 'failed') - Number(one.problems[0] === 'failed'))
      .map((flow) => ({
        key: `${flow.kind} ${flow.name}`,
        link: (
          <FlowLink flow={flow} runId={flow.problems[0] === 'failed' ? flow.lastRun?.runId : undefined} />
        ),
        about: joined(...problemSentences(flow)),
        state: flowState(flow),
      })),
    isCut: false,
    queries: [flows],
  };
};

/** Returns what needs the user, with what only they or a colleague can release first. */
export const useTaskLists = (): TaskList[] => {
  const { expired, expiring } = useLapses();

  return [
    useReviews(),
    ...useChanges(),
    useTroubledFlows(),
    useHeld(),
    useUnreached(),
    useTroubledOrders(),
    expired,
    useRefused(),
    useLongWaiting(),
    expiring,
  ];
};
