import { expect, it } from 'vitest';
import { hasOddDate } from './odd-dates.ts';

const odd = [
  '0000-00-00',
  '0000-01-01',
  '2024-00-15',
  '2024-01-00',
  '1900-02-29',
  '2024-02-30',
  '2024-11-31',
];
const ordinary = ['0001-01-01', '2000-02-29', '2024-12-31', '1,2,-5,-30', '"2024-00-00"'];

it.each([...odd, ...ordinary])('tells whether %s is an impossible date, wherever it is in a line', (cell) => {
  for (const before of ['1', '12', '1,-5', '1,2024-01-01,'])
    for (const after of ['', ' 10:00:00', ',-1'])
      expect(hasOddDate(Buffer.from(`${before},${cell}${after}\n`))).toBe(odd.includes(cell));
});
