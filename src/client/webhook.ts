import { Buffer } from 'node:buffer';
import { Webhook, WebhookVerificationError } from 'standardwebhooks';
import type { Message } from './openapi.ts';

/** What `POST /v1/receivers/test` sends. */
type TestMessage = { type: 'test'; id: string; at: string };

/** The body of a webhook. Later versions may add types, so ignore those that you do not know. */
export type WebhookMessage = Message | TestMessage;

export type WebhookRequest = {
  /** The body exactly as it was received. JSON that was parsed and serialized again does not verify. */
  body: string | Uint8Array;
  headers: Headers | Readonly<Record<string, string | string[] | undefined>>;
};

/** The request is not a recent webhook signed with one of the secrets. Respond with 401. */
export class WebhookError extends Error {
  override readonly name = 'WebhookError';
}

const signatureHeaders = (headers: WebhookRequest['headers']): Record<string, string> =>
  Object.fromEntries(
    (headers instanceof Headers ? [...headers] : Object.entries(headers)).flatMap(([name, value]) =>
      /^webhook-/i.test(name) && value !== undefined ? [[name, [value].flat().join(' ')]] : [],
    ),
  );

/**
 * Verifies a webhook (Standard Webhooks) and returns its message. A message can be delivered more than once:
 * de-duplicate by its `id`.
 * @param secret `whsec_…`; during a rotation, pass the old and the new one
 * @throws WebhookError if no signature matches, or the timestamp is more than five minutes off
 */
export const verifyWebhook = (
  secret: string | readonly string[],
  { body, headers }: WebhookRequest,
): WebhookMessage => {
  if (typeof body !== 'string' && !(body instanceof Uint8Array))
    throw new TypeError('verifyWebhook needs the raw request body, as a string or bytes, not parsed JSON');
  let reason = 'no secret was given';
  for (const each of [secret].flat()) {
    try {
      return new Webhook(each).verify(Buffer.from(body), signatureHeaders(headers)) as WebhookMessage;
    } catch (error) {
      if (!(error instanceof WebhookVerificationError)) throw error;
      reason = error.message;
    }
  }
  throw new WebhookError(`Invalid webhook: ${reason}`);
};
