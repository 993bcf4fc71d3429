import { z } from 'zod';
import { isCidr } from '../networks.ts';
import type { Topic } from '../setting-schemas.ts';

export const connectionsTopic = {
  title: 'Outbound connections',
  settings: {
    LASTRO_CONNECTIONS: {
      about:
        'Path or text of a YAML file with the addresses, credentials and certificates of partners, pipeline sources, webhook receivers, alert channels, ServiceNow, SMTP and Kafka. See `docs/operations/connections.md`.',
      schema: z.string().optional(),
      secret: true,
    },
    WEBHOOK_ALLOWED_NETWORKS: {
      about:
        'Comma-separated private networks to which webhooks may go over https: `10.20.0.0/16,fd00:1::/48`.',
      schema: z
        .string()
        .transform((text) => text.split(',').map((part) => part.trim()))
        .refine((parts) => parts.every(isCidr), 'expected networks such as 10.0.0.0/8, separated by commas')
        .optional(),
    },
    LASTRO_PARTNERS: {
      about: 'Folder with partner adapters. See `docs/desk/partners.md`.',
      schema: z.string().optional(),
    },
  },
} as const satisfies Topic;
