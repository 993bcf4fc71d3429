import { useDebouncedValue } from '@mantine/hooks';
import { useDesk } from '../session/session.tsx';
import { useApiQuery } from './api-query.ts';

/** `orders` is the number of the company's orders that the user may see. */
export type FoundCompany = { document: string; name: string | null; orders: number; isStored: boolean };

/**
 * Searches the orders and the stored mandates as the user types, as far as the user may read them. A company
 * from a partner system is found only by its orders, and one without orders only by its mandate.
 */
export const useFound = (text: string, maxCompanies = 5) => {
  const { may } = useDesk();
  const [q] = useDebouncedValue(text.trim(), 150);
  const isAsked = q.length > 1;
  const desk = useApiQuery('GET /v1/search', {
    query: { q },
    when: isAsked && may('orders:read'),
    keep: true,
  });
  const mandates = useApiQuery('POST /v1/mandates/search', {
    body: { q },
    when: isAsked && may('mandates:read'),
    keep: true,
  });
  const [inOrders, stored] = isAsked ? [desk.data, mandates.data] : [];

  const companies = new Map<string, FoundCompany>();
  for (const company of inOrders?.companies ?? [])
    companies.set(company.document, { ...company, isStored: false });
  for (const { cnpj, name } of stored?.companies ?? [])
    companies.set(cnpj, { document: cnpj, name, orders: companies.get(cnpj)?.orders ?? 0, isStored: true });

  const isPending = [desk, mandates].some(
    ({ isLoading, isPlaceholderData }) => isLoading || isPlaceholderData,
  );
  return {
    q,
    companies: [...companies.values()].slice(0, maxCompanies),
    orders: inOrders?.orders ?? [],
    signers: inOrders?.people ?? [],
    people: stored?.people ?? [],
    pending: stored?.pending.slice(0, maxCompanies) ?? [],
    /** True while the results belong to an earlier text. */
    isOld: text.trim() !== q || (isAsked && isPending),
  };
};
