import { Link, useSearch } from '@tanstack/react-router';
import type { MandateChange, MandateChangeSummary } from '../../../../src/client/openapi.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { ButtonLink } from '../../parts/links.tsx';
import { Notice } from '../../parts/notice.tsx';
import { useDesk } from '../../session/session.tsx';
import { recordKinds } from '../records/kinds.ts';
import { useIsClient } from './links.tsx';
import { revocationIn } from './proposal/rejected-revocation.ts';

const rejectedBy = ({ decidedBy }: MandateChangeSummary): string =>
  `Recusada por ${decidedBy?.name ?? decidedBy?.id}`;

/** Tells the user of their rejected proposals for a company, until they send another. */
export const RejectedChanges = ({ cnpj }: { cnpj: string }) => {
  const isClient = useIsClient();
  const when = useDesk().may('mandates:write') && !isClient;
  const { returned = [] } = useApiQuery('GET /v1/mandates/changes', { when }).data ?? {};

  return returned
    .filter(({ companies }) => companies.includes(cnpj))
    .map((change) => (
      <Notice key={change.id} tone="bad" title="Uma alteração sua foi recusada">
        <p>
          {rejectedBy(change)}: {change.note}
        </p>
        <Link to="/empresas/alteracoes/$changeId" params={{ changeId: change.id }}>
          Ver e corrigir
        </Link>
      </Notice>
    ));
};

/** Opens the form of a rejected change with what it proposed. A change of several records came from a spreadsheet. */
export const CorrectButton = ({ change }: { change: MandateChange }) => {
  const { id: corrigir, records, correction } = change;
  const [record] = records;
  const label = 'Corrigir e reenviar';
  if (!record || !correction)
    return <ButtonLink to="/empresas/planilha">Importar a planilha corrigida</ButtonLink>;

  const { kind, key, name } = record;
  const isNew = correction.version === 0;
  if (kind !== 'companies')
    return (
      <ButtonLink
        to="/cadastros/$tipo"
        params={{ tipo: recordKinds[kind].slug }}
        search={{ corrigir, item: isNew || kind === 'people' ? undefined : key }}
        state={kind === 'people' ? { person: { cpf: key, name } } : undefined}
      >
        {label}
      </ButtonLink>
    );

  const revocation = revocationIn(change);
  if (revocation)
    return (
      <ButtonLink
        to="/empresas/$cnpj/lancar"
        params={{ cnpj: key }}
        search={{ ...revocation.form, corrigir }}
      >
        {label}
      </ButtonLink>
    );

  return isNew ? (
    <ButtonLink to="/empresas/nova" search={{ corrigir }}>
      {label}
    </ButtonLink>
  ) : (
    <ButtonLink to="/empresas/$cnpj/editar" params={{ cnpj: key }} search={{ corrigir }}>
      {label}
    </ButtonLink>
  );
};

export type Rejected = MandateChange & { correction: NonNullable<MandateChange['correction']> };

/** Loads the rejected change that the page's URL asks to correct. A form opens only once `isReady`. */
export const useRejected = () => {
  const { corrigir } = useSearch({ strict: false });
  const answer = useApiQuery('GET /v1/mandates/changes/{changeId}', {
    path: { changeId: corrigir ?? '' },
    when: corrigir !== undefined,
    uncached: true,
  });

  const { data } = answer;
  const rejected: Rejected | undefined = data?.correction
    ? { ...data, correction: data.correction }
    : undefined;
  return { answer, rejected, isReady: corrigir === undefined || data !== undefined };
};

/** Keeps the reason for the rejection above the form that corrects it. */
export const RejectionNotice = ({ change }: { change: Rejected }) => (
  <Notice tone="warn" title={rejectedBy(change)}>
    <p>{change.note}</p>
    {change.correction.skipped > 0 && (
      <p>
        O cadastro mudou depois da proposta. Onde os dois diferem, o formulário traz o cadastro atual:
        confira.
      </p>
    )}
  </Notice>
);
