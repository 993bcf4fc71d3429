// @module-tag slow
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { cpfOf } from '../../sandbox/documents.ts';
import { mintToken } from '../../sandbox/token.ts';
import { type Desk, eventually, openDesk } from '../../test/services/builders/desk.ts';
import { pause, smallReports } from '../../test/services/builders/reports.ts';
import type { ReportPage } from './requests/requests.ts';
import type { ReportView } from './view.ts';

const concurrency = 4;
const runningPerClient = 2;
const openPerClient = 5;

let desk: Desk;
/** Client ids in the order in which their reports started. */
const begun: string[] = [];
const inHand = new Map<string, number>();
let maxConcurrent = 0;
let maxPerClient = 0;

const maker = smallReports(async ({ request }, options) => {
  const client = request.parameters.clientId ?? '';
  begun.push(client);
  inHand.set(client, (inHand.get(client) ?? 0) + 1);
  maxConcurrent = Math.max(
    maxConcurrent,
    [...inHand.values()].reduce((all, n) => all + n, 0),
  );
  maxPerClient = Math.max(maxPerClient, inHand.get(client) ?? 0);
  await pause(5, options);
  inHand.set(client, (inHand.get(client) ?? 0) - 1);
});

const client = async (n: number) => {
  const document = cpfOf(555_000_000 + n);
  const { token } = await mintToken({
    issuer: desk.sandbox.issuer,
    client: document,
    scope: 'reports:read reports:write',
  });
  return { document, token };
};

type Client = Awaited<ReturnType<typeof client>>;

const ask = ({ document, token }: Client, n: number) =>
  desk.call<ReportView>('POST', '/v1/reports', {
    as: token,
    body: {
      kind: 'client-orders',
      parameters: { clientId: document },
      from: new Date(Date.UTC(2026, 0, 1 + n)).toISOString(),
      format: 'csv',
      purpose: 'Consulta do próprio cliente',
    },
  });

const completed = async ({ token }: Client): Promise<string[]> => {
  const { body } = await desk.call<ReportPage>('GET', '/v1/reports?status=completed&limit=200', {
    as: token,
  });
  return body.items.map(({ reportId }) => reportId);
};

beforeAll(async () => {
  desk = await openDesk({
    maker,
    worker: false,
    env: {
      REPORT_CONCURRENCY: String(concurrency),
      REPORT_RUNNING_PER_CLIENT: String(runningPerClient),
      REPORT_OPEN_PER_CLIENT: String(openPerClient),
    },
  });
});
afterAll(() => desk.close());

describe('fairness between clients', () => {
  it("completes 30 reports of 6 clients in fair order within the concurrency limits, and rejects requests above a client's limit", async () => {
    const clients = await Promise.all(Array.from({ length: 6 }, (_, n) => client(n)));
    const answers = await Promise.all(
      clients.flatMap((one) => Array.from({ length: openPerClient }, (_, n) => ask(one, n))),
    );
    expect(new Set(answers.map(({ status }) => status))).toEqual(new Set([202]));
    expect(new Set(answers.map(({ body }) => body.reportId)).size).toBe(30);
    for (const one of clients) expect((await ask(one, 11)).status).toBe(429);

    await desk.startWorker();
    await eventually('30 finished reports', async () => {
      const { rows } = await desk.db.query<{ n: number }>(
        `SELECT count(*)::int AS n FROM relatorios WHERE status_relatorio = 'concluido'`,
      );
      return rows[0]?.n === 30 ? true : undefined;
    });
    const asked = new Set(answers.map(({ body }) => body.reportId));
    const got = (await Promise.all(clients.map(completed))).flat();
    expect(new Set(got)).toEqual(asked);

    expect(begun).toHaveLength(30);
    expect(maxConcurrent).toBeLessThanOrEqual(concurrency);
    expect(maxPerClient).toBeLessThanOrEqual(runningPerClient);
    // No client gets more than two reports ahead of another.
    const turns = new Map(clients.map(({ document }) => [document, 0]));
    for (const document of begun) {
      turns.set(document, (turns.get(document) ?? 0) + 1);
      expect(Math.max(...turns.values()) - Math.min(...turns.values())).toBeLessThanOrEqual(2);
    }
  });

  it("does not let one client's backlog delay another client's single report", async () => {
    const [greedy, modest] = [await client(30), await client(31)];
    for (let n = 0; n < openPerClient; n++) expect((await ask(greedy, n)).status).toBe(202);
    const before = begun.length;
    const { body } = await ask(modest, 0);
    await eventually('its end', async () =>
      (await completed(modest)).includes(body.reportId) ? true : undefined,
    );
    expect(begun.indexOf(modest.document) - before).toBeLessThanOrEqual(concurrency);
    await eventually('the end of the others', async () =>
      (await completed(greedy)).length === openPerClient ? true : undefined,
    );
  });
});
