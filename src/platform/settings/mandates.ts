import { z } from 'zod';
import { count, flag, type Topic } from '../setting-schemas.ts';

const partner = z.enum(['parameters', 'domains', 'powers', 'people', 'registry', 'notifications']);

export const mandatesTopic = {
  title: 'Mandates',
  settings: {
    MANDATES_SERVE: {
      about:
        'Partner systems that stored mandates replace, separated by commas: `parameters`, `domains`, `powers`, `people`, `registry`, `notifications`. Default: all six if no partner system is configured, otherwise none.',
      schema: z
        .string()
        .transform((text) => text.split(',').map((name) => name.trim()))
        .pipe(z.array(partner))
        .optional(),
    },
    MANDATES_FIRST: {
      about:
        'Use stored mandates for the areas, companies and people that are stored, and query the partner systems for all others. Default: false; true if `lastro up` uses the sandbox as its partners.',
      schema: flag.optional(),
    },
    MANDATES_ADD_APPROVALS: {
      about: "Add a stored company's `approvals` to the response of an external powers system.",
      schema: flag.default(false),
    },
    NOTIFY_PARTNER_OF_HOLDS: {
      about:
        "The notification partner accepts the template `order_held`. Lastro's own e-mail always tells signers of a hold.",
      schema: flag.default(false),
    },
    MANDATES_RETENTION_DAYS: {
      about: 'How long a superseded version of a mandate and an unused document are kept, in days.',
      schema: count(1, 36_500).default(3_650),
    },
  },
} as const satisfies Topic;
