import { quantity } from '../../../../src/shared/wording/formats.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { wordingOf } from '../reviews/question.tsx';

/** Each row's question takes a request, so a long list shows only the first ones. */
const maxAsked = 20;

/** The first question of an order's review. `position` is the row's, in its list. */
export const ReviewQuestion = ({ orderKey, position }: { orderKey: string; position: number }) => {
  const { data } = useApiQuery('GET /v1/orders/{orderKey}/review', {
    path: { orderKey },
    when: position < maxAsked,
    // The review's form must not start from this response.
    uncached: true,
    freshMs: 60_000,
  });
  const [first, ...others] = data?.questions ?? [];
  if (!first) {
    return 'Revisar os poderes';
  }

  return (
    <>
      {wordingOf(first).title}{' '}
      {others.length > 0 && <small>e mais {quantity(others.length, 'pergunta')}</small>}
    </>
  );
};
