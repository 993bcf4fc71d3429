import { Link } from '@tanstack/react-router';
import { useDesk } from '../../session/session.tsx';

export const CompanyLink = ({ cnpj, name }: { cnpj: string; name: string }) => (
  <Link to="/empresas/$cnpj" params={{ cnpj }}>
    {name}
  </Link>
);

export const companiesLink = (
  <Link to="/empresas" activeOptions={{ exact: true }}>
    Empresas
  </Link>
);

export const documentAddress = (cnpj: string, sha256: string): string =>
  `/v1/mandates/companies/${cnpj}/documents/${sha256}`;

/** Whether the signed-in user acts for a client company, rather than being bank staff. */
export const useIsClient = (): boolean => {
  const { clients = [] } = useDesk().person;
  return clients.length > 0 && !clients.includes('*');
};
