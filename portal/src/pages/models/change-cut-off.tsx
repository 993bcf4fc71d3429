import { Checkbox } from '@mantine/core';
import { useState } from 'react';
import type { CreditModel } from '../../../../src/client/openapi.ts';
import { ApiProblem } from '../../api/problem.ts';
import { useChange } from '../../parts/action.ts';
import { blank, invalid } from '../../parts/checks.ts';
import { AreaField, SegmentField, TextField } from '../../parts/field.tsx';
import { FormDialog } from '../../parts/form-dialog.tsx';
import { useDesk } from '../../session/session.tsx';
import { type CutOffUnit, cutOffPointer, readCutOff, unreachableApproval } from './cut-off-form.ts';
import { FetchedEffect, useEffectOf } from './effect.tsx';

const units = [
  { value: 'points', name: 'Pontuação' },
  { value: 'approval', name: 'Taxa de aprovação' },
] as const;

const labels = { points: 'Menor pontuação aprovada', approval: 'Propostas a aprovar, em %' };

export const ChangeCutOff = ({
  model: { model, cutOff, pending },
  version,
  close,
}: {
  model: CreditModel;
  /** The champion. */
  version: number;
  close: () => void;
}) => {
  const { call } = useDesk();
  // Keep the request to change the model's cut-off score that was pending when the dialog opened, so that the
  // user cannot approve a newer request without seeing it.
  const [requested] = useState(pending.find(({ change }) => change === 'cut_off'));
  const [unit, setUnit] = useState<CutOffUnit>('points');
  const [texts, setTexts] = useState({ points: String(requested?.value ?? cutOff), approval: '' });
  const [reason, setReason] = useState('');
  const wanted = readCutOff(unit, texts[unit]);
  const isComplete = !('pointer' in wanted);
  const preview = useEffectOf(
    { model, version },
    { wanted: isComplete ? wanted : undefined, when: isComplete },
  );
  const { objectionIds = [], objectionWords = [] } = (isComplete && preview.data) || {};
  const [overrule, setOverrule] = useState<string[]>([]);

  const pointsFor = async (approvalRate: number): Promise<number> => {
    try {
      const request = { path: { model, version: String(version) }, query: { approvalRate } };
      return (await call('GET /v1/models/{model}/versions/{version}/effect', request)).after.cutOff;
    } catch (error) {
      throw error instanceof ApiProblem && error.type === 'validation-failed'
        ? invalid([unreachableApproval])
        : error;
    }
  };

  const change = useChange(async () => {
    const lacksReason = blank('/reason', reason);
    if ('pointer' in wanted || lacksReason.length > 0) {
      throw invalid([...('pointer' in wanted ? [wanted] : []), ...lacksReason]);
    }

    const points = 'cutOff' in wanted ? wanted.cutOff : await pointsFor(wanted.approvalRate);
    const maxProbability = requested?.value === points ? requested.maxProbability : null;
    await call('POST /v1/models/{model}/cut-off', {
      path: { model },
      body:
        maxProbability === null ? { cutOff: points, reason, overrule } : { maxProbability, reason, overrule },
    });
    close();
  });

  return (
    <FormDialog
      title="Mudar o ponto de corte?"
      action="Mudar"
      send={change}
      close={close}
      disabled={objectionIds.some((id) => !overrule.includes(id))}
    >
      <p>Vale para as próximas propostas, sem novo treino, e fica na trilha de auditoria.</p>
      <SegmentField
        label="Definir por"
        options={units}
        value={unit}
        onChange={(chosen) => {
          change.clear();
          setOverrule([]);
          setUnit(chosen === 'approval' ? 'approval' : 'points');
        }}
      />
      <TextField
        label={labels[unit]}
        pointer={cutOffPointer}
        required
        inputMode="decimal"
        maxLength={7}
        hint={'pointer' in wanted && !change.problem && wanted.text}
        value={texts[unit]}
        onChange={(text) => {
          change.clear();
          setOverrule([]);
          setTexts({ ...texts, [unit]: text });
        }}
      />
      {isComplete && <FetchedEffect answer={preview} />}
      {objectionIds.length > 0 && (
        <Checkbox.Group
          label="Este corte não atende ao critério de equidade. Marque cada objeção pela qual você responde:"
          value={overrule}
          onChange={setOverrule}
        >
          {objectionIds.map((id, at) => (
            <Checkbox key={id} value={id} label={objectionWords[at]} mt="xs" />
          ))}
        </Checkbox.Group>
      )}
      <AreaField
        label="Por quê"
        pointer="/reason"
        required
        maxLength={2_000}
        value={reason}
        onChange={setReason}
      />
    </FormDialog>
  );
};
