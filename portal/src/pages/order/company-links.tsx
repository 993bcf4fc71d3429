import { Link } from '@tanstack/react-router';
import { useApiQuery } from '../../parts/api-query.ts';
import { useDesk } from '../../session/session.tsx';

/** Links to a company's stored mandate, or to that of its head office. A company from a partner system has none. */
export const MandateLink = ({ cnpj }: { cnpj: string }) => {
  const root = cnpj.slice(0, 8);
  const { data } = useApiQuery('POST /v1/mandates/search', {
    body: { q: /^\d+$/.test(root) ? root : cnpj },
    when: useDesk().may('mandates:read'),
  });
  const stored = [cnpj, `${root}0001`]
    .map((start) => data?.companies.find((company) => company.cnpj.startsWith(start)))
    .find(Boolean);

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
