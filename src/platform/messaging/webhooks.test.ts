import { createServer, type IncomingHttpHeaders, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Webhook } from 'standardwebhooks';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { PermanentJobError } from '../jobs/jobs.ts';
import { callbackProblem, isPublicAddress, openWebhooks } from './webhooks.ts';

const secret = `whsec_${Buffer.from('a test secret of 24 byte').toString('base64')}`;
const body = JSON.stringify({ type: 'envelope.quorum_decided', name: 'Órgão "é" 👍' });
const message = { id: 'msg_1', orderKey: 'ord_1', body, at: new Date() };

let server: Server;
let url: string;
let answer: { status: number; headers?: Record<string, string>; hang?: boolean; drips?: boolean } = {
  status: 204,
};
const received: { path: string; headers: IncomingHttpHeaders; text: string }[] = [];

beforeAll(async () => {
  server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      received.push({
        path: request.url ?? '',
        headers: request.headers,
        text: Buffer.concat(chunks).toString(),
      });
      if (answer.drips) {
        response.writeHead(answer.status);
        const drip = setInterval(() => response.write('x'), 50);
        response.once('close', () => clearInterval(drip));
      } else if (!answer.hang) response.writeHead(answer.status, answer.headers).end('x'.repeat(100));
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
beforeEach(() => {
  received.splice(0);
  answer = { status: 204 };
});
afterAll(() => {
  server.closeAllConnections();
  server.close();
});

const send = async (to: string, { allowPrivate = true, timeoutMs = 60_000 } = {}): Promise<void> => {
  const webhooks = openWebhooks({ secret, allowPrivate, timeoutMs, clock: () => new Date() });
  try {
    await webhooks.send(to, message);
  } finally {
    await webhooks.close();
  }
};

describe('webhook delivery', () => {
  it('passes on a Retry-After in seconds or as a date, and ignores any other', async () => {
    const afterMs = (header: string): Promise<unknown> => {
      answer = { status: 429, headers: { 'retry-after': header } };
      return send(`${url}/hook`).catch((error) => error.afterMs ?? error.message);
    };

    expect(await afterMs('20')).toBe(20_000);
    expect(await afterMs(new Date(Date.now() + 3_600_000).toUTCString())).toBeGreaterThan(3_000_000);
    expect(await afterMs('soon')).toContain('found 429');
  });

  it('signs a webhook so that a Standard Webhooks receiver can verify it', async () => {
    await send(`${url}/hook`);
    const [call] = received;
    expect(call).toMatchObject({
      path: '/hook',
      text: body,
      headers: { 'content-type': 'application/json', 'webhook-id': 'msg_1' },
    });
    const headers = call?.headers as Record<string, string>;
    expect(new Webhook(secret).verify(call?.text ?? '', headers)).toEqual(JSON.parse(body));
    expect(() => new Webhook(secret).verify(`${call?.text} `, headers)).toThrow();
    expect(() =>
      new Webhook(`whsec_${Buffer.from('another secret').toString('base64')}`).verify(
        call?.text ?? '',
        headers,
      ),
    ).toThrow();
  });

  it.each([400, 401, 404, 429, 500, 503])('treats status %s as a retryable failure', async (status) => {
    answer = { status };
    const failure = await send(url).catch((error: unknown) => error);
    expect(failure).toBeInstanceOf(Error);
    expect(failure).not.toBeInstanceOf(PermanentJobError);
    expect((failure as Error).message).toContain(String(status));
  });

  it.each([301, 302, 307, 308])('does not follow a %s redirect', async (status) => {
    answer = { status, headers: { location: `${url}/elsewhere` } };
    await expect(send(`${url}/first`)).rejects.toThrow(`found ${status}`);
    expect(received.map(({ path }) => path)).toEqual(['/first']);
  });

  it('treats status 410 as a permanent failure', async () => {
    answer = { status: 410 };
    await expect(send(url)).rejects.toThrow(PermanentJobError);
  });

  it('fails if the receiver does not respond in time', async () => {
    answer = { status: 204, hang: true };
    await expect(send(url, { timeoutMs: 200 })).rejects.toThrow('within 0.2 s');
  });

  it('succeeds on a 2xx status even if the response body never ends', async () => {
    answer = { status: 200, drips: true };
    await send(url, { timeoutMs: 1_000 });
  });

  it('pauses an unresponsive receiver, probes it once, and resumes after a response', async () => {
    let now = Date.now();
    const webhooks = openWebhooks({
      secret,
      allowPrivate: true,
      timeoutMs: 200,
      clock: () => new Date(now),
    });
    const sendNow = () => webhooks.send(url, message).then(() => 'sent', String);
    answer = { status: 204, hang: true };
    for (let count = 0; count < 3; count++) expect(await sendNow()).toContain('no response within');
    expect(await sendNow()).toContain('the next attempt is after');
    now += 10_000;
    expect(await Promise.all([sendNow(), sendNow()])).toEqual([
      expect.stringContaining('no response within'),
      expect.stringContaining('the next attempt is after'),
    ]);
    expect(received).toHaveLength(4);
    answer = { status: 204 };
    now += 20_000;
    expect([await sendNow(), await sendNow()]).toEqual(['sent', 'sent']);
    await webhooks.close();
  });

  it('sends to a paused receiver if that was requested after its last failure', async () => {
    const now = new Date();
    const webhooks = openWebhooks({ secret, allowPrivate: true, timeoutMs: 200, clock: () => now });
    const sendAt = (offsetMs: number) =>
      webhooks
        .send(url, message, { requestedAt: new Date(now.getTime() + offsetMs) })
        .then(() => 'sent', String);
    answer = { status: 204, hang: true };
    await Promise.all([sendAt(-1), sendAt(-1), sendAt(-1)]);

    answer = { status: 204 };
    expect(await sendAt(-1)).toContain('the next attempt is after');
    expect(await sendAt(1)).not.toContain('the next attempt is after');
    await webhooks.close();
  });
});

describe('with private addresses forbidden', () => {
  it.each([
    'https://127.0.0.1/',
    'https://2130706433/',
    'https://0x7f000001/',
    'https://0177.0.0.1/',
    'https://127.1/',
    'https://0.0.0.0/',
    'https://10.1.2.3/',
    'https://172.16.0.1/',
    'https://192.168.0.1/',
    'https://169.254.169.254/latest/meta-data/',
    'https://100.64.0.1/',
    'https://[::1]/',
    'https://[::]/',
    'https://[::ffff:127.0.0.1]/',
    'https://[::ffff:7f00:1]/',
    'https://[::127.0.0.1]/',
    'https://[64:ff9b::7f00:1]/',
    'https://[2002:7f00:1::]/',
    'https://[fd00::1]/',
    'https://[fe80::1]/',
    'https://[fec0::1]/',
    'https://[ff02::1]/',
    'https://user:secret@example.com/',
    'http://example.com/',
    'ftp://example.com/',
    'https://localhost/',
    'https://LOCALHOST./',
    'https://a.localhost:8443/',
    'https://example.com:0/',
    'not a url',
  ])(
    'rejects a webhook callback URL that is malformed, is not https, contains credentials or points to a non-public address: %s',
    (target) => {
      expect(callbackProblem(target, { allowPrivate: false })).toBeDefined();
    },
  );

  it('a webhook to a private address fails permanently, without opening a connection', async () => {
    for (const target of [url, url.replace('http:', 'https:')])
      await expect(send(target, { allowPrivate: false })).rejects.toThrow(PermanentJobError);
    expect(received).toEqual([]);
  });

  it('accepts public https addresses', () => {
    for (const target of ['https://example.com/hook', 'https://8.8.8.8/', 'https://[2600::1]:8443/x?y=z'])
      expect(callbackProblem(target, { allowPrivate: false })).toBeUndefined();
    expect(isPublicAddress('not an address')).toBe(false);
  });
});

describe('with private addresses allowed', () => {
  it('rejects a callback URL that contains credentials, even if private addresses are allowed', () => {
    expect(callbackProblem('http://user:secret@127.0.0.1/', { allowPrivate: true })).toBeDefined();
    expect(callbackProblem('http://127.0.0.1/', { allowPrivate: true })).toBeUndefined();
  });
});
