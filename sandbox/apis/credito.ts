import { sandboxCustomers } from '../credit/customers.ts';
import { creditRows, isCreditTable } from '../credit/portfolio.ts';
import { json } from '../http-response.ts';
import type { ApiHandler } from './api-request.ts';

const isDay = (text: string | null): text is string =>
  /^\d{4}-\d\d-\d\d$/.test(text ?? '') && !Number.isNaN(Date.parse(text ?? ''));

/**
 * Simulates the bank's credit system: `/propostas?de=2025-01-01&ate=2025-01-31` returns the rows that became
 * available in that date range.
 */
export const handleCredito: ApiHandler = ({ path, query, today }) => {
  const table = path.slice(1);
  if (table === 'bureau-pf')
    return json(
      200,
      sandboxCustomers(today).flatMap(({ bureau }) => bureau),
    );
  if (!isCreditTable(table)) return undefined;
  const [from, to] = [query.get('de'), query.get('ate')];
  if (!isDay(from) || !isDay(to)) return json(400, { erro: 'de, ate: AAAA-MM-DD' });
  return json(200, creditRows(table, from, [to, today].sort()[0] ?? to));
};
