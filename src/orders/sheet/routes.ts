import { operationsOf } from '../../platform/http/operation.ts';
import type { Routes } from '../../platform/http/routes.ts';
import { maxSheetBytes, orderSheetSchema, sheetRequestSchema } from './schema.ts';

/** HTTP route that parses an uploaded spreadsheet. It accesses no stored data, so it needs no area. */
export const sheetRoutes: Routes = (app) => {
  app.post(
    '/v1/orders/batch/read',
    {
      bodyLimit: Math.ceil((maxSheetBytes * 4) / 3) + 4_096,
      ...operationsOf('desk')(
        'orders:write',
        {
          body: sheetRequestSchema,
          response: { 200: orderSheetSchema },
          operationId: 'readOrderSheet',
          summary: 'Read the orders in a CSV, XLSX or XLS file',
          description:
            'Returns the rows, what was assumed about the file, and the cells that need correcting. Nothing is stored.',
        },
        { serialPerClient: true },
      ),
    },
    async (request) => (await import('./read-sheet.ts')).readOrderSheet(request.body),
  );
};
