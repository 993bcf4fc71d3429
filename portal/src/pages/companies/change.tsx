import { Button } from '@mantine/core';
import { getRouteApi, Link } from '@tanstack/react-router';
import { useState } from 'react';
import type { MandateChange } from '../../../../src/client/openapi.ts';
import { reasonWords } from '../../../../src/shared/wording/erased-seat.ts';
import { quantity } from '../../../../src/shared/wording/formats.ts';
import { instantInWords } from '../../format.ts';
import { useChange } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { Confirm } from '../../parts/confirm.tsx';
import { AreaField } from '../../parts/field.tsx';
import { Notice } from '../../parts/notice.tsx';
import { colleagueName, Owner } from '../../parts/owner.tsx';
import { Page, Panel } from '../../parts/page.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Section } from '../../parts/section.tsx';
import { StateWord } from '../../parts/state.tsx';
import { useDesk } from '../../session/session.tsx';
import { BackToFirstSteps } from '../records/first-steps.tsx';
import styles from './change.module.css';
import { ChangeDocuments, PaperComparison, PaperWarnings, useChangePapers } from './change-documents.tsx';
import { AffectedOrders } from './change-orders.tsx';
import { Collapsed } from './change-parts.tsx';
import { useClauseNames } from './clause-names.ts';
import { Differences } from './differences.tsx';
import { type Confirmations, Confirming } from './doubts.tsx';
import { CompanyLink, companiesLink } from './links.tsx';
import { RecordDetails, RecordPreview } from './preview.tsx';
import { CorrectButton } from './rejected.tsx';
import { sortFindings } from './words/findings.ts';

const route = getRouteApi('/empresas/alteracoes/$changeId');

/** The page of a proposed mandate change: its effects beside its paper, and the approver's decision. */
export const ChangePage = () => {
  const { changeId } = route.useParams();
  const answer = useApiQuery('GET /v1/mandates/changes/{changeId}', { path: { changeId } });
  if (answer.data) return <Change key={changeId} change={answer.data} reload={answer.refetch} />;

  return (
    <Page title="Alteração de cadastro" above={companiesLink}>
      <QueryResult to={answer} waiting="Carregando a alteração">
        {() => null}
      </QueryResult>
    </Page>
  );
};

type Props = { change: MandateChange; reload: () => unknown };

const pageTitle = ({ records: [record, another], subjects, isCorrection }: MandateChange): string => {
  const kind = isCorrection ? 'Correção' : 'Alteração';
  if (!record || another) return `${kind} de ${subjects.length} cadastros`;
  return record.basedOn === 0 ? `Cadastro de ${record.name}` : `${kind} em ${record.name}`;
};

const Change = ({ change, reload }: Props) => {
  const { records, names, status, author, proposedAt, reason } = change;
  const { may } = useDesk();
  const papers = useChangePapers(change);
  const isContributor = useIsContributor(change);
  const [confirmed, setConfirmed] = useState<Confirmations>({});
  const mayConfirm = status === 'pending' && !change.isOutdated && !isContributor && may('mandates:approve');
  const word = change.isCorrection ? 'Vale desde a data do documento' : 'Com esta alteração';
  const lacksDocument =
    !papers.paper.source && !papers.isLoading && records.some(({ kind }) => kind === 'companies');

  return (
    <Page
      title={pageTitle(change)}
      above={companiesLink}
      about={`Proposta por ${colleagueName(author)}, ${instantInWords(proposedAt)}${lacksDocument ? ', sem documento' : ''}: “${reason}”`}
      panel={
        papers.paper.source && (
          <Panel label="Documento">
            <ChangeDocuments {...papers} />
          </Panel>
        )
      }
    >
      <div className={styles.review}>
        <Standing change={change} isOwn={isContributor} />
        {status === 'rejected' && (change.resubmittedAs || may('mandates:write')) && (
          <div className="actions">
            <CorrectButton change={change} />
          </div>
        )}
        <BackToFirstSteps />
        <Resubmission change={change} />
        <Confirming value={mayConfirm ? { confirmed, onChange: setConfirmed } : null}>
          {records.map((preview) => (
            <RecordPreview
              key={`${preview.kind} ${preview.key}`}
              preview={preview}
              names={names}
              word={records.length === 1 ? word : undefined}
            >
              {preview === papers.company && <PaperWarnings change={change} {...papers} />}
            </RecordPreview>
          ))}
        </Confirming>
        {change.inviteAgain && status === 'pending' && (
          <p>
            Com a aprovação, o novo endereço recebe o convite das ordens que aguardam a assinatura da pessoa.
          </p>
        )}
        <AffectedOrders change={change} />
        {status === 'pending' && (
          <Decision
            change={change}
            confirmed={confirmed}
            reload={() => {
              setConfirmed({});
              return reload();
            }}
            isComparing={papers.isLoading || papers.paper.isLoading}
          />
        )}
        <div>
          <PaperComparison change={change} {...papers} />
          {records.map((preview) => (
            <RecordDetails key={`${preview.kind} ${preview.key}`} preview={preview} names={names} />
          ))}
          {status !== 'approved' && may('mandates:write') && <ChangeOwner change={change} />}
        </div>
      </div>
    </Page>
  );
};

/** Whether the user wrote or owned the change, and so cannot approve it. */
const useIsContributor = ({ author, contributors }: MandateChange): boolean =>
  [author.id, ...contributors].includes(useDesk().person.id);

