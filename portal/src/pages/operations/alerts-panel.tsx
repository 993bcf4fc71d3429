import { Button } from '@mantine/core';
import { useState } from 'react';
import type { Operations as Operation } from '../../../../src/client/openapi.ts';
import { instantInWords } from '../../format.ts';
import { useChange } from '../../parts/action.ts';
import { Panel } from '../../parts/page.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { StateWord } from '../../parts/state.tsx';
import { useDesk } from '../../session/session.tsx';
import { together } from '../../words/decision.ts';
import { severities } from '../../words/severity.ts';
import { alertSummary } from './operation-words.ts';
import { SilenceDialog, Silences } from './silences.tsx';

type Alert = Operation['alerts'][number];

/** Lists the open alerts by severity, with who acknowledged each, and then the silences. */
export const AlertsPanel = ({ operation: { alerts, silences, onCall } }: { operation: Operation }) => (
  <Panel
    label="Alertas"
    title="Alertas"
    tools={
      onCall.length > 0 && <span className="soft">Plantão: {together(onCall.map(({ name }) => name))}</span>
    }
  >
    {alerts.length === 0 && <p className="soft">Nenhum alerta aberto.</p>}
    {Object.entries(severities).map(([severity, { tone, word }]) => {
      const found = alerts.filter((one) => one.severity === severity);
      if (found.length === 0) return null;
      return (
        <section key={severity} aria-label={word}>
          <h2 className="severity">
            <StateWord tone={tone}>{word}</StateWord>
          </h2>
          <ul>
            {found.map((alert) => (
              <AlertRow
                key={alert.id}
                alert={alert}
                silences={silences.filter(({ id }) => alert.silenceIds.includes(id))}
              />
            ))}
          </ul>
        </section>
      );
    })}
    {silences.length > 0 && <Silences silences={silences} alerts={alerts} />}
  </Panel>
);

const AlertRow = ({ alert, silences }: { alert: Alert; silences: Operation['silences'] }) => {
  const { call, may, person } = useDesk();
  const { id, description, since, acknowledged } = alert;
  const [isSilencing, setSilencing] = useState(false);
  const isOwn = acknowledged?.by === person.id;
  const silencedUntil = silences
    .map(({ until }) => until)
    .sort()
    .at(-1);

  const toggleAcknowledged = useChange(async () => {
    const path = { alertId: id };
    if (isOwn) await call('DELETE /v1/alerts/{alertId}/acknowledge', { path });
    else await call('POST /v1/alerts/{alertId}/acknowledge', { path, query: { from: acknowledged?.by } });
  });
  const taking = acknowledged ? 'Assumir no lugar' : 'Assumir';

  return (
    <li className="alert">
      <strong>{alertSummary(alert)}</strong>
      {description && <p>{description}</p>}
      <p className="faint">
        desde {instantInWords(since)}
        {acknowledged && `, com ${acknowledged.name ?? acknowledged.by}`}
      </p>
      {silencedUntil && <StateWord tone="off">Silenciado até {instantInWords(silencedUntil)}</StateWord>}
      {toggleAcknowledged.problem && <ProblemNotice problem={toggleAcknowledged.problem} />}
      {may('ops:write') && (
        <div className="actions">
          <Button
            variant="default"
            size="xs"
            loading={toggleAcknowledged.busy}
            onClick={() => void toggleAcknowledged.run()}
          >
            {isOwn ? 'Desfazer' : taking}
          </Button>
          {!silencedUntil && (
            <Button variant="subtle" size="xs" onClick={() => setSilencing(true)}>
              Silenciar
            </Button>
          )}
        </div>
      )}
      {isSilencing && <SilenceDialog alert={alert} close={() => setSilencing(false)} />}
    </li>
  );
};
