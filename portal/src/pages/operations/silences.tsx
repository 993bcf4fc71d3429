import { Button } from '@mantine/core';
import { useState } from 'react';
import type { Operations } from '../../../../src/client/openapi.ts';
import { instantInWords } from '../../format.ts';
import { useChange } from '../../parts/action.ts';
import { blank, refuse } from '../../parts/checks.ts';
import { AreaField, SelectField } from '../../parts/field.tsx';
import { FormDialog } from '../../parts/form-dialog.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { useDesk } from '../../session/session.tsx';
import { alertSummary } from './operation-words.ts';

type Alert = Operations['alerts'][number];
type Silence = Operations['silences'][number];

const durations = [
  { value: '1', name: '1 hora' },
  { value: '2', name: '2 horas' },
  { value: '4', name: '4 horas' },
  { value: '12', name: '12 horas' },
  { value: '24', name: '1 dia' },
  { value: '72', name: '3 dias' },
  { value: '168', name: '7 dias' },
  { value: '720', name: '30 dias' },
];

/** Silences one alert by its name and all its labels, so that the same rule still warns of another partner or queue. */
export const SilenceDialog = ({ alert, close }: { alert: Alert; close: () => void }) => {
  const { call } = useDesk();
  const [hours, setHours] = useState('2');
  const [reason, setReason] = useState('');

  const send = useChange(async () => {
    refuse(blank('/reason', reason));
    const match = { ...alert.labels, name: alert.name };
    await call('POST /v1/silences', { body: { match, hours: Number(hours), reason } });
    close();
  });

  return (
    <FormDialog title="Silenciar o alerta" action="Silenciar" send={send} close={close}>
      <p>
        <strong>{alertSummary(alert)}</strong>
      </p>
      <p>
        Ninguém é chamado por ele nesse prazo, mesmo que ele se resolva e volte. Depois, os avisos recomeçam.
      </p>
      <SelectField
        label="Por quanto tempo"
        pointer="/hours"
        options={durations}
        value={hours}
        onChange={setHours}
      />
      <AreaField
        label="Motivo"
        pointer="/reason"
        required
        maxLength={500}
        value={reason}
        onChange={setReason}
      />
    </FormDialog>
  );
};

/** Names a silence by the open alerts that it covers or, if there is none, by what it matches. */
const subjectOf = ({ id, match }: Silence, alerts: readonly Alert[]): string => {
  const covered = alerts.filter(({ silenceIds }) => silenceIds.includes(id));
  if (covered.length > 0) return covered.map(alertSummary).join('; ');

  const labels = Object.entries(match).map(([label, values]) => `${label} = ${[values].flat().join(' ou ')}`);
  return `Nenhum alerta aberto com ${labels.join(', ')}`;
};

export const Silences = ({
  silences,
  alerts,
}: {
  silences: readonly Silence[];
  alerts: readonly Alert[];
}) => {
  const { call, may } = useDesk();
  const end = useChange(async (silenceId: string) => {
    await call('DELETE /v1/silences/{silenceId}', { path: { silenceId } });
  });

  return (
    <section aria-label="Silêncios">
      <h2 className="severity">Silêncios</h2>
      {end.problem && <ProblemNotice problem={end.problem} />}
      <ul>
        {silences.map((silence) => (
          <li key={silence.id} className="alert">
            <strong>{subjectOf(silence, alerts)}</strong>
            <p>“{silence.reason}”</p>
            <p className="faint">
              até {instantInWords(silence.until)}, por {silence.name ?? silence.by}
            </p>
            {may('ops:write') && (
              <div className="actions">
                <Button
                  variant="default"
                  size="xs"
                  disabled={end.busy}
                  onClick={() => void end.run(silence.id)}
                >
                  Encerrar o silêncio
                </Button>
              </div>
            )}
          </li>
        ))}
      </ul>
    </section>
  );
};
