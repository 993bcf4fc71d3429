import { EmptyState } from '@mantine/core';
import IconCircleCheck from '@tabler/icons-react/icons/IconCircleCheck';
import { getRouteApi, Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import { money } from '../../../../src/shared/wording/formats.ts';
import { count } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { ButtonLink } from '../../parts/links.tsx';
import { Page } from '../../parts/page.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { StateWord } from '../../parts/state.tsx';
import { unbroken } from '../../parts/unbroken.tsx';
import { Waiting } from '../../parts/waiting.tsx';
import { useUnsent } from '../../session/drafts.ts';
import { useDesk } from '../../session/session.tsx';
import { FirstOrder } from '../records/first-order.tsx';
import { FirstSteps, useSetup } from '../records/first-steps.tsx';
import { useErasureTasks } from './erasures.tsx';
import { type Task, type TaskList, withoutRepeats } from './task-list.ts';
import { useTaskLists } from './tasks.tsx';
import { useSavedDrafts, useTeamWork } from './team.tsx';
import { Unsent } from './unsent.tsx';
import './today.css';

const route = getRouteApi('/hoje');

/** A list with one more row than this is shown whole, because "E mais 1" would take that row's place. */
const maxShown = 5;

/** The first screen: what needs this user today. */
export const TodayPage = () => (useDesk().may('orders:read') ? <DeskToday /> : <OfficerToday />);

const DeskToday = () => {
  const setup = useSetup();
  const hasNoOrders = useApiQuery('GET /v1/orders', { query: { limit: 1 } }).data?.items.length === 0;
  const lists = withoutRepeats([useSavedDrafts(), ...useTaskLists(), useErasureTasks(), useTeamWork()]);
  const unsent = useUnsent();

  const empty = (
    <NothingWaits about="Revisões, aprovações, ordens paradas e poderes a vencer aparecem aqui." to="/ordens">
      Ver a lista de ordens
    </NothingWaits>
  );
  return (
    <TaskPage lists={lists} empty={!hasNoOrders && unsent.drafts.length === 0 && empty}>
      {(isLoading) => (
        <>
          {setup ? <FirstSteps setup={setup} /> : hasNoOrders && !isLoading && <FirstOrder />}
          {unsent.drafts.length > 0 && <Unsent {...unsent} />}
        </>
      )}
    </TaskPage>
  );
};

/** The first screen of somebody who has only the privacy scopes. */
const OfficerToday = () => (
  <TaskPage
    lists={[useErasureTasks()]}
    empty={
      <NothingWaits about="As eliminações que precisam ser repetidas aparecem aqui." to="/eliminacoes">
        Ver as eliminações
      </NothingWaits>
    }
  />
);

const NothingWaits = ({
  about,
  to,
  children,
}: {
  about: string;
  to: '/ordens' | '/eliminacoes';
  children: ReactNode;
}) => (
  <EmptyState
    icon={<IconCircleCheck size={24} stroke={1.5} />}
    title="Nada espera por você"
    description={about}
  >
    <EmptyState.Actions>
      <ButtonLink to={to} variant="default" size="xs">
        {children}
      </ButtonLink>
    </EmptyState.Actions>
  </EmptyState>
);

type PageProps = {
  lists: readonly TaskList[];
  /** What stands in for the lists if all are empty. */
  empty: ReactNode;
  /** What comes before the lists. */
  children?: (isLoading: boolean) => ReactNode;
};

const TaskPage = ({ lists, empty, children }: PageProps) => {
  const { lista } = route.useSearch();
  const queries = lists.flatMap((list) => list.queries);
  const isLoading = queries.some((query) => query.isLoading);
  const failed = queries.find(({ error }) => error);
  const shown = isLoading ? [] : lists.filter(({ tasks }) => tasks.length > 0);

  const whole = shown.find(({ name }) => name === lista);
  if (whole)
    return (
      <Page
        title="Hoje"
        above={
          <Link to="/hoje" activeOptions={{ exact: true }}>
            Tudo o que precisa de você
          </Link>
        }
      >
        <Tasks {...whole} isWhole />
      </Page>
    );

  return (
    <Page title="Hoje">
      {failed?.error && <ProblemNotice problem={failed.error} retry={failed.refetch} />}
      <Waiting for="Carregando o que precisa de você" while={isLoading} />
      {children?.(isLoading)}
      {shown.map((list) => (
        <Tasks key={list.name} {...list} isWhole={list.tasks.length <= maxShown + 1} />
      ))}
      {!isLoading && !failed && shown.length === 0 && empty}
    </Page>
  );
};

const Row = ({ task: { link, contractId, about, amountCents, state, action } }: { task: Task }) => (
  <li>
    <div>
      <strong>{unbroken(link)}</strong> {contractId && <small className="task-contract">{contractId}</small>}
    </div>
    <span className="task-about">{unbroken(about)}</span>
    {typeof amountCents === 'number' && <span className="task-amount">{money(amountCents)}</span>}
    <div className="task-state">
      <StateWord tone={state.tone} detail={state.detail}>
        {unbroken(state.word)}
      </StateWord>
      {action}
    </div>
  </li>
);

const Tasks = ({ name, title, scope, tasks, page, isCut, isWhole }: TaskList & { isWhole: boolean }) => (
  <section className="tasks" aria-label={title}>
    <div className="section-head">
      <h2>
        {title}{' '}
        <small>
          {count(tasks.length)}
          {isCut && '+'}
          {scope && ` ${scope}`}
        </small>
      </h2>
      <span className="link">
        {page ??
          (!isWhole && (
            <Link to="/hoje" search={{ lista: name }}>
              Ver a lista inteira
            </Link>
          ))}
      </span>
    </div>
    <ul>
      {tasks.slice(0, isWhole ? undefined : maxShown).map((task) => (
        <Row key={task.key} task={task} />
      ))}
    </ul>
    {!isWhole && <p className="faint">E mais {count(tasks.length - maxShown)}.</p>}
  </section>
);
