import { EmptyState, TextInput } from '@mantine/core';
import IconRoute from '@tabler/icons-react/icons/IconRoute';
import IconSearch from '@tabler/icons-react/icons/IconSearch';
import { getRouteApi, Link } from '@tanstack/react-router';
import { lazy, Suspense } from 'react';
import type { DataFlow } from '../../../../src/client/openapi.ts';
import { quantity } from '../../../../src/shared/wording/formats.ts';
import { count, instantInWords } from '../../format.ts';
import { useInAddress } from '../../parts/in-address.ts';
import { Page } from '../../parts/page.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { StateWord } from '../../parts/state.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { Waiting } from '../../parts/waiting.tsx';
import { FlowPage } from './flow.tsx';
import { ageWords, checkNouns, flowAge, flowKinds, flowState } from './flow-words.ts';
import { FlowLink, useFlows } from './links.tsx';
import './flows.css';

const route = getRouteApi('/dados');

/** The layout library is large, so only this tab loads it. */
const LakeDiagram = lazy(async () => ({ default: (await import('./diagram/lake-diagram.tsx')).LakeDiagram }));

/** The data team's page: every pipeline, load, consolidation and archive, or one of them. */
export const FlowsPage = () => {
  const { tipo, nome } = route.useSearch();
  const flows = useFlows();
  const chosen = flows.data?.items.find(({ kind, name }) => kind === tipo && name === nome);
  if (chosen) return <FlowPage key={`${tipo} ${nome}`} flow={chosen} />;

  return (
    <Page title="Cargas e pipelines">
      <QueryResult to={flows} waiting="Carregando cargas e pipelines">
        {({ items }) =>
          items.length === 0 ? (
            <EmptyState
              icon={<IconRoute size={24} stroke={1.5} />}
              title="Nada foi carregado ainda"
              description="Cada pipeline, carga, consolidação e arquivamento aparece aqui na sua primeira execução."
            />
          ) : (
            <List flows={items} tab={tipo} />
          )
        }
      </QueryResult>
    </Page>
  );
};

const tabsOf = (flows: readonly DataFlow[]) =>
  [
    { key: undefined, name: 'Todos', flows },
    { key: 'diagrama', name: 'Diagrama', flows },
    {
      key: 'atencao',
      name: 'Precisam de atenção',
      flows: flows.filter(({ problems, behind }) => problems.length > 0 || behind),
    },
    ...Object.entries(flowKinds).map(([key, { many }]) => ({
      key,
      name: many,
      flows: flows.filter(({ kind }) => kind === key),
    })),
  ].filter((tab) => tab.key === 'atencao' || tab.flows.length > 0);

type ListProps = { flows: readonly DataFlow[]; tab: string | undefined };

const List = ({ flows, tab }: ListProps) => {
  const [wanted, setWanted] = useInAddress('tabela');
  const tabs = tabsOf(flows);
  const shown = tabs.find(({ key }) => key === tab) ?? tabs[0];
  const text = wanted.trim().toLowerCase();

  return (
    <>
      <TextInput
        type="search"
        aria-label="Procurar carga, pipeline ou tabela"
        placeholder="Carga, pipeline ou tabela"
        leftSection={<IconSearch size={16} aria-hidden />}
        value={wanted}
        onChange={({ currentTarget }) => setWanted(currentTarget.value)}
      />
      <nav className="tabs flow-tabs" aria-label="Tipos">
        {tabs.map(({ key, name, flows: own }) => (
          <Link
            key={name}
            to="/dados"
            search={{ tipo: key, tabela: wanted || undefined }}
            activeOptions={{ exact: true }}
            aria-current={key === shown?.key ? 'page' : undefined}
          >
            {name}
            {key !== 'diagrama' && <small>{count(own.length)}</small>}
          </Link>
        ))}
      </nav>
      {shown?.key === 'diagrama' ? (
        <Suspense fallback={<Waiting for="Carregando o diagrama" while />}>
          <LakeDiagram flows={flows} search={text} />
        </Suspense>
      ) : (
        <Table
          label="Cargas e pipelines"
          className="flows stacked"
          items={(shown?.flows ?? []).filter(({ table, name, about }) =>
            `${name} ${table} ${about ?? ''}`.toLowerCase().includes(text),
          )}
          keyOf={({ kind, name }) => `${kind} ${name}`}
          empty={text ? `Nada com “${wanted}”.` : 'Nada precisa de atenção.'}
          columns={columns}
        />
      )}
    </>
  );
};

const State = (flow: DataFlow) => {
  const { tone, word } = flowState(flow);
  return <StateWord tone={tone}>{word}</StateWord>;
};

const Age = (flow: DataFlow) => {
  const hours = flowAge(flow);
  if (hours === undefined) return '–';
  return <span className={flow.freshness?.isLate ? 'error' : undefined}>{ageWords(hours)}</span>;
};

const columns: readonly Column<DataFlow>[] = [
  {
    name: 'Nome',
    of: (flow) => (
      <>
        <FlowLink flow={flow} /> <small>{flowKinds[flow.kind].one}</small>
      </>
    ),
  },
  { name: 'Situação', className: 'standing', of: State },
  {
    name: 'Última execução',
    className: 'last-run soft',
    of: (flow) =>
      flow.lastRun ? (
        <FlowLink flow={flow} runId={flow.lastRun.runId}>
          {instantInWords(flow.lastRun.startedAt)}
        </FlowLink>
      ) : (
        'contínuo'
      ),
  },
  { name: 'Dados atualizados', className: 'age soft wide-only', of: Age },
  {
    name: 'Reprovadas',
    head: 'Verificações',
    className: 'number checks wide-only',
    of: ({ kind, failingChecks: { length } }) =>
      length === 0 ? '–' : quantity(length, ...checkNouns(kind).short),
  },
  {
    name: 'Quarentena',
    className: 'number set-aside wide-only',
    of: ({ quarantine }) => (quarantine ? count(quarantine.entries) : '–'),
  },
];
