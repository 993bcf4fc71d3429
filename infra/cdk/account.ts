import { CfnOutput, RemovalPolicy, Stack, type StackProps } from 'aws-cdk-lib';
import * as budgets from 'aws-cdk-lib/aws-budgets';
import * as cloudtrail from 'aws-cdk-lib/aws-cloudtrail';
import * as ecr from 'aws-cdk-lib/aws-ecr';
import * as events from 'aws-cdk-lib/aws-events';
import { SnsTopic } from 'aws-cdk-lib/aws-events-targets';
import * as guardduty from 'aws-cdk-lib/aws-guardduty';
import * as iam from 'aws-cdk-lib/aws-iam';
import * as kms from 'aws-cdk-lib/aws-kms';
import * as s3 from 'aws-cdk-lib/aws-s3';
import * as sns from 'aws-cdk-lib/aws-sns';
import { EmailSubscription } from 'aws-cdk-lib/aws-sns-subscriptions';
import type { Construct } from 'constructs';
import type { Here } from '../installation.ts';
import { closedBucket, makeAccessLogs } from './buckets.ts';

/**
 * Creates what a region needs before anything runs in it: the image repository, security scans and the alert
 * topic. The CloudTrail trail and the budget cover all regions, so only the primary region has them.
 */
export const makeAccount = (
  scope: Construct,
  here: Here,
  props: StackProps,
): { stack: Stack; alerts: sns.Topic } => {
  const stack = new Stack(scope, 'LastroAccount', { ...props, terminationProtection: true });
  const alerts = makeAlerts(stack, here.alertsTo);
  makeRepository(stack, here);
  new guardduty.CfnDetector(stack, 'Threats', {
    enable: true,
    findingPublishingFrequency: 'FIFTEEN_MINUTES',
    features: ['S3_DATA_EVENTS', 'RDS_LOGIN_EVENTS'].map((name) => ({ name, status: 'ENABLED' })),
  });
  alertOnFindings(stack, alerts);
  if (here.isStandby) return { stack, alerts };
  const trailKey = makeTrailKey(stack);
  new cloudtrail.Trail(stack, 'Trail', {
    bucket: new s3.Bucket(stack, 'TrailFiles', closedBucket(trailKey, makeAccessLogs(stack))),
    encryptionKey: trailKey,
    enableFileValidation: true,
  });
  makeBudget(stack, { dollars: here.budget, alerts });
  return { stack, alerts };
};

const makeTrailKey = (scope: Construct): kms.Key => {
  const key = new kms.Key(scope, 'TrailKey', {
    enableKeyRotation: true,
    removalPolicy: RemovalPolicy.RETAIN,
  });
  key.grantEncryptDecrypt(new iam.ServicePrincipal('cloudtrail.amazonaws.com'));
  return key;
};

/** The topic for alerts from AWS services. Each service needs access to the topic and to its key. */
const makeAlerts = (scope: Construct, address: string): sns.Topic => {
  const key = new kms.Key(scope, 'AlertsKey', { enableKeyRotation: true });
  const topic = new sns.Topic(scope, 'Alerts', {
    topicName: 'lastro-alerts',
    masterKey: key,
    enforceSSL: true,
  });
  topic.addSubscription(new EmailSubscription(address));
  for (const service of ['aps', 'budgets', 'cloudwatch', 'events']) {
    // Restrict each service to this account, except EventBridge, which does not set aws:SourceAccount.
    const conditions =
      service === 'events' ? {} : { StringEquals: { 'aws:SourceAccount': Stack.of(scope).account } };
    const principal = new iam.ServicePrincipal(`${service}.amazonaws.com`, { conditions });
    key.grant(principal, 'kms:Decrypt', 'kms:GenerateDataKey*');
    topic.addToResourcePolicy(
      new iam.PolicyStatement({
        principals: [principal],
        actions: ['sns:Publish', 'sns:GetTopicAttributes'],
        resources: [topic.topicArn],
      }),
    );
  }
  return topic;
};

const makeRepository = (scope: Construct, { account, region, peer, isStandby, version }: Here): void => {
  new ecr.Repository(scope, 'Images', {
    repositoryName: 'lastro',
    imageScanOnPush: true,
    // Immutable tags prevent a tested version from being replaced.
    imageTagMutability: ecr.TagMutability.IMMUTABLE,
    encryption: ecr.RepositoryEncryption.KMS,
    lifecycleRules: [{ maxImageCount: 50 }],
    removalPolicy: RemovalPolicy.RETAIN,
  });
  // ECR replicates only the images that are pushed after replication is configured.
  if (peer && isStandby) {
    const image = (from: string): string => `${account}.dkr.ecr.${from}.amazonaws.com/lastro:${version}`;
    new CfnOutput(scope, 'CopyImage', {
      description:
        'Copies the running version here. Log in to both registries, and run it before deploying the services',
      value: `docker buildx imagetools create --tag ${image(region)} ${image(peer)}`,
    });
  }
  // Replicate the images, because the standby region must be able to start ECS tasks while this region is
  // down.
  if (peer && !isStandby)
    new ecr.CfnReplicationConfiguration(scope, 'Copies', {
      replicationConfiguration: {
        rules: [
          {
            destinations: [{ region: peer, registryId: account }],
            repositoryFilters: [{ filter: 'lastro', filterType: 'PREFIX_MATCH' }],
          },
        ],
      },
    });
  // Amazon Inspector scans each image's OS and npm packages, and rescans them when a new vulnerability is
  // published.
  new ecr.CfnRegistryScanningConfiguration(scope, 'Scans', {
    scanType: 'ENHANCED',
    rules: [
      {
        scanFrequency: 'CONTINUOUS_SCAN',
        repositoryFilters: [{ filter: 'lastro', filterType: 'WILDCARD' }],
      },
    ],
  });
};

const alertOnFindings = (scope: Construct, alerts: sns.ITopic): void => {
  const patterns: Record<string, events.EventPattern> = {
    // GuardDuty findings of medium severity (4) and above.
    ThreatFound: { source: ['aws.guardduty'], detail: { severity: events.Match.greaterThanOrEqual(4) } },
    WeaknessFound: {
      source: ['aws.inspector2'],
      detail: { severity: ['HIGH', 'CRITICAL'], status: ['ACTIVE'] },
    },
    // An intruder who covers their tracks starts with these calls.
    TrailTouched: {
      source: ['aws.cloudtrail', 'aws.guardduty', 'aws.kms'],
      detail: {
        eventName: ['StopLogging', 'DeleteTrail', 'UpdateTrail', 'DeleteDetector', 'ScheduleKeyDeletion'],
      },
    },
  };
  for (const [name, eventPattern] of Object.entries(patterns))
    new events.Rule(scope, name, { eventPattern, targets: [new SnsTopic(alerts)] });
};

/** Alerts at 80% of the budget, and when the month's forecast exceeds it. */
const makeBudget = (scope: Construct, { dollars, alerts }: { dollars: number; alerts: sns.ITopic }): void => {
  const notify = (notificationType: 'ACTUAL' | 'FORECASTED', threshold: number) => ({
    notification: { notificationType, threshold, comparisonOperator: 'GREATER_THAN' },
    subscribers: [{ subscriptionType: 'SNS', address: alerts.topicArn }],
  });
  new budgets.CfnBudget(scope, 'Budget', {
    budget: { budgetType: 'COST', timeUnit: 'MONTHLY', budgetLimit: { amount: dollars, unit: 'USD' } },
    notificationsWithSubscribers: [notify('ACTUAL', 80), notify('FORECASTED', 100)],
  });
};
