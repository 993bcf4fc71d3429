import type { Config } from '../../src/platform/config.ts';

/**
 * The placeholders in the settings, whose values a deployment supplies. If a value is empty, the settings
 * that use it are left out.
 */
export const placeholders = {
  region: 'The AWS region.',
  database_host: "The cluster's writer endpoint.",
  database_port: "The cluster's port.",
  store_bucket: 'The name of the object store bucket.',
  queue_url: 'The URL of the results queue.',
  orders_table: 'The name of the DynamoDB table.',
  workgroup: 'The name of the Athena workgroup.',
  cluster: 'The name of the ECS cluster, whose services are named api and worker.',
  blocked_ip_set_arn: 'The ARN of the WAF IP set.',
  trusted_proxies: "The load balancer's networks, separated by commas.",
  public_url: 'The URL at which clients reach the API.',
  oidc_issuer: 'The issuer of bearer tokens.',
  oidc_identity: 'The YAML text that maps roles to scopes and areas (docs/operations/identity.md).',
  oidc_filters_scopes: '"true" if the issuer gives each person only the scopes that they may have.',
  partners_url: 'The base URL of the partner systems.',
  config_url: 'The S3 URL of the configuration folder (docs/reference/configuration-folder.md).',
  backup_keep_days: "The retention of the cluster's backups.",
  replica_bucket: "The name of the other region's store bucket.",
  replica_region: 'The other region.',
  lease_bucket: 'The name of the lease bucket.',
  lease_region: 'The region of the lease bucket.',
} as const;

/** The name of a value that a deployment supplies to the settings: a key of {@link placeholders}. */
export type Placeholder = keyof typeof placeholders;

/** An environment variable whose value contains `${name}` for each name in `uses`. */
export type Setting = {
  readonly name: string;
  readonly value: string;
  readonly uses: readonly Placeholder[];
};

type Environment = Partial<Record<keyof Config, string>>;

/** How a placeholder is written in a value. */
export const slot = (name: Placeholder): string => `\${${name}}`;

const settingsOf = (environment: Environment): Setting[] =>
  Object.entries(environment).map(([name, value]) => ({
    name,
    value,
    uses: (Object.keys(placeholders) as Placeholder[]).filter((each) => value.includes(slot(each))),
  }));

/** The ports of the containers. */
export const ports = { api: 8080, worker: 8082 } as const;

/**
 * The database name, the role that owns its tables, and the role that Lastro's processes use, which cannot
 * alter the tables.
 */
export const database = { name: 'lastro', owner: 'lastro', role: 'lastro_desk' } as const;

const databaseUrl = (role: string): string =>
  `postgres://${role}@${slot('database_host')}:${slot('database_port')}/${database.name}?sslmode=verify-full&sslrootcert=/app/rds.pem`;

/** Settings derived from the deployed resources. They override the module's `settings`. */
export const environment = settingsOf({
  DATABASE_URL: `${databaseUrl(database.role)}&passwordfrom=aws-iam`,
  MIGRATE_AT_START: 'false',
  BACKUP_KEEP_DAYS: slot('backup_keep_days'),
  // Aurora makes the backups.
  BACKUP_SCHEDULE: 'external',
  AWS_REGION: slot('region'),
  OBJECT_STORE: `s3://${slot('store_bucket')}`,
  OBJECT_STORE_REPLICAS: `s3://${slot('replica_bucket')}?region=${slot('replica_region')}`,
  REGION_LEASE: `s3://${slot('lease_bucket')}?region=${slot('lease_region')}`,
  MESSAGES_SQS_URL: slot('queue_url'),
  LASTRO_ORDERS_TABLE: slot('orders_table'),
  LAKE_CATALOG: 'jdbc+glue',
  ATHENA_WORKGROUP: slot('workgroup'),
  OIDC_ISSUER: slot('oidc_issuer'),
  OIDC_IDENTITY_FILE: slot('oidc_identity'),
  OIDC_FILTERS_SCOPES: slot('oidc_filters_scopes'),
  PARTNERS_URL: slot('partners_url'),
  PUBLIC_URL: slot('public_url'),
  // The alert actions `restart`, `scale` and `block` use these settings, if ALERT_ACTIONS allows them.
  ALERT_ECS_SERVICES: `${slot('cluster')}/{service}`,
  ALERT_WAF_IP_SET: slot('blocked_ip_set_arn'),
  LASTRO_CONFIG: slot('config_url'),
  LASTRO_HOME: '/var/lib/lastro',
  LASTRO_HOST: '0.0.0.0',
  LASTRO_PORT: String(ports.api),
  LASTRO_WORKER_PORT: String(ports.worker),
  LASTRO_TRUSTED_PROXIES: slot('trusted_proxies'),
});

/**
 * The environment of the schema upgrade task, which connects as the tables' owner, with the password in
 * PGPASSWORD. The task also gets the module's `settings`.
 */
export const upgradeEnvironment = settingsOf({
  DATABASE_URL: databaseUrl(database.owner),
  LASTRO_HOME: '/var/lib/lastro',
  LASTRO_ORDERS_TABLE: slot('orders_table'),
});

/** The keys of the settings secret that every process needs. */
export const secrets = ['PERSON_ID_KEY', 'WEBHOOK_SECRET', 'CERTIFICATE_KEYS'] satisfies (keyof Config)[];
