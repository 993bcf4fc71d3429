import { RemovalPolicy, Stack } from 'aws-cdk-lib';
import * as aps from 'aws-cdk-lib/aws-aps';
import type * as kms from 'aws-cdk-lib/aws-kms';
import * as logs from 'aws-cdk-lib/aws-logs';
import type * as sns from 'aws-cdk-lib/aws-sns';
import type { Construct } from 'constructs';
import { deployment } from '../description/deployment.ts';
import { managedRules } from '../description/monitoring.ts';

/**
 * Managed Prometheus with the rules of `monitoring/`. Lastro evaluates and routes the same rules itself; this copy
 * also fires when all of its processes are down.
 */
export const makeMetrics = (
  scope: Construct,
  { alerts, key }: { alerts: sns.ITopic; key: kms.IKey },
): aps.CfnWorkspace => {
  new logs.LogGroup(scope, 'MetricsLog', {
    logGroupName: deployment.metrics.log_group,
    removalPolicy: RemovalPolicy.DESTROY,
    retention: logs.RetentionDays.ONE_WEEK,
    encryptionKey: key,
  });
  const workspace = new aps.CfnWorkspace(scope, 'Metrics', {
    alias: 'lastro',
    alertManagerDefinition: `alertmanager_config: |
  route:
    receiver: people
    group_by: [alertname]
    repeat_interval: 4h
  receivers:
    - name: people
      sns_configs:
        - topic_arn: ${alerts.topicArn}
          sigv4:
            region: ${Stack.of(scope).region}
`,
  });
  new aps.CfnRuleGroupsNamespace(scope, 'Rules', {
    name: 'lastro',
    workspace: workspace.attrArn,
    data: managedRules(),
  });
  return workspace;
};
