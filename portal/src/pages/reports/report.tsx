import { getRouteApi, Link } from '@tanstack/react-router';
import { useEffect } from 'react';
import type { Report } from '../../../../src/client/openapi.ts';
import { withMaskedCpfs } from '../../../../src/shared/wording/documents.ts';
import { quantity } from '../../../../src/shared/wording/formats.ts';
import { count, instantInWords, size } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { useAreaNames } from '../../parts/names.ts';
import { Page } from '../../parts/page.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Facts, Section } from '../../parts/section.tsx';
import { Verdict } from '../../parts/state.tsx';
import { useDesk } from '../../session/session.tsx';
import {
  coverageWords,
  isRunning,
  progressWords,
  reportFormat,
  reportState,
  reportTitle,
} from '../../words/reports.ts';
import { zoneWords } from '../lake/cells.ts';
import { QueryNotices } from '../lake/query-notices.tsx';
import { sqlErrorWords } from '../lake/sql-errors.ts';
import { NextStep } from './next-step.tsx';

const route = getRouteApi('/relatorios/$reportId');

/** A report's page. The notification e-mail links to it. */
export const ReportPage = () => {
  const { call } = useDesk();
  const { reportId } = route.useParams();
  const areaName = useAreaNames();
  const answer = useApiQuery('GET /v1/reports/{reportId}', {
    path: { reportId },
    again: (answer) => (answer && isRunning(answer) ? 5_000 : false),
  });
  const { data: report } = answer;
  const isUnread = report?.unread ?? false;
  useEffect(() => {
    if (isUnread) void call('POST /v1/reports/{reportId}/read', { path: { reportId } }).catch(() => {});
  }, [isUnread, call, reportId]);
  return (
    <Page
      title={report ? reportTitle(report, areaName) : 'Relatório'}
      above={
        <Link to="/relatorios" activeOptions={{ exact: true }}>
          Relatórios
        </Link>
      }
      actions={report && <NextStep report={report} />}
    >
      <QueryResult to={answer} waiting="Carregando o relatório">
        {(found) => <Standing report={found} />}
      </QueryResult>
    </Page>
  );
};

const Standing = ({ report }: { report: Report }) => {
  const { tone, word } = reportState(report);
  const { statements = [] } = report.request.query ?? {};
  const zones = new Set(statements.map(({ timeZone }) => zoneWords(timeZone)));
  const values = new Set(
    statements.flatMap(({ parameters }) =>
      parameters.map(({ name, value }) => `${name}: ${value ?? 'sem valor'}`),
    ),
  );
  return (
    <>
      <div role="status">
        <Verdict
          tone={tone}
          word={reportFormat[report.request.format]}
          title={word}
          detail={
            isRunning(report)
              ? progressWords(report) || 'Você pode sair desta página: o aviso aparece no menu.'
              : coverageWords(report)
          }
        />
      </div>
      <QueryNotices notices={report.notices} />
      <Section title="Arquivo">
        <Facts
          rows={[
            ['Nome', report.fileName],
            ['Linhas', report.rows === null ? null : count(report.rows)],
            ['Tamanho', report.bytes === null ? null : size(report.bytes)],
            ['Guardado até', report.expiresAt && instantInWords(report.expiresAt)],
            ['Baixado', quantity(report.downloads, 'vez', 'vezes')],
            ['Dados pessoais', report.unmasked ? 'sem máscara' : 'com máscara'],
            ['Filtros', withMaskedCpfs([...values].join('; ')) || null],
            ['Datas', [...zones].join('; ') || null],
            [
              'Erro',
              report.request.query &&
                report.failure &&
                (sqlErrorWords(report.failure)?.title ?? report.failure.message),
            ],
            ['Finalidade', report.purpose],
            ['Pedido', instantInWords(report.createdAt)],
            ['SHA-256', report.sha256 && <code>{report.sha256}</code>],
          ]}
        />
      </Section>
    </>
  );
};