const ChangeOwner = ({ change }: { change: MandateChange }) => {
  const { call, may } = useDesk();
  const couldApprove = !useIsContributor(change) && may('mandates:approve');
  const owner = (
    <Owner
      takeLabel="Assumir a edição"
      owner={change.owner}
      colleagues={useApiQuery('GET /v1/mandates/colleagues').data?.items}
      caveat={couldApprove ? 'Quem assume ou recebe uma proposta não pode mais aprová-la.' : undefined}
      assign={(owner) =>
        call('POST /v1/mandates/changes/{changeId}/owner', { path: { changeId: change.id }, body: { owner } })
      }
    />
  );
  return couldApprove ? <Collapsed title="Trocar quem edita a proposta">{owner}</Collapsed> : owner;
};

const Resubmission = ({ change: { resubmits, records, names } }: { change: MandateChange }) => {
  const known = { ...useClauseNames(), ...records[0]?.names, ...names };
  if (!resubmits) return null;

  return (
    <Section title="O que mudou desde a recusa">
      <p className="soft">
        {resubmits.decidedBy && `${colleagueName(resubmits.decidedBy)} recusou: `}
        {reasonWords(resubmits.note ?? '')}{' '}
        <Link to="/empresas/alteracoes/$changeId" params={{ changeId: resubmits.id }}>
          Ver a proposta recusada
        </Link>
      </p>
      {records[0]?.kind === 'companies' && <Differences differences={resubmits.differences} names={known} />}
    </Section>
  );
};

const Standing = ({ change, isOwn }: { change: MandateChange; isOwn: boolean }) => {
  const { status, decidedBy, decidedAt, note, isOutdated, records } = change;
  if (status === 'pending' && isOutdated)
    return (
      <Notice tone="bad" title="Outra alteração já mudou os mesmos dados">
        <p>Esta proposta não pode mais ser aprovada. Encerre-a, e depois use “Corrigir e reenviar”.</p>
      </Notice>
    );
  if (status === 'pending')
    return (
      isOwn && <StateWord tone="warn">Outra pessoa precisa aprovar. Até lá, vale o cadastro atual.</StateWord>
    );

  const [first] = records;
  const ending = [change.author.id, change.owner.id].includes(decidedBy?.id ?? '') ? 'Retirada' : 'Recusada';
  return (
    <Notice
      tone={status === 'approved' ? 'good' : 'off'}
      title={`${status === 'approved' ? 'Aprovada' : ending} por ${decidedBy?.name ?? decidedBy?.id}`}
    >
      <p>{[decidedAt && instantInWords(decidedAt), note && reasonWords(note)].filter(Boolean).join(': ')}</p>
      {status === 'approved' && first?.kind === 'companies' && (
        <CompanyLink cnpj={first.key} name={`Ver ${first.name}`} />
      )}
    </Notice>
  );
};

/** Approval waits while the change is compared with its paper, which may add warnings. */
const Decision = ({
  change,
  confirmed,
  reload,
  isComparing,
}: Props & { confirmed: Confirmations; isComparing: boolean }) => {
  const { call, may, person } = useDesk();
  const { id: changeId, digest, author, owner } = change;
  const [note, setNote] = useState<string>();
  const isContributor = useIsContributor(change);

  const approve = useChange(async () => {
    try {
      await call('POST /v1/mandates/changes/{changeId}/approve', {
        path: { changeId },
        body: { digest, confirmedReadings: confirmed },
      });
    } catch (error) {
      // The record may have changed, and the approver must see the new effect before trying again.
      await reload();
      throw error;
    }
  });
  const reject = useChange(async () => {
    await call('POST /v1/mandates/changes/{changeId}/reject', {
      path: { changeId },
      body: { reason: note?.trim() || 'Sem justificativa.' },
    });
    setNote(undefined);
  });

  const isOwn = author.id === person.id || owner.id === person.id;
  const warnings = change.records.map(sortFindings).flatMap((found) => [...found.doubts, ...found.warnings]);
  const closing = isOwn ? 'Retirar proposta' : 'Recusar';
  if (!isOwn && !may('mandates:approve')) return <p className="faint">Aguarda quem pode aprovar.</p>;

  return (
    <div className={styles.decision}>
      {approve.problem?.type === 'conflict' ? (
        <Notice
          tone="warn"
          title="Algo mudou enquanto você lia. A página mostra agora o efeito atual: confira de novo."
        />
      ) : (
        approve.problem && <ProblemNotice problem={approve.problem} />
      )}
      <div className="actions">
        {!isContributor && may('mandates:approve') && !change.isOutdated && (
          <Button onClick={() => void approve.run()} loading={approve.busy} disabled={isComparing}>
            Aprovar alteração
          </Button>
        )}
        <Button variant="default" onClick={() => setNote('')}>
          {closing}
        </Button>
        {isComparing && <StateWord tone="run">Conferindo com o documento</StateWord>}
        {warnings.length > 0 && (
          <StateWord tone="warn">{quantity(warnings.length, 'aviso', 'avisos')} nesta página</StateWord>
        )}
      </div>
      {note !== undefined && (
        <Confirm
          title="Encerrar esta proposta?"
          action={closing}
          keep="Voltar"
          busy={reject.busy}
          problem={reject.problem}
          onConfirm={() => void reject.run()}
          onClose={() => setNote(undefined)}
        >
          <p>O cadastro fica como está.{!isOwn && ' Quem propôs verá a justificativa e poderá corrigir.'}</p>
          <AreaField
            label="Justificativa"
            pointer="/reason"
            required={false}
            maxLength={4_000}
            value={note}
            onChange={setNote}
          />
        </Confirm>
      )}
    </div>
  );
};
