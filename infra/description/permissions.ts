/**
 * The kinds of resource that the policies cover. A deployment supplies a list of ARNs for each; an empty list drops
 * the statements about that kind.
 */
export const arnKinds = {
  store: 'The bucket of OBJECT_STORE.',
  replicas: "The buckets of OBJECT_STORE_REPLICAS: the other region's store.",
  lease: 'The bucket of REGION_LEASE.',
  sources: 'Buckets that consolidations and pipelines only read.',
  config: 'The bucket of LASTRO_CONFIG.',
  config_objects: 'The objects below its prefix.',
  config_keys: 'Its KMS key.',
  orders: 'The DynamoDB table of LASTRO_ORDERS_TABLE.',
  current_orders: 'The same table, unless REPORT_CURRENT_ORDERS is off.',
  glue: 'The common start of Glue ARNs: arn:PARTITION:glue:REGION:ACCOUNT.',
  workgroup: 'The Athena workgroup.',
  queue: 'The SQS queue of MESSAGES_SQS_URL.',
  services: 'The ECS services of the API and the workers.',
  blocked: 'The WAF IP set of ALERT_WAF_IP_SET.',
  database_user: 'The database role: arn:PARTITION:rds-db:REGION:ACCOUNT:dbuser:CLUSTER_RESOURCE_ID/ROLE.',
  keys: 'The KMS keys of the store, the queue and the table.',
  source_keys: 'The KMS keys of the source buckets.',
  streams: 'The Kinesis streams of LASTRO_STREAMS.',
  stream_keys: "arn:PARTITION:kms:REGION:ACCOUNT:key/* for each of the streams' regions.",
  source_database_users: 'The users of source databases with passwordfrom=aws-iam.',
  kafka_clusters: 'The MSK clusters of connections with aws-iam.',
  kafka_read_topics: 'Their topics that LASTRO_STREAMS reads.',
  kafka_write_topics: 'Their topics that Lastro publishes to.',
  metrics_workspace: 'The workspace of managed Prometheus.',
  metrics_log: 'The log group from which CloudWatch extracts metrics, without a trailing :*.',
} as const;

/** A kind of AWS resource that the IAM policies cover: a key of {@link arnKinds}. */
export type ArnKind = keyof typeof arnKinds;

/**
 * An IAM Allow statement. Its resources are the ARNs of the resource kind `on`, each combined with each of
 * `suffixes`.
 */
export type Statement = {
  readonly sid: string;
  readonly actions: readonly string[];
  readonly on: ArnKind;
  readonly suffixes: readonly string[];
  /** IAM conditions. Each compares its `variable` with the ARNs of the resource kind named by its `on`. */
  readonly conditions: readonly { readonly test: string; readonly variable: string; readonly on: ArnKind }[];
};

type Target = Pick<Statement, 'on'> & Partial<Pick<Statement, 'suffixes' | 'conditions'>>;

/**
 * The groups of resources on which actions are granted. Each becomes one IAM statement, whose Sid is the
 * group's key.
 */
const targets = {
  Store: { on: 'store' },
  // Covers every object in the bucket, because a list of key prefixes would have to grow with every release.
  StoreObjects: { on: 'store', suffixes: ['/*'] },
  Replicas: { on: 'replicas' },
  ReplicaObjects: { on: 'replicas', suffixes: ['/*'] },
  Lease: { on: 'lease' },
  LeaseObjects: { on: 'lease', suffixes: ['/region/*'] },
  Sources: { on: 'sources' },
  SourceObjects: { on: 'sources', suffixes: ['/*'] },
  Config: { on: 'config' },
  ConfigObjects: { on: 'config_objects' },
  ConfigKeys: { on: 'config_keys' },
  Orders: { on: 'orders', suffixes: ['', '/index/*'] },
  CurrentOrders: { on: 'current_orders', suffixes: ['', '/index/*'] },
  Catalog: { on: 'glue', suffixes: [':catalog', ':database/*', ':table/*/*'] },
  Workgroup: { on: 'workgroup' },
  Queue: { on: 'queue' },
  Services: { on: 'services' },
  Blocked: { on: 'blocked' },
  Database: { on: 'database_user' },
  Keys: { on: 'keys' },
  SourceKeys: { on: 'source_keys' },
  Streams: { on: 'streams' },
  // The owner of a Kinesis stream chooses its KMS key, so any key is allowed, but only for the records of the
  // configured streams.
  StreamKeys: {
    on: 'stream_keys',
    conditions: [{ test: 'StringEquals', variable: 'kms:EncryptionContext:aws:kinesis:arn', on: 'streams' }],
  },
  SourceDatabases: { on: 'source_database_users' },
  Kafka: { on: 'kafka_clusters' },
  KafkaRead: { on: 'kafka_read_topics' },
  KafkaWrite: { on: 'kafka_write_topics' },
  Metrics: { on: 'metrics_workspace' },
  MetricsLog: { on: 'metrics_log', suffixes: [':*'] },
} as const satisfies Record<string, Target>;

