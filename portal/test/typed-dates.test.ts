import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { dateProblem, dayOf, dayText, instantOf, instantText, withSeparators } from '../src/typed-dates.ts';

describe('dates typed day first', () => {
  it.each(['03/04/2026', '3/4/2026', '03.04.2026', '3-4-2026', '03042026', ' 03/04/2026\n', '2026-04-03'])(
    'reads the typed date %j as the third of April',
    (text) => expect(dayOf(dayText(text))).toBe('2026-04-03'),
  );

  it.each(['31/04/2026', '29/02/2026', '12/31/2026', '00/01/2026', '2026-02-30'])(
    'reports that the date %s does not exist',
    (text) => {
      expect(dayOf(dayText(text))).toBeNull();
      expect(dateProblem(dayText(text), false)).toContain('não existe');
    },
  );

  it.each(['03/04/26', '03/04', 'amanhã', '03/04/20266'])(
    'rejects the incomplete or malformed date %s instead of guessing',
    (text) => expect(dayOf(text)).toBeNull(),
  );

  it('adds separators to a date as its digits are typed', () => {
    const typed = (keys: string, hasTime: boolean): string =>
      [...keys].reduce((text, key) => withSeparators(text + key, hasTime), '');
    expect(typed('29022028', false)).toBe('29/02/2028');
    expect(typed('1/2/2028', false)).toBe('1/2/2028');
    expect(typed('290220281430', true)).toBe('29/02/2028 14:30');
  });

  it.each([
    ['31/12/2026 22:30', '2027-01-01T01:30:00.000Z'],
    ['15/01/2018 12:00', '2018-01-15T14:00:00.000Z'],
    ['01/06/2026 09:00:07,250', '2026-06-01T12:00:07.250Z'],
  ])('parses and formats %s in São Paulo time', (text, iso) => {
    expect(instantOf(text)).toBe(iso);
    expect(instantText(iso)).toBe(text);
  });

  it('takes a day without a time as its start', () => {
    expect(instantOf('28/12/2026')).toBe('2026-12-28T03:00:00.000Z');
  });

  it.each(['31/12/2026 14', '31/12/2026 24:00', '2026-02-30T10:00:00Z'])(
    'rejects a typed date and time that has no minutes, an invalid hour or a nonexistent day: %s',
    (text) => expect(instantOf(instantText(text))).toBeNull(),
  );

  it('the portal uses no native date input', () => {
    const root = join(import.meta.dirname, '../src');
    const native = /<(?!TextField\b)\w+(?:=>|[^<>])*\btype=\{?["'](date|datetime-local|month|week|time)["']/;
    expect('<input onChange={() => 1} type="date" />').toMatch(native);
    const files = globSync('**/*.tsx', { cwd: root });
    expect(files.filter((file) => native.test(readFileSync(join(root, file), 'utf8')))).toEqual([]);
  });
});
