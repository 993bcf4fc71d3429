import { Button } from '@mantine/core';
import { getRouteApi, Link } from '@tanstack/react-router';
import type { DataFlow, RunSummary } from '../../../../src/client/openapi.ts';
import { quantity } from '../../../../src/shared/wording/formats.ts';
import { and } from '../../../../src/shared/wording/mandates.ts';
import type { ResponseOf } from '../../api/client.ts';
import { count, instantInWords } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { useCursors } from '../../parts/in-address.ts';
import { ButtonLink } from '../../parts/links.tsx';
import { Page } from '../../parts/page.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Section } from '../../parts/section.tsx';
import { StateWord, Verdict } from '../../parts/state.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { useDesk } from '../../session/session.tsx';
import { ClosedTable } from '../lake/closed-table.tsx';
import { Neighbours } from './diagram/neighbours.tsx';
import {
  checkNouns,
  checkWords,
  flowKinds,
  flowState,
  hoursWords,
  periodWords,
  problemSentences,
  runStates,
} from './flow-words.ts';
import { FlowLink } from './links.tsx';
import { Quarantine } from './quarantine.tsx';
import { RunPanel } from './run-panel.tsx';

const route = getRouteApi('/dados');

const isListed = (readable: ResponseOf<'GET /v1/tables'> | undefined, flow: DataFlow): boolean =>
  readable?.items.some(({ table }) => table === flow.table) ?? false;

/** One data flow: what is wrong with it, its runs and its quarantine. */
export const FlowPage = ({ flow }: { flow: DataFlow }) => {
  const { may } = useDesk();
  const { execucao } = route.useSearch();
  const navigate = route.useNavigate();
  const hasTable = may('lake:read') && flow.succeededAt !== null;
  const tables = useApiQuery('GET /v1/tables', {
    when: hasTable,
    again: (list) => !isListed(list, flow) && 10_000,
  });
  const isReadable = hasTable && isListed(tables.data, flow);
  const open = (runId: string | undefined): void =>
    void navigate({
      search: (before) => ({ ...before, execucao: runId }),
      replace: true,
      resetScroll: false,
    });

  return (
    <Page
      title={flow.name}
      above={
        <>
          <Link to="/dados" activeOptions={{ exact: true }}>
            Cargas e pipelines
          </Link>{' '}
          / {flowKinds[flow.kind].one}
        </>
      }
      about={flow.about}
      actions={
        isReadable && (
          <ButtonLink to="/lake" search={{ tabela: flow.table }} variant="default">
            Ver a tabela
          </ButtonLink>
        )
      }
      panel={
        execucao && <RunPanel key={execucao} runId={execucao} flow={flow} close={() => open(undefined)} />
      }
    >
      <Standing flow={flow} />
      {tables.error && <ProblemNotice problem={tables.error} retry={tables.refetch} />}
      {hasTable && !isReadable && tables.isSuccess && <ClosedTable table={flow.table} />}
      {flow.failingChecks.length > 0 && (
        <Section title={checkNouns(flow.kind).title}>
          <ul className="lines">
            {flow.failingChecks.map(({ name, severity, ...found }) => (
              <li key={name}>
                <StateWord
                  tone={severity === 'critical' ? 'bad' : severity === 'info' ? 'off' : 'warn'}
                  detail={checkWords(found, checkNouns(flow.kind))}
                >
                  {name}
                </StateWord>
              </li>
            ))}
          </ul>
        </Section>
      )}
      {flow.lastRun && <Runs flow={flow} chosen={execucao} open={open} />}
      <Neighbours table={flow.table} />
      {flow.quarantine && <Quarantine key={flow.quarantine.entries} flow={flow} />}
    </Page>
  );
};

const Standing = ({ flow }: { flow: DataFlow }) => {
  const { lastRun, succeededAt, freshness } = flow;
  const [worst, ...others] = problemSentences(flow);
  const success = succeededAt
    ? `Última execução concluída: ${instantInWords(succeededAt)}`
    : lastRun && 'Nenhuma execução foi concluída';
  const age =
    freshness?.ageHours != null &&
    !freshness.isLate &&
    `Os dados têm ${hoursWords(freshness.ageHours)}${freshness.targetHours ? `, dentro da meta de ${hoursWords(freshness.targetHours)}` : ''}`;
  const removal = flow.isRemoved && 'O arquivo SQL foi removido, e a tabela não é mais atualizada';
  const behind = flow.behind
    ? [
        `Faltam dados de ${quantity(flow.behind.length, 'origem', 'origens')}`,
        `Sem dados novos de ${and.format(flow.behind)}`,
      ]
    : [];
  const [title, ...details] = [removal, worst, ...behind, ...others, success, age].filter(
    (sentence) => typeof sentence === 'string',
  );

  return (
    <Verdict
      {...flowState(flow)}
      title={title ?? 'Nada precisa de atenção'}
      detail={
        <>
          {details.map((sentence) => `${sentence}. `).join('')}
          {lastRun?.state === 'failed' && (
            <FlowLink flow={flow} runId={lastRun.runId}>
              Ver o erro
            </FlowLink>
          )}
        </>
      }
    />
  );
};

const Runs = ({
  flow,
  chosen,
  open,
}: {
  flow: DataFlow;
  chosen: string | undefined;
  open: (runId: string) => void;
}) => {
  const [cursors, setCursors] = useCursors();
  const runs = useApiQuery('GET /v1/flows/{kind}/{name}/runs', {
    path: { kind: flow.kind, name: flow.name },
    query: { limit: 8, cursor: cursors.at(-1) },
    keep: true,
    again: () => 3_000,
  });
  const next = runs.data?.next;

  return (
    <Section
      title="Execuções"
      aside={
        (next || cursors.length > 0) && (
          <span className="actions">
            <Button
              variant="default"
              size="xs"
              disabled={cursors.length === 0}
              onClick={() => setCursors(cursors.slice(0, -1))}
            >
              Mais recentes
            </Button>
            <Button
              variant="default"
              size="xs"
              disabled={!next}
              onClick={() => next && setCursors([...cursors, next])}
            >
              Mais antigas
            </Button>
          </span>
        )
      }
    >
      <QueryResult to={runs} waiting="Carregando as execuções">
        {({ items }) => (
          <Table
            label="Execuções"
            className="runs"
            items={items}
            keyOf={({ runId }) => runId}
            isChosen={({ runId }) => runId === chosen}
            pick={({ runId }) => open(runId)}
            columns={runColumns(flow)}
          />
        )}
      </QueryResult>
    </Section>
  );
};

const runColumns = ({ kind }: DataFlow): Column<RunSummary>[] => [
  {
    name: 'Início',
    className: 'started',
    of: (run) => (
      <FlowLink flow={run} runId={run.runId}>
        {instantInWords(run.startedAt)}
      </FlowLink>
    ),
  },
  {
    name: 'Situação',
    className: 'outcome',
    of: ({ state }) => <StateWord tone={runStates[state].tone}>{runStates[state].word}</StateWord>,
  },
  {
    name: kind === 'pipeline' ? 'Período' : 'Origem',
    className: 'cut soft wide-only',
    of: (run) => <span title={run.window ? undefined : run.source}>{periodWords(run)}</span>,
  },
  { name: 'Linhas', className: 'number written', of: ({ rows }) => (rows === null ? '–' : count(rows)) },
  {
    name: 'Quarentena',
    className: 'number set-aside wide-only',
    of: ({ quarantined }) => (quarantined > 0 ? count(quarantined) : '–'),
  },
];
