import { Button } from '@mantine/core';
import { Link } from '@tanstack/react-router';
import type { Operations as Operation } from '../../../../src/client/openapi.ts';
import { quantity } from '../../../../src/shared/wording/formats.ts';
import { count, instantInWords, time } from '../../format.ts';
import { useChange } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { Page } from '../../parts/page.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Section } from '../../parts/section.tsx';
import { StateWord, Verdict } from '../../parts/state.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { TechnicalMessage } from '../../parts/technical-message.tsx';
import { useDesk } from '../../session/session.tsx';
import { problemWords } from '../../words/problems.ts';
import { partnerName } from '../../words/words.ts';
import { useFlows } from '../flows/links.tsx';
import { duration, percent } from '../insights/period.ts';
import { AlertsPanel } from './alerts-panel.tsx';
import { Backups } from './backups.tsx';
import { operationWords, partnerStates, queueName } from './operation-words.ts';
import { RunMap } from './run-map.tsx';
import './operations.css';

/** The on-call page: the state of partners, queues and runs, and the open alerts. */
export const OperationsPage = () => {
  const operation = useApiQuery('GET /v1/operations', { again: () => 2_000 });
  const { data } = operation;
  return (
    <Page
      title="Operação"
      actions={data && <small>agora, {time(data.at)}</small>}
      panel={data && <AlertsPanel operation={data} />}
    >
      <QueryResult to={operation} waiting="Carregando a operação">
        {(found) => <Standing operation={found} />}
      </QueryResult>
    </Page>
  );
};

const Standing = ({ operation }: { operation: Operation }) => {
  const { partners, queues, sources, at } = operation;
  const { data, error, refetch } = useFlows();
  const flows = data?.items ?? [];
  const troubled = flows.filter(({ problems }) => problems.length > 0);
  const { detail, waiting, ...verdict } = operationWords(operation, flows);
  // Until the data flows are known, nobody can say that everything works.
  const isKnown = data !== undefined || verdict.tone !== 'good';
  const pending = queues.filter((one) => one.waiting + one.active + one.dead > 0);
  const failing = queues.filter(({ failures }) => failures.length > 0);
  return (
    <>
      <div role="status">
        {isKnown && (
          <Verdict
            {...verdict}
            detail={
              <>
                {detail}{' '}
                {waiting > 0 && (
                  <Link to="/ordens" search={{ visao: 'parceiro' }}>
                    Ver {waiting === 1 ? 'a ordem' : `as ${quantity(waiting, 'ordem', 'ordens')}`}
                  </Link>
                )}
              </>
            }
          />
        )}
      </div>
      {error && <ProblemNotice problem={error} retry={refetch} />}
      {troubled.length > 0 && (
        <p>
          <Link to="/dados">
            Ver {quantity(troubled.length, 'carga ou pipeline', 'cargas e pipelines')} com problema
          </Link>
        </p>
      )}
      <Section title="Parceiros">
        <Table
          className="named"
          items={partners}
          keyOf={({ partner }) => partner}
          empty="Nenhum sistema parceiro foi consultado."
          columns={partnerColumns}
        />
      </Section>
      <Section
        title="Filas com pendência"
        aside={<small>outras {count(queues.length - pending.length)} em dia</small>}
      >
        <Table
          className="named queues"
          items={pending}
          keyOf={({ queue }) => queue}
          empty="Nenhuma fila espera nada."
          columns={queueColumns}
        />
      </Section>
      {failing.length > 0 && <Failures queues={failing} />}
      <Backups />
      {sources.length > 0 && <RunMap flows={flows} sources={sources} today={at} />}
    </>
  );
};

const partnerColumns: readonly Column<Operation['partners'][number]>[] = [
  { name: 'Sistema', of: ({ partner }) => partnerName(partner) },
  {
    name: 'Estado',
    of: ({ state }) => <StateWord tone={partnerStates[state].tone}>{partnerStates[state].word}</StateWord>,
  },
  { name: '95% em até', className: 'number wide-only', of: ({ slowestMs }) => duration(slowestMs) },
  { name: 'Falhas', className: 'number wide-only', of: ({ failureRate }) => percent(failureRate) },
  {
    name: 'Ordens à espera',
    className: 'number orders-waiting',
    of: ({ ordersWaiting: many }) => (many > 0 ? <strong>{count(many)}</strong> : '–'),
  },
];

const queueColumns: readonly Column<Operation['queues'][number]>[] = [
  { name: 'Fila', of: ({ queue }) => queueName(queue) },
  { name: 'Esperando', className: 'number jobs-waiting', of: ({ waiting }) => count(waiting) },
  { name: 'Em curso', className: 'number wide-only', of: ({ active }) => count(active) },
  {
    name: 'Paradas',
    className: 'number jobs-dead',
    of: ({ dead }) => (dead > 0 ? <strong className="error">{count(dead)}</strong> : '–'),
  },
  {
    name: 'O que fazer',
    head: <span className="hidden">O que fazer</span>,
    className: 'number redrive',
    of: ({ queue, dead }) => dead > 0 && <Redrive queue={queue} dead={dead} />,
  },
];

/** Says why the dead jobs of each queue failed. */
const Failures = ({ queues }: Pick<Operation, 'queues'>) => (
  <Section title="Por que pararam">
    <ul className="lines">
      {queues.flatMap(({ queue, failures }) =>
        failures.map(({ error, lastAt }) => (
          <li key={`${queue} ${error}`}>
            <strong>{queueName(queue)}</strong> <small>última {instantInWords(lastAt)}</small>
            <TechnicalMessage text={error} isOpen />
          </li>
        )),
      )}
    </ul>
  </Section>
);

/** A button that requeues a queue's dead-lettered jobs. */
const Redrive = ({ queue, dead }: { queue: string; dead: number }) => {
  const { call, may } = useDesk();
  const send = useChange(async () => {
    await call('POST /v1/queues/{queue}/redrive', { path: { queue } });
  });
  if (!may('ops:write')) return null;
  return (
    <Button
      variant="subtle"
      size="xs"
      loading={send.busy}
      onClick={() => void send.run()}
      aria-label={`Reenviar ${quantity(dead, 'parada', 'paradas')} de ${queueName(queue)}`}
    >
      {send.problem ? problemWords(send.problem).title : 'Reenviar'}
    </Button>
  );
};
