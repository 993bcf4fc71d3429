import { json } from '../http-response.ts';
import type { ApiHandler } from './api-request.ts';
import { daysBetween } from './calendar.ts';

const firstDay = '2020-01-01';

/**
 * Serves synthetic daily exchange rates, paginated, for the starter pipeline that `lastro pipeline new`
 * generates.
 */
export const handleRates: ApiHandler = ({ path, query, today }) => {
  if (path !== '/v1/rates') return undefined;
  const [from, to] = [query.get('from') ?? '', query.get('to') ?? ''];
  const [page, size] = [Number(query.get('page') ?? 1), Number(query.get('size') ?? 100)];
  const isValid = [from, to].every((day) => /^\d{4}-\d\d-\d\d$/.test(day)) && page >= 1 && size >= 1;
  if (!isValid)
    return json(400, { message: 'expected from and to as yyyy-MM-dd, and page and size of at least 1' });
  const items = daysBetween(firstDay, today)
    .filter((day) => day >= from && day <= to)
    .map((date) => ({
      date,
      currency: 'USD',
      rate: (5 + Math.sin(Date.parse(date) / 5e9) / 2).toFixed(4),
    }));
  return json(200, { items: items.slice((page - 1) * size, page * size) });
};