type Needs = Partial<Record<keyof typeof targets, readonly string[]>>;

/**
 * The IAM actions that each AWS SDK command needs. A test checks that every command used in `src/` is listed,
 * because a missing permission would show only on AWS.
 */
export const calls: Readonly<Record<string, Needs>> = {
  BatchGetItemCommand: { Orders: ['dynamodb:BatchGetItem'] },
  CreateDatabaseCommand: { Catalog: ['glue:CreateDatabase'] },
  CreateTableCommand: { Catalog: ['glue:CreateTable'] },
  DeleteItemCommand: { Orders: ['dynamodb:DeleteItem'] },
  DeleteObjectCommand: { StoreObjects: ['s3:DeleteObject'] },
  DeleteObjectsCommand: {
    StoreObjects: ['s3:DeleteObject', 's3:DeleteObjectVersion'],
    ReplicaObjects: ['s3:DeleteObject', 's3:DeleteObjectVersion'],
  },
  DeleteTableCommand: { Catalog: ['glue:DeleteTable'] },
  DescribeServicesCommand: { Services: ['ecs:DescribeServices'] },
  DescribeStreamSummaryCommand: { Streams: ['kinesis:DescribeStreamSummary'] },
  DescribeTableCommand: { Orders: ['dynamodb:DescribeTable'] },
  DescribeTimeToLiveCommand: { Orders: ['dynamodb:DescribeTimeToLive'] },
  GetBucketLifecycleConfigurationCommand: { Store: ['s3:GetLifecycleConfiguration'] },
  GetBucketReplicationCommand: { Store: ['s3:GetReplicationConfiguration'] },
  GetBucketVersioningCommand: { Store: ['s3:GetBucketVersioning'] },
  GetDatabasesCommand: { Catalog: ['glue:GetDatabases'] },
  GetIPSetCommand: { Blocked: ['wafv2:GetIPSet'] },
  GetItemCommand: { Orders: ['dynamodb:GetItem'] },
  GetObjectCommand: { StoreObjects: ['s3:GetObject'] },
  GetQueryExecutionCommand: { Workgroup: ['athena:GetQueryExecution'] },
  GetQueryResultsCommand: { Workgroup: ['athena:GetQueryResults'] },
  GetQueueAttributesCommand: { Queue: ['sqs:GetQueueAttributes'] },
  GetRecordsCommand: { Streams: ['kinesis:GetRecords'], StreamKeys: ['kms:Decrypt'] },
  GetShardIteratorCommand: { Streams: ['kinesis:GetShardIterator'] },
  GetTableCommand: { Catalog: ['glue:GetTable'] },
  GetTablesCommand: { Catalog: ['glue:GetTables'] },
  HeadObjectCommand: { StoreObjects: ['s3:GetObject'] },
  ListObjectVersionsCommand: { Store: ['s3:ListBucketVersions'], Replicas: ['s3:ListBucketVersions'] },
  ListShardsCommand: { Streams: ['kinesis:ListShards'] },
  // Not granted: the deployment manages the bucket's lifecycle rules, and this command would replace all of
  // them.
  PutBucketLifecycleConfigurationCommand: {},
  PutItemCommand: { Orders: ['dynamodb:PutItem'] },
  PutObjectCommand: { StoreObjects: ['s3:PutObject'] },
  QueryCommand: { Orders: ['dynamodb:Query'] },
  ScanCommand: { Orders: ['dynamodb:Scan'] },
  SendMessageCommand: { Queue: ['sqs:SendMessage'] },
  // Athena reads the catalog and the bucket, and writes its results, with the caller's permissions.
  StartQueryExecutionCommand: {
    Workgroup: ['athena:StartQueryExecution', 'athena:GetWorkGroup'],
    Catalog: [
      'glue:GetDatabase',
      'glue:GetDatabases',
      'glue:GetTable',
      'glue:GetTables',
      'glue:GetPartitions',
    ],
    Store: ['s3:GetBucketLocation', 's3:ListBucketMultipartUploads'],
    StoreObjects: ['s3:GetObject', 's3:PutObject', 's3:ListMultipartUploadParts'],
  },
  StopQueryExecutionCommand: { Workgroup: ['athena:StopQueryExecution'] },
  UpdateIPSetCommand: { Blocked: ['wafv2:UpdateIPSet'] },
  UpdateServiceCommand: { Services: ['ecs:UpdateService'] },
  UpdateTableCommand: { Catalog: ['glue:UpdateTable'] },
};

