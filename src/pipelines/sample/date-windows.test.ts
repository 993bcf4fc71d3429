import { expect, it } from 'vitest';
import { dateWindows, describeDates } from './date-windows.ts';

const incremental = { field: 'updated_at' };

it.each([
  ['dataInicial=10/12/2026&dataFinal=29/12/2026', '2026-12-10', '{from:dd/MM/yyyy} {last:dd/MM/yyyy}'],
  ['created[gte]=1704110400&created[lt]=1704196800', '2024-01-01', '{from:epoch} {to:epoch}'],
  ['startdate=2026-01-05&enddate=2026-01-09&api-version=2024-01-01', '2026-01-05', '{from:date} {to:date}'],
  ['from=01/05/2026&to=01/29/2026', '2026-01-05', '{from:MM/dd/yyyy} {to:MM/dd/yyyy}'],
  ['fromBookingDate=2026-12-20&toBookingDate=2026-12-31', '2026-12-20', '{from:date} {last:date}'],
  [
    '@dataInicial=%2712-01-2026%27&@dataFinalCotacao=%2712-31-2026%27',
    '2026-12-01',
    "'{from:MM-dd-yyyy}' '{last:MM-dd-yyyy}'",
  ],
  ['updated_after=2026-01-05T00:00:00Z', '2026-01-05', '{since:iso}'],
  ['since=2026-01-05T00:00:00Z', '2026-01-05', '{since:iso}'],
  ['start_time=1704110400', '2024-01-01', '{since:epoch}'],
  ['min_id=1704110400&max_id=1704196800', undefined, ''],
])('?%s gives windows from %s', (search, from, placeholders) => {
  const { query, cadence, fixed } = dateWindows(`/list?${search}`, { incremental });

  expect([cadence?.from, Object.values(query).join(' '), fixed]).toEqual([from, placeholders, []]);
});

it.each([
  ['/list?from=01/05/2026&to=02/05/2026', ['from', 'to']],
  ['/list?created_after=2026-01-05&due_before=2026-02-01', ['created_after', 'due_before']],
  ["/list?@dataInicial='12-01-2026'&@dataFinal='12-10-2026'", ['@dataInicial', '@dataFinal']],
  ['/list?created_since=2026-01-05', ['created_since']],
  ['/list?$filter=day gt 2026-01-05', ['$filter']],
  ['/admin/api/2026-10/orders.json', []],
  ['/api/rates/2026-10/all', ['the path']],
  ['/rates/2026-01-05', ['the path']],
])('the dates of %s are reported as fixed', (path, fixed) => {
  expect(dateWindows(path, { incremental })).toEqual({ query: {}, cadence: undefined, fixed });
});

it.each([
  ['dataInicial=2026-12-24&dataFinal=2026-12-31', 'dataFinal is read as inclusive'],
  ['startDate=2026-12-24&endDate=2026-12-31', 'endDate is read as exclusive'],
])('says how it read the end date of %s', (query, reading) => {
  expect(describeDates(dateWindows(`/list?${query}`)).join()).toContain(reading);
});
