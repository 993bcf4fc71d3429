import { definePipeline } from '../define.ts';

/** A SQL condition that a monthly row and the eleven before it are consecutive calendar months. */
const hasTwelveMonths = (column: string): string => {
  const number = `extract(YEAR FROM ${column}) * 12 + extract(MONTH FROM ${column})`;
  return `${number} - lag(${number}, 11) OVER (ORDER BY ${column}) = 11`;
};

const dayMs = 86_400_000;

/** Counts the weekdays (Monday to Friday) in `[from, to)`. */
const weekdays = (from: Date, to: Date): number => {
  let count = 0;
  for (let at = from.getTime(); at < to.getTime(); at += dayMs) {
    const day = new Date(at).getUTCDay();
    if (day !== 0 && day !== 6) count++;
  }
  return count;
};

/** Counts the first days of a month in `[from, to)`. */
const months = (from: Date, to: Date): number => {
  let count = 0;
  for (let at = from.getTime(); at < to.getTime(); at += dayMs) if (new Date(at).getUTCDate() === 1) count++;
  return count;
};

/**
 * Banco Central do Brasil, time series (SGS): Selic (series 11, per cent a day, business days) and IPCA
 * (series 433, per cent a month, dated the first of the month and published around the tenth of the next).
 *
 * The API writes dates as dd/MM/yyyy and decimals as text. It returns 404 for a range without values, and 406
 * for more than ten years of a daily series.
 */
export default definePipeline({
  name: 'bcb_sgs',
  about: 'Banco Central: Selic (series 11) and IPCA (series 433)',
  source: {
    kind: 'http',
    base: { env: 'BCB_SGS_URL', default: 'https://api.bcb.gov.br' },
    path: '/dados/serie/bcdata.sgs.{slice.serie}/dados?formato=json&dataInicial={from:dd/MM/yyyy}&dataFinal={last:dd/MM/yyyy}',
    emptyOn: [404],
    rateLimit: { requests: 5, perSeconds: 1 },
  },
  // A month's IPCA is published up to 41 days after its date, and both series are occasionally restated.
  zone: 'America/Sao_Paulo',
  windows: [{ every: 'day', from: '2020-01-01', lookback: 45 }],
  slices: [{ serie: '11' }, { serie: '433' }],
  readers: 'lake',
  silver: {
    columns: {
      serie: { type: 'int', from: { slice: 'serie' } },
      data: { type: 'date', format: 'dd/MM/yyyy', required: true },
      valor: {
        type: 'decimal(18,6)',
        required: true,
        json: 'string',
        doc: 'Per cent: a day (11), a month (433)',
      },
    },
    key: ['serie', 'data'],
    partition: { column: 'data', by: 'year' },
    // A valid response may lack one weekday in five (holidays) and the last two months of IPCA, but no more.
    expects: ({ from, to, slice }) =>
      Math.max(0, slice['serie'] === '11' ? Math.floor(weekdays(from, to) * 0.8) - 5 : months(from, to) - 2),
  },
  freshness: {
    hours: 48,
    tables: [
      // The freshness limits allow for publication delays. A day's Selic is published the next business day,
      // five days later at Carnival. A month's IPCA is dated the first of that month and published around the
      // tenth of the next, so the newest value is at most 70 days old.
      { table: 'silver.bcb_sgs', column: 'data', by: 'serie', hours: 168, except: { '433': 1_800 } },
      { table: 'gold.selic_mensal', column: 'mes', hours: 960 },
    ],
  },
  checks: [
    { kind: 'accepted_values', column: 'serie', values: ['11', '433'], onFail: 'stop' },
    { kind: 'range', column: 'valor', min: '-5', max: '10', onFail: 'quarantine' },
    { kind: 'unique', columns: ['serie', 'data'], onFail: 'stop' },
  ],
  gold: [
    {
      name: 'selic_mensal',
      // Logarithms are summed as decimals, so that the sum does not depend on row order. They are rounded to
      // 14 decimal places, four more than the rate needs, because SQL engines differ in the last bit of a
      // double's logarithm (here the 19th place).
      sql: `SELECT CAST(date_trunc('month', data) AS DATE) AS mes,
       count(*) AS dias_uteis,
       CAST((exp(CAST(sum(CAST(ln(1 + CAST(valor AS DOUBLE) / 100) AS DECIMAL(38, 14))) AS DOUBLE)) - 1) * 100 AS DECIMAL(18, 6)) AS taxa_mes,
       CAST(sum(CAST(ln(1 + CAST(valor AS DOUBLE) / 100) AS DECIMAL(38, 14))) AS DECIMAL(38, 18)) AS log_fator
FROM silver.bcb_sgs
WHERE serie = 11
GROUP BY CAST(date_trunc('month', data) AS DATE)`,
      dialect: 'portable',
      key: ['mes'],
      incremental: { column: 'mes', of: "CAST(date_trunc('month', data) AS DATE)" },
    },
    {
      name: 'selic_acumulada',
      sql: `SELECT mes, taxa_mes,
       CAST((exp(CAST(sum(log_fator) OVER (PARTITION BY extract(YEAR FROM mes) ORDER BY mes) AS DOUBLE)) - 1) * 100 AS DECIMAL(18, 6)) AS acumulada_no_ano,
       CASE WHEN ${hasTwelveMonths('mes')}
            THEN CAST((exp(CAST(sum(log_fator) OVER (ORDER BY mes ROWS BETWEEN 11 PRECEDING AND CURRENT ROW) AS DOUBLE)) - 1) * 100 AS DECIMAL(18, 6)) END AS acumulada_12_meses
FROM gold.selic_mensal`,
      dialect: 'portable',
      key: ['mes'],
    },
    {
      name: 'ipca_acumulado',
      // Accumulated inflation, computed from the rounded monthly IPCA rates. IBGE's own figure uses its price
      // index and may differ by 0.01, as in 2022.
      sql: `SELECT data AS mes, valor AS variacao,
       CAST((exp(CAST(sum(log_fator) OVER (PARTITION BY extract(YEAR FROM data) ORDER BY data) AS DOUBLE)) - 1) * 100 AS DECIMAL(18, 6)) AS acumulado_no_ano,
       CASE WHEN ${hasTwelveMonths('data')}
            THEN CAST((exp(CAST(sum(log_fator) OVER (ORDER BY data ROWS BETWEEN 11 PRECEDING AND CURRENT ROW) AS DOUBLE)) - 1) * 100 AS DECIMAL(18, 6)) END AS acumulado_12_meses
FROM (SELECT data, valor, CAST(ln(1 + CAST(valor AS DOUBLE) / 100) AS DECIMAL(38, 14)) AS log_fator
      FROM silver.bcb_sgs WHERE serie = 433) AS ipca`,
      dialect: 'portable',
      key: ['mes'],
    },
  ],
});
