import { Button } from '@mantine/core';
import type { Operations as Operation } from '../../../../src/client/openapi.ts';
import { instantInWords } from '../../format.ts';
import { useChange } from '../../parts/action.ts';
import { Panel } from '../../parts/page.tsx';
import { StateWord } from '../../parts/state.tsx';
import { useDesk } from '../../session/session.tsx';
import { together } from '../../words/decision.ts';
import { problemWords } from '../../words/problems.ts';
import { severities } from '../../words/severity.ts';
import { alertSummary } from './operation-words.ts';

type Alert = Operation['alerts'][number];

/** Lists the open alerts by severity, with who acknowledged each. */
export const AlertsPanel = ({ operation: { alerts, onCall } }: { operation: Operation }) => (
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
              <AlertRow key={alert.id} alert={alert} />
            ))}
          </ul>
        </section>
      );
    })}
  </Panel>
);

const AlertRow = ({ alert }: { alert: Alert }) => {
  const { call, may } = useDesk();
  const { id, description, since, acknowledged } = alert;
  const toggleAcknowledged = useChange(async () => {
    await call(
      acknowledged ? 'DELETE /v1/alerts/{alertId}/acknowledge' : 'POST /v1/alerts/{alertId}/acknowledge',
      { path: { alertId: id } },
    );
  });
  return (
    <li className="alert">
      <div>
        <strong>{alertSummary(alert)}</strong>
        {description && <p>{description}</p>}
        <p className="faint">
          desde {instantInWords(since)}
          {acknowledged && `, com ${acknowledged.name ?? acknowledged.by}`}
        </p>
        {toggleAcknowledged.problem && (
          <p className="error">{problemWords(toggleAcknowledged.problem).title}</p>
        )}
      </div>
      {may('ops:write') && (
        <Button
          variant={acknowledged ? 'subtle' : 'default'}
          size="xs"
          loading={toggleAcknowledged.busy}
          onClick={() => void toggleAcknowledged.run()}
        >
          {acknowledged ? 'Desfazer' : 'Assumir'}
        </Button>
      )}
    </li>
  );
};
