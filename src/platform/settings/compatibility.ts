import { z } from 'zod';
import type { Topic } from '../setting-schemas.ts';

export const compatibilityTopic = {
  title: 'Compatibility with release 0.1.0',
  settings: {
    ORDER_RETENTION: {
      about:
        "What is deleted when an area's retention period ends: whole `orders`, or only the partner responses stored as `evidence`. Default: `evidence` on a database that release 0.1.0 created, otherwise `orders`.",
      schema: z.enum(['orders', 'evidence']).optional(),
    },
  },
} as const satisfies Topic;
