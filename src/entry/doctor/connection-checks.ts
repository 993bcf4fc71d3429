import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';
import { configuredRoutes } from '../../alerts/alerts.ts';
import type { PartnerName } from '../../partners/contract.ts';
import {
  builtInNotices,
  healthCheckOf,
  loadAdapters,
  openProbe,
  partnerConnections,
  partnerNames,
} from '../../partners/partners.ts';
import type { Config } from '../../platform/config.ts';
import { type Connections, connectionFor, connectionsOf } from '../../platform/connections/connections.ts';
import type {
  HttpConnection,
  KafkaConnection,
  PartnerConnection,
  TlsSettings,
} from '../../platform/connections/definition.ts';
import { networkCause } from '../../platform/connections/errors.ts';
import { openHttpClient } from '../../platform/connections/http-client.ts';
import { pemOf } from '../../platform/connections/secrets.ts';
import { configuredServiceNow, probeServiceNow } from '../../platform/jobs/incidents.ts';
import { kafkaConnection, probeKafka } from '../../platform/kafka/client.ts';
import { openSchemaRegistry } from '../../platform/kafka/schema-registry.ts';
import { openMailer } from '../../platform/messaging/smtp.ts';
import { callbackProblem, signersOf, webhookPolicy } from '../../platform/messaging/webhooks.ts';
import { usesSandbox } from '../../platform/real-systems.ts';
import type { KafkaAddress } from '../../platform/settings/kafka-address.ts';
import { defaultSender } from '../../platform/settings/messaging.ts';
import { messageOf } from '../../shared/errors.ts';
import { noticeTexts } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { readUpRecord } from '../home-lock.ts';
import { type Checks, type Finding, fail, ok, warn } from './finding.ts';

const docs = 'See docs/operations/connections.md.';
const timeoutMs = 10_000;
const dayMs = 86_400_000;

/**
 * Returns the finding for a working connection: ok, unless its client certificate has expired or expires
 * within 30 days.
 */
const working = (found: string, tls: TlsSettings | boolean | undefined): Finding => {
  const pem = typeof tls === 'object' ? pemOf(tls.cert) : undefined;
  const end = pem === undefined ? undefined : new X509Certificate(pem).validToDate;
  if (end === undefined || end.getTime() - Date.now() > 30 * dayMs) return ok(found);
  const isOver = end.getTime() < Date.now();
  return (isOver ? fail : warn)(
    `${found}; the client certificate ${isOver ? 'expired' : 'expires'} on ${end.toJSON().slice(0, 10)}`,
    'Renew tls.cert.',
  );
};

const probeAdvice = (failure: string): string => {
  if (/status 40[13]/.test(failure)) return 'The credentials are wrong or have expired.';

  return /\(rejected\): status 4/.test(failure)
    ? 'The probe uses no adapter: set healthPath to a path that the partner has, and add any headers that it needs to the connection.'
    : 'Orders that need this partner wait until it responds.';
};

const checkPartner = async (
  partner: PartnerName,
  connection: PartnerConnection,
  url: string,
): Promise<Finding> => {
  await using probe = openProbe(partner, { ...connection, url });
  const health = healthCheckOf(partner, connection);
  try {
    const { status } = await probe.send({ ...health, allow: [404] });
    if (status !== 404) return working(`${url} responds`, connection.tls);
    return warn(
      `${url}${health.path} returns 404, so the address and credentials are unconfirmed`,
      `Check the URL, or set healthPath. ${docs}`,
    );
  } catch (error) {
    return fail(
      `${url}: ${messageOf(error)} (GET ${health.path})`,
      `${probeAdvice(messageOf(error))} ${docs}`,
    );
  }
};

/**
 * Returns the partner systems that have no configured connection, and that neither stored mandates nor the
 * default sandbox stand in for.
 */
const unservedPartners = (config: Config): PartnerName[] => {
  const connections = partnerConnections(config);
  const isAllStored = config.MANDATES_SERVE === undefined && Object.keys(connections).length === 0;
  return isAllStored || usesSandbox(config)
    ? []
    : partnerNames.filter((name) => !connections[name] && !config.MANDATES_SERVE?.includes(name));
};

/**
 * Checks that every partner system's data comes from a connection, stored mandates or the sandbox. It opens
 * no connection.
 */
export const checkPartnerSources = async (config: Config): Promise<Finding> => {
  const unserved = unservedPartners(config).join(', ');
  if (unserved === '') return ok('every partner has a source');
  return (await readUpRecord(config.LASTRO_HOME))?.sandbox
    ? ok(`the sandbox serves ${unserved}`)
    : fail(`no source for ${unserved}`, `Add partners.default, or list them in MANDATES_SERVE. ${docs}`);
};

/**
 * Returns one check for all partners that share the default connection, and one for each partner that has its
 * own connection.
 */
