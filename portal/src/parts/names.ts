import type { Company } from '../../../src/client/openapi.ts';
import { plainDocument } from '../format.ts';
import { useDesk } from '../session/session.tsx';
import { useApiQuery } from './api-query.ts';

/**
 * Returns a lookup of display names for platforms, signature methods and acts. An unknown key is returned
 * unchanged.
 */
export const useNames = (): ((key: string) => string) => {
  const { may } = useDesk();
  const { data } = useApiQuery('GET /v1/domains', { when: may('orders:read') });
  const named = data ? [...data.platforms, ...data.signatureMethods, ...data.powers] : [];
  return (key) => named.find((one) => one.key === key)?.name ?? key;
};

/** Returns a lookup of area names by id. */
export const useAreaNames = (): ((areaId: string) => string) => {
  const { may } = useDesk();
  const { data } = useApiQuery('GET /v1/areas', { when: may('orders:read') || may('lake:read') });
  return (areaId) => data?.items.find((one) => one.areaId === areaId)?.name ?? areaId;
};

/** Looks up a company once its CNPJ is fully typed. */
export const useCompany = (text: string): Company | undefined => {
  const { may } = useDesk();
  const cnpj = plainDocument(text);
  const { data } = useApiQuery('GET /v1/companies/{cnpj}', {
    path: { cnpj },
    when: /^\w{12}\d{2}$/.test(cnpj) && may('orders:read'),
  });
  return data;
};
