// A property test: a table split into daily files, each saved with different conventions, must load to the
// original rows.

import fc from 'fast-check';
import { expect } from 'vitest';
import { messageOf } from '../../src/shared/errors.ts';
import type { Loading } from './loading.ts';
import { type WorkbookCell, workbookOf } from './workbook.ts';

const row = fc.record({
  branch: fc.oneof(fc.integer({ min: 1000, max: 9999 }), fc.integer({ min: 1, max: 999 })),
  cents: fc.integer({ min: -500_000, max: 5_000_000 }),
  quota: fc.oneof(
    fc.integer({ min: 1000, max: 1999 }).map((n) => n * 10),
    fc.integer({ min: 10_000, max: 19_999 }),
  ),
  day: fc.oneof({ arbitrary: fc.integer({ min: 1, max: 12 }), weight: 3 }, fc.integer({ min: 13, max: 28 })),
  month: fc.integer({ min: 1, max: 12 }),
  hour: fc.integer({ min: 0, max: 23 }),
});

/**
 * Generates one day's file. `plain` simplifies its values, so that columns can start out empty, as whole
 * numbers or without leading zeros.
 */
const day = fc.record({
  rows: fc.array(row, { minLength: 1, maxLength: 3 }),
  plain: fc.record({ zeros: fc.boolean(), cents: fc.boolean(), time: fc.boolean(), paid: fc.boolean() }),
  saved: fc.constantFrom(
    ...([
      { separator: ';', decimal: 'comma', order: 'dmy' },
      { separator: ',', decimal: 'point', order: 'mdy' },
      { separator: ',', decimal: 'point', order: 'dmy' },
      { separator: ',', decimal: 'point', order: 'iso' },
      { separator: '\t', decimal: 'comma', order: 'dmy' },
      { separator: '|', decimal: 'point', order: 'mdy' },
      { separator: 'sheet', decimal: 'point', order: 'iso' },
    ] as const),
  ),
  hasTitle: fc.boolean(),
  isReversed: fc.boolean(),
});

type Day = typeof day extends fc.Arbitrary<infer Value> ? Value : never;

const two = (number: number): string => String(number).padStart(2, '0');
// The titles do not suggest Portuguese, so an ambiguous date is asked about.
const header = ['Id', 'Branch', 'Juros', 'Cota', 'Quando', 'Amount paid'];

const valuesOf = ({ rows, plain }: Day, firstId: number) =>
  rows.map(({ branch, cents, quota, day, month, hour }, at) => ({
    id: firstId + at,
    branch: String(plain.zeros ? 1000 + (branch % 9000) : branch).padStart(4, '0'),
    interest: plain.cents ? Math.trunc(cents / 100) : cents / 100,
    quota: quota / 10_000,
    date: ['2026', two(month), two(day)] as const,
    time: plain.time ? '' : ` ${two(hour)}:30:00`,
    paid: plain.paid ? null : Math.abs(cents) / 100,
  }));

const fileOf = async (one: Day, firstId: number): Promise<string | Buffer> => {
  const { separator, decimal, order } = one.saved;
  const number = (value: number | null): WorkbookCell => {
    if (value === null || separator === 'sheet') return value;
    return decimal === 'comma' ? value.toLocaleString('pt-BR', { maximumFractionDigits: 4 }) : String(value);
  };
  const rows = valuesOf(one, firstId).map(({ id, branch, interest, quota, date: [y, m, d], time, paid }) => {
    const date = { iso: `${y}-${m}-${d}`, dmy: `${d}/${m}/${y}`, mdy: `${m}/${d}/${y}` }[order];
    return [id, branch, number(interest), number(quota), date + time, number(paid)];
  });
  const table = [header, ...rows].map((cells) => (one.isReversed ? cells.toReversed() : cells));
  const lines = one.hasTitle ? [['Posição diária'], [], ...table] : table;
  return separator === 'sheet'
    ? workbookOf(lines)
    : lines.map((cells) => `${cells.join(separator)}\n`).join('');
};

/**
 * Checks `numRuns` random feeds. Returns the number of files loaded, and how often the loader asked for an
 * option.
 */
export const checkDailyFiles = async (t: Loading, numRuns: number, seed: number) => {
  const counts = { tables: 0, files: 0, questions: 0 };
  // The loader cannot tell day-first from month-first files with the same separator, and would reuse the
  // options saved from an earlier load. Feeds that mix the two are excluded.
  const feeds = fc.array(day, { minLength: 2, maxLength: 4 }).filter((days) => {
    const orders = days.flatMap(({ saved }) => (saved.separator === ',' ? [saved.order] : []));
    return !(orders.includes('dmy') && orders.includes('mdy'));
  });
  const property = fc.asyncProperty(feeds, async (days) => {
    const table = `daily.t${counts.tables++}`;
    for (const [at, one] of days.entries()) {
      const file = await t.file(`${counts.files++}.txt`, await fileOf(one, 10 * at + 1));
      const answers = new Map<string, string>([
        ['--decimal', one.saved.decimal],
        ['--date-order', one.saved.order],
      ]);
      const load = (options: readonly string[]): Promise<unknown> =>
        t.load(file, table, '--max-quarantined', '0', ...options).catch((error: unknown) => {
          const [flag = ''] = /(?<=; pass )--[\w-]+/.exec(messageOf(error)) ?? [];
          const answer = answers.get(flag);
          if (answer === undefined || options.includes(flag)) throw error;
          counts.questions++;
          return load([...options, flag, answer]);
        });
      await load([]);
    }
    const expected = days
      .flatMap((one, at) => valuesOf(one, 10 * at + 1))
      .map(({ id, branch, interest, quota, date, time, paid }) => [
        id,
        branch,
        // A file may write -0, which is zero.
        interest || 0,
        quota,
        date.join('-') + (time || ' 00:00:00'),
        paid,
      ]);
    const columns =
      'id, branch::VARCHAR a, juros::DOUBLE j, cota::DOUBLE c, quando::TIMESTAMP::VARCHAR q, amount_paid::DOUBLE p';
    expect(await t.rows(`SELECT ${columns} FROM ${table} ORDER BY id`)).toEqual(expected);
  });
  await fc.assert(property, { numRuns, seed, endOnFailure: true });
  return counts;
};
