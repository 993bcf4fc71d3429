import { alertRoutes } from '../../src/alerts/http.ts';
import { consorcioRoutes } from '../../src/consorcio/http.ts';
import { flowRoutes } from '../../src/flows/http.ts';
import { insightRoutes } from '../../src/insights/http.ts';
import { lakeRoutes } from '../../src/lake/http.ts';
import { mandateRoutes } from '../../src/mandates/http.ts';
import { migrationRoutes } from '../../src/migrate/http.ts';
import { modelRoutes } from '../../src/models/http.ts';
import { orderRoutes } from '../../src/orders/http.ts';
import {
  auditRoutes,
  paperRoutes,
  reviewRoutes,
  signatureCheckRoutes,
  signedDocumentRoutes,
} from '../../src/orders/orders.ts';
import { openHttp } from '../../src/platform/http/server.ts';
import { silentLog } from '../../src/platform/log.ts';
import { deliveryRoutes } from '../../src/platform/messaging/http.ts';
import { openMetrics } from '../../src/platform/metrics.ts';
import { privacyRoutes } from '../../src/privacy/http.ts';
import { queryRoutes } from '../../src/queries/http.ts';
import { quorumRoutes } from '../../src/quorum/http.ts';
import { backupRoutes } from '../../src/recovery/http.ts';
import { reportRoutes } from '../../src/reports/http.ts';
import type { Document } from './types-of.ts';

/**
 * Builds the OpenAPI document (`/openapi.json`) of the routes that the portal uses, without starting any
 * service.
 */
export const openApiDocument = async (): Promise<Document> => {
  const app = await openHttp({
    log: silentLog(),
    metrics: openMetrics('openapi'),
    authenticate: async () => {
      throw new Error('expected no request');
    },
    limits: { client: 1_000, address: 1_000, refused: 1_000 },
    ready: async () => {},
    version: '0',
  });
  // The routes use their dependencies only while handling a request, so empty objects are enough.
  await orderRoutes({} as Parameters<typeof orderRoutes>[0])(app);
  await auditRoutes({} as Parameters<typeof auditRoutes>[0])(app);
  await backupRoutes({} as Parameters<typeof backupRoutes>[0])(app);
  await alertRoutes({} as Parameters<typeof alertRoutes>[0])(app);
  await consorcioRoutes({} as Parameters<typeof consorcioRoutes>[0])(app);
  await flowRoutes({} as Parameters<typeof flowRoutes>[0])(app);
  await insightRoutes({} as Parameters<typeof insightRoutes>[0])(app);
  await queryRoutes({} as Parameters<typeof queryRoutes>[0])(app);
  await lakeRoutes({ config: {} } as Parameters<typeof lakeRoutes>[0])(app);
  await deliveryRoutes({} as Parameters<typeof deliveryRoutes>[0])(app);
  await mandateRoutes({ config: {} } as Parameters<typeof mandateRoutes>[0])(app);
  await reviewRoutes({} as Parameters<typeof reviewRoutes>[0])(app);
  await paperRoutes({} as Parameters<typeof paperRoutes>[0])(app);
  await migrationRoutes({} as Parameters<typeof migrationRoutes>[0])(app);
  await modelRoutes({ metrics: openMetrics('routes') } as Parameters<typeof modelRoutes>[0])(app);
  await quorumRoutes({} as Parameters<typeof quorumRoutes>[0])(app);
  await reportRoutes({} as Parameters<typeof reportRoutes>[0])(app);
  await privacyRoutes({} as Parameters<typeof privacyRoutes>[0])(app);
  await signedDocumentRoutes({} as Parameters<typeof signedDocumentRoutes>[0])(app);
  await signatureCheckRoutes({} as Parameters<typeof signatureCheckRoutes>[0])(app);
  await app.ready();
  const document = app.swagger() as Document;
  await app.close();
  return document;
};
