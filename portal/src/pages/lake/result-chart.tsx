import {
  Bar,
  CartesianGrid,
  ComposedChart,
  LabelList,
  Line,
  ResponsiveContainer,
  Tooltip,
  XAxis,
  type XAxisProps,
  YAxis,
} from 'recharts';
import { axis, tooltip } from '../../styles/charts.ts';
import {
  type Chart,
  type ChartChoice,
  labelsFit,
  shortUnitText,
  typeOf,
  unitText,
  withEveryMonth,
} from './chart.ts';

const colours = [
  'var(--accent)',
  'var(--warn-dot)',
  'var(--data)',
  'var(--bad-dot)',
  'var(--good-dot)',
  'var(--faint)',
];

/** Shortens a label in the middle, because names often differ only at the end. The tooltip has all of it. */
const shortLabel = (label: string): string =>
  label.length > 44 ? `${label.slice(0, 30)}…${label.slice(-12)}` : label;

const maxLabelSpace = 200;

/** The pixels that the longest label needs. Beyond the limit it wraps. */
const labelSpace = ({ points }: Chart): number =>
  Math.min(maxLabelSpace, 16 + 7.5 * Math.max(0, ...points.map(({ label }) => label.length)));

/** A line's axis spaces dates by the time between them, and may skip labels. */
const lineAxis = ({ points, times }: Chart): XAxisProps => ({
  dataKey: 'label',
  minTickGap: 24,
  ...(times && {
    dataKey: 'time',
    type: 'number',
    domain: ['dataMin', 'dataMax'],
    ticks: [...times],
    tickFormatter: (time: number) => points[times.indexOf(time)]?.label ?? '',
    padding: { left: 16, right: 16 },
  }),
});

const everyLabel = {
  tick: { ...axis.tick, width: maxLabelSpace - 16 },
  dataKey: 'label',
  type: 'category',
  interval: 0,
  tickFormatter: shortLabel,
} as const;

type Props = {
  chart: Chart;
  choice: ChartChoice;
  height?: number;
  /** Whether a heading above the chart already says what it shows. */
  hasHeading?: boolean;
};

/** The size and axes of each type. A chart of many bars grows and scrolls, so that each keeps its label. */
const layoutOf = ({ chart, choice, height = 220 }: Props) => {
  const { points, series } = chart;
  const type = typeOf(chart, choice);
  const values = {
    type: 'number',
    width: 84,
    tickFormatter: (value: number) => shortUnitText(value, chart.axisUnit),
  } as const;

  if (type === 'line') return { size: { height }, x: lineAxis(chart), y: values };
  if (type === 'bars') {
    const size = { height: 16 + points.length * (12 + 18 * series.length) };
    return {
      size,
      x: { ...values, hide: true, padding: { right: 88 } },
      y: { ...everyLabel, width: labelSpace(chart) },
    };
  }

  const turned = labelsFit(chart)
    ? undefined
    : ({ angle: -90, textAnchor: 'end', height: labelSpace(chart) } as const);
  const size = {
    height: height + (turned?.height ?? 0),
    minWidth: 100 + points.length * Math.max(24, 6 * series.length),
  };
  return { size, x: { ...everyLabel, ...turned }, y: values };
};

const Plot = (props: Props) => {
  const type = typeOf(props.chart, props.choice);
  const chart = type === 'bars' ? props.chart : withEveryMonth(props.chart);
  const { series, points, times, units } = chart;
  const { size, x, y } = layoutOf({ ...props, chart, choice: { ...props.choice, type } });

  const draw = (name: string, at: number) => {
    const colour = colours[at] ?? '';
    const shared = {
      name,
      dataKey: (point: Chart['points'][number]) => point.values[at],
      isAnimationActive: false,
    };
    if (type === 'line')
      return (
        <Line
          key={colour}
          {...shared}
          stroke={colour}
          strokeWidth={1.8}
          connectNulls
          dot={points.length < 40 && { r: 1.5, fill: colour }}
        />
      );

    return (
      <Bar key={colour} {...shared} fill={colour} maxBarSize={28}>
        {type === 'bars' && (
          <LabelList
            position="right"
            {...axis.tick}
            formatter={(value) => (typeof value === 'number' ? shortUnitText(value, units[at]) : '')}
          />
        )}
      </Bar>
    );
  };

  return (
    <ResponsiveContainer width="100%" {...size}>
      <ComposedChart
        layout={type === 'bars' ? 'vertical' : 'horizontal'}
        data={points.map((point, at) => ({ ...point, time: times?.[at] }))}
        margin={{ top: 8, right: 8, bottom: 0, left: 0 }}
        accessibilityLayer={false}
      >
        {type !== 'bars' && <CartesianGrid vertical={false} stroke="var(--line)" />}
        <XAxis {...axis} {...x} />
        <YAxis {...axis} {...y} />
        <Tooltip
          {...tooltip}
          labelFormatter={(_, [first]) => first?.payload.label}
          formatter={(value, name) => unitText(Number(value), units[series.indexOf(String(name))])}
        />
        {series.map(draw)}
      </ComposedChart>
    </ResponsiveContainer>
  );
};

/** Draws a result. Screen readers use the result table, which has the same data. */
const ResultChart = (props: Props) => {
  const { title, series, notes } = props.chart;

  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls has to be reachable
    <figure className="plot" aria-label={title} tabIndex={0}>
      <figcaption>
        {!props.hasHeading && <span className="soft">{title.replaceAll('_', ' ')}</span>}
        <span className="legend">
          {series.map((name, at) => (
            <span key={colours[at]}>
              <i style={{ background: colours[at] }} /> {name}
            </span>
          ))}
        </span>
      </figcaption>
      {notes.length > 0 && <p className="soft">{notes.join(' ')}</p>}
      <div aria-hidden>
        <Plot {...props} />
      </div>
    </figure>
  );
};

export default ResultChart;
