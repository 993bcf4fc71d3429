// Checks that the issuer, the partners, the message queue and Redis can be reached.

import type { Config } from '../../platform/config.ts';
import { awsRequests } from '../../platform/proxy.ts';
import { requireSetting, usesSandbox } from '../../platform/real-systems.ts';
import { readUpRecord } from '../home-lock.ts';
import { connectionChecks } from './connection-checks.ts';
import { type Checks, describeError, type Finding, fail, ok, timeoutMs, warn } from './finding.ts';
import { identityChecks } from './identity-checks.ts';

const checkSandbox = async (url: string): Promise<Finding> => {
  const answer = await fetch(url, { signal: AbortSignal.timeout(timeoutMs) }).catch(() => undefined);
  if (answer) return ok(`${url} (sandbox) is reachable`);
  return warn(`${url} (sandbox) is unreachable`, 'Start it with `lastro up`, or configure the real systems.');
};

/** Returns the checks of the OIDC issuer, the partner systems and every other outbound connection. */
export const externalChecks = (config: Config, sandbox: () => Promise<string>): Checks => {
  try {
    const connections = connectionChecks(config);
    if (config.OIDC_ISSUER !== undefined) {
      return { ...identityChecks(config, config.OIDC_ISSUER), ...connections };
    }

    const issuer = async (): Promise<Finding> => {
      const hasSandbox = usesSandbox(config) || (await readUpRecord(config.LASTRO_HOME))?.sandbox;
      return hasSandbox ? checkSandbox(`${await sandbox()}/oidc`) : ok(requireSetting(config, 'OIDC_ISSUER'));
    };

    return {
      issuer,
      ...connections,
      ...(usesSandbox(config) && { partners: async () => checkSandbox(await sandbox()) }),
    };
  } catch (error) {
    return { connections: () => fail(describeError(error), 'Lastro will not start until this is fixed.') };
  }
};

export const checkQueue = async (config: Config): Promise<Finding> => {
  const { GetQueueAttributesCommand, SQSClient } = await import('@aws-sdk/client-sqs');
  const client = new SQSClient({
    region: config.AWS_REGION,
    maxAttempts: 1,
    requestHandler: awsRequests(),
    endpoint: config.AWS_ENDPOINT_URL,
  });

  try {
    await client.send(
      new GetQueueAttributesCommand({ QueueUrl: config.MESSAGES_SQS_URL, AttributeNames: ['QueueArn'] }),
      { abortSignal: AbortSignal.timeout(timeoutMs) },
    );
    return ok(`${config.MESSAGES_SQS_URL} is reachable`);
  } catch (error) {
    return fail(
      `${config.MESSAGES_SQS_URL}: ${describeError(error)}`,
      'Check MESSAGES_SQS_URL and the credentials; messages wait in the outbox.',
    );
  } finally {
    client.destroy();
  }
};

export const checkRedis = async (config: Config): Promise<Finding> => {
  const { Redis } = await import('ioredis');
  const redis = new Redis(config.REDIS_URL ?? '', {
    lazyConnect: true,
    connectTimeout: timeoutMs,
    maxRetriesPerRequest: 0,
    retryStrategy: () => null,
  });
  redis.on('error', () => {});

  try {
    await redis.connect();
    await redis.ping();
    return ok('reachable');
  } catch (error) {
    return warn(
      describeError(error),
      'Check REDIS_URL; only the in-memory cache is used while Redis is unavailable.',
    );
  } finally {
    redis.disconnect();
  }
};
