import type { MandateRecords, Order, OrderParty } from '../../../../src/client/openapi.ts';
import { useApiQuery } from '../../parts/api-query.ts';

/** The stored record from which an order takes a signer's address. */
export type AddressRecord = {
  name: string;
  basedOn: Record<string, number>;
  email: string | undefined;
  /** The JSON pointer under which the API reports a validation error in the new address. */
  pointer: string;
  withEmail: (email: string) => MandateRecords;
};

/**
 * Finds the stored record that supplies a signer's e-mail address, so that the user can correct it. The search order is
 * the server's: the company being signed for or its head office, the signer's own record, then any other company that
 * lists the signer. There is no record if the address came with the order or from a partner system.
 */
export const useAddressRecord = (order: Order, party: OrderParty, cpf: string) => {
  const isDeclared = order.presentation.signersDeclared && party.type === 'company';
  const own = useApiQuery('POST /v1/mandates/people/lookup', { body: { cpf }, uncached: true });
  const powers = useApiQuery('POST /v1/mandates/people/powers', { body: { cpf }, uncached: true });

  const listing = (powers.data?.companies ?? []).map(({ cnpj }) => cnpj).sort();
  const ofParty = listing.find(
    (one) => one === party.document || one.startsWith(`${party.document.slice(0, 8)}0001`),
  );
  const cnpj = ofParty ?? (own.data?.record ? undefined : listing[0]);
  const company = useApiQuery('GET /v1/mandates/companies/{cnpj}', {
    path: { cnpj: cnpj ?? '' },
    when: cnpj !== undefined,
    uncached: true,
  });

  const recordOf = (): AddressRecord | undefined => {
    if (cnpj && company.data) {
      const { record, version } = company.data;
      const { people = [] } = record;
      return {
        name: record.name,
        basedOn: { [cnpj]: version },
        email: people.find((entry) => entry.cpf === cpf && entry.email)?.email,
        pointer: `/records/companies/0/people/${people.findIndex((entry) => entry.cpf === cpf)}/email`,
        withEmail: (email) => ({
          companies: [
            { ...record, people: people.map((entry) => (entry.cpf === cpf ? { ...entry, email } : entry)) },
          ],
        }),
      };
    }

    const { record, version = 0 } = own.data ?? {};
    if (!record) return undefined;
    return {
      name: record.name,
      basedOn: { [cpf]: version },
      email: record.email,
      pointer: '/records/people/0/email',
      withEmail: (email) => ({ people: [{ ...record, email }] }),
    };
  };

  const queries = [own, powers, company];
  const isLoading = queries.some((query) => query.isLoading);
  const problem = queries.find(({ error }) => error && error.type !== 'not-found')?.error;
  return { isLoading, problem, record: isLoading || problem || isDeclared ? undefined : recordOf() };
};
