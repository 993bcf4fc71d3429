import type { Pool } from 'pg';
import { z } from 'zod';
import { operationsOf } from '../platform/http/operation.ts';
import { principalOf, type Routes } from '../platform/http/routes.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { adoptionFigures, orderFigures, partnerFigures, stageFigures } from './figures/figures.ts';
import { type Period, periodOf } from './figures/period.ts';
import { signingFigures } from './figures/signing.ts';
import {
  adoptionSchema,
  orderFiguresSchema,
  partnerFiguresSchema,
  signingFiguresSchema,
  stageFiguresSchema,
} from './schema.ts';

const operation = operationsOf('insights');

export type InsightRoutesDeps = { readonly db: Pool; readonly clock: () => Date };

const querystring = z.strictObject({
  from: z.iso
    .date()
    .optional()
    .describe('First day, in São Paulo time. Default: the 30 days ending on `to`.'),
  to: z.iso.date().optional().describe('Last day, inclusive. Default: today.'),
  areaId: z.string().max(64).optional().describe('Default: all areas that the token allows.'),
});

/**
 * HTTP routes for dashboard figures. All but `signing` read daily totals, so their speed does not depend on
 * the number of orders.
 */
export const insightRoutes =
  ({ db, clock }: InsightRoutesDeps): Routes =>
  (app) => {
    const add = <Figures extends z.ZodType>(
      path: string,
      {
        schema,
        read,
        ...described
      }: {
        operationId: string;
        summary: string;
        schema: Figures;
        read: (db: Db, period: Period) => Promise<z.input<Figures>>;
      },
    ): void => {
      app.get(
        `/v1/insights/${path}`,
        operation('orders:read', { querystring, response: { 200: schema as z.ZodType }, ...described }),
        async (request) => read(db, periodOf(principalOf(request), request.query, clock())),
      );
    };
    add('orders', {
      operationId: 'getOrderFigures',
      summary: 'Get order counts, outcomes and no-quorum reasons',
      schema: orderFiguresSchema,
      read: orderFigures,
    });
    add('signing', {
      operationId: 'getSigningFigures',
      summary: 'Get amounts, the time to sign and the backlog',
      schema: signingFiguresSchema,
      read: (pool, period) => signingFigures(pool, period, clock()),
    });
    add('partners', {
      operationId: 'getPartnerFigures',
      summary: 'Get partner call counts, latency, failures and cost',
      schema: partnerFiguresSchema,
      read: partnerFigures,
    });
    add('stages', {
      operationId: 'getStageFigures',
      summary: 'Get the time that orders spend in each stage, longest first',
      schema: stageFiguresSchema,
      read: stageFigures,
    });
    add('adoption', {
      operationId: 'getAdoption',
      summary: 'Get usage by area',
      schema: adoptionSchema,
      read: adoptionFigures,
    });
  };
