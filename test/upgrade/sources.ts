import { once } from 'node:events';
import { createServer } from 'node:http';
import { put, type Site } from './driver.ts';

export const branches = [
  { codigo: '0001', nome: 'São João del-Rei', saldo: '1200.50' },
  { codigo: '0002', nome: 'Maringá', saldo: '98765432109876.01' },
  { codigo: '0003', nome: 'Ilhéus', saldo: '0.00' },
];

/**
 * Fake data for the central bank's SGS API. Series 433 has a value on the first of each month; other series
 * have a value on each weekday.
 */
const series = (url: string) => {
  const [from, last] = [...decodeURIComponent(url).matchAll(/(\d\d)\/(\d\d)\/(\d{4})/g)].map(
    ([, day, month, year]) => new Date(`${year}-${month}-${day}`),
  );
  const points = [];
  for (const day = from; day <= last; day.setUTCDate(day.getUTCDate() + 1)) {
    const hasValue = url.includes('.433/') ? day.getUTCDate() === 1 : day.getUTCDay() % 6 !== 0;
    const data = day.toISOString().slice(0, 10).split('-').reverse().join('/');
    if (hasValue) points.push({ data, valor: `0.04${100 + day.getUTCDate()}` });
  }
  return points;
};

/** Serves made-up APIs for the pipelines `agencias` and `bcb_sgs`. */
export const serveSources = async ({ ports }: Site, items = branches): Promise<AsyncDisposable> => {
  const server = createServer(({ url = '' }, response) => {
    response.setHeader('content-type', 'application/json').setHeader('connection', 'close');
    response.end(JSON.stringify(url === '/agencias' ? { items } : series(url)));
  });
  await once(server.listen(ports.sources, '127.0.0.1'), 'listening');
  return server;
};

/** Writes events to consolidate, one of them broken. */
export const writeEvents = (site: Site): void => {
  for (let file = 0; file < 6; file++) {
    const lines = [0, 1, 2].map(
      (line) => `{"id":${file * 3 + line},"cidade":"Niterói","valor":12345678901234567890.10}\n`,
    );
    put(site, `inputs/events/topics/pix/pix+0+${String(file * 3).padStart(10, '0')}.json`, lines.join(''));
  }
  put(site, 'inputs/events/cut.json', '{"id":');
};

export const writeBranchesPipeline = (site: Site): void => {
  put(
    site,
    'inputs/pipelines/agencias.mjs',
    `export default ({ definePipeline }) => definePipeline({
  name: 'agencias', about: 'Made-up branches',
  source: { kind: 'http', base: { env: 'AGENCIAS_URL', default: 'http://127.0.0.1:9' }, path: '/agencias', records: 'items' },
  windows: { full: true, every: 'day' },
  silver: {
    columns: { codigo: { type: 'string', required: true }, nome: { type: 'string' }, saldo: { type: 'decimal(18,2)' } },
    key: ['codigo'], contract: { types: 'quarantine_row' }, budget: { share: 0.5 },
  },
  gold: [{ name: 'agencias_total', sql: 'SELECT 1 AS id, CAST(sum(saldo) AS DECIMAL(28,2)) AS saldo FROM silver.agencias', key: ['id'] }],
});\n`,
  );
};
