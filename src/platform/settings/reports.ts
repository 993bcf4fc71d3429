import { z } from 'zod';
import { count, type Topic } from '../setting-schemas.ts';

export const reportsTopic = {
  title: 'Reports',
  settings: {
    REPORT_CONCURRENCY: {
      about: 'Number of reports that a worker process generates concurrently; each may use `SQL_MEMORY`.',
      schema: count(1, 64).default(2),
    },
    REPORT_RUNNING_PER_CLIENT: {
      about: 'Max running reports per client or portal user; further ones are queued.',
      schema: count(1, 64).default(2),
    },
    REPORT_OPEN_PER_CLIENT: {
      about: 'Max queued and running reports per client or portal user; further requests get 429.',
      schema: count(1, 10_000).default(20),
    },
    REPORT_DAILY_PER_CLIENT: {
      about: 'Max reports per client or portal user per calendar day in São Paulo; further requests get 429.',
      schema: count(1, 1_000_000).default(200),
    },
    REPORT_KEEP_HOURS: { about: 'Retention of report files, in hours.', schema: count(1, 8_760).default(72) },
    REPORT_LINK_SECONDS: {
      about: 'Lifetime of a download link, in seconds.',
      schema: count(10, 3_600).default(300),
    },
    REPORT_REUSE_SECONDS: {
      about:
        'Max age of a file that is reused for an identical request from the same client, if its data is unchanged; 0 disables reuse.',
      schema: count(0, 86_400).default(600),
    },
    REPORT_CURRENT_ORDERS: {
      about:
        'With `dynamodb`, reports, access answers and erasures also read the orders in LASTRO_ORDERS_TABLE. That is the default if LASTRO_ORDERS_TABLE or LASTRO_ORDERS_MAPPING is set. A report on one order reads one item; any other report scans the table.',
      schema: z.enum(['off', 'dynamodb']).optional(),
    },
    REPORT_ENGINE: {
      about:
        'Engine that reads archived orders for reports: `duckdb` in the worker, `trino` (see TRINO_…) or `athena` (see ATHENA_…; needs an S3 store).',
      schema: z.enum(['duckdb', 'trino', 'athena']).default('duckdb'),
    },
    REPORT_MAX_SECONDS: {
      about: 'Timeout of a report, in seconds.',
      schema: count(1, 18_000).default(3_600),
    },
  },
} as const satisfies Topic;
