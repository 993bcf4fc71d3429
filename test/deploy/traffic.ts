import { setTimeout as sleep } from 'node:timers/promises';
import { exampleOrder } from '../services/servers/example-partner.ts';

export type Traffic = ReturnType<typeof startTraffic>;

const pauseMs = 1_000;

/** Long enough to tell a slow answer from none. */
const giveUpMs = 30_000;

/**
 * Places one order after another, as a bank's channel does: after a refused connection or a 503, it repeats the request
 * with the same idempotency key.
 */
export const startTraffic = (url: string, token: () => Promise<string>) => {
  const stopping = new AbortController();
  const traffic = {
    /** The keys of the orders that were acknowledged. */
    accepted: [] as string[],
    /** Answers that a channel cannot act on. */
    unexpected: [] as string[],
    slowest: { ms: 0, at: '' },
    stop: (): Promise<void> => {
      stopping.abort();
      return running;
    },
  };

  /** Returns whether the request needs no retry. */
  const place = async (key: string): Promise<boolean> => {
    const headers = {
      authorization: `Bearer ${await token()}`,
      'content-type': 'application/json',
      'idempotency-key': key,
    };
    const body = JSON.stringify({ ...exampleOrder, contractId: key });

    const began = new Date();
    const answer = await fetch(`${url}/v1/orders`, {
      method: 'POST',
      headers,
      body,
      signal: AbortSignal.timeout(giveUpMs),
    })
      .then(async (response) => ({ ok: response.ok, status: response.status, text: await response.text() }))
      .catch(() => undefined);
    const ms = Date.now() - began.getTime();
    if (ms > traffic.slowest.ms) traffic.slowest = { ms, at: began.toISOString() };

    if (answer === undefined || answer.status === 503) return false;
    if (answer.ok) traffic.accepted.push(JSON.parse(answer.text).orderKey);
    else traffic.unexpected.push(`${answer.status} ${answer.text}`);
    return true;
  };

  const running = (async (): Promise<void> => {
    for (let number = 1; !stopping.signal.aborted; await sleep(pauseMs))
      if (await place(`traffic-${number}`)) number++;
  })();

  return traffic;
};
