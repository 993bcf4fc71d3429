import { Duration, Stack, type StackProps } from 'aws-cdk-lib';
import * as events from 'aws-cdk-lib/aws-events';
import { EventBus as ToBus } from 'aws-cdk-lib/aws-events-targets';
import * as iam from 'aws-cdk-lib/aws-iam';
import * as pipes from 'aws-cdk-lib/aws-pipes';
import type { Construct } from 'constructs';
import type { Here } from '../installation.ts';
import type { Data } from './data.ts';
import { eventSource, resultsOf } from './results.ts';

/**
 * Forwards order results from the SQS queue to the event bus of each bank department (area). An EventBridge
 * archive can replay them for 30 days.
 */
export const makeEvents = (
  scope: Construct,
  { here: { areas }, data: { messages, key } }: { here: Here; data: Data },
  props: StackProps,
): void => {
  const stack = new Stack(scope, 'LastroEvents', props);
  const bus = new events.EventBus(stack, 'Results', { eventBusName: 'lastro' });
  bus.archive('Results', { retention: Duration.days(30), eventPattern: { source: [eventSource] } });
  const role = new iam.Role(stack, 'Forwarder', {
    assumedBy: new iam.ServicePrincipal('pipes.amazonaws.com'),
  });
  for (const [actions, resource] of [
    [['sqs:ReceiveMessage', 'sqs:DeleteMessage', 'sqs:GetQueueAttributes'], messages.queueArn],
    [['kms:Decrypt'], key.keyArn],
    [['events:PutEvents'], bus.eventBusArn],
  ] as const)
    role.addToPolicy(new iam.PolicyStatement({ actions: [...actions], resources: [resource] }));
  new pipes.CfnPipe(stack, 'Forward', {
    roleArn: role.roleArn,
    source: messages.queueArn,
    target: bus.eventBusArn,
    targetParameters: {
      inputTemplate: '<$.body>',
      eventBridgeEventBusParameters: { source: eventSource, detailType: '$.body.type' },
    },
  });
  for (const [area, { bus: target }] of Object.entries(areas))
    new events.Rule(stack, `Results${area}`, {
      eventBus: bus,
      eventPattern: resultsOf(area),
      targets: [new ToBus(events.EventBus.fromEventBusArn(stack, `Bus${area}`, target))],
    });
};
