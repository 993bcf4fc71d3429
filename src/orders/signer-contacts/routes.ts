import type { App } from '../../platform/http/app.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { readerOf } from '../callers.ts';
import type { DecidingDeps } from '../dependencies.ts';
import { orderKeyParams } from '../view/schema.ts';
import { readSignerContacts, signerContactsSchema } from './contacts.ts';

export const addContactsRoute = (app: App, deps: DecidingDeps): void => {
  app.get(
    '/v1/orders/:orderKey/contacts',
    operationsOf('orders')('orders:contacts', {
      params: orderKeyParams,
      response: { 200: signerContactsSchema },
      operationId: 'getSignerContacts',
      problems: ['conflict', 'partner-unavailable', 'order-archived', 'too-much-work'],
      summary: "Get the unmasked contacts of an order's signers",
      description: 'Only while the order may be signed. Each read is recorded in the audit trail.',
    }),
    async (request) => readSignerContacts(deps, readerOf(deps, request), request.params.orderKey),
  );
};
