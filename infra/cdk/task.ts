import { Duration, RemovalPolicy, Validations } from 'aws-cdk-lib';
import * as ec2 from 'aws-cdk-lib/aws-ec2';
import * as ecr from 'aws-cdk-lib/aws-ecr';
import * as ecs from 'aws-cdk-lib/aws-ecs';
import * as iam from 'aws-cdk-lib/aws-iam';
import * as logs from 'aws-cdk-lib/aws-logs';
import * as secrets from 'aws-cdk-lib/aws-secretsmanager';
import type { Construct } from 'constructs';
import { deployment } from '../description/deployment.ts';
import type { TaskSize } from '../installation.ts';
import type { Data } from './data.ts';
import { databasePort } from './database.ts';

export type TaskOptions = {
  readonly data: Data;
  /** The image tag. */
  readonly version: string;
  readonly size: Pick<TaskSize, 'cpu' | 'memoryMiB'>;
  readonly diskGiB: number;
  readonly container: Pick<
    ecs.ContainerDefinitionOptions,
    'command' | 'environment' | 'secrets' | 'healthCheck' | 'portMappings'
  >;
};

/** A task that runs Lastro's image as an unprivileged user. Its file system is read-only except for two folders. */
export const makeTask = (
  scope: Construct,
  name: string,
  { data: { key }, version, size, diskGiB, container }: TaskOptions,
): ecs.FargateTaskDefinition => {
  const { user, stop_timeout_seconds, volumes } = deployment.container;
  const task = new ecs.FargateTaskDefinition(scope, `${name}-task`, {
    family: `lastro-${name}`,
    cpu: size.cpu,
    memoryLimitMiB: size.memoryMiB,
    ephemeralStorageGiB: diskGiB,
    runtimePlatform: {
      cpuArchitecture: ecs.CpuArchitecture.ARM64,
      operatingSystemFamily: ecs.OperatingSystemFamily.LINUX,
    },
    volumes: Object.keys(volumes).map((volume) => ({ name: volume })),
  });
  const images = ecr.Repository.fromRepositoryName(scope, `${name}-images`, 'lastro');
  task
    .addContainer(name, {
      ...container,
      // Lastro sizes jobs and queries by the container's memory limit. Set it explicitly, because on Fargate
      // a container cannot see the task's limit.
      memoryLimitMiB: size.memoryMiB - deployment.container.collector_memory_mib,
      image: ecs.ContainerImage.fromEcrRepository(images, version),
      readonlyRootFilesystem: true,
      user,
      stopTimeout: Duration.seconds(stop_timeout_seconds),
      logging: ecs.LogDrivers.awsLogs({
        streamPrefix: name,
        logGroup: new logs.LogGroup(scope, `${name}-log`, {
          // The log group has no fixed name: it outlives the stack, and a later deployment could not create
          // another with the same name.
          retention: logs.RetentionDays.ONE_YEAR,
          encryptionKey: key,
          removalPolicy: RemovalPolicy.RETAIN,
        }),
      }),
    })
    .addMountPoints(
      ...Object.entries(volumes).map(([sourceVolume, containerPath]) => ({
        sourceVolume,
        containerPath,
        readOnly: false,
      })),
    );
  task
    .obtainExecutionRole()
    .addToPrincipalPolicy(new iam.PolicyStatement({ actions: ['kms:Decrypt'], resources: [key.keyArn] }));
  Validations.of(task).acknowledge(
    {
      id: 'AwsSolutions-ECS2',
      reason: 'Secrets come from Secrets Manager; the other settings are not sensitive.',
    },
    {
      id: 'AwsSolutions-IAM5',
      reason:
        'Lastro names its objects and tables at run time, and ecr:GetAuthorizationToken takes no resource.',
    },
  );
  return task;
};

/** The security group of a stack's tasks: they can connect to the database, and accept no connections. */
export const makeProcessGroup = (scope: Construct, { vpc, database }: Data): ec2.SecurityGroup => {
  const group = new ec2.SecurityGroup(scope, 'Processes', { vpc, description: 'Processes of the desk' });
  group.connections.allowTo(database, ec2.Port.tcp(databasePort));
  return group;
};

/**
 * Imports a secret by its ARN, or by its name if it is a replica. A grant on the original construct would
 * change the policy of the secret's KMS key, and so make the data stack depend on the calling stack.
 */
export const secretOf = (
  scope: Construct,
  id: string,
  { secretFullArn, secretName }: secrets.ISecret,
): secrets.ISecret =>
  secretFullArn
    ? secrets.Secret.fromSecretCompleteArn(scope, id, secretFullArn)
    : secrets.Secret.fromSecretNameV2(scope, id, secretName);
