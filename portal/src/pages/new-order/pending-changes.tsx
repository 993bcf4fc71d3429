import { Link } from '@tanstack/react-router';
import { plainDocument } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { Notice } from '../../parts/notice.tsx';
import { useDesk } from '../../session/session.tsx';
import { headlineOf } from '../companies/words/headline.ts';

const maxShown = 3;

const PendingChange = ({ changeId, cnpj }: { changeId: string; cnpj: string }) => {
  const { data } = useApiQuery('GET /v1/mandates/changes/{changeId}', { path: { changeId } });
  const preview = data?.records.find(({ key }) => key === cnpj);
  const headline = preview && headlineOf(preview);

  return (
    <Notice
      tone="warn"
      title={`${preview?.departures.length ? 'Revogação' : 'Alteração de cadastro'} aguarda aprovação`}
    >
      <p>
        {headline ? `Se for aprovada: ${headline}. ` : 'Até lá, vale o cadastro atual. '}
        <Link to="/empresas/alteracoes/$changeId" params={{ changeId }}>
          Ver a proposta
        </Link>
      </p>
    </Notice>
  );
};

/** Warns that a party's record is about to change, which the simulation does not know. */
export const PendingChanges = ({ document }: { document: string }) => {
  const cnpj = plainDocument(document);
  const when = useDesk().may('mandates:read') && cnpj.length === 14;
  // The first eight characters also find the head office, whose record a branch may use.
  const { pending = [] } =
    useApiQuery('POST /v1/mandates/search', { body: { q: cnpj.slice(0, 8) }, when }).data ?? {};

  return pending
    .filter((change) => when && (change.cnpj === cnpj || change.cnpj.startsWith(`${cnpj.slice(0, 8)}0001`)))
    .slice(-maxShown)
    .map((change) => <PendingChange key={change.changeId} {...change} />);
};
