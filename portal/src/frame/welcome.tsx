import { Button } from '@mantine/core';
import { useState } from 'react';
import { Notice } from '../parts/notice.tsx';
import { signIn } from '../session/person.ts';

/** The sign-in page. It also shows why a sign-in failed. */
export const Welcome = ({ failure }: { failure: string | null }) => {
  const [isLeaving, setLeaving] = useState(false);
  const leave = (): void => {
    setLeaving(true);
    signIn();
  };
  return (
    <main className="welcome">
      <div>
        <p className="brand">
          <span className="mark" />
          Lastro
        </p>
        <h1>Saiba se há quórum antes de criar a ordem.</h1>
        {failure && <Notice tone="bad">{failure}</Notice>}
        <Button fullWidth onClick={leave} loading={isLeaving}>
          Entrar com a conta do banco
        </Button>
        <p className="faint">Representa uma empresa cliente? Entre com o mesmo acesso do Bankline.</p>
      </div>
    </main>
  );
};
