import { Link } from '@tanstack/react-router';
import { instantAfterVerb } from '../../format.ts';
import { causesOf, requestStates, useErasuresToRepeat } from '../erasures/requests.ts';
import type { TaskList } from './task-list.ts';

/** The erasure requests that need the data protection officer. */
export const useErasureTasks = (): TaskList => {
  const { query, toRepeat } = useErasuresToRepeat();

  return {
    name: 'eliminacoes',
    title: 'Eliminações a repetir',
    tasks: toRepeat.map((request) => ({
      key: request.id,
      link: (
        <Link to="/eliminacoes" search={{ item: request.id }}>
          {request.reference}
        </Link>
      ),
      about: causesOf(request),
      state: { tone: requestStates.to_repeat.tone, word: `atendida ${instantAfterVerb(request.erasedAt)}` },
    })),
    isCut: query.data?.hasMore === true && toRepeat.length === query.data.items.length,
    queries: [query],
  };
};