/**
 * The AWS SDK commands that Lastro's API process may send: it reads tables and files, stores query results
 * and may evaluate alerts. Only workers send the others.
 */
const apiCalls = [
  'DeleteObjectCommand',
  'GetIPSetCommand',
  'GetObjectCommand',
  'GetQueryExecutionCommand',
  'GetQueryResultsCommand',
  'HeadObjectCommand',
  'PutObjectCommand',
  'StartQueryExecutionCommand',
  'StopQueryExecutionCommand',
  'UpdateIPSetCommand',
];

/** Unless REPORT_CURRENT_ORDERS is off, the API also reads DynamoDB, to list a customer's orders and to answer data subjects. */
const apiOrderReads: Needs = {
  CurrentOrders: ['BatchGetItem', 'DescribeTable', 'GetItem', 'Query', 'Scan'].map(
    (name) => `dynamodb:${name}`,
  ),
};

/**
 * The IAM permissions that every Lastro process needs, besides those derived from the AWS SDK commands that
 * it sends.
 */
const everyProcess: readonly Needs[] = [
  // Lastro lists objects with its own S3 client instead of an SDK command. Also, without s3:ListBucket, S3
  // returns 403 instead of 404 for a missing object.
  { Store: ['s3:ListBucket'] },
  { StoreObjects: ['s3:AbortMultipartUpload'] },
  { Lease: ['s3:ListBucket'], LeaseObjects: ['s3:GetObject', 's3:PutObject', 's3:DeleteObject'] },
  // Read-only, because the configuration folder holds code and access policies.
  { Config: ['s3:ListBucket'], ConfigObjects: ['s3:GetObject'], ConfigKeys: ['kms:Decrypt'] },
  // IAM database authentication, for `passwordfrom=aws-iam` in DATABASE_URL.
  { Database: ['rds-db:connect'] },
  { Keys: ['kms:Decrypt', 'kms:GenerateDataKey'] },
];

const dataProcess: readonly Needs[] = [
  ...Object.values(calls),
  ...everyProcess,
  // Erasing personal data compares the listing of the replica bucket with that of the main bucket.
  { Replicas: ['s3:ListBucket'] },
  { Sources: ['s3:ListBucket'], SourceObjects: ['s3:GetObject'], SourceKeys: ['kms:Decrypt'] },
  { SourceDatabases: ['rds-db:connect'] },
  // MSK. Lastro keeps its offsets in the lake, so it joins no consumer group.
  {
    Kafka: ['kafka-cluster:Connect', 'kafka-cluster:WriteDataIdempotently'],
    KafkaRead: ['kafka-cluster:DescribeTopic', 'kafka-cluster:ReadData'],
    KafkaWrite: ['kafka-cluster:DescribeTopic', 'kafka-cluster:WriteData'],
  },
  // TRANSFORM_ENGINE=athena: INSERT and MERGE commit to a table in `lastro_work` and delete their files on failure.
  { Catalog: ['glue:UpdateTable'], StoreObjects: ['s3:DeleteObject'] },
];

/**
 * Permissions of the OpenTelemetry collector. It runs in the same ECS task as the API or worker, and so under
 * the same IAM role.
 */
const collector: Needs = {
  Metrics: ['aps:RemoteWrite'],
  MetricsLog: ['logs:CreateLogStream', 'logs:DescribeLogStreams', 'logs:PutLogEvents'],
};

const statementsFor = (needs: readonly Needs[]): Statement[] =>
  (Object.entries(targets) as [keyof Needs, Target][]).flatMap(([sid, target]) => {
    const { on, suffixes = [''], conditions = [] } = target;
    const actions = [...new Set(needs.flatMap((need) => need[sid] ?? []))].sort();
    return actions.length === 0 ? [] : [{ sid, actions, on, suffixes, conditions }];
  });

/** The IAM policy of each ECS task role. The task that upgrades the schema has none. */
export const policies = {
  api: statementsFor([
    ...apiCalls.map((name) => calls[name] ?? {}),
    apiOrderReads,
    ...everyProcess,
    collector,
  ]),
  worker: statementsFor([...dataProcess, collector]),
  command: statementsFor(dataProcess),
} as const;
