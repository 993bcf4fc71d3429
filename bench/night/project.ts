/** Installs the medallion project for a benchmark, and delivers its sources' data. */
import { cp, mkdir, mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { DuckDBConnection } from '@duckdb/node-api';
import { allRows, quoteText } from '../../src/platform/duckdb/session.ts';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { checkout, type Measured, measure } from '../processes.ts';
import { type Business, type Days, events, objectKey, rates, refunds, sales, stores } from './data.ts';

export type Installation = {
  readonly home: string;
  readonly env: { readonly LASTRO_HOME: string; readonly DATABASE_URL: string };
  readonly lastro: (...args: string[]) => Promise<Measured>;
};

export const editFile = async (path: string, edit: (text: string) => string): Promise<void> =>
  writeFile(path, edit(await readFile(path, 'utf8')));

/** Starts a new installation with the medallion project in `config/`. */
export const install = async (cleanup: AsyncDisposableStack): Promise<Installation> => {
  const home = cleanup.use(await mkdtempDisposable(join(tmpdir(), 'lastro-bench-'))).path;
  const server = await startEmbeddedPostgres({ home });
  cleanup.defer(server.stop);
  await cp(join(checkout, 'examples/projects/medallion/config'), join(home, 'config'), { recursive: true });
  // As in dbt's model, duplicates are removed within a day, so that neither side reads all events.
  await editFile(join(home, 'config/files/domains/liquidacoes.sql'), (text) =>
    text.replace('key: id', 'key: dia, id').replace('PARTITION BY id', 'PARTITION BY dia, id'),
  );

  const env = { LASTRO_HOME: home, DATABASE_URL: server.url };
  const settings = {
    ...env,
    LASTRO_TRANSFORMS: join(home, 'config/transforms'),
    LASTRO_SANDBOX_PIPELINES: 'false',
  };
  const lastro = (...args: string[]): Promise<Measured> =>
    measure(process.execPath, [join(checkout, 'src/entry/lastro.ts'), ...args], { env: settings });
  await lastro('schema', 'upgrade');
  return { home, env, lastro };
};

/** Writes what the four APIs give on the night after a day. Each line starts with its date. */
export const publishResponses = async (
  connection: DuckDBConnection,
  home: string,
  business: Business,
  day: number,
): Promise<void> => {
  const days = { from: Math.max(0, day - 2), to: day };
  const responses = {
    vendas: `SELECT dia AS data, id, loja, { moeda: moeda, valor: valor::VARCHAR } AS pagamento FROM (${sales(business, days)})`,
    estornos: `SELECT dia AS date, id, loja AS store, valor::VARCHAR AS amount FROM (${refunds(business, days)})`,
    cambio: `SELECT dia AS when, strftime(dia, '%d/%m/%Y') AS data, moeda, replace(taxa::VARCHAR, '.', ',') AS cotacao FROM (${rates(business, days)})`,
    lojas: stores,
  };

  await mkdir(join(home, 'api'), { recursive: true });
  for (const [api, select] of Object.entries(responses)) {
    await connection.run(
      `COPY (${select} ORDER BY 1, 2) TO ${quoteText(join(home, 'api', `${api}.json`))} (PRESERVE_ORDER true)`,
    );
  }
};

/** Writes the events of some days as Kafka Connect's S3 sink does. */
export const deliverEvents = async (
  connection: DuckDBConnection,
  home: string,
  business: Business,
  days: Days,
): Promise<void> => {
  const objects = await allRows(
    connection,
    `SELECT format('topics/liquidacoes/partition=0/liquidacoes+0+{:010d}.json', min(kafka_offset)) AS key,
       string_agg(document || chr(10), '' ORDER BY kafka_offset) AS content
     FROM (${events(business, days)}) GROUP BY ${objectKey('kafka_offset')}`,
  );

  for (const { key, content } of objects) {
    const path = join(home, 'kconnect', String(key));
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, String(content));
  }
};
