import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { Admin } from '@platformatic/kafka';
import { freePort } from '../runner/free-port.ts';
import { installedPeer } from '../runner/peer-cache.ts';

const run = promisify(execFile);

export type KafkaBroker = {
  readonly address: string;
  /** Stops the broker. `start` restarts it with its data. */
  readonly stop: () => Promise<void>;
  readonly start: () => Promise<void>;
  readonly close: () => Promise<void>;
};

const install = (): Promise<string> =>
  installedPeer('kafka-4.1.0', (folder) => {
    const pom = fileURLToPath(new URL('../../peers/kafka-pom.xml', import.meta.url));
    return run('mvn', ['-q', '-B', '-f', pom, 'dependency:copy-dependencies', `-DoutputDirectory=${folder}`]);
  });

export type KafkaOptions = {
  /** Listeners in addition to the PLAINTEXT one. */
  readonly listeners?: readonly { name: string; protocol: string; port: number }[];
  readonly properties?: readonly string[];
  readonly formatArgs?: readonly string[];
};

/** Starts a real single-node broker in KRaft mode. Needs Java 17, and Maven to download it on first use. */
export const startKafka = async ({
  listeners = [],
  properties: extra = [],
  formatArgs = [],
}: KafkaOptions = {}): Promise<KafkaBroker> => {
  const jars = await install();
  const home = await mkdtemp(join(tmpdir(), 'lastro-kafka-'));
  const [port, controller] = [await freePort(), await freePort()];
  const address = `127.0.0.1:${port}`;
  const properties = join(home, 'server.properties');
  const more = listeners.map(({ name, port }) => `,${name}://127.0.0.1:${port}`).join('');
  await writeFile(
    properties,
    [
      'process.roles=broker,controller',
      'node.id=1',
      `controller.quorum.voters=1@127.0.0.1:${controller}`,
      `listeners=PLAINTEXT://${address},CONTROLLER://127.0.0.1:${controller}${more}`,
      `advertised.listeners=PLAINTEXT://${address}${more}`,
      'controller.listener.names=CONTROLLER',
      `listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT${listeners.map(({ name, protocol }) => `,${name}:${protocol}`).join('')}`,
      `log.dirs=${join(home, 'logs')}`,
      'offsets.topic.replication.factor=1',
      'auto.create.topics.enable=true',
      'num.partitions=2',
      ...extra,
    ].join('\n'),
  );
  const java = (main: string, ...args: string[]): string[] => [
    '-Xmx512m',
    '-XX:TieredStopAtLevel=1',
    '-cp',
    `${jars}/*`,
    main,
    ...args,
  ];
  const cluster = 'MkU3OEVBNTcwNTJENDM2Qg';
  await run(
    'java',
    java('kafka.tools.StorageTool', 'format', '-t', cluster, '-c', properties, ...formatArgs),
  );
  let broker: ChildProcess | undefined;
  const stop = async (): Promise<void> => {
    if (!broker || broker.exitCode !== null) return;
    broker.kill('SIGTERM');
    await once(broker, 'exit');
    broker = undefined;
  };
  const start = async (): Promise<void> => {
    broker = spawn('java', java('kafka.Kafka', properties), { stdio: 'ignore', cwd: home });
    await untilReady(address);
  };
  await start();
  return {
    address,
    stop,
    start,
    close: async () => {
      await stop();
      await rm(home, { recursive: true, force: true });
    },
  };
};

const untilReady = async (address: string): Promise<void> => {
  const admin = new Admin({
    clientId: 'test',
    bootstrapBrokers: [address],
    retries: 240,
    retryDelay: 250,
    connectTimeout: 1_000,
  });
  try {
    await admin.metadata({ topics: [] });
  } finally {
    await admin.close();
  }
};
