import { z } from 'zod';

const head = { id: z.string(), areaId: z.string(), at: z.string().describe('RFC 3339, UTC.') };

/**
 * The credit model events in `GET /v1/messages`. They say only that something happened, because a client that
 * reads messages may not be allowed to read decisions.
 */
export const modelMessages = [
  z
    .object({
      type: z.enum(['credit.decided', 'credit.reviewed']),
      ...head,
      decisionId: z.string(),
      applicationId: z.string(),
    })
    .meta({ title: 'CreditDecided' }),
  z
    .object({
      type: z.enum(['model.trained', 'model.promoted', 'model.alert']),
      ...head,
      model: z.string(),
      version: z.int(),
    })
    .meta({ title: 'ModelChanged' }),
] as const;
