// The bank's own server: an API of payments, and the receiver of webhooks and alerts.
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { inDays } from '../companies.ts';

type Received = { path: string; body: string; headers: IncomingHttpHeaders };

export const paymentDays = [-5, -4, -3].map(inDays);

export const startBankApi = async (stack: AsyncDisposableStack) => {
  const received: Received[] = [];
  const payments = [
    { id: 1, dia: paymentDays[0], valor: '10.00' },
    { id: 2, dia: paymentDays[0], valor: '20.00' },
    { id: 3, dia: paymentDays[1], valor: '5.00' },
    { id: 4, dia: paymentDays[2], valor: '1.00' },
  ];

  const answer = ({ pathname, searchParams }: URL, body: string): object => {
    if (pathname === '/extrato') {
      const { start_date: first, end_date: last } = Object.fromEntries(searchParams);
      return { data: payments.filter(({ dia }) => dia >= first && dia <= last) };
    }
    if (pathname !== '/pagamentos') return {};

    const rows = payments.map((payment) => ({ ...payment, conta: { numero: `C${payment.id}` } }));
    return body.includes('p2') ? { data: rows.slice(2), next: null } : { data: rows.slice(0, 2), next: 'p2' };
  };

  const server = createServer(async (request, response) => {
    const url = new URL(request.url ?? '/', 'http://127.0.0.1');
    const body = await text(request);
    received.push({ path: url.pathname, body, headers: request.headers });

    response.writeHead(200, { 'content-type': 'application/json', connection: 'close' });
    response.end(JSON.stringify(answer(url, body)));
  });
  await once(stack.use(server).listen(0, '127.0.0.1'), 'listening');

  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    listRequests: (path: string): Received[] => received.filter((request) => request.path === path),
    restateLastPayment: (amount: string): void => {
      payments[3].valor = amount;
    },
  };
};

export type BankApi = Awaited<ReturnType<typeof startBankApi>>;
