import type { BaseOptions } from '@platformatic/kafka';
import { messageOf } from '../../shared/errors.ts';
import type { Connections } from '../connections/connections.ts';
import type { KafkaConnection } from '../connections/definition.ts';
import { networkCause } from '../connections/errors.ts';
import { secretValue, tlsOptionsOf } from '../connections/secrets.ts';
import { ExpectedError } from '../errors.ts';
import type { KafkaAddress } from '../settings/kafka-address.ts';
import { presignedQuery } from '../store/presigned-query.ts';
import type { AwsCredentials } from '../store/sigv4.ts';

/**
 * Returns the connection settings for a Kafka address: its own brokers, or the entry of the connections file
 * that it names.
 * @throws ExpectedError if the file has no such entry
 */
export const kafkaConnection = (address: KafkaAddress, defined: Connections['kafka']): KafkaConnection => {
  if ('brokers' in address) {
    const { brokers, tls, login } = address;
    return { brokers: [...brokers], tls, auth: login && { type: 'scram-sha-512', ...login } };
  }
  const connection = Object.hasOwn(defined, address.connection) ? defined[address.connection] : undefined;
  if (connection) return connection;
  throw new ExpectedError(
    `kafka:${address.connection}: LASTRO_CONNECTIONS has no entry kafka.${address.connection}`,
  );
};

/** The SASL/OAUTHBEARER token of Amazon MSK's IAM access control: a presigned URL in base64url, valid for 15 minutes. */
export const mskToken = async (region: string, credentials: AwsCredentials, now: Date): Promise<string> => {
  const host = `kafka.${region}.amazonaws.com`;
  const query = await presignedQuery(
    { host, region, service: 'kafka-cluster', parameters: { Action: 'kafka-cluster:Connect' } },
    credentials,
    now,
  );
  return Buffer.from(`https://${host}/?${query}&User-Agent=lastro`).toString('base64url');
};

const mechanisms = {
  plain: 'PLAIN',
  'scram-sha-256': 'SCRAM-SHA-256',
  'scram-sha-512': 'SCRAM-SHA-512',
} as const;

const saslOf = (auth: NonNullable<KafkaConnection['auth']>): NonNullable<BaseOptions['sasl']> => {
  if (auth.type !== 'aws-iam')
    return {
      mechanism: mechanisms[auth.type],
      username: secretValue(auth.username),
      password: secretValue(auth.password),
    };
  const { region } = auth;
  const credentials = import('../store/aws-credentials.ts').then(({ awsCredentials }) =>
    awsCredentials({ region }),
  );
  return {
    mechanism: 'OAUTHBEARER',
    token: async () => mskToken(region, await (await credentials)(), new Date()),
  };
};

/** The options with which every Kafka client of Lastro connects. @throws ConnectionError for a missing secret or file */
export const kafkaOptions = ({
  brokers,
  auth,
  tls = auth?.type === 'aws-iam',
}: KafkaConnection): Pick<BaseOptions, 'bootstrapBrokers' | 'tls' | 'tlsServerName' | 'sasl'> => {
  const settings = tls === true ? {} : tls;
  // Managed Kafka clusters route TLS connections by server name (SNI). An IP address is not allowed there, so
  // by default SNI is sent only if all brokers have host names.
  const hasNames = brokers.every((broker) => !/^[\d.]+:/.test(broker));
  return {
    bootstrapBrokers: [...brokers],
    ...(settings && { tls: tlsOptionsOf(settings), tlsServerName: settings.serverName ?? hasNames }),
    ...(auth && { sasl: saslOf(auth) }),
  };
};

/** Returns the root causes of the Kafka client's nested errors. */
const rootsOf = (error: unknown, depth = 0): unknown[] => {
  if (!(error instanceof Error) || depth > 10 || networkCause(error)) return [error];
  const inner: unknown[] = error instanceof AggregateError ? error.errors : error.cause ? [error.cause] : [];
  return inner.length > 0 ? inner.flatMap((each) => rootsOf(each, depth + 1)) : [error];
};

const causeOf = (error: unknown, { auth, tls }: KafkaConnection): string => {
  const code = error instanceof Error && 'apiId' in error ? String(error.apiId) : undefined;
  if (code === 'SASL_AUTHENTICATION_FAILED')
    return `${code}: the broker refused the credentials (${auth?.type})`;
  if (code === 'UNSUPPORTED_SASL_MECHANISM') return `${code}: the broker does not offer ${auth?.type}`;
  if (code === 'ILLEGAL_SASL_STATE') return `${code}: this listener does not use SASL`;
  const message = code ?? networkCause(error) ?? messageOf(error);
  if (!/Connection closed|ECONNRESET|EPIPE/.test(message)) return message;
  const needs = [...(tls ? ['a client certificate'] : ['TLS']), ...(auth ? [] : ['SASL (auth)'])];
  return `the broker closed the connection; it may require ${needs.join(' or ')}`;
};

/** Why a Kafka request failed. The client's own message is "metadata failed 3 times" for every cause. */
export const kafkaFailure = (error: unknown, connection: KafkaConnection): string =>
  [...new Set(rootsOf(error).map((root) => causeOf(root, connection)))].slice(0, 3).join('; ');

/** Connects, authenticates and looks topics up, without creating them. @throws Error with the cause */
export const probeKafka = async (connection: KafkaConnection, topics: readonly string[]): Promise<void> => {
  const { Admin } = await import('@platformatic/kafka');
  const admin = new Admin({
    clientId: 'lastro-doctor',
    ...kafkaOptions(connection),
    retries: 0,
    connectTimeout: 10_000,
    timeout: 10_000,
  });
  try {
    await admin.metadata({ topics: [...topics], autocreateTopics: false, forceUpdate: true });
  } catch (error) {
    throw new Error(kafkaFailure(error, connection));
  } finally {
    await admin.close();
  }
};