const partnerChecks = (config: Config, own: Connections['partners']): Checks => {
  const entries = Object.entries(partnerConnections(config)) as [PartnerName, PartnerConnection][];
  const groups = Map.groupBy(entries, ([name]) => (own[name] ? `partner ${name}` : 'partners'));
  const worst = async (members: typeof entries): Promise<Finding> => {
    const findings = await Promise.all(
      members.flatMap(([name, each]) =>
        [each.url, each.secondUrl ?? []].flat().map((url) => checkPartner(name, each, url)),
      ),
    );
    const [found = ok('none')] = ['fail', 'warn', 'ok'].flatMap((wanted) =>
      findings.filter(({ status }) => status === wanted),
    );
    return found;
  };
  const checks = Object.fromEntries([...groups].map(([name, members]) => [name, () => worst(members)]));
  if (unservedPartners(config).length > 0) return { ...checks, partners: () => checkPartnerSources(config) };
  if (entries.length === 0)
    return {
      partners: () =>
        config.SMTP_URL === undefined
          ? warn('stored mandates replace all six partners, but signers cannot be notified', 'Set SMTP_URL.')
          : ok('stored mandates replace all six partners'),
    };
  return checks;
};

/**
 * Checks an HTTP connection with a HEAD request, which has no side effects but exercises TLS, the token
 * endpoint and the gateway.
 */
const checkHttp = async (connection: HttpConnection): Promise<Finding> => {
  const client = openHttpClient(connection);
  const { origin } = new URL(connection.url);
  try {
    const { status } = await client.send({ method: 'HEAD', url: connection.url, timeoutMs, maxBytes: 0 });
    if (status === 401 && connection.auth)
      return fail(`${origin} rejects the credentials (status 401)`, docs);
    if ([502, 503, 504].includes(status))
      return fail(`${origin} returns ${status}`, 'The service behind the gateway is down.');
    return working(`${origin} responds`, connection.tls);
  } catch (error) {
    return fail(`${origin}: ${messageOf(error)}`, docs);
  } finally {
    await client.close();
  }
};

const checkKafka = async (connection: KafkaConnection, topics: readonly string[]): Promise<Finding> => {
  await probeKafka(connection, topics);
  const registry = connection.schemaRegistry && openSchemaRegistry(connection.schemaRegistry);
  await registry?.probe().finally(registry.close);
  return working(
    [connection.brokers.join(', '), ...topics, ...(registry ? ['Schema Registry'] : [])].join('; '),
    connection.tls,
  );
};

const kafkaChecks = (
  { LASTRO_STREAMS: streams = [], KAFKA_BROKERS: feedback }: Config,
  kafka: Connections['kafka'],
): Checks => {
  const check =
    (address: KafkaAddress, ...topics: string[]) =>
    () =>
      checkKafka(kafkaConnection(address, kafka), topics);
  return Object.fromEntries([
    ...Object.keys(kafka).map((connection) => [`kafka ${connection}`, check({ connection })]),
    ...streams.flatMap(({ name, source }) =>
      source.kind === 'kafka' ? [[`stream ${name}`, check(source, source.topic)]] : [],
    ),
    ...(feedback ? [['kafka feedback', check(feedback)]] : []),
  ]);
};

const kinesisChecks = ({ LASTRO_STREAMS: streams = [] }: Config): Checks =>
  Object.fromEntries(
    streams.flatMap(({ name, source }) => {
      if (source.kind !== 'kinesis') return [];
      const check = async (): Promise<Finding> => {
        await (await import('../../pipelines/pipelines.ts')).probeKinesisStream(source);
        return ok(`${source.stream} in ${source.region}`);
      };
      return [[`stream ${name}`, check]];
    }),
  );

const checkServiceNow = async (config: Config): Promise<Finding> => {
  const serviceNow = configuredServiceNow(config);
  if (!serviceNow) return ok('not configured');
  await probeServiceNow(serviceNow);
  const found = `${serviceNow.url} allows reading incidents`;
  return serviceNow.token
    ? warn(
        `${found}, with a fixed token`,
        `ServiceNow's tokens expire after 30 minutes by default: use OAuth. ${docs}`,
      )
    : working(found, serviceNow.tls);
};

const checkSmtp = async (
  { SMTP_URL: url, MAIL_FROM: from }: Config,
  { smtp }: Connections,
): Promise<Finding> => {
  if (url === undefined) return fail('LASTRO_CONNECTIONS has smtp, but SMTP_URL is not set', docs);
  const mailer = openMailer({ url, from, ...smtp });
  await mailer.verify().finally(mailer.close);

  const finding = await working(`${new URL(url).host} accepts the connection`, smtp?.tls);
  if (finding.status !== 'ok' || from !== defaultSender) return finding;
  return warn(
    `${finding.found}, but the sender is the default, ${defaultSender}`,
    'Most mail servers refuse it: set MAIL_FROM to an address that yours accepts.',
  );
};

