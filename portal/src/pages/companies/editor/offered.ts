import { useApiQuery } from '../../../parts/api-query.ts';
import type { Option } from '../../../parts/field.tsx';
import { useDesk } from '../../../session/session.tsx';
import type { Offered } from './company-form.ts';
import { bundleSeparator } from './rows.ts';

const optionsOf = (items: readonly { key: string; name: string }[] = []) =>
  items.map(({ key, name }) => ({ value: key, name }));

/** Acts that papers often name in one breath. Choosing one adds all of its acts. */
const bundles = {
  'Alienar ou onerar imóvel': ['sell_real_estate', 'encumber_real_estate'],
  'Contratar empréstimos, inclusive por CCB': ['sign_credit_contract', 'issue_credit_note'],
  'Abrir e movimentar conta, inclusive por cheque': ['open_account', 'operate_account', 'issue_cheque'],
};

const withBundles = (powers: readonly Option[]): Option[] => [
  ...Object.entries(bundles)
    .filter(([, keys]) => keys.every((key) => powers.some(({ value }) => value === key)))
    .map(([name, keys]) => ({ name, value: keys.join(bundleSeparator) })),
  ...powers,
];

/** Loads the option lists of the form's fields. */
export const useOffered = (documents: Offered['documents']): Offered => {
  const { may } = useDesk();
  // Prefer `/v1/domains`: it lists the keys that orders use, which may come from a partner system. Users who
  // cannot read orders get `/v1/mandates/catalog` instead.
  const domains = useApiQuery('GET /v1/domains', { when: may('orders:read') }).data;
  const catalog = useApiQuery('GET /v1/mandates/catalog', { when: !may('orders:read') }).data;
  return {
    powers: withBundles(optionsOf(domains?.powers ?? catalog?.powers.map(({ record }) => record))),
    channels: optionsOf(domains?.platforms ?? catalog?.platforms.map(({ record }) => record)),
    documents,
  };
};
