import { Button } from '@mantine/core';
import { useRouter } from '@tanstack/react-router';
import type { useUnsent } from '../../session/drafts.ts';

/** The forms that closing this tab would lose. */
export const Unsent = ({ drafts, discard }: ReturnType<typeof useUnsent>) => {
  const { history } = useRouter();

  return (
    <section className="tasks" aria-label="Rascunhos nesta aba">
      <div className="section-head">
        <h2>Rascunhos nesta aba</h2>
      </div>
      <ul>
        {drafts.map(({ name, title, href }) => (
          <li key={name}>
            <strong>
              <a
                href={href}
                onClick={(event) => {
                  event.preventDefault();
                  history.push(href);
                }}
              >
                {title}
              </a>
            </strong>
            <span className="soft">Ainda não enviado: perde-se ao fechar a aba</span>
            <Button variant="default" size="compact-xs" onClick={() => discard(name)}>
              Descartar
            </Button>
          </li>
        ))}
      </ul>
    </section>
  );
};
