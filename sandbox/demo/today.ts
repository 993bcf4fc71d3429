import { setTimeout as sleep } from 'node:timers/promises';
import type { OrderView } from '../../src/orders/view/view.ts';
import { ExpectedError } from '../../src/platform/errors.ts';
import { sandboxCases, undeterminedCases } from '../cases.ts';
import { demoPerson } from '../demo-people.ts';
import type { Session } from './session.ts';

/** Name prefixes that select which of the sandbox's sample orders the demo places. */
const shown = [
  'mandate in force',
  'person of 16 with both parents',
  'married guarantor who gives a fiança',
  'membership has expired',
  'two who may not sign together',
  'second group has no channel access',
  'a rule forbids the act',
  'reservation in words',
  'rule that could not be read',
  'restriction that could not be read',
  'majority of the registered members',
  'joint signature',
];

/**
 * The contract id of the last demo order. A repeated demo run looks for it to detect that the orders already
 * exist.
 */
export const lastContract = `CCB-HOJE-${shown.length}`;

export const waitForDecision = async (session: Session, orderKey: string): Promise<OrderView> => {
  for (const deadline = Date.now() + 120_000; Date.now() < deadline; await sleep(100)) {
    const order = await session<OrderView>('GET', `/v1/orders/${orderKey}`);
    if (order.verdict !== null) return order;
  }
  throw new ExpectedError(
    `order ${orderKey} was not decided within two minutes: check that a worker is running`,
    1,
  );
};

/** Places today's orders over the API, and reports a first signature on the last one. Returns how many it placed. */
export const placeTodaysOrders = async (ana: Session, callbackUrl: string): Promise<number> => {
  const cases = [...sandboxCases(), ...undeterminedCases()];
  let last: OrderView | undefined;
  for (const [index, start] of shown.entries()) {
    const found = cases.find(({ name }) => name.startsWith(start));
    if (!found) throw new Error(`expected a sandbox case "${start}"`);
    const { orderKey } = await ana<OrderView>('POST', '/v1/orders', {
      ...found.request,
      callbackUrl,
      amountCents: (40 + ((index * 37) % 120)) * 100_000,
      contractId: `CCB-HOJE-${index + 1}`,
    });
    last = await waitForDecision(ana, orderKey);
  }
  const document = last?.parties[0]?.people.find(({ name }) => name?.startsWith('Bruno'))?.document;
  await ana('POST', `/v1/orders/${last?.orderKey}/signatures`, {
    signatures: [{ document, signedAt: new Date().toISOString() }],
  });
  return shown.length;
};

/**
 * Requests reports and submits feedback as two demo users: a back-office employee and a bank customer.
 * Returns how many reports it requested.
 */
export const requestReports = async (ana: Session, davi: Session): Promise<number> => {
  const area = { parameters: { areaId: 'CRD01' }, purpose: 'Fechamento do mês' };
  const requests: [Session, object][] = [
    [ana, { ...area, kind: 'area-orders', format: 'xlsx' }],
    [ana, { ...area, kind: 'order-trends', format: 'pdf' }],
    [
      davi,
      {
        kind: 'client-orders',
        parameters: { clientId: demoPerson('davi.cliente')?.clients[0] },
        format: 'pdf',
        purpose: 'Conferência das operações',
      },
    ],
  ];
  for (const [session, request] of requests) await session('POST', '/v1/reports', request);
  await ana('POST', '/v1/feedback', {
    page: '/ordens',
    helpful: true,
    text: 'Achei a pendência sem ligar para o jurídico.',
  });
  return requests.length;
};
