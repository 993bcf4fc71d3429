import { arnKinds, policies } from './permissions.ts';
import { database, environment, placeholders, ports, secrets, upgradeEnvironment } from './settings.ts';
import { sizes } from './sizes.ts';

/** The longest backup retention that Aurora offers. */
const backupKeepDays = 35;

const service = (name: keyof typeof ports, diskGiB: number) => ({
  command: [name],
  port: ports[name],
  disk_gib: diskGiB,
  health_check: [
    'CMD',
    'node',
    '-e',
    `fetch('http://127.0.0.1:${ports[name]}/livez').then(({ok})=>process.exit(ok?0:1),()=>process.exit(1))`,
  ],
});

/**
 * An S3 lifecycle rule. No property is optional, because all elements of a Terraform list must have the same
 * type.
 */
type LifecycleRule = {
  readonly id: string;
  readonly prefix: string;
  readonly expiration_days: number | null;
  readonly noncurrent_days: number | null;
  readonly abort_upload_days: number | null;
  readonly expired_delete_markers: boolean;
};

const rule = (id: string, fields: Partial<LifecycleRule>): LifecycleRule => ({
  id,
  prefix: '',
  expiration_days: null,
  noncurrent_days: null,
  abort_upload_days: null,
  expired_delete_markers: false,
  ...fields,
});

const lifecycle = {
  store: [
    // Keep old object versions longer than database backups: a lake catalog restored from a backup refers to
    // files that have since been deleted.
    rule('versions', {
      noncurrent_days: backupKeepDays + 1,
      abort_upload_days: 7,
      expired_delete_markers: true,
    }),
    // Expire Athena's query results after a day: they can hold personal data, and Lastro reads them at once.
    rule('athena', { prefix: 'scratch/athena/', expiration_days: 1, noncurrent_days: 1 }),
    // Bodies of order result messages that are too large for SQS. The messages that point to them stay up to
    // 14 days in the queue, then 30 in the EventBridge archive.
    rule('messages', { prefix: 'messages/', expiration_days: 45, noncurrent_days: 1 }),
  ],
  lease: [rule('versions', { noncurrent_days: 1, expired_delete_markers: true })],
};

/** The metrics that alarms read from CloudWatch, where `monitoring/collector.yml` sends them. */
const metrics = {
  namespace: 'Lastro',
  log_group: '/lastro/metrics',
  // Scale the workers on their job backlog too. Workers that wait for partner systems use no CPU, so CPU
  // alone does not show that there are too few.
  scaling: {
    name: 'lastro_worker_backlog_seconds',
    dimensions: { service: 'worker' },
    statistic: 'Maximum',
    steps: [
      { from: 30, add: 1 },
      { from: 120, add: 4 },
    ],
  },
  // Route 53 sends clients to the region in which this metric is at least 1.
  active_region: { name: 'lastro_region_active', dimensions: { service: 'api' }, statistic: 'Maximum' },
} as const;

/** The Terraform module reads this as `infra/terraform/generated/deployment.json`, which `generate.ts` writes. */
export const deployment = {
  placeholders,
  arn_kinds: arnKinds,
  policies,
  environment,
  upgrade_environment: upgradeEnvironment,
  secrets,
  sizes,
  container: {
    user: '1000:1000',
    // The longest stop timeout that Fargate allows, so that running requests and jobs can finish.
    stop_timeout_seconds: 120,
    health_start_seconds: 60,
    volumes: { home: '/var/lib/lastro', tmp: '/tmp' },
    // Memory reserved for the OpenTelemetry collector sidecar. Lastro's container is limited to the rest of
    // the task's memory.
    collector_memory_mib: 128,
    collector_image: 'public.ecr.aws/aws-observability/aws-otel-collector:v0.45.0',
  },
  tasks: {
    // The API has three file caches (queries, reports, searches for a person), and two queries that may spill.
    api: service('api', 100),
    // Half of a worker's disk holds the caches of four jobs, and the other half their spill.
    worker: service('worker', 200),
    upgrade: { command: ['schema', 'upgrade', '--grant-to', database.role], disk_gib: 21 },
  },
  // The API's default SQL_MEMORY for each memory size of its ECS task, largest first. The API runs two
  // queries at once, and each needs SQL_MEMORY plus 300 MiB.
  api_sql_memory: [
    { from_mib: 3072, value: '800MB' },
    { from_mib: 2048, value: '500MB' },
    { from_mib: 0, value: '100MB' },
  ],
  balancer: {
    // Not /readyz: no process is ready during a database failover, and ECS would replace them all.
    health_path: '/livez',
    // Shorter than the API's keep-alive timeout, and longer than its longest silence during a request.
    idle_timeout_seconds: 910,
  },
  database: {
    ...database,
    backup_keep_days: backupKeepDays,
    // Run these statements once, as the role that owns the tables, before the first schema upgrade.
    bootstrap_sql: [
      `CREATE ROLE ${database.role} LOGIN`,
      `GRANT rds_iam TO ${database.role}`,
      // The role needs CREATE because `lastro migrate` creates its own schema, `lastro_migrate`, and the
      // schemas of the migrated tables.
      `GRANT CREATE ON DATABASE ${database.name} TO ${database.role}`,
    ],
  },
  athena_results_prefix: 'scratch/athena/',
  lifecycle,
  metrics,
} as const;
