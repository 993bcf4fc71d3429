import { useDebouncedValue } from '@mantine/hooks';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import type { CheckedOrders, OrderSummary } from '../../../../src/client/openapi.ts';
import type { Call } from '../../api/client.ts';
import { type ApiProblem, type Violation, violationOf } from '../../api/problem.ts';
import { isoDay, startOfDay } from '../../format.ts';
import { useDesk } from '../../session/session.tsx';
import { emptyOrder, repeatedBy } from '../new-order/form.ts';
import type { Order } from './sheet.ts';

/**
 * The API's validation and quorum simulation of one row. `same` is a recent order that the row would
 * duplicate.
 */
export type CheckedRow = Omit<CheckedOrders['items'][number], 'violations'> & {
  readonly violations: readonly Violation[];
  readonly same?: OrderSummary | undefined;
};

/** How many days back to look for a duplicate, as in the single-order form. */
const recentDays = 7;

const findSame = async (
  call: Call,
  body: Order['body'],
  signal: AbortSignal,
): Promise<OrderSummary | undefined> => {
  const { areaId, requester, power, amountCents, contractId = '' } = body;
  const cents = amountCents ?? undefined;
  const query = {
    ...{ areaId, power, minAmountCents: cents, maxAmountCents: cents, limit: 200 },
    q: requester.type === 'company' ? requester.document : undefined,
    from: startOfDay(isoDay(new Date()), -recentDays),
  };
  const { items } = await call('GET /v1/orders', { query, signal });
  const amount = cents === undefined ? '' : (cents / 100).toFixed(2).replace('.', ',');
  return repeatedBy(
    {
      ...emptyOrder(areaId),
      requester: { id: 0, ...requester },
      power,
      amount,
      contractId: contractId ?? '',
    },
    items,
  );
};

/**
 * Rows per request, so that the first results show while the other rows are still being validated and
 * simulated.
 */
const rowsAtOnce = 10;

/**
 * Validates and simulates each order. Only rows without a cached result are sent to the API, so a corrected
 * row is rechecked quickly.
 */
export const useChecks = (orders: readonly Order[]) => {
  const { call } = useDesk();
  const [answers, setAnswers] = useState<ReadonlyMap<string, CheckedRow>>(new Map());
  const texts = orders.map(({ body }) => JSON.stringify(body));
  const missing = texts
    .filter((text, at) => orders[at]?.violations.length === 0 && !answers.has(text))
    .slice(0, rowsAtOnce);
  const content = texts.join();
  const [debounced] = useDebouncedValue(content, 400);
  const { error, refetch } = useQuery<null, ApiProblem>({
    queryKey: ['rows', missing],
    queryFn: async ({ signal }) => {
      const body = { orders: missing.map((text) => JSON.parse(text) as Order['body']) };
      const { items } = await call('POST /v1/orders/batch/check', { body, signal });
      const same = await Promise.all(
        body.orders.map((order, at) =>
          items[at]?.violations.length === 0
            ? // A user who may create orders but not read them gets no duplicate warning.
              findSame(call, order, signal).catch((problem: ApiProblem) =>
                problem.status === 403 ? undefined : Promise.reject(problem),
              )
            : undefined,
        ),
      );
      const found = items.map(
        (item, at) =>
          [
            missing[at] ?? '',
            { ...item, violations: item.violations.map(violationOf), same: same[at] },
          ] as const,
      );
      setAnswers((before) => new Map([...before, ...found]));
      return null;
    },
    enabled: missing.length > 0 && debounced === content,
  });
  const found = texts.map((text, at): CheckedRow | undefined => {
    const { violations = [] } = orders[at] ?? {};
    return violations.length > 0 ? { violations, problem: null, simulation: null } : answers.get(text);
  });
  return { found, error, retry: refetch };
};
