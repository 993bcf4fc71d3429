import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { installedPeer } from '../runner/peer-cache.ts';

const run = promisify(execFile);

export type Spark = {
  /** Runs one statement; rows as JSON objects. Tables are `lastro.namespace.name`. */
  readonly sql: (statement: string) => Promise<Record<string, unknown>[]>;
  readonly close: () => Promise<void>;
};

/** JDK packages that Spark needs opened on Java 17, as in its own launcher. */
const opened = [
  'java.base/java.lang',
  'java.base/java.lang.invoke',
  'java.base/java.lang.reflect',
  'java.base/java.io',
  'java.base/java.net',
  'java.base/java.nio',
  'java.base/java.util',
  'java.base/java.util.concurrent',
  'java.base/java.util.concurrent.atomic',
  'java.base/sun.nio.ch',
  'java.base/sun.nio.cs',
  'java.base/sun.security.action',
  'java.base/sun.util.calendar',
];

/** A local Spark with Iceberg on the same JDBC catalog; its jars are fetched by Maven at the first use (Java 17). */
export const openSpark = async (databaseUrl: string, warehouse: string): Promise<Spark> => {
  const file = (name: string): string => fileURLToPath(new URL(`../../peers/${name}`, import.meta.url));
  const folder = await installedPeer('spark-3.5.6-iceberg-1.9.2', (into) =>
    run('mvn', [
      '-q',
      '-B',
      '-f',
      file('spark-pom.xml'),
      'dependency:copy-dependencies',
      `-DoutputDirectory=${into}`,
    ]),
  );
  const url = new URL(databaseUrl);
  const jdbc = `jdbc:postgresql://${url.host}${url.pathname}`;
  const [user, password] = [url.username, url.password].map(decodeURIComponent);
  const flags = opened.flatMap((name) => ['--add-opens', `${name}=ALL-UNNAMED`]);
  const call = [
    '-Xmx1g',
    ...flags,
    '-cp',
    `${folder}/*`,
    file('SparkPeer.java'),
    jdbc,
    user ?? '',
    password ?? '',
    warehouse,
  ];
  // Java takes the encoding of file names and of its output from the locale.
  const env = { ...process.env, LC_ALL: 'C.UTF-8' };
  const child = spawn('java', call, { env, stdio: ['pipe', 'pipe', 'pipe'] });
  let log = '';
  child.stderr.on('data', (chunk: Buffer) => {
    log = (log + chunk.toString()).slice(-20_000);
  });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  return {
    sql: async (statement) => {
      child.stdin.write(`${statement.replaceAll('\n', ' ')}\n`);
      for (let next = await lines.next(); !next.done; next = await lines.next()) {
        if (next.value.startsWith('ROWS ')) return JSON.parse(next.value.slice(5));
        if (next.value.startsWith('ERROR ')) throw new Error(`Spark: ${next.value.slice(6)}`);
      }
      throw new Error(`Spark ended:\n${log}`);
    },
    close: async () => {
      if (child.exitCode !== null) return;
      child.stdin.end();
      await once(child, 'exit');
    },
  };
};
