import { Button } from '@mantine/core';
import { getRouteApi, Link } from '@tanstack/react-router';
import type { WorkItem, WorkList } from '../../../../src/client/openapi.ts';
import { quantity } from '../../../../src/shared/wording/formats.ts';
import { count, date, document } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { SegmentField, SelectField } from '../../parts/field.tsx';
import { useCursors } from '../../parts/in-address.ts';
import { Notice } from '../../parts/notice.tsx';
import { Page } from '../../parts/page.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { useDownload } from '../companies/download.ts';
import { AfterLapse } from '../companies/entry-state.tsx';
import { CompanyLink, companiesLink, documentAddress } from '../companies/links.tsx';
import { SubscriptionButton } from './subscription.tsx';
import './worklist.css';

const route = getRouteApi('/empresas/pendencias');

const lists = [
  { value: 'vencimentos', list: 'lapses', name: 'Vencimentos', empty: 'Nada vence nesse prazo.' },
  {
    value: 'quorum',
    list: 'quorum',
    name: 'Perdas de quórum',
    empty: 'Nenhuma empresa perde o quórum nesse prazo.',
  },
  {
    value: 'espera',
    list: 'waiting',
    name: 'À espera de alguém',
    empty: 'Nenhuma alteração ou documento à espera.',
  },
] as const;

const periods = ['30', '60', '90'] as const;

const Company = ({ company }: WorkItem) =>
  company ? (
    <>
      {company.name ? <CompanyLink cnpj={company.cnpj} name={company.name} /> : 'Sem cadastro'}
      <small className="cnpj">{document(company.cnpj)}</small>
    </>
  ) : (
    'Outros cadastros'
  );

const What = ({ kind, ref: id, what, company }: WorkItem) => {
  if (kind === 'order')
    return (
      <Link to="/ordens/$orderKey" params={{ orderKey: id }}>
        {what}
      </Link>
    );
  if (kind === 'change')
    return (
      <Link to="/empresas/alteracoes/$changeId" params={{ changeId: id }}>
        {what}
      </Link>
    );
  return kind === 'document' && company ? (
    <a href={documentAddress(company.cnpj, id)} download>
      {what}
    </a>
  ) : (
    what
  );
};

const columnsOf = (isWaiting: boolean, today: string): Column<WorkItem>[] => [
  { name: 'Empresa', of: Company },
  { name: isWaiting ? 'O que espera' : 'O que vence', of: What },
  {
    name: isWaiting ? 'Desde' : 'Último dia',
    className: 'day',
    of: ({ day }) => (
      <>
        {date(day)}
        {!isWaiting && day < today && <small className="error">já venceu</small>}
      </>
    ),
  },
  ...(isWaiting ? [] : [{ name: 'Depois', of: AfterLapse }]),
];

const Caveats = ({ notAnalysed, unconfirmed }: WorkList) =>
  notAnalysed + unconfirmed > 0 && (
    <Notice tone="warn" title="A lista ainda está incompleta">
      {notAnalysed > 0 && (
        <p>
          {quantity(notAnalysed, 'empresa aguarda', 'empresas aguardam')} análise. A página se atualiza
          sozinha.
        </p>
      )}
      {unconfirmed > 0 && (
        <p>
          {quantity(unconfirmed, 'cadastro precisa', 'cadastros precisam')} de confirmação após uma
          restauração.
        </p>
      )}
    </Notice>
  );

/** Previous and next page buttons. `cursors` has one cursor for each page before the current one. */
const Pager = ({
  cursors,
  next,
  onChange,
}: {
  cursors: string[];
  next: string | null;
  onChange: (cursors: string[]) => void;
}) =>
  (next || cursors.length > 0) && (
    <nav className="work-controls" aria-label="Páginas">
      <Button
        variant="default"
        size="xs"
        disabled={cursors.length === 0}
        onClick={() => onChange(cursors.slice(0, -1))}
      >
        Anterior
      </Button>
      <span className="soft">Página {cursors.length + 1}</span>
      <Button
        variant="default"
        size="xs"
        disabled={!next}
        onClick={() => next && onChange([...cursors, next])}
      >
        Próxima
      </Button>
    </nav>
  );

/**
 * The work list page: upcoming expiries, losses of quorum, and pending changes and documents across all
 * companies.
 */
export const WorkListPage = () => {
  const { lista, dias } = route.useSearch();
  const navigate = route.useNavigate();
  const { value, list, name, empty } = lists.find((one) => one.value === lista) ?? lists[0];
  const days = periods.find((one) => one === dias) ?? '30';
  const [cursors, setCursors] = useCursors();
  const found = useApiQuery('GET /v1/mandates/worklist', {
    query: { list, days, cursor: cursors.at(-1) },
    again: (answer) => (answer?.notAnalysed ? 10_000 : false),
  });
  const download = useDownload();
  const choose = (change: { lista?: string; dias?: string }): void =>
    void navigate({ search: { lista, dias, ...change }, replace: true });
  const { counts, notAnalysed = 0, unconfirmed = 0 } = found.data ?? {};
  const actions = (
    <>
      <SubscriptionButton days={days} />
      {['csv', 'xlsx'].map((format) => (
        <Button
          key={format}
          variant="default"
          disabled={download.busy}
          onClick={() => void download.run('/v1/mandates/worklist/export', { days, format })}
        >
          Exportar {format.toUpperCase()}
        </Button>
      ))}
    </>
  );
  return (
    <Page title="Pendências" above={companiesLink} actions={actions}>
      {download.problem && <ProblemNotice problem={download.problem} />}
      <div className="work-controls">
        <SelectField
          label="Lista"
          value={value}
          onChange={(chosen) => choose({ lista: chosen })}
          options={lists.map((one) => ({
            ...one,
            name: counts ? `${one.name} (${count(counts[one.list])})` : one.name,
          }))}
        />
        {list !== 'waiting' && (
          <SegmentField
            label="Nos próximos"
            value={days}
            onChange={(chosen) => choose({ dias: chosen })}
            options={periods.map((one) => ({ value: one, name: `${one} dias` }))}
          />
        )}
      </div>
      <QueryResult to={found} waiting="Carregando as pendências">
        {(data) => (
          <>
            <Caveats {...data} />
            <Table
              label={name}
              items={data.items}
              keyOf={({ day, company, kind, ref }) => `${day} ${company?.cnpj} ${kind} ${ref}`}
              className="mandate stacked work-items"
              empty={notAnalysed + unconfirmed > 0 ? 'Nada encontrado até agora.' : empty}
              columns={columnsOf(list === 'waiting', data.day)}
            />
            <Pager cursors={cursors} next={data.next} onChange={setCursors} />
          </>
        )}
      </QueryResult>
    </Page>
  );
};
