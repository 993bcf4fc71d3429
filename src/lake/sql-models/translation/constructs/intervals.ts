import { cast } from './casts.ts';
import { type Call, type FunctionEntry, moments } from './construct.ts';
import { epochMicros, partName } from './dates.ts';
import { as, bind, guard, type Interval, isFloat, refuse, timestamptz, type Value } from './value.ts';
import { instant, wallClock } from './zones.ts';

export const intervalValue = (interval: Interval): Value => ({ sql: '', type: 'INTERVAL', interval });

/** The parser writes `INTERVAL (n) DAY` as a call of `to_days`. */
const units: Readonly<Record<string, Interval>> = {
  to_years: { month: '12' },
  to_quarters: { month: '3' },
  to_months: { month: '1' },
  to_weeks: { day: '7' },
  to_days: { day: '1' },
  to_hours: { second: '3600' },
  to_minutes: { second: '60' },
  to_seconds: { second: '1' },
};

const multiply = (interval: Interval | undefined, { sql, type }: Value): Value => {
  if (!interval || interval.elapsedMicros) return refuse('a multiple of this interval');

  const factor = isFloat(type)
    ? bind([sql], (n) => `IF(${n} <> truncate(${n}), ${guard('add a fraction of a second')}, ${n})`)
    : sql;
  const parts = Object.entries(interval).map(([unit, amount]) => [
    unit,
    `(${amount} * ${as(factor, 'BIGINT')})`,
  ]);
  return intervalValue(Object.fromEntries(parts));
};

/** Months and days move the wall clock, so a day is not always 24 hours. Seconds move the instant. */
const add = (call: Call, time: Value, { interval = {} }: Value): string => {
  const parts = Object.entries(interval);
  const isZoned = time.type === timestamptz;
  if (interval.elapsedMicros || (isZoned && parts.length > 1))
    return refuse('adding an interval of several units');

  const sign = call.called === '-' ? '-' : '';
  const step = (start: string, [unit, amount]: [string, string]): string => {
    if (!isZoned || unit === 'second' || call.zone === 'UTC')
      return `date_add('${unit}', ${sign}(${amount}), ${start})`;

    return bind([start, amount], (sql, n) => {
      const moved = `date_add('${unit}', ${sign}(${n}), ${wallClock(call, { sql, type: timestamptz })})`;
      return `IF(${n} = 0, ${sql}, ${instant(call, moved)})`;
    });
  };
  return parts.reduce(step, isZoned ? time.sql : wallClock(call, time));
};

const microsPerDay = 86_400_000_000;

const elapsed = (part: string, { interval }: Value): string => {
  const micros = interval?.elapsedMicros ?? refuse('a part of this interval');
  if (part === 'day') return `${micros} / ${microsPerDay}`;
  if (part !== 'epoch') return refuse(`the ${part} of an interval`);

  return bind([micros], (n) => `${n} / ${microsPerDay} * 86400 + ${n} % ${microsPerDay} / 1e6`);
};

const twoTimes = "(TIMESTAMP '2024-01-02 00:00:01.5', TIMESTAMP '2024-01-01')";

export const intervalFunctions: readonly FunctionEntry[] = [
  {
    name: 'INTERVAL',
    spellings: Object.keys(units),
    takes: ['number'],
    print: ({ called }, amount) => multiply(units[called], amount),
    examples: [
      ['(a + INTERVAL (b) MONTH)::DATE', "(DATE '2024-01-31', 1)", '2024-02-29'],
      ['a + INTERVAL (c) MONTH', moments, '2056-12-30T17:45:12.345'],
    ],
  },
  {
    name: 'interval * integer',
    spellings: ['*'],
    takes: ['interval', 'integer'],
    print: (_, { interval }, factor) => multiply(interval, factor),
    examples: [['(a + INTERVAL 1 WEEK * b)::DATE', "(DATE '2024-01-01', 2)", '2024-01-15']],
  },
  {
    name: 'integer * interval',
    spellings: ['*'],
    takes: ['integer', 'interval'],
    print: (_, factor, { interval }) => multiply(interval, factor),
    examples: [["(a - b * INTERVAL '1 year')::DATE", "(DATE '2024-02-29', 2)", '2022-02-28']],
  },
  {
    name: 'time + interval',
    spellings: ['+', '-', 'date_add'],
    takes: ['time', 'interval'],
    print: add,
    examples: [
      ['a + INTERVAL 1 DAY', "(TIMESTAMPTZ '2018-11-03 15:00:00Z')", '2018-11-04T14:00:00Z'],
      ["a - INTERVAL '1 month 2 hours'", "(DATE '2024-03-31')", '2024-02-28T22:00:00'],
    ],
  },
  {
    name: 'timestamp - timestamp',
    spellings: ['-'],
    takes: ['time', 'time'],
    print: (call, ...times) => {
      const walls = times.map((time) => wallClock(call, time));
      const micros = `(${walls.map(epochMicros).join(' - ')})`;
      const isZoned = call.zone !== 'UTC' && times.some(({ type }) => type === timestamptz);
      if (!isZoned) return intervalValue({ elapsedMicros: micros });

      // DuckDB counts whole days on the wall clock and the rest as elapsed time, which differ only across a change of offset.
      const [end = '', start = ''] = times.map((time) => cast(call, time, timestamptz));
      const offsetAt = (sql: string): string =>
        `date_diff('second', ${as(sql, 'TIMESTAMP')}, ${wallClock(call, { sql, type: timestamptz })})`;
      const hasOneOffset = (to: string, from: string): string =>
        [from, `date_add('day', -1, ${to})`, `date_add('day', 1, ${to})`]
          .map((time) => `${offsetAt(time)} = ${offsetAt(to)}`)
          .join(' AND ');

      const isIrregular = bind([end, start], (to, from) => `NOT (${hasOneOffset(to, from)})`);
      return intervalValue({
        elapsedMicros: `IF(${isIrregular}, ${guard('subtract times across a change of the clocks')}, ${micros})`,
      });
    },
    examples: [
      ['day(b - a)', twoTimes, -1],
      ['epoch(a - b)', "(TIMESTAMPTZ '2024-01-02 00:00:01Z', TIMESTAMPTZ '2024-01-01 00:00:00Z')", 86_401],
    ],
  },
  {
    name: 'parts of intervals',
    spellings: ['epoch', 'day'],
    takes: ['interval'],
    print: ({ called }, interval) => elapsed(called, interval),
    examples: [
      ['epoch(a - b)', twoTimes, 86_401.5],
      ['epoch(b - a)', moments, 944115287.655],
    ],
  },
  {
    name: 'extract from an interval',
    spellings: ['date_part', 'datepart'],
    takes: ['text', 'interval'],
    print: (_, part, interval) => elapsed(partName(part), interval),
    examples: [['extract(day FROM a - b)', twoTimes, 1]],
  },
];
