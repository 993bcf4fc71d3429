import { expect, it } from 'vitest';
import { parseConfig } from '../config.ts';
import { subscribersOf } from './outbox.ts';

const credit = { url: 'https://bank.example/hook', areas: ['CRD01'], signingSecrets: [{ env: 'SECRET' }] };

it.each([
  ['required with areas', { credit: { ...credit, signingSecrets: undefined } }],
  ['credit has the same address', { credit, other: { url: `${credit.url}/` } }],
  ['CRD01 already has the webhook credit', { credit, other: { ...credit, url: 'https://other.example' } }],
])("refuses an ambiguous area's webhook: %s", (message, webhooks) => {
  const config = parseConfig({ LASTRO_CONNECTIONS: JSON.stringify({ webhooks }) });

  expect(() => subscribersOf(config)).toThrow(message);
});
