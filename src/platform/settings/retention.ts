import { z } from 'zod';
import type { Topic } from '../setting-schemas.ts';

export const retentionTopic = {
  title: 'Retention of orders',
  settings: {
    ORDER_RETENTION: {
      about:
        "What is deleted when an area's retention period ends: whole `orders`, or only the partner responses stored as `evidence`. Default: `orders`, unless `lastro doctor` reports `evidence` for your database.",
      schema: z.enum(['orders', 'evidence']).optional(),
    },
  },
} as const satisfies Topic;
