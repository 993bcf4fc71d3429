import { z } from 'zod';
import { count, port, type Topic } from '../setting-schemas.ts';

export const workerRoles = ['desk', 'data'] as const;

export const processTopic = {
  title: 'Process',
  settings: {
    LASTRO_HOME: {
      about:
        'Folder for the embedded database, the object store and the keys. If not set, the nearest `.lastro` in the working directory or above it is used.',
      schema: z.string().default('./.lastro'),
    },
    LASTRO_CONFIG: {
      about:
        "Configuration folder with the bank's own files under conventional names: a path, or `s3://bucket/prefix`. A setting that names a file takes precedence. See `docs/reference/configuration-folder.md`.",
      schema: z
        .string()
        .regex(/^(s3:\/\/[^/]|(?!\w+:\/\/))/, 'expected a path, or a URL such as s3://bucket/prefix')
        .optional(),
    },
    LASTRO_HOST: { about: 'Address that the API listens on.', schema: z.string().default('127.0.0.1') },
    LASTRO_PORT: { about: 'Port of the API.', schema: port.default(8080) },
    LASTRO_WORKER_PORT: {
      about:
        'Port for the health checks and metrics of `lastro worker`; 0 disables it. `lastro up` serves them on the API port.',
      schema: port.default(8082),
    },
    LASTRO_SANDBOX_PORT: {
      about: 'Port of the sandbox (partner stand-ins and identity provider) that `lastro up` starts.',
      schema: port.default(8081),
    },
    LASTRO_OPERATOR: {
      about:
        "The person who runs a command, as the audit trail and the run history record it. If not set, the operating system's user. Lastro does not verify it.",
      schema: z.string().optional(),
    },
    LASTRO_LOG_LEVEL: {
      about:
        'Minimum level of the JSON logs on standard error. For `worker --once` without `--json`, the default is `warn`.',
      schema: z.enum(['trace', 'debug', 'info', 'warn', 'error', 'fatal']).default('info'),
    },
    WORKER_ROLE: {
      about: "The jobs that `lastro worker` takes: the desk's or the lake's. If not set, it takes all.",
      schema: z.enum(workerRoles).optional(),
    },
    WORKER_CONCURRENCY: {
      about: 'Number of orders that a worker process assembles concurrently.',
      schema: count(1, 512).default(128),
    },
  },
} as const satisfies Topic;
