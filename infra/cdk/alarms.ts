import { Duration } from 'aws-cdk-lib';
import * as cloudwatch from 'aws-cdk-lib/aws-cloudwatch';
import { SnsAction } from 'aws-cdk-lib/aws-cloudwatch-actions';
import type * as elb from 'aws-cdk-lib/aws-elasticloadbalancingv2';
import type * as sns from 'aws-cdk-lib/aws-sns';
import type * as sqs from 'aws-cdk-lib/aws-sqs';
import type { Construct } from 'constructs';

/** Alarms for what Lastro cannot detect itself: an unreachable API, and results that consumers fail to process. */
export const makeAlarms = (
  scope: Construct,
  { api, dead, alerts }: { api: elb.ApplicationTargetGroup; dead: sqs.IQueue; alerts: sns.ITopic },
): void => {
  const minute = { period: Duration.minutes(1) };
  const alarms = [
    new cloudwatch.Alarm(scope, 'NoApi', {
      alarmDescription:
        'No API task is healthy, so orders cannot be placed. See docs/runbooks/start-and-stop.md.',
      metric: api.metrics.healthyHostCount({ ...minute, statistic: 'Minimum' }),
      comparisonOperator: cloudwatch.ComparisonOperator.LESS_THAN_THRESHOLD,
      threshold: 1,
      evaluationPeriods: 2,
      treatMissingData: cloudwatch.TreatMissingData.BREACHING,
    }),
    new cloudwatch.Alarm(scope, 'DeadMessages', {
      alarmDescription: 'A consumer of the results queue failed five times on a message.',
      metric: dead.metricApproximateNumberOfMessagesVisible(minute),
      comparisonOperator: cloudwatch.ComparisonOperator.GREATER_THAN_THRESHOLD,
      threshold: 0,
      evaluationPeriods: 1,
    }),
  ];
  for (const alarm of alarms) alarm.addAlarmAction(new SnsAction(alerts));
};
