import { Button } from '@mantine/core';
import { useState } from 'react';
import type { Colleagues } from '../../../src/client/openapi.ts';
import { useDesk } from '../session/session.tsx';
import { useChange } from './action.ts';
import { SelectField } from './field.tsx';
import { ProblemNotice } from './problem-notice.tsx';

type Colleague = Colleagues['items'][number];

export const colleagueName = ({ id, name }: Colleague): string => name ?? id;

/** Shows who owns a piece of work, and lets the user take it or hand it over. */
export const Owner = ({
  owner,
  colleagues = [],
  mayTake = true,
  takeLabel = 'Assumir',
  caveat,
  assign,
}: {
  owner: Colleague | null;
  colleagues: readonly Colleague[] | undefined;
  mayTake?: boolean;
  takeLabel?: string;
  caveat?: string | undefined;
  assign: (id: string) => Promise<unknown>;
}) => {
  const { person } = useDesk();
  const change = useChange(async (id: string) => void (await assign(id)));
  const others = colleagues.filter(({ id }) => id !== owner?.id && id !== person.id);

  return (
    <section className="owner" aria-label="Responsável">
      <p>
        Responsável: <strong>{owner ? colleagueName(owner) : 'ninguém ainda'}</strong>
      </p>
      {mayTake && owner?.id !== person.id && (
        <Button variant="default" size="xs" loading={change.busy} onClick={() => void change.run(person.id)}>
          {takeLabel}
        </Button>
      )}
      {others.length > 0 && (
        <details className="fold">
          <summary>Passar adiante</summary>
          <HandOver colleagues={others} busy={change.busy} onChoose={change.run} />
        </details>
      )}
      {caveat && <small>{caveat}</small>}
      {change.problem && <ProblemNotice problem={change.problem} />}
    </section>
  );
};

const HandOver = ({
  colleagues,
  busy,
  onChoose,
}: {
  colleagues: readonly Colleague[];
  busy: boolean;
  onChoose: (id: string) => unknown;
}) => {
  const [chosen, choose] = useState('');
  return (
    <div className="actions">
      <SelectField
        label="Passar para"
        required
        empty="Escolha"
        options={colleagues.map((colleague) => ({ value: colleague.id, name: colleagueName(colleague) }))}
        value={chosen}
        onChange={choose}
      />
      <Button
        variant="default"
        size="xs"
        disabled={chosen === ''}
        loading={busy}
        onClick={() => onChoose(chosen)}
      >
        Passar
      </Button>
    </div>
  );
};
