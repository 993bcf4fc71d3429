import type { Lastro } from '../../driver.ts';
import { csv } from '../../scripts.ts';
import { type Bank, changedStep, step } from '../bank/calls.ts';
import { read, withSettings } from '../daily.ts';
import { type BankApi, paymentDays } from './bank-api.ts';

export const paymentsPipeline = ({ url }: BankApi): string => `import { definePipeline } from 'lastro';

const byDay = (name, sql) => ({ name, key: ['dia'], incremental: { column: 'dia', of: 'dia' }, sql });

export default definePipeline({
  name: 'pagamentos',
  about: 'Made-up payments',
  source: {
    kind: 'http',
    base: { env: 'BANK_API', default: '${url}' },
    path: '/pagamentos',
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: '{"cursor":"{cursor}"}',
    records: 'data',
    pagination: { kind: 'cursor', at: 'next' },
  },
  windows: { full: true, every: 'day' },
  silver: {
    columns: {
      id: { type: 'long' },
      dia: { type: 'date' },
      conta: { type: 'string', from: 'conta.numero' },
      valor: { type: 'decimal(18,2)' },
    },
    key: ['id'],
  },
  gold: [
    byDay('por_dia', 'SELECT dia, sum(valor) AS total FROM silver.pagamentos GROUP BY dia'),
    byDay('dias_altos', 'SELECT dia, sum(valor) AS total FROM silver.pagamentos GROUP BY dia HAVING sum(valor) > 25'),
    byDay('carimbado', 'SELECT dia, sum(valor) AS total, now() AS em FROM silver.pagamentos GROUP BY dia'),
    byDay('alterado', 'SELECT dia, max(valido_desde) AS em FROM silver.pagamentos GROUP BY dia'),
  ],
  checks: [
    { kind: 'sql', name: 'teto', sql: 'SELECT * FROM gold.por_dia WHERE total > 25', show: ['total'], severity: 'critical' },
  ],
});
`;

const readTimes = ({ admin }: Bank, table: string): Promise<string[]> =>
  admin.sql(`SELECT CAST(em AS VARCHAR) FROM gold.${table} ORDER BY dia`);

/** Returns the days whose time differs from the one saved before the restatement. */
const findRestampedDays = async (bank: Bank, table: string): Promise<string[]> => {
  const before = JSON.parse(read(bank.lastro, `${table}.json`));
  const after = await readTimes(bank, table);
  return paymentDays.filter((_, index) => after[index] !== before[index]);
};

/** Creates a pipeline from a URL that asks for the first two days, and runs it. */
const loadPeriod = async (lastro: Lastro, api: BankApi, name: string, ...flags: string[]) => {
  const url = `${api.url}/extrato?start_date=${paymentDays[0]}&end_date=${paymentDays[1]}`;
  const { json } = withSettings(lastro, { LASTRO_PIPELINES: 'proposed' });
  const { windows } = await json('pipeline', 'new', name, '--from', url, ...flags);
  await json('pipeline', 'run', name);

  const [rows] = await csv(lastro, `SELECT count(*) FROM silver.${name}`);
  return { rows, windowsFrom: windows?.[0]?.from };
};

export const pipelineSteps = (api: BankApi) => ({
  'a POST source with a cursor in its text body fills silver': step(
    async ({ cli, admin }) => {
      await cli('pipeline run pagamentos --refill');

      const bodies = new Set(api.listRequests('/pagamentos').map(({ body }) => body));
      return [await admin.sql('SELECT count(*), min(conta) FROM silver.pagamentos'), [...bodies]];
    },
    [['4,C1'], ['{"cursor":""}', '{"cursor":"p2"}']],
  ),
  'a restated row reaches the incremental tables': step(
    async (bank) => {
      const { write, cli, admin, day } = bank;
      for (const table of ['carimbado', 'alterado']) write(`${table}.json`, await readTimes(bank, table));

      api.restateLastPayment(`3${day}.00`);
      await cli('pipeline run pagamentos --refill');

      return {
        all: await admin.sql('SELECT total FROM gold.por_dia ORDER BY dia'),
        high: await admin.sql('SELECT total FROM gold.dias_altos ORDER BY dia'),
      };
    },
    { all: ['30.00', '5.00', '31.00'], high: ['30.00', '31.00'] },
    { all: ['30.00', '5.00', '32.00'], high: ['30.00', '32.00'] },
  ),
  'the days in which now() changes': changedStep((bank) => findRestampedDays(bank, 'carimbado'), {
    '0.7.0': [paymentDays[2]],
    later: paymentDays,
  }),
  'max(valido_desde) changes only in the restated day': step(
    (bank) => findRestampedDays(bank, 'alterado'),
    [paymentDays[2]],
  ),
  'pipeline new is given a closed period': changedStep(
    ({ lastro, day }) => loadPeriod(lastro, api, `extrato_${day}`),
    {
      '0.7.0': { rows: '3', windowsFrom: undefined },
      later: { rows: '4', windowsFrom: paymentDays[0] },
    },
  ),
  '--keep-dates loads only that period': {
    secondDay: async (lastro: Lastro) => (await loadPeriod(lastro, api, 'periodo', '--keep-dates')).rows,
    result: '3',
  },
});
