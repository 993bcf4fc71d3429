import { Link, useSearch } from '@tanstack/react-router';
import { instantInWords, isoDay, plainDocument, startOfDay } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { StateWord } from '../../parts/state.tsx';
import { type NewOrderState, repeatedBy } from './form.ts';

/** How many days back to look for a duplicate. An older match is rarely the same order. */
const recentDays = 7;

/** Warns that an identical order exists. The user can still create the new one. */
export const SameOrder = ({ state }: { state: NewOrderState }) => {
  const { requester, power } = state;
  const { data } = useApiQuery('GET /v1/orders', {
    query: { q: plainDocument(requester.document), power, from: startOfDay(isoDay(new Date()), -recentDays) },
    when: requester.type === 'company',
  });
  const isRedone = useSearch({ from: '/ordens/nova' }).refazer !== undefined;
  const others = (data?.items ?? []).filter((order) => !(isRedone && order.state === 'refused'));
  const same = repeatedBy(state, others);
  if (!same) return null;
  return (
    <p role="status">
      <StateWord tone="warn">
        Já existe uma ordem igual:{' '}
        <Link to="/ordens/$orderKey" params={{ orderKey: same.orderKey }}>
          ver a de {instantInWords(same.createdAt)}
        </Link>
      </StateWord>
    </p>
  );
};
