import {
  Bar,
  CartesianGrid,
  ComposedChart,
  Line,
  ResponsiveContainer,
  Tooltip,
  XAxis,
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

/**
 * Draws lines for a time axis and bars otherwise. Screen readers use the result table, which has the same
 * data.
 */
const ResultChart = ({ chart: { title, isTime, series, points, notes } }: { chart: Chart }) => (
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
          data={[...points]}
          margin={{ top: 8, right: 8, bottom: 0, left: 0 }}
          accessibilityLayer={false}
        >
          <CartesianGrid vertical={false} stroke="var(--line)" />
          <XAxis dataKey="label" {...axis} minTickGap={isTime ? 24 : 4} />
          <YAxis tickFormatter={(value: number) => number.format(value)} {...axis} width={64} />
          <Tooltip {...tooltip} formatter={(value) => floatText(Number(value))} />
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
