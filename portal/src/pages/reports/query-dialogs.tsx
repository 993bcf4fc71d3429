import { Button } from '@mantine/core';
import { Link } from '@tanstack/react-router';
import { type ReactNode, useEffect, useState } from 'react';
import type { QueryReference, Report, ReportSchedule } from '../../../../src/client/openapi.ts';
import { quantity } from '../../../../src/shared/wording/formats.ts';
import { instantInWords } from '../../format.ts';
import { useAction } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { blank, refuse } from '../../parts/checks.ts';
import { Dialog } from '../../parts/dialog.tsx';
import { SegmentField, TextField } from '../../parts/field.tsx';
import { FormDialog } from '../../parts/form-dialog.tsx';
import { Notice } from '../../parts/notice.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { redirect } from '../../session/person.ts';
import { useDesk } from '../../session/session.tsx';
import { isRunning, reportState } from '../../words/reports.ts';
import { ClosedTable } from '../lake/closed-table.tsx';
import { QueryNotices } from '../lake/query-notices.tsx';
import { sqlErrorWords } from '../lake/sql-errors.ts';
import { RepeatFields, repeatFor, untilOf } from './repeat-fields.tsx';
import { inScheduleForm } from './report-form.ts';

type Props = { name: string; query: QueryReference; close: () => void };

const formats = [
  { value: 'xlsx', name: 'Excel' },
  { value: 'csv', name: 'CSV' },
];

/** The format and purpose of a query's report: their fields, and the request that they make. */
const useQueryReport = ({ name, query }: Props) => {
  const [format, setFormat] = useState('xlsx');
  const [purpose, setPurpose] = useState(`Análise: ${name}`);

  const file =
    format === 'csv'
      ? ({ format, options: { separator: ';', bom: true } } as const)
      : ({ format: 'xlsx' } as const);
  const fields = (
    <>
      {query.dashboardId ? (
        <p>
          Um arquivo do Excel com uma planilha por consulta, com os filtros aplicados. Um quadro que você não
          pode ler traz só um aviso.
        </p>
      ) : (
        <SegmentField label="Formato" value={format} onChange={setFormat} options={formats} />
      )}
      <TextField
        label="Para que os dados são necessários"
        pointer="/purpose"
        value={purpose}
        onChange={setPurpose}
        required
        maxLength={500}
        hint="Fica na trilha de auditoria"
      />
    </>
  );
  return { fields, report: { kind: 'query', query, purpose, ...file } as const };
};

const CloseButton = ({ close }: Pick<Props, 'close'>) => (
  <Button variant="default" onClick={close} data-autofocus>
    Fechar
  </Button>
);

/** Requests the whole result of a query or a dashboard, and saves the file when it is ready. */
export const DownloadDialog = ({ children, ...props }: Props & { children?: ReactNode }) => {
  const { call } = useDesk();
  const { fields, report } = useQueryReport(props);
  const [placed, setPlaced] = useState<Report>();
  const send = useAction(async () => setPlaced(await call('POST /v1/reports', { body: report })));

  const title = `Baixar ${props.name}`;
  return placed ? (
    <Dialog opened title={title} onClose={props.close} actions={<CloseButton close={props.close} />}>
      <Delivery placed={placed} />
    </Dialog>
  ) : (
    <FormDialog title={title} action="Baixar tudo" send={send} close={props.close}>
      {children}
      {fields}
    </FormDialog>
  );
};

const Delivery = ({ placed }: { placed: Report }) => {
  const { call } = useDesk();
  const path = { reportId: placed.reportId };
  const { data: report = placed, error } = useApiQuery('GET /v1/reports/{reportId}', {
    path,
    again: (answer) => (answer && !isRunning(answer) ? false : 1_000),
  });
  const download = useAction(async () =>
    redirect((await call('GET /v1/reports/{reportId}/download', { path })).url),
  );
  const isReady = report.links.download !== null;
  // biome-ignore lint/correctness/useExhaustiveDependencies: the file is saved once, when it becomes ready
  useEffect(() => {
    if (isReady) void download.run();
  }, [isReady]);

  const problem = error ?? download.problem;
  if (problem) return <ProblemNotice problem={problem} />;

  const denied = report.failure?.table;
  if (denied) return <ClosedTable table={denied} />;

  const { tone, word } = reportState(report);
  return (
    <>
      <QueryNotices notices={report.notices} />
      <Notice
        tone={tone}
        title={isReady ? `Baixado, com ${quantity(report.rows ?? 0, 'linha', 'linhas')}` : word}
      >
        {report.failure ? (
          <pre>{sqlErrorWords(report.failure)?.title ?? report.failure.message}</pre>
        ) : (
          <p>
            {isReady ? 'O arquivo também fica em ' : 'Você pode fechar: o arquivo fica em '}
            <Link to="/relatorios">Relatórios</Link>.
          </p>
        )}
      </Notice>
    </>
  );
};

/** Schedules the result of a saved query or a dashboard. */
export const ScheduleDialog = (props: Props) => {
  const { call } = useDesk();
  const { fields, report } = useQueryReport(props);
  const [repeat, setRepeat] = useState(() => repeatFor('week'));
  const [email, setEmail] = useState('');
  const [schedule, setSchedule] = useState<ReportSchedule>();
  const send = useAction(async () => {
    refuse(blank('/until', repeat.until));

    const notify = { email: email.trim() || undefined };
    const body = {
      every: repeat.every || 'week',
      hour: repeat.hour,
      until: untilOf(repeat),
      report: { ...report, notify },
    };
    setSchedule(await call('POST /v1/reports/schedules', { body }).catch(inScheduleForm));
  });

  const title = `Agendar ${props.name}`;
  return schedule ? (
    <Dialog opened title={title} onClose={props.close} actions={<CloseButton close={props.close} />}>
      <Notice tone="good" title="Agendado">
        <p>
          O primeiro arquivo sai {instantInWords(schedule.next)}, em <Link to="/relatorios">Relatórios</Link>.
        </p>
      </Notice>
    </Dialog>
  ) : (
    <FormDialog title={title} action="Agendar" send={send} close={props.close}>
      <RepeatFields repeat={repeat} onChange={setRepeat} />
      {fields}
      <TextField
        label="Avisar por e-mail"
        pointer="/notify/email"
        type="email"
        required={false}
        value={email}
        onChange={setEmail}
        hint="Recebe um link que só você abre, nunca os dados"
      />
    </FormDialog>
  );
};
