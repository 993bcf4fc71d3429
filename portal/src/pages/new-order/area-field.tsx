import { useState } from 'react';
import { ApiProblem } from '../../api/problem.ts';
import { useAction } from '../../parts/action.ts';
import type { useAreas } from '../../parts/areas.ts';
import { blank, mistakeIf, refuse } from '../../parts/checks.ts';
import { SelectField, TextField } from '../../parts/field.tsx';
import { FormDialog } from '../../parts/form-dialog.tsx';
import { useDesk } from '../../session/session.tsx';
import type { Fields } from './fields.tsx';

/** The option for an unlisted area. Its value, `?`, cannot collide with a real area's id. */
const other = { value: '?', name: 'Outra área…' };

/** Asks the user to type an area's id, because the partner system can look up an area but cannot list all areas. */
const OtherArea = ({ choose, close }: { choose: (areaId: string) => void; close: () => void }) => {
  const { call } = useDesk();
  const [code, setCode] = useState('');
  const find = useAction(async () => {
    refuse(blank('/code', code));
    const path = { areaId: code.trim() };
    const { areaId } = await call('GET /v1/areas/{areaId}/standards', { path }).catch((error: unknown) => {
      const isUnknown = error instanceof ApiProblem && [400, 404, 422].includes(error.status);
      refuse(mistakeIf(isUnknown, '/code', 'Não há área com este código.'));
      throw error;
    });

    choose(areaId);
    close();
  });

  return (
    <FormDialog title="Outra área" action="Usar esta área" send={find} close={close}>
      <p>Uma área de outro sistema só entra na lista depois da sua primeira ordem.</p>
      <TextField label="Código da área" pointer="/code" required value={code} onChange={setCode} />
    </FormDialog>
  );
};

export const AreaField = ({
  state,
  standards,
  change,
  areas,
}: Fields & { areas: ReturnType<typeof useAreas> }) => {
  const [isAsking, setAsking] = useState(false);
  const choose = (areaId: string): void => change({ areaId, platform: '', signatureMethod: '', power: '' });

  // An area that has no orders yet may be missing from the list, or have no name there, so add the selected one.
  const names = new Map(areas.choices.map(({ value, name }) => [value, name]));
  if (standards) names.set(standards.areaId, standards.name);
  const options = [...names].map(([value, name]) => ({ value, name }));

  return (
    <div className="area-field">
      <SelectField
        label="Área"
        pointer="/areaId"
        value={state.areaId}
        onChange={(areaId) => (areaId === other.value ? setAsking(true) : choose(areaId))}
        options={areas.all ? [...options, other] : options}
        empty={state.areaId ? undefined : areas.isLoading ? 'Carregando áreas' : 'Escolha a área'}
      />
      {isAsking && <OtherArea choose={choose} close={() => setAsking(false)} />}
    </div>
  );
};
