import { Link, useSearch } from '@tanstack/react-router';
import type { MandateChange, MandateChangeSummary, ProposalForm } from '../../../../src/client/openapi.ts';
import { reasonWords } from '../../../../src/shared/wording/erased-seat.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { ButtonLink } from '../../parts/links.tsx';
import { Notice } from '../../parts/notice.tsx';
import { useDesk } from '../../session/session.tsx';
import { recordKinds } from '../records/kinds.ts';
import { useIsClient } from './links.tsx';

/** The `kind` of the form that edits one line of a record. */
export const lineForm = 'linha';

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
          {rejectedBy(change)}: {reasonWords(change.note ?? '')}
        </p>
        <Link to="/empresas/alteracoes/$changeId" params={{ changeId: change.id }}>
          Ver e corrigir
        </Link>
      </Notice>
    ));
};

/**
 * Returns the short form that a rejected change came from. A form that holds the whole record cannot be reopened on a
 * later version, so the editor then takes its place.
 */
const shortFormOf = ({ form, version }: Rejected['correction']): ProposalForm | undefined => {
  const basedOn = (form?.content as { form?: { version?: number } } | undefined)?.form?.version ?? version;
  return form?.content && basedOn === version ? form : undefined;
};

/** Opens the form of a rejected change with what it proposed. A change of several records came from a spreadsheet. */
export const CorrectButton = ({ change }: { change: MandateChange }) => {
  const { id: corrigir, records, correction } = change;
  const [record] = records;
  const label = 'Corrigir e reenviar';
  if (change.resubmittedAs)
    return (
      <ButtonLink
        to="/empresas/alteracoes/$changeId"
        params={{ changeId: change.resubmittedAs }}
        variant="default"
      >
        Ver a proposta corrigida
      </ButtonLink>
    );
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

  const form = shortFormOf(correction);
  if (form)
    return (
      <ButtonLink
        to="/empresas/$cnpj/lancar"
        params={{ cnpj: key }}
        search={{ tipo: form.kind, item: form.item, corrigir }}
      >
        {label}
      </ButtonLink>
    );

  // A later version may have moved the line that was edited.
  const isSameLine = correction.form?.kind === lineForm && correction.version === record.basedOn;
  return isNew ? (
    <ButtonLink to="/empresas/nova" search={{ corrigir }}>
      {label}
    </ButtonLink>
  ) : (
    <ButtonLink
      to="/empresas/$cnpj/editar"
      params={{ cnpj: key }}
      search={{ corrigir, linha: isSameLine ? correction.form?.item : undefined }}
    >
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
    <p>{reasonWords(change.note ?? '')}</p>
    {change.correction.skipped > 0 && (
      <p>
        O cadastro mudou depois da proposta. Onde os dois diferem, o formulário traz o cadastro atual:
        confira.
      </p>
    )}
  </Notice>
);
