import { Button } from '@mantine/core';
import type { DataFlow, Run } from '../../../../src/client/openapi.ts';
import { count, instantInWords } from '../../format.ts';
import { useChange } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { Notice } from '../../parts/notice.tsx';
import { Panel } from '../../parts/page.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Facts } from '../../parts/section.tsx';
import { StateWord } from '../../parts/state.tsx';
import { TechnicalMessage } from '../../parts/technical-message.tsx';
import { useDesk } from '../../session/session.tsx';
import { duration } from '../insights/period.ts';
import { countWords, runStates, sourceWords } from './flow-words.ts';
import { FlowLink } from './links.tsx';
import { Quarantine } from './quarantine.tsx';

const starterOf = ({ trigger, startedBy }: Run): string => {
  if (trigger === 'schedule') return 'agenda';
  return trigger === 'retry' ? `${startedBy}, como repetição` : startedBy;
};

/** One run: its counts, its error and its quarantined rows, and a button to retry it. */
export const RunPanel = ({ runId, flow, close }: { runId: string; flow: DataFlow; close: () => void }) => {
  const found = useApiQuery('GET /v1/runs/{runId}', {
    path: { runId },
    again: (run) => run?.state === 'running' && 2_000,
  });

  return (
    <Panel label="Execução" title="Execução" close={close}>
      <QueryResult to={found} waiting="Carregando a execução">
        {(run) => (
          <>
            <StateWord tone={runStates[run.state].tone} tinted>
              {runStates[run.state].word}
            </StateWord>
            {run.error && (
              <Notice
                tone={run.state === 'failed' ? 'bad' : 'off'}
                title={run.state === 'failed' ? 'A execução falhou' : 'A execução foi interrompida'}
              >
                <p>
                  A mensagem abaixo diz a causa a quem configura a carga. As opções que ela cita são da linha
                  de comando.
                </p>
                <TechnicalMessage text={run.error} isOpen />
              </Notice>
            )}
            {run.retry !== 'not_failed' && <Retry run={run} flow={flow} />}
            <RunFacts run={run} />
            {/* A pipeline's quarantine does not record runs, and keeps a repeated record once. */}
            {run.quarantined > 0 && run.kind !== 'pipeline' && <Quarantine flow={flow} runId={runId} />}
            {run.quarantined > 0 && run.kind === 'pipeline' && (
              <FlowLink flow={flow}>Ver a quarentena do pipeline</FlowLink>
            )}
          </>
        )}
      </QueryResult>
    </Panel>
  );
};

const RunFacts = ({ run }: { run: Run }) => {
  const { startedAt, finishedAt, progress, counts } = run;
  return (
    <Facts
      rows={[
        ['Origem', sourceWords(run.source)],
        ['Início', instantInWords(startedAt)],
        ['Duração', finishedAt && duration(Math.max(0, Date.parse(finishedAt) - Date.parse(startedAt)))],
        [
          'Andamento',
          !finishedAt && progress?.total ? `${count(progress.done)} de ${count(progress.total)}` : null,
        ],
        ['Iniciada por', starterOf(run)],
        ...Object.entries(countWords).flatMap(([name, label]) => {
          const value = counts[name];
          return value === undefined ? [] : [[label, count(value)] as const];
        }),
        ['Código', <code key="id">{run.runId}</code>],
      ]}
    />
  );
};

const refusals = {
  no_input: 'Esta execução não guardou a sua entrada. Para repeti-la, rode o comando de novo.',
  would_overwrite:
    'Esta execução substituiria a tabela, que já tem dados mais recentes. Por isso não é repetida aqui.',
};

const Retry = ({ run, flow }: { run: Run; flow: DataFlow }) => {
  const { call, may } = useDesk();
  const retry = useChange(async () => {
    await call('POST /v1/runs/{runId}/retry', { path: { runId: run.runId } });
  });

  if (run.retry === 'no_input' || run.retry === 'would_overwrite')
    return <p className="soft">{refusals[run.retry]}</p>;
  if (!may('ops:write')) return <p className="soft">Quem está de plantão pode repetir esta execução.</p>;
  if (retry.done)
    return (
      <Notice tone="good" title="Repetição pedida">
        <p>Ela aparece em Execuções assim que começar.</p>
      </Notice>
    );

  const isSuperseded = flow.succeededAt !== null && flow.succeededAt > run.startedAt;
  return (
    <div className="stack">
      {isSuperseded && (
        <p className="soft">Uma execução posterior foi concluída. Veja se esta ainda é necessária.</p>
      )}
      <Button loading={retry.busy} onClick={() => void retry.run()}>
        Repetir a execução
      </Button>
      {retry.problem && <ProblemNotice problem={retry.problem} />}
    </div>
  );
};
