import { Link } from '@tanstack/react-router';
import { useApiQuery } from '../../parts/api-query.ts';
import { ButtonLink } from '../../parts/links.tsx';
import { useDesk } from '../../session/session.tsx';
import { useIsClient } from '../companies/links.tsx';

/** Finds a company's stored mandate, or that of its head office. A company from a partner system has none. */
const useStoredMandate = (cnpj: string) => {
  const root = cnpj.slice(0, 8);
  const { data } = useApiQuery('POST /v1/mandates/search', {
    body: { q: /^\d+$/.test(root) ? root : cnpj },
    when: useDesk().may('mandates:read'),
  });

  return [cnpj, `${root}0001`]
    .map((start) => data?.companies.find((company) => company.cnpj.startsWith(start)))
    .find(Boolean);
};

export const ElectionLink = ({ cnpj }: { cnpj: string }) => {
  const stored = useStoredMandate(cnpj);
  const mayPropose = useDesk().may('mandates:write');
  const isClient = useIsClient();
  if (!stored || !mayPropose || isClient) {
    return null;
  }

  return (
    <ButtonLink to="/empresas/$cnpj/lancar" params={{ cnpj: stored.cnpj }} search={{ tipo: 'ata' }} size="xs">
      Lançar ata de eleição
    </ButtonLink>
  );
};

export const MandateLink = ({ cnpj }: { cnpj: string }) => {
  const stored = useStoredMandate(cnpj);

  return (
    stored && (
      <Link to="/empresas/$cnpj" params={{ cnpj: stored.cnpj }} className="link">
        Cadastro da empresa
      </Link>
    )
  );
};

export const CompanyLinks = ({ cnpj }: { cnpj: string }) => (
  <>
    <MandateLink cnpj={cnpj} />
    <Link to="/ordens" search={{ busca: cnpj }} className="link">
      Outras ordens
    </Link>
  </>
);
