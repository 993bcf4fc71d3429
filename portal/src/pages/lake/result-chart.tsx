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
import { date } from '../../format.ts';
import { axis, tooltip } from '../../styles/charts.ts';
import type { Chart } from './chart.ts';

const colours = [
  'var(--accent)',
  'var(--data)',
  'var(--warn-dot)',
  'var(--bad-dot)',
  'var(--good-dot)',
  'var(--faint)',
];

const number = new Intl.NumberFormat('pt-BR', { maximumFractionDigits: 3 });

/**
 * Draws lines for a time axis and bars otherwise. Screen readers use the result table, which has the same
 * data.
 */
const ResultChart = ({ chart: { title, isTime, series, points } }: { chart: Chart }) => (
  <figure aria-label={title}>
    <figcaption>
      <span className="soft">{title}</span>
      <span className="legend">
        {series.map((name, at) => (
          <span key={name}>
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
          <XAxis
            dataKey="axis"
            tickFormatter={(text: string) => (isTime ? date(text) : text)}
            {...axis}
            minTickGap={24}
          />
          <YAxis tickFormatter={(value: number) => number.format(value)} {...axis} width={64} />
          <Tooltip {...tooltip} />
          {series.map((name, at) =>
            isTime ? (
              <Line
                key={name}
                // Use a function, because Recharts would read a dot in a string key as a path.
                dataKey={(point) => point[name]}
                name={name}
                stroke={colours[at] ?? ''}
                strokeWidth={1.8}
                dot={points.length < 3}
                isAnimationActive={false}
              />
            ) : (
              <Bar
                key={name}
                dataKey={(point) => point[name]}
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
  </figure>
);

export default ResultChart;
