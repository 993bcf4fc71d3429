/** Axis and tooltip styles shared by all charts, in the page's colours. */
export const axis = {
  tick: { fill: 'var(--soft)', fontSize: 12 },
  axisLine: false,
  tickLine: false,
} as const;

export const tooltip = {
  cursor: { fill: 'var(--hover)', stroke: 'var(--edge)' },
  isAnimationActive: false,
  contentStyle: { background: 'var(--canvas)', border: '1px solid var(--edge)', borderRadius: 8 },
  itemStyle: { color: 'var(--ink)' },
} as const;
