import { describe, expect, it } from 'vitest';
import { mergeRows, withoutRepeats } from './merge.ts';

type Fields = {
  who: string;
  power?: string;
  channel?: string;
  amount?: { from: number; upTo: number | null };
};

/** Builds a row. Without a power or a channel, it stands for all other powers or channels. */
const row = (fields: Fields) => ({
  power: null,
  channel: null,
  product: null,
  amount: { from: 0, upTo: null },
  ...fields,
});

describe('the table of who may sign', () => {
  const low = row({ who: 'Ana', amount: { from: 0, upTo: 100 } });
  const high = row({ who: 'Bia', amount: { from: 101, upTo: null } });

  it('merges powers that have the same signers', () => {
    const rows = [
      row({ power: 'borrow', who: 'Ana' }),
      row({ power: 'pay', who: 'Bia' }),
      row({ power: 'sell', who: 'Ana' }),
    ];

    expect(mergeRows(rows)).toMatchObject([
      { powers: ['borrow', 'sell'], channels: null, who: 'Ana' },
      { powers: ['pay'], channels: null, who: 'Bia' },
    ]);
  });

  it('omits a power whose signers are those of all other powers', () => {
    const rows = [
      row({ power: 'borrow', who: 'Ana' }),
      row({ power: 'pay', who: 'Bia' }),
      row({ who: 'Bia' }),
    ];

    expect(mergeRows(rows)).toMatchObject([
      { powers: ['borrow'], channels: null, who: 'Ana' },
      { powers: null, channels: null, who: 'Bia' },
    ]);
  });

  it("keeps a power in its own rows if its signers differ from the other powers' in one channel", () => {
    const rows = [
      row({ power: 'borrow', channel: 'app', who: 'Ana' }),
      row({ power: 'borrow', who: 'Bia' }),
      row({ channel: 'app', who: 'Bia' }),
      row({ who: 'Bia' }),
    ];

    expect(mergeRows(rows)).toMatchObject([
      { powers: ['borrow'], channels: ['app'], who: 'Ana' },
      { powers: ['borrow'], channels: null, who: 'Bia' },
      { powers: null, channels: null, who: 'Bia' },
    ]);
  });

  it('merges the row for acts without an amount into the amount range that has the same signers', () => {
    const merged = mergeRows([low, high, { ...low, amount: null }]);

    expect(merged).toMatchObject([{ who: 'Ana', orWithoutAmount: true }, { who: 'Bia' }]);
    expect(merged[1]?.orWithoutAmount).toBeUndefined();
  });

  it('says so if acts without an amount follow the highest of several ranges', () => {
    const any = row({ who: 'Bia' });

    expect(mergeRows([low, high, { ...high, amount: null }]).at(-1)?.orWithoutAmount).toBe(true);
    expect(withoutRepeats([any, { ...any, amount: null }])).toEqual([any]);
  });
});
