import { Button } from '@mantine/core';
import { Link } from '@tanstack/react-router';
import type { ReportSchedule } from '../../../../src/client/openapi.ts';
import { day, instantInWords } from '../../format.ts';
import { useChange } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { useAreaNames } from '../../parts/names.ts';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { Section } from '../../parts/section.tsx';
import { StateWord } from '../../parts/state.tsx';
import { Table } from '../../parts/table.tsx';
import { TechnicalMessage } from '../../parts/technical-message.tsx';
import { useDesk } from '../../session/session.tsx';
import { previousWords, repeatWords, reportFormat, reportTitle } from '../../words/reports.ts';

const lastDay = ({ until }: ReportSchedule): string => day(new Date(Date.parse(until) - 1).toISOString());

/** A query chooses its own period. */
const coveredWords = ({ kind, covers, every, days }: ReportSchedule): string => {
  if (kind === 'query') {
    return '';
  }
  const previous = previousWords[covers === 'days' ? 'day' : every].toLowerCase();
  const words = {
    previous,
    days: days === 1 ? previous : `os ${days} dias anteriores`,
    all: 'todas as ordens',
  };
  return ` · cobre ${words[covers]}`;
};

/** Lists the user's schedules, if there are any. */
export const Schedules = () => {
  const { call } = useDesk();
  const { data } = useApiQuery('GET /v1/reports/schedules');
  const end = useChange(async (scheduleId: string) => {
    await call('DELETE /v1/reports/schedules/{scheduleId}', { path: { scheduleId } });
  });
  if (!data?.items.length) return null;

  return (
    <Section title="Agendados">
      {end.problem && <ProblemNotice problem={end.problem} />}
      <Table
        className="reports stacked"
        label="Agendados"
        items={data.items}
        keyOf={({ scheduleId }) => scheduleId}
        columns={[
          {
            name: 'Relatório',
            of: (schedule) => (
              <>
                <div>
                  <ScheduleName schedule={schedule} />
                </div>
                <small>
                  {repeatWords[schedule.every]}, até {lastDay(schedule)}
                  {coveredWords(schedule)} · {reportFormat[schedule.format as keyof typeof reportFormat]}
                  {schedule.email && ` · avisa ${schedule.email}`}
                </small>
              </>
            ),
          },
          {
            name: 'Próximo',
            of: ({ failure, next }) =>
              failure ? (
                <>
                  <StateWord tone="bad">O último não saiu</StateWord>
                  <TechnicalMessage text={failure} />
                </>
              ) : (
                `Próximo: ${instantInWords(next)}`
              ),
          },
          {
            name: 'O que fazer',
            className: 'number',
            of: ({ scheduleId }) => (
              <Button variant="subtle" size="xs" disabled={end.busy} onClick={() => void end.run(scheduleId)}>
                Encerrar
              </Button>
            ),
          },
        ]}
      />
    </Section>
  );
};

const ScheduleName = ({
  schedule: { kind, queryId, dashboardId, areaId, contractId },
}: {
  schedule: ReportSchedule;
}) => {
  const areaName = useAreaNames();
  const id = queryId ?? dashboardId;
  const saved = useApiQuery(queryId ? 'GET /v1/queries' : 'GET /v1/dashboards', { when: id !== undefined });
  if (id === undefined)
    return reportTitle(
      { request: { kind, parameters: { ...(areaId && { areaId }), ...(contractId && { contractId }) } } },
      areaName,
    );

  const name = saved.data?.items.find((each) => each.id === id)?.name;
  if (name === undefined) return saved.data ? 'Foi excluído, ou deixou de ser compartilhado' : '…';
  return queryId ? (
    <Link to="/lake" search={{ consulta: id }}>
      {name}
    </Link>
  ) : (
    <Link to="/paineis/$id" params={{ id }}>
      {name}
    </Link>
  );
};
