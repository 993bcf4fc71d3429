import { z } from 'zod';
import { count, type Topic } from '../setting-schemas.ts';

export const archiveTopic = {
  title: 'Archive',
  settings: {
    LASTRO_ORDERS_TABLE: {
      about: 'DynamoDB table from which old orders are archived.',
      schema: z
        .string()
        .regex(/^[\w.-]{3,255}$/, 'expected the name of a table')
        .default('ordens'),
    },
    LASTRO_ORDERS_MAPPING: {
      about:
        'Mapping file for a table whose items differ from the contract; `lastro archive adopt TABLE --out FILE` generates it.',
      schema: z.string().optional(),
    },
    ARCHIVE_OLDER_THAN: {
      about: 'Age since the last update at which orders are archived. An area can override it.',
      schema: z
        .string()
        .regex(/^[1-9]\d{0,4}(d|mo|y)$/, 'expected an age such as 6mo, 1y or 90d')
        .default('6mo'),
    },
    ARCHIVE_SCHEDULE: {
      about: 'How often workers run the archive: at 03:00 UTC, on Sundays if weekly.',
      schema: z.enum(['off', 'daily', 'weekly']).default('off'),
    },
    ARCHIVE_READ_UNITS: {
      about: 'Max read capacity units per second that the archive uses; it slows down when throttled.',
      schema: z.coerce.number().int().min(1).default(500),
    },
    ARCHIVE_WRITE_UNITS: {
      about: 'Max write capacity units per second used for deletions.',
      schema: z.coerce.number().int().min(1).default(500),
    },
    ARCHIVE_REMOVE_DELAY_HOURS: {
      about:
        'Delay between verifying an archived order and deleting it from DynamoDB, or its evidence from PostgreSQL, in hours.',
      schema: count(0, 24 * 365).default(0),
    },
  },
} as const satisfies Topic;
