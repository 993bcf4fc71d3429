import { createHmac } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { verifyWebhook, WebhookError } from './webhook.ts';

const key = Buffer.alloc(32, 1);
const secret = `whsec_${key.toString('base64')}`;
const otherSecret = `whsec_${Buffer.alloc(32, 2).toString('base64')}`;
const body = '{"type":"envelope.quorum_decided","id":"m1","areaId":"Jurídico"}';

const signed = (ageSeconds = 0) => {
  const timestamp = String(Math.floor(Date.now() / 1_000) - ageSeconds);
  const signature = createHmac('sha256', key).update(`m1.${timestamp}.${body}`).digest('base64');
  return { 'Webhook-Id': 'm1', 'Webhook-Timestamp': timestamp, 'Webhook-Signature': `v1,${signature}` };
};

describe('webhook verification', () => {
  it.each([
    ['text and plain headers', secret, () => ({ body, headers: signed() })],
    [
      'bytes and Headers',
      secret,
      () => ({ body: new TextEncoder().encode(body), headers: new Headers(signed()) }),
    ],
    ['either secret of a rotation', [otherSecret, secret], () => ({ body, headers: signed() })],
  ])(
    'webhook verification accepts a correctly signed delivery and returns its parsed body, given %s',
    (_name, secrets, request) => {
      expect(verifyWebhook(secrets, request())).toEqual(JSON.parse(body));
      expect(verifyWebhook(secrets, request()).type).toBe(JSON.parse(body).type);
    },
  );

  it.each([
    ['a changed body', secret, () => ({ body: body.replace('m1', 'm2'), headers: signed() })],
    ['another secret', otherSecret, () => ({ body, headers: signed() })],
    ['no secret', [], () => ({ body, headers: signed() })],
    ['an old delivery', secret, () => ({ body, headers: signed(600) })],
    ['missing headers', secret, () => ({ body, headers: {} })],
  ])(
    'webhook verification throws an error for a delivery that cannot be authenticated: %s',
    (_name, secrets, request) => {
      expect(() => verifyWebhook(secrets, request())).toThrow(WebhookError);
    },
  );

  it('webhook verification explains that it needs the raw request body if it is given a parsed one', () => {
    expect(() => verifyWebhook(secret, { body: JSON.parse(body), headers: signed() })).toThrow(
      'raw request body',
    );
  });
});
