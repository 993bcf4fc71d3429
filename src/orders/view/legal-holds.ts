import { z } from 'zod';
import { operationsOf } from '../../platform/http/operation.ts';
import type { Routes } from '../../platform/http/routes.ts';
import { holdKinds, holdsOnOrderSql } from '../../platform/privacy/holds.ts';
import { readerOf } from '../callers.ts';
import type { DecidingDeps } from '../dependencies.ts';
import { requireOrder } from './find-orders.ts';
import { orderKeyParams } from './schema.ts';

const legalHoldSchema = z.object({
  id: z.string(),
  kind: z
    .enum(holdKinds)
    .describe('What the hold names: the order, or its contract, area, company or person.'),
  since: z.string().describe('RFC 3339, UTC.'),
});

const legalHoldsSchema = z.object({ items: z.array(legalHoldSchema) }).meta({
  title: 'OrderLegalHolds',
  examples: [
    {
      items: [{ id: 'hld_01K9Z3V7Q8R2M4N6P8S0T2V4W6', kind: 'contract', since: '2026-11-03T14:00:00.000Z' }],
    },
  ],
});

export const addLegalHoldsRoute = (app: Parameters<Routes>[0], deps: DecidingDeps): void => {
  app.get(
    '/v1/orders/:orderKey/legal-holds',
    operationsOf('desk')('orders:read', {
      params: orderKeyParams,
      response: { 200: legalHoldsSchema },
      operationId: 'listOrderLegalHolds',
      problems: ['order-archived'],
      summary: 'List the legal holds that keep an order from erasure and retention',
      description: "A hold's reason and subject are left out, because they may name other people.",
    }),
    async (request) => {
      const { orderKey } = request.params;
      await requireOrder(deps, readerOf(deps, request), orderKey);

      const { rows } = await deps.db.query<Omit<z.output<typeof legalHoldSchema>, 'since'> & { since: Date }>(
        `SELECT h.hold_id AS id, h.kind, h.placed_at AS since FROM envelopes e, active_holds h
         WHERE e.envelope_id = $1 AND h.hold_id IN (${holdsOnOrderSql('e')}) ORDER BY h.placed_at, h.hold_id`,
        [orderKey],
      );
      return { items: rows.map((hold) => ({ ...hold, since: hold.since.toISOString() })) };
    },
  );
};
