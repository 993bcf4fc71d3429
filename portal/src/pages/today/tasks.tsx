import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import type { OrderSummary } from '../../../../src/client/openapi.ts';
import type { Query } from '../../api/client.ts';
import type { ApiProblem } from '../../api/problem.ts';
import { date, document, instantAfterVerb, isoDay, money, startOfDay } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { useDesk } from '../../session/session.tsx';
import { deadline } from '../../words/deadline.ts';
import { orderState, progressWords, type State } from '../../words/order-state.ts';
import { partyName } from '../../words/words.ts';
import { CompanyLink, useIsClient } from '../companies/links.tsx';
import { flowState, problemSentences } from '../flows/flow-words.ts';
import { FlowLink, useFlows } from '../flows/links.tsx';

export type Task = { key: string; link: ReactNode; about: string; state: State };

/** One list of the first screen. `more` links to the page that has all of it. */
export type TaskList = {
  title: string;
  tasks: Task[];
  more: ReactNode;
  /** Whether the server has more tasks than `tasks`. */
  isCut: boolean;
  queries: { isLoading: boolean; error: ApiProblem | null; refetch: () => unknown }[];
};

const longWaitDays = 3;
const recentDays = 7;
const limit = 50;

const joined = (...parts: (string | false | null | undefined)[]): string => parts.filter(Boolean).join(' · ');

const daysAgo = (days: number): string | undefined => startOfDay(isoDay(new Date()), -days);

type Listed = Pick<OrderSummary, 'orderKey' | 'requester' | 'contractId' | 'amountCents'>;

const orderTask = (
  { orderKey, requester, contractId, amountCents }: Listed,
  state: State,
  { note, to = '/ordens/$orderKey' }: { note?: string; to?: '/ordens/$orderKey' | '/revisao/$orderKey' } = {},
): Task => ({
  key: `${to} ${orderKey}`,
  link: (
    <Link to={to} params={{ orderKey }}>
      {partyName(requester)}
    </Link>
  ),
  about: joined(contractId, amountCents !== null && money(amountCents), note),
  state,
});

const useOrders = (query: Query<'GET /v1/orders'>) =>
  useApiQuery('GET /v1/orders', { query: { ...query, limit } });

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
      .filter(isOthers)
      .map((order) => orderTask(order, deadline(order.decideBy), { to: '/revisao/$orderKey' })),
    ...(documents.data?.items ?? [])
      .filter(isOthers)
      .map((order) => orderTask(order, { tone: 'warn', word: 'Documento assinado' })),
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
    title: 'Para você revisar',
    tasks,
    more: <Link to="/revisao">Abrir a revisão</Link>,
    isCut: [orders, documents].some(({ data }) => data && data.total > data.items.length),
    queries: [orders, documents, ceilings],
  };
};

