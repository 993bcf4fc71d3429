import { Button } from '@mantine/core';
import { useRouter } from '@tanstack/react-router';
import type { MouseEvent } from 'react';
import type { useUnsent } from '../../session/drafts.ts';

/** Links to a form by its whole address, without reloading the portal. */
export const FormAddress = ({ href, title }: { href: string; title: string }) => {
  const { history } = useRouter();
  const open = (event: MouseEvent): void => {
    event.preventDefault();
    history.push(href);
  };

  return (
    <a href={href} onClick={open}>
      {title}
    </a>
  );
};

/** The forms that closing this tab would lose. */
export const Unsent = ({ drafts, discard }: ReturnType<typeof useUnsent>) => {
  return (
    <section className="tasks" aria-label="Rascunhos nesta aba">
      <div className="section-head">
        <h2>Rascunhos nesta aba</h2>
      </div>
      <ul>
        {drafts.map(({ name, title, href }) => (
          <li key={name}>
            <strong>
              <FormAddress href={href} title={title} />
            </strong>
            <span className="task-about">Ainda não enviado: perde-se ao fechar a aba</span>
            <Button variant="default" size="compact-xs" onClick={() => discard(name)}>
              Descartar
            </Button>
          </li>
        ))}
      </ul>
    </section>
  );
};
