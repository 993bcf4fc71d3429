import { z } from 'zod';
import { count, type Topic, url } from '../setting-schemas.ts';

export const recoveryTopic = {
  title: 'Backup and recovery',
  settings: {
    BACKUP_STORE: {
      about:
        'Object store for the backups of the database and of a folder OBJECT_STORE, on another disk or in another region: `file:///folder` or `s3://bucket/prefix?region=us-east-1`. For another S3 server, add `endpoint=https://…`, and `profile=NAME` for its credentials in the AWS credentials file. Default: OBJECT_STORE.',
      schema: url('file', 's3').optional(),
    },
    BACKUP_KEEP_DAYS: {
      about:
        'Recovery window: the database can be restored to any time within this many days. The lake keeps replaced files for as long, so set it to the retention of your database backups, whichever tool makes them.',
      schema: count(1, 3_650).default(7),
    },
    OBJECT_STORE_REPLICAS: {
      about:
        'Replicas of OBJECT_STORE, separated by commas: `s3://bucket/prefix?region=us-east-1`. An erasure also deletes its files and their versions there.',
      schema: z
        .string()
        .transform((text) => text.split(',').map((each) => each.trim()))
        .pipe(z.array(url('file', 's3')))
        .optional(),
    },
    BACKUP_SCHEDULE: {
      about:
        'How often a base backup is taken: by `lastro backup` or, if its database role may, by a worker. `external` tells `lastro doctor` that another tool makes the backups, such as Aurora or pgBackRest. Default: `daily` if BACKUP_STORE is set, otherwise `off`.',
      schema: z.enum(['off', 'hourly', 'daily', 'external']).optional(),
    },
    DRILL_SCHEDULE: {
      about:
        'How often the database is restored to a temporary folder and verified: by a worker or, with DATABASE_URL, by `lastro backup`.',
      schema: z.enum(['off', 'daily', 'weekly']).default('off'),
    },
    BACKUP_PATIENCE_SECONDS: {
      about:
        'How long orders wait for WAL replication if `lastro backup` is down or slow. After that they are accepted without it, and an alert fires.',
      schema: count(1, 60).default(5),
    },
  },
} as const satisfies Topic;
