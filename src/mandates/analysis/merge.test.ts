import { expect, it } from 'vitest';
import { mergeRows, withoutRepeats } from './merge.ts';

const row = (power: string | null, channel: string | null, who: string) => ({
  power,
  channel,
  product: null,
  amount: { from: 0, upTo: null },
  who,
});

const merged = (...rows: ReturnType<typeof row>[]) =>
  mergeRows(rows).map(({ powers, channels, who }) => [powers, channels, who]);

it('the table of who may sign merges powers with the same signers, and omits a power whose signers are those of all other powers', () => {
  expect(
    merged(row('a', null, 'Ana'), row('b', null, 'Bia'), row('c', null, 'Ana'), row(null, null, 'Bia')),
  ).toEqual([
    [['a', 'c'], null, 'Ana'],
    [null, null, 'Bia'],
  ]);
});

it("the table of who may sign keeps a power in its own rows if its signers differ from the other powers' in one channel", () => {
  const rows = [
    row('a', 'app', 'Ana'),
    row('a', null, 'Bia'),
    row(null, 'app', 'Bia'),
    row(null, null, 'Bia'),
  ];
  expect(merged(...rows)).toEqual([
    [['a'], ['app'], 'Ana'],
    [['a'], null, 'Bia'],
    [null, null, 'Bia'],
  ]);
});

it('the table of who may sign merges the row for acts without an amount into the amount range that has the same signers', () => {
  const low = { ...row(null, null, 'Ana'), amount: { from: 0, upTo: 100 } };
  const high = { ...row(null, null, 'Bia'), amount: { from: 101, upTo: null } };
  expect(
    mergeRows([low, high, { ...low, amount: null }]).map(({ who, orWithoutAmount }) => [
      who,
      orWithoutAmount,
    ]),
  ).toEqual([
    ['Ana', true],
    ['Bia', undefined],
  ]);
});

it('the table of who may sign says so if acts without an amount follow the highest of several ranges', () => {
  const low = { ...row(null, null, 'Ana'), amount: { from: 0, upTo: 100 } };
  const high = { ...row(null, null, 'Bia'), amount: { from: 101, upTo: null } };
  const any = row(null, null, 'Bia');

  expect(mergeRows([low, high, { ...high, amount: null }]).at(-1)?.orWithoutAmount).toBe(true);
  expect(withoutRepeats([any, { ...any, amount: null }])).toEqual([any]);
});