const checkAlertRoutes = async (config: Config, { alerts }: Connections): Promise<Finding> => {
  const { receivers } = await configuredRoutes(config, process.env);
  const addresses = [...receivers.values()].flatMap((receiver) =>
    'addresses' in receiver ? receiver.addresses : [],
  );
  for (const { channel, target } of addresses) {
    const problem =
      channel === 'webhook' && callbackProblem(process.env[target] ?? '', webhookPolicy(config));
    if (problem)
      return fail(
        `the webhook in ${target}: ${problem}`,
        `List it under webhooks, or set WEBHOOK_ALLOWED_NETWORKS. ${docs}`,
      );
  }
  const hooks = addresses.flatMap(({ channel, target }) =>
    ['slack', 'teams'].includes(channel) ? (process.env[target] ?? []) : [],
  );
  for (const hook of new Set(hooks)) {
    // Check only the webhook's host, because its path is a secret.
    const address = new URL(hook);
    const finding = await checkHttp(connectionFor(Object.values(alerts), address) ?? { url: address.origin });
    if (finding.status !== 'ok') return finding;
  }
  return ok(`${plainCount(receivers.size, 'receiver')}; \`lastro alerts test\` sends a message`);
};

const checkPort = async (url: string): Promise<Finding> => {
  const { hostname, port, protocol } = new URL(url);
  const socket = connect(Number(port || (protocol === 'sqlserver:' ? 1433 : 5432)), hostname);
  await once(socket, 'connect', { signal: AbortSignal.timeout(timeoutMs) }).finally(() => socket.destroy());
  return ok(`${hostname} accepts connections; the login is not checked`);
};

const httpSettings = [
  'BCB_SGS_URL',
  'BCB_PTAX_URL',
  'IBGE_URL',
  'BRASILAPI_URL',
  'TRINO_URL',
  'OPENLINEAGE_URL',
  'OTEL_EXPORTER_OTLP_ENDPOINT',
] as const;
const databaseSettings = ['MIGRATE_SOURCE', 'MIGRATE_TARGET', 'CONSORCIO_URL'] as const;

const checksOf = (config: Config, connections: Connections): Checks => {
  const { sources, webhooks, alerts } = connections;
  // URL prefixes to skip: the `sources` of the connections file, which have their own checks, the sandbox
  // APIs that replace unset URLs, and local files.
  const skipped = [
    ...Object.values(sources).map(({ url }) => url),
    `http://127.0.0.1:${config.LASTRO_SANDBOX_PORT}/apis/`,
    'file:',
  ];
  const each = <Value>(
    prefix: string,
    values: Record<string, Value>,
    check: (value: Value) => Promise<Finding>,
  ): Checks =>
    Object.fromEntries(
      Object.entries(values).map(([name, value]) => [`${prefix} ${name}`, () => check(value)]),
    );
  const settings = [...httpSettings, ...databaseSettings].flatMap((name) => {
    const url = config[name];
    if (url === undefined || skipped.some((start) => url.startsWith(start))) return [];
    return [[name, () => (url.startsWith('http') ? checkHttp({ url }) : checkPort(url))]];
  });
  const { LASTRO_PARTNERS: folder } = config;
  const deskChecks = (): Checks => ({
    ...partnerChecks(config, connections.partners),
    ...(folder && { adapters: () => checkAdapters(folder, config) }),
    ...each('webhook', webhooks, async (receiver) => {
      signersOf(receiver);
      return checkHttp(receiver);
    }),
  });
  return {
    ...(config.WORKER_ROLE !== 'data' && deskChecks()),
    ...each('source', sources, checkHttp),
    ...each('alerts', alerts, checkHttp),
    ...(config.ALERT_ROUTES && { 'alert routes': () => checkAlertRoutes(config, connections) }),
    ...((config.SERVICENOW_URL || connections.servicenow) && { servicenow: () => checkServiceNow(config) }),
    ...((config.SMTP_URL || connections.smtp) && { smtp: () => checkSmtp(config, connections) }),
    ...kafkaChecks(config, connections.kafka),
    ...kinesisChecks(config),
    ...Object.fromEntries(settings),
  };
};

/** One check for each configured outbound connection. None of them sends a message or changes anything. */
export const connectionChecks = (config: Config): Checks =>
  Object.fromEntries(
    Object.entries(checksOf(config, connectionsOf(config))).map(([name, check]) => [
      name,
      async () => {
        try {
          return await check();
        } catch (error) {
          return fail(networkCause(error) ?? messageOf(error), docs);
        }
      },
    ]),
  );

const checkAdapters = async (folder: string, config: Config): Promise<Finding> => {
  const adapters = await loadAdapters(folder);
  return ok(
    [
      Object.keys(adapters).join(', ') || 'none',
      ...noticeTexts(builtInNotices(adapters, partnerConnections(config), config.MANDATES_SERVE)),
    ].join('. '),
  );
};
