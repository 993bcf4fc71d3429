import {
  Bar,
  CartesianGrid,
  ComposedChart,
  Line,
  ResponsiveContainer,
  Tooltip,
  XAxis,
  type XAxisProps,
  YAxis,
} from 'recharts';
import { axis, tooltip } from '../../styles/charts.ts';
import { floatText } from './cells.ts';
import type { Chart } from './chart.ts';

const colours = [
  'var(--accent)',
  'var(--data)',
  'var(--warn-dot)',
  'var(--bad-dot)',
  'var(--good-dot)',
  'var(--faint)',
];

const number = new Intl.NumberFormat('pt-BR', { notation: 'compact', maximumSignificantDigits: 4 });

/** Spaces dates by the time between them, and turns the labels of many bars so that each has room. */
const xAxisOf = ({ isTime, points, times }: Pick<Chart, 'isTime' | 'points' | 'times'>): XAxisProps => {
  if (times)
    return {
      dataKey: 'time',
      type: 'number',
      domain: ['dataMin', 'dataMax'],
      ticks: [...times],
      tickFormatter: (time: number) => points[times.indexOf(time)]?.label ?? '',
      padding: { left: 16, right: 16 },
      minTickGap: 24,
    };
  if (isTime || points.length <= 12) return { dataKey: 'label', minTickGap: isTime ? 24 : 4 };

  return {
    dataKey: 'label',
    angle: -90,
    textAnchor: 'end',
    height: 84,
    interval: Math.floor(points.length / 40),
    tickFormatter: (label: string) => (label.length > 11 ? `${label.slice(0, 5)}…${label.slice(-5)}` : label),
  };
};

/**
 * Draws lines for a time axis and bars otherwise. Screen readers use the result table, which has the same
 * data.
 */
const ResultChart = ({ chart: { title, isTime, series, points, times, notes } }: { chart: Chart }) => (
  <figure aria-label={title}>
    <figcaption>
      <span className="soft">{title}</span>
      <span className="legend">
        {series.map((name, at) => (
          <span key={colours[at]}>
            <i style={{ background: colours[at] }} /> {name}
          </span>
        ))}
      </span>
    </figcaption>
    <div aria-hidden>
      <ResponsiveContainer width="100%" height={220}>
        <ComposedChart
          data={points.map((point, at) => ({ ...point, time: times?.[at] }))}
          margin={{ top: 8, right: 8, bottom: 0, left: 0 }}
          accessibilityLayer={false}
        >
          <CartesianGrid vertical={false} stroke="var(--line)" />
          <XAxis {...axis} {...xAxisOf({ isTime, points, times })} />
          <YAxis tickFormatter={(value: number) => number.format(value)} {...axis} width={64} />
          <Tooltip
            {...tooltip}
            labelFormatter={(_, [first]) => first?.payload.label}
            formatter={(value) => floatText(Number(value))}
          />
          {series.map((name, at) =>
            isTime ? (
              <Line
                key={colours[at]}
                dataKey={(point) => point.values[at]}
                name={name}
                stroke={colours[at] ?? ''}
                strokeWidth={1.8}
                connectNulls
                dot={points.length < 40 && { r: 1.5, fill: colours[at] }}
                isAnimationActive={false}
              />
            ) : (
              <Bar
                key={colours[at]}
                dataKey={(point) => point.values[at]}
                name={name}
                fill={colours[at] ?? ''}
                maxBarSize={28}
                isAnimationActive={false}
              />
            ),
          )}
        </ComposedChart>
      </ResponsiveContainer>
    </div>
    {notes.length > 0 && <p className="soft">{notes.join(' ')}</p>}
  </figure>
);

export default ResultChart;
