import { Button, type ButtonProps } from '@mantine/core';
import type { Report } from '../../../../src/client/openapi.ts';
import { useChange } from '../../parts/action.ts';
import { ButtonLink } from '../../parts/links.tsx';
import { redirect } from '../../session/person.ts';
import { useDesk } from '../../session/session.tsx';
import { problemWords } from '../../words/problems.ts';
import { isRunning } from '../../words/reports.ts';

/**
 * The button for a report's next action: cancel, download, or request it again (in Excel if it was too
 * large).
 */
export const NextStep = ({ report, ...button }: { report: Report } & ButtonProps) => {
  const { call, may } = useDesk();
  const path = { reportId: report.reportId };
  const act = useChange(async () => {
    if (report.links.download) {
      const { url } = await call('GET /v1/reports/{reportId}/download', { path });
      // The file comes as an attachment: the browser saves it and stays on this page.
      redirect(url);
    } else await call('POST /v1/reports/{reportId}/cancel', { path });
  });
  const { kind, query } = report.request;
  if (isRunning(report) || report.links.download)
    return (
      <>
        {act.problem && <span className="error">{problemWords(act.problem).title}</span>}
        {(report.links.download || query || may('reports:write')) && (
          <Button
            {...button}
            variant={report.links.download ? 'default' : 'subtle'}
            loading={act.busy}
            onClick={() => void act.run()}
          >
            {report.links.download ? 'Baixar' : 'Cancelar'}
          </Button>
        )}
      </>
    );
  if (query?.dashboardId)
    return (
      <ButtonLink {...button} variant="subtle" to="/paineis/$id" params={{ id: query.dashboardId }}>
        Abrir o painel
      </ButtonLink>
    );
  if (query?.queryId)
    return (
      <ButtonLink {...button} variant="subtle" to="/lake" search={{ consulta: query.queryId }}>
        Abrir a consulta
      </ButtonLink>
    );
  if (query || !may('reports:write')) return null;
  return (
    <ButtonLink
      {...button}
      variant="subtle"
      to="/relatorios"
      search={{ pedir: kind, repetir: report.reportId }}
    >
      {report.failure?.reason === 'too_large' ? 'Pedir em Excel' : 'Pedir de novo'}
    </ButtonLink>
  );
};
