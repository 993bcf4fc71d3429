import { Button } from '@mantine/core';
import { Link } from '@tanstack/react-router';
import { instantAfterVerb } from '../../format.ts';
import { useChange } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { colleagueName } from '../../parts/owner.tsx';
import { useDesk } from '../../session/session.tsx';
import { problemWords } from '../../words/problems.ts';
import { partyName } from '../../words/words.ts';
import { useIsClient } from '../companies/links.tsx';
import { ReviewQuestion } from './review-question.tsx';
import { joined, type Task, type TaskList } from './task-list.ts';
import { changeLink } from './tasks.tsx';
import { FormAddress } from './unsent.tsx';

const RowAction = ({ label, run }: { label: string; run: () => Promise<unknown> }) => {
  const action = useChange(async () => void (await run()));
  return (
    <div className="task-action">
      <Button variant="default" size="compact-xs" loading={action.busy} onClick={() => void action.run()}>
        {label}
      </Button>
      {action.problem && <small role="alert">{problemWords(action.problem).title}</small>}
    </div>
  );
};

export const useSavedDrafts = (): TaskList => {
  const { call, may } = useDesk();
  const drafts = useApiQuery('GET /v1/mandates/drafts', { when: !useIsClient() && may('mandates:write') });

  const tasks = (drafts.data?.items ?? []).map(
    ({ name, title, page, savedAt, isRedacted }): Task => ({
      key: name,
      link: <FormAddress href={page} title={title} />,
      about: isRedacted
        ? 'Os dados de uma pessoa foram apagados (LGPD). Confira antes de enviar.'
        : 'Ainda não enviado',
      state: { tone: 'off', word: `salvo ${instantAfterVerb(savedAt)}` },
      action: (
        <RowAction
          label="Descartar"
          run={() => call('DELETE /v1/mandates/drafts/{name}', { path: { name } })}
        />
      ),
    }),
  );
  return { name: 'rascunhos', title: 'Seus rascunhos', tasks, isCut: false, queries: [drafts] };
};

/** For a supervisor: the waiting proposals and reviews, oldest first. */
export const useTeamWork = (): TaskList => {
  const { call, may, person } = useDesk();
  const isSupervisor = !useIsClient() && may('mandates:approve');
  const changes = useApiQuery('GET /v1/mandates/changes', { when: isSupervisor });
  const reviews = useApiQuery('GET /v1/reviews', { when: isSupervisor && may('orders:review') });

  // A proposal is taken on its own page, which warns that its owner can no longer approve it.
  const proposals = (changes.data?.items ?? []).map((change) => ({
    key: change.id,
    link: changeLink(change),
    about: joined('Proposta', change.reason),
    since: change.proposedAt,
    owner: change.owner,
  }));
  const orders = (reviews.data?.items ?? []).map(
    ({ orderKey, requester, contractId, amountCents, createdAt, createdBy, owner }, position) => ({
      key: orderKey,
      link: (
        <Link to="/revisao/$orderKey" params={{ orderKey }}>
          {partyName(requester)}
        </Link>
      ),
      contractId,
      amountCents,
      about: <ReviewQuestion orderKey={orderKey} position={position} />,
      since: createdAt,
      owner,
      action: ![createdBy.id, owner?.id].includes(person.id) && (
        <RowAction
          label="Assumir"
          run={() =>
            call('POST /v1/orders/{orderKey}/review/owner', {
              path: { orderKey },
              body: { owner: person.id },
            })
          }
        />
      ),
    }),
  );

  const tasks = (isSupervisor ? [...proposals, ...orders] : [])
    .toSorted((a, b) => Date.parse(a.since) - Date.parse(b.since))
    .map(
      ({ since, owner, ...task }): Task => ({
        ...task,
        state: {
          tone: owner ? 'off' : 'warn',
          word: owner ? colleagueName(owner) : 'Sem responsável',
          detail: `chegou ${instantAfterVerb(since)}`,
        },
      }),
    );
  const isCut = Boolean(changes.data?.next) || (reviews.data?.total ?? 0) > orders.length;
  return {
    name: 'equipe',
    title: 'Trabalho da equipe',
    scope: 'com outras pessoas, por ordem de chegada',
    tasks,
    isCut,
    queries: [changes, reviews],
  };
};
