import { Progress } from '@mantine/core';
import { getRouteApi, Link } from '@tanstack/react-router';
import type { Report } from '../../../../src/client/openapi.ts';
import { day } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { ButtonLink } from '../../parts/links.tsx';
import { useAreaNames } from '../../parts/names.ts';
import { Page } from '../../parts/page.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Section } from '../../parts/section.tsx';
import { StateWord } from '../../parts/state.tsx';
import { Table } from '../../parts/table.tsx';
import { useDesk } from '../../session/session.tsx';
import {
  isRunning,
  progressOf,
  progressWords,
  reportFormat,
  reportState,
  reportTitle,
} from '../../words/reports.ts';
import { NextStep } from './next-step.tsx';
import { ReportMenu } from './report-menu.tsx';
import { ReportRequest } from './report-request.tsx';
import { Schedules } from './schedules.tsx';
import './reports.css';

const route = getRouteApi('/relatorios');

/** Lists the user's reports with their next action, and their schedules. */
export const ReportsPage = () => {
  const { may } = useDesk();
  const search = route.useSearch();
  const navigate = route.useNavigate();
  const { pedir, pagina, repetir, ...parameters } = search;
  const earlier = useApiQuery('GET /v1/reports/{reportId}', {
    path: { reportId: repetir ?? '' },
    when: repetir !== undefined,
  });
  const reports = useApiQuery('GET /v1/reports', {
    query: { limit: 10, cursor: pagina },
    keep: true,
    again: (answer) => (answer?.items.some(isRunning) ? 5_000 : false),
  });
  const { data } = reports;
  return (
    <Page
      title="Relatórios"
      actions={may('reports:write') && <ReportMenu />}
      panel={
        pedir &&
        may('reports:write') &&
        (!repetir || earlier.data) && (
          <ReportRequest
            key={`${pedir} ${repetir} ${JSON.stringify(parameters)}`}
            kindName={pedir}
            parameters={parameters}
            earlier={earlier.data}
            close={() => void navigate({ search: {} })}
          />
        )
      }
    >
      {earlier.error && <ProblemNotice problem={earlier.error} retry={earlier.refetch} />}
      <Section title="Seus relatórios">
        <QueryResult to={reports} waiting="Carregando relatórios">
          {({ items }) => <ReportTable reports={items} />}
        </QueryResult>
        {(data?.next || pagina) && (
          <nav className="list-foot" aria-label="Páginas">
            {pagina && (
              <ButtonLink to="/relatorios" search={{}} variant="subtle" size="xs">
                Mais novos
              </ButtonLink>
            )}
            {data?.next && (
              <ButtonLink to="/relatorios" search={{ pagina: data.next }} variant="subtle" size="xs">
                Mais antigos
              </ButtonLink>
            )}
          </nav>
        )}
      </Section>
      <Schedules />
    </Page>
  );
};

const about = ({ request: { format, from, to } }: Report): string => {
  const until = to && day(new Date(Date.parse(to) - 1).toISOString());
  const period = [from && `desde ${day(from)}`, until && `até ${until}`].filter(Boolean).join(' ');
  return [reportFormat[format], period].filter(Boolean).join(' · ');
};

const ReportTable = ({ reports }: { reports: readonly Report[] }) => {
  const areaName = useAreaNames();
  return (
    <Table
      className="reports stacked"
      items={reports}
      keyOf={({ reportId }) => reportId}
      empty="Nenhum ainda. O que você pedir, exportar ou agendar fica aqui."
      columns={[
        {
          name: 'Relatório',
          of: (report) => (
            <>
              <Link to="/relatorios/$reportId" params={{ reportId: report.reportId }}>
                {reportTitle(report, areaName)}
              </Link>
              <small>{about(report)}</small>
            </>
          ),
        },
        { name: 'Situação', of: (report) => <Standing report={report} /> },
        { name: 'O que fazer', className: 'number', of: (report) => <NextStep report={report} size="xs" /> },
      ]}
    />
  );
};

/** Shows a report's progress or final status. */
const Standing = ({ report }: { report: Report }) => {
  const { tone, word } = reportState(report);
  const done = progressOf(report);
  if (!isRunning(report) || done === null) return <StateWord tone={tone}>{word}</StateWord>;
  return (
    <span className="report-progress">
      <Progress value={done * 100} size={4} aria-label="Andamento" />
      <span className="soft">{progressWords(report)}</span>
    </span>
  );
};
