import { Duration } from 'aws-cdk-lib';
import * as ec2 from 'aws-cdk-lib/aws-ec2';
import type * as ecs from 'aws-cdk-lib/aws-ecs';
import * as elb from 'aws-cdk-lib/aws-elasticloadbalancingv2';
import type * as s3 from 'aws-cdk-lib/aws-s3';
import * as waf from 'aws-cdk-lib/aws-wafv2';
import type { Construct } from 'constructs';
import { deployment } from '../description/deployment.ts';
import type { Installation } from '../installation.ts';

/** The internal load balancer, open only to the bank's networks and protected by WAF. */
export const makeBalancer = (
  scope: Construct,
  {
    vpc,
    api,
    logs,
    installation,
    blocked,
  }: {
    vpc: ec2.IVpc;
    api: ecs.FargateService;
    logs: s3.IBucket;
    installation: Installation;
    blocked: waf.CfnIPSet;
  },
): { balancer: elb.ApplicationLoadBalancer; target: elb.ApplicationTargetGroup } => {
  const balancer = new elb.ApplicationLoadBalancer(scope, 'Balancer', {
    vpc,
    internetFacing: false,
    dropInvalidHeaderFields: true,
    deletionProtection: true,
    idleTimeout: Duration.seconds(deployment.balancer.idle_timeout_seconds),
  });
  balancer.logAccessLogs(logs, 'balancer');
  const listener = balancer.addListener('Https', {
    port: 443,
    certificates: [{ certificateArn: installation.certificateArn }],
    sslPolicy: elb.SslPolicy.TLS13_RES,
    open: false,
  });
  for (const network of installation.callers)
    balancer.connections.allowFrom(ec2.Peer.ipv4(network), ec2.Port.HTTPS);
  const target = listener.addTargets('Api', {
    port: deployment.tasks.api.port,
    protocol: elb.ApplicationProtocol.HTTP,
    targets: [api],
    healthCheck: {
      path: deployment.balancer.health_path,
      interval: Duration.seconds(10),
      healthyThresholdCount: 2,
    },
    deregistrationDelay: Duration.seconds(30),
  });
  protect(scope, balancer, blocked);
  return { balancer, target };
};

const visibility = (metricName: string): waf.CfnWebACL.VisibilityConfigProperty => ({
  metricName,
  cloudWatchMetricsEnabled: true,
  // WAF must not store sample requests, because they would contain tokens and CPFs.
  sampledRequestsEnabled: false,
});

/**
 * The WAF IP set of addresses that Lastro blocks for sending invalid tokens. Lastro updates the set at run
 * time, and a deployment does not reset it.
 */
export const makeBlockedList = (scope: Construct): waf.CfnIPSet =>
  new waf.CfnIPSet(scope, 'Blocked', { scope: 'REGIONAL', ipAddressVersion: 'IPV4', addresses: [] });

/** Blocks floods, known bad requests and the addresses that Lastro has blocked. */
const protect = (scope: Construct, balancer: elb.ApplicationLoadBalancer, blocked: waf.CfnIPSet): void => {
  const managed = (name: string, priority: number): waf.CfnWebACL.RuleProperty => ({
    name,
    priority,
    overrideAction: { none: {} },
    statement: { managedRuleGroupStatement: { vendorName: 'AWS', name } },
    visibilityConfig: visibility(name),
  });
  const firewall = new waf.CfnWebACL(scope, 'Firewall', {
    scope: 'REGIONAL',
    defaultAction: { allow: {} },
    visibilityConfig: visibility('lastro'),
    rules: [
      {
        name: 'Floods',
        priority: 0,
        action: { block: { customResponse: { responseCode: 429 } } },
        // The limit is per IP address per five minutes. It is higher than Lastro's own limit per client
        // (RATE_LIMIT_PER_MINUTE).
        statement: {
          rateBasedStatement: { aggregateKeyType: 'IP', limit: 60_000, evaluationWindowSec: 300 },
        },
        visibilityConfig: visibility('Floods'),
      },
      managed('AWSManagedRulesAmazonIpReputationList', 1),
      managed('AWSManagedRulesKnownBadInputsRuleSet', 2),
      {
        name: 'Blocked',
        priority: 3,
        action: { block: {} },
        statement: { ipSetReferenceStatement: { arn: blocked.attrArn } },
        visibilityConfig: visibility('Blocked'),
      },
    ],
  });
  new waf.CfnWebACLAssociation(scope, 'Protected', {
    resourceArn: balancer.loadBalancerArn,
    webAclArn: firewall.attrArn,
  });
};