const useChanges = (): TaskList[] => {
  const { may, person } = useDesk();
  const isClient = useIsClient();
  const [mayApprove, mayWrite] = [may('mandates:approve'), may('mandates:write')];
  const changes = useApiQuery('GET /v1/mandates/changes', { when: !isClient && (mayApprove || mayWrite) });
  const { items = [], received = [], next = null } = changes.data ?? {};
  const more = <Link to="/empresas">Abrir as empresas</Link>;

  const toApprove = items
    .filter(({ author }) => mayApprove && author.id !== person.id)
    .map(
      ({ id, subjects, reason, author, proposedAt }): Task => ({
        key: id,
        link: (
          <Link to="/empresas/alteracoes/$changeId" params={{ changeId: id }}>
            {subjects[0]}
            {subjects.length > 1 && ` e mais ${subjects.length - 1}`}
          </Link>
        ),
        about: joined(reason, author.name ?? author.id),
        state: { tone: 'warn', word: `proposta ${instantAfterVerb(proposedAt)}` },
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
    { title: 'Para você aprovar', tasks: toApprove, more, isCut: next !== null, queries: [changes] },
    { title: 'Documentos enviados pelas empresas', tasks: toRead, more, isCut: false, queries: [] },
  ];
};

const useStopped = (): TaskList => {
  const queries = [
    useOrders({ state: 'on_hold' }),
    useOrders({ state: 'outdated' }),
    useOrders({ contradicted: 'true', updatedSince: daysAgo(recentDays) }),
  ];

  return {
    title: 'Ordens suspensas ou com problema',
    tasks: queries
      .flatMap(({ data }) => data?.items ?? [])
      .map((order) => orderTask(order, orderState(order))),
    more: (
      <Link to="/ordens" search={{ visao: 'suspensas' }}>
        Ver as suspensas
      </Link>
    ),
    isCut: queries.some(({ data }) => data?.next),
    queries,
  };
};

/** The user's recent orders without a quorum, unless they have placed the same order again. */
const useRefused = (): TaskList => {
  const mine = useOrders({ mine: 'true', from: daysAgo(recentDays) });
  const orders = mine.data?.items ?? [];
  const subjectOf = ({ requester, power, contractId }: OrderSummary): string =>
    joined(requester.document, power, contractId);
  const latest = orders.filter(
    (order) => order === orders.find((other) => subjectOf(other) === subjectOf(order)),
  );

  return {
    title: 'Suas ordens sem quórum',
    tasks: latest
      .filter(({ state }) => state === 'refused')
      .map((order) => orderTask(order, orderState(order))),
    more: (
      <Link to="/ordens" search={{ visao: 'sem-quorum' }}>
        Ver as ordens sem quórum
      </Link>
    ),
    isCut: Boolean(mine.data?.next),
    queries: [mine],
  };
};

const useLongWaiting = (): TaskList => {
  const found = useOrders({ state: 'awaiting_signatures', to: daysAgo(longWaitDays - 1) });
  const taskOf = (order: OrderSummary): Task =>
    orderTask(
      order,
      { tone: 'warn', word: `criada ${instantAfterVerb(order.createdAt)}` },
      { note: progressWords(order) },
    );

  return {
    title: `Esperam assinatura há ${longWaitDays} dias ou mais`,
    tasks: (found.data?.items ?? []).toReversed().map(taskOf),
    more: (
      <Link to="/ordens" search={{ visao: 'assinatura', ate: daysAgo(longWaitDays)?.slice(0, 10) }}>
        Ver na lista de ordens
      </Link>
    ),
    isCut: Boolean(found.data?.next),
    queries: [found],
  };
};

const useLapses = (): TaskList => {
  const isClient = useIsClient();
  const when = useDesk().may('mandates:read') && !isClient;
  const found = useApiQuery('GET /v1/mandates/worklist', { query: { list: 'lapses', days: '30' }, when });
  const { items = [], day: today = '', next = null } = found.data ?? {};

  return {
    title: 'Poderes que vencem em 30 dias',
    tasks: items.map(({ company, kind, ref, what, day, losesQuorum }) => ({
      key: joined(day, company?.cnpj, kind, ref),
      link: company ? (
        <CompanyLink cnpj={company.cnpj} name={partyName({ ...company, document: company.cnpj })} />
      ) : (
        what
      ),
      about: joined(company && what, losesQuorum && 'há atos que ficam sem quórum'),
      state: {
        tone: losesQuorum ? 'bad' : 'warn',
        word: `${day < today ? 'venceu em' : 'vale até'} ${date(day)}`,
      },
    })),
    more: <Link to="/empresas/pendencias">Ver as pendências</Link>,
    isCut: next !== null,
    queries: [found],
  };
};

const useTroubledFlows = (): TaskList => {
  const flows = useFlows();

  return {
    title: 'Cargas e pipelines com problema',
    tasks: (flows.data?.items ?? [])
      .filter(({ problems }) => problems.length > 0)
      .toSorted((one, other) => Number(other.problems[0] === 'failed') - Number(one.problems[0] === 'failed'))
      .map((flow) => ({
        key: `${flow.kind} ${flow.name}`,
        link: (
          <FlowLink flow={flow} runId={flow.problems[0] === 'failed' ? flow.lastRun?.runId : undefined} />
        ),
        about: joined(...problemSentences(flow)),
        state: flowState(flow),
      })),
    more: <Link to="/dados">Abrir as cargas e pipelines</Link>,
    isCut: false,
    queries: [flows],
  };
};

/** Returns what needs the user, with what only they or a colleague can release first. */
export const useTaskLists = (): TaskList[] => [
  useReviews(),
  ...useChanges(),
  useTroubledFlows(),
  useStopped(),
  useRefused(),
  useLongWaiting(),
  useLapses(),
];
