import { quoteText } from '../../platform/duckdb/session.ts';
import { area, status } from './columns.ts';
import type { ReportKind } from './kind.ts';

const monthSql = (instant: string): string =>
  `strftime(${instant} AT TIME ZONE 'America/Sao_Paulo', '%Y-%m')`;

const month = monthSql('o.data_criacao');

/**
 * The change from the previous calendar month, which counts as zero if it had no such orders. It is null in the first
 * month of the period. Without `from`, the period begins with the report's first order.
 */
const changeSql = (statusSql: string, from: string | undefined): string => {
  const firstMonth =
    from === undefined ? `min(${month}) OVER ()` : monthSql(`${quoteText(from)}::TIMESTAMPTZ`);
  const previous = `sum(count(*)) OVER (PARTITION BY o.area_id, ${statusSql} ORDER BY strptime(${month}, '%Y-%m')
    RANGE BETWEEN INTERVAL 1 MONTH PRECEDING AND INTERVAL 1 MONTH PRECEDING)`;

  return `CASE WHEN ${month} > ${firstMonth} THEN count(*) - coalesce(${previous}, 0)::BIGINT END`;
};

const trendColumns = (statusSql: string, from?: string): ReportKind['columns'] => [
  { name: 'mes', title: 'Mês', type: 'text', sql: month, isKey: true },
  area,
  { ...status, sql: statusSql, onPaper: statusSql },
  { name: 'ordens', title: 'Ordens', type: 'integer', sql: 'count(*)' },
  {
    name: 'requisitantes',
    title: 'Requisitantes',
    type: 'integer',
    sql: 'count(DISTINCT o.cliente_requisitante_id)',
  },
  {
    name: 'variacao',
    title: 'Variação',
    type: 'integer',
    sql: changeSql(statusSql, from),
  },
];

export const orderTrends: Omit<ReportKind, 'name'> = {
  title: 'Tendência das ordens',
  about: 'Order counts by month, area and status, with the change from the previous month.',
  audience: 'area',
  parameters: { areaId: 'optional', statuses: 'optional' },
  isTotals: true,
  columns: trendColumns('o.status_comum'),
  columnsFor: ({ parameters, from }) =>
    trendColumns(parameters.statuses === 'decision' ? 'o.status_ordem' : 'o.status_comum', from),
};
