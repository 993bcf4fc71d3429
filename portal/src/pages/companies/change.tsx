import { Button } from '@mantine/core';
import { getRouteApi } from '@tanstack/react-router';
import { useState } from 'react';
import type { MandateChange } from '../../../../src/client/openapi.ts';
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
import { useDesk } from '../../session/session.tsx';
import { BackToFirstSteps } from '../records/first-steps.tsx';
import { ChangeDocuments, PaperComparison, useChangePapers } from './change-documents.tsx';
import { useClauseNames } from './clause-names.ts';
import { Differences } from './differences.tsx';
import { CompanyLink, companiesLink } from './links.tsx';
import { CorrectedOrders, OpenOrders } from './open-orders.tsx';
import { RecordPreview } from './preview.tsx';
import { CorrectButton } from './rejected.tsx';
import './companies.css';

const route = getRouteApi('/empresas/alteracoes/$changeId');

const title = 'Alteração de cadastro';

/** The page of a proposed mandate change: its effects beside its paper, and the approver's decision. */
export const ChangePage = () => {
  const { changeId } = route.useParams();
  const answer = useApiQuery('GET /v1/mandates/changes/{changeId}', { path: { changeId } });
  if (answer.data) return <Change key={changeId} change={answer.data} reload={answer.refetch} />;

  return (
    <Page title={title} above={companiesLink}>
      <QueryResult to={answer} waiting="Carregando a alteração">
        {() => null}
      </QueryResult>
    </Page>
  );
};

type Props = { change: MandateChange; reload: () => unknown };

const Change = ({ change, reload }: Props) => {
  const { records, names, subjects, openOrders, status } = change;
  const { may } = useDesk();
  const papers = useChangePapers(change);
  const isContributor = useIsContributor(change);

  return (
    <Page
      title={change.isCorrection ? 'Correção de cadastro' : title}
      above={companiesLink}
      about={subjects.length > 1 ? `${subjects.length} cadastros` : subjects[0]}
      panel={
        <Panel
          label="Documento e decisão"
          foot={status === 'pending' && <Decision change={change} reload={reload} />}
        >
          <ChangeDocuments {...papers} />
        </Panel>
      }
    >
      <div className="stack">
        <Standing change={change} isOwn={isContributor} />
        {status === 'rejected' && may('mandates:write') && (
          <div className="actions">
            <CorrectButton change={change} />
          </div>
        )}
        <BackToFirstSteps />
        <p>
          {change.reason}{' '}
          <small>
            Proposta por {colleagueName(change.author)}, {instantInWords(change.proposedAt)}
          </small>
        </p>
        {status !== 'approved' && may('mandates:write') && <ChangeOwner change={change} />}
      </div>
      <Resubmission change={change} />
      <CorrectedOrders change={change} />
      {records.map((preview, index) => (
        <RecordPreview key={`${preview.kind} ${preview.key}`} preview={preview} names={names}>
          {index === 0 && <PaperComparison change={change} {...papers} />}
        </RecordPreview>
      ))}
      <OpenOrders openOrders={openOrders} names={names} />
    </Page>
  );
};

/** Whether the user wrote or owned the change, and so cannot approve it. */
const useIsContributor = ({ author, contributors }: MandateChange): boolean =>
  [author.id, ...contributors].includes(useDesk().person.id);

const ChangeOwner = ({ change }: { change: MandateChange }) => {
  const { call, may } = useDesk();
  const couldApprove = !useIsContributor(change) && may('mandates:approve');
  return (
    <Owner
      owner={change.owner}
      colleagues={useApiQuery('GET /v1/mandates/colleagues').data?.items}
      caveat={couldApprove ? 'Quem assume ou recebe uma proposta não pode mais aprová-la.' : undefined}
      assign={(owner) =>
        call('POST /v1/mandates/changes/{changeId}/owner', { path: { changeId: change.id }, body: { owner } })
      }
    />
  );
};

const Resubmission = ({ change: { resubmits, records, names } }: { change: MandateChange }) => {
  const known = { ...useClauseNames(), ...records[0]?.names, ...names };
  if (!resubmits) return null;

  return (
    <Section title="O que mudou desde a recusa">
      <p className="soft">
        {resubmits.decidedBy && `${colleagueName(resubmits.decidedBy)} recusou: `}
        {resubmits.note}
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
      <Notice tone="warn" title="Aguarda aprovação">
        <p>
          {isOwn
            ? 'Outra pessoa precisa aprovar. Até lá, vale o cadastro atual.'
            : 'Até a aprovação, vale o cadastro atual.'}
        </p>
      </Notice>
    );
  const [first] = records;
  const ending = [change.author.id, change.owner.id].includes(decidedBy?.id ?? '') ? 'Retirada' : 'Recusada';
  return (
    <Notice
      tone={status === 'approved' ? 'good' : 'off'}
      title={`${status === 'approved' ? 'Aprovada' : ending} por ${decidedBy?.name ?? decidedBy?.id}`}
    >
      <p>{[decidedAt && instantInWords(decidedAt), note].filter(Boolean).join(': ')}</p>
      {status === 'approved' && first?.kind === 'companies' && (
        <CompanyLink cnpj={first.key} name={`Ver ${first.name}`} />
      )}
    </Notice>
  );
};

const Decision = ({ change, reload }: Props) => {
  const { call, may, person } = useDesk();
  const { id: changeId, digest, author, owner } = change;
  const [note, setNote] = useState<string>();
  const isContributor = useIsContributor(change);

  const approve = useChange(async () => {
    try {
      await call('POST /v1/mandates/changes/{changeId}/approve', { path: { changeId }, body: { digest } });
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
  const closing = isOwn ? 'Retirar proposta' : 'Recusar';
  if (!isOwn && !may('mandates:approve')) return <p className="faint">Aguarda quem pode aprovar.</p>;

  return (
    <div className="stack decision">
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
          <Button onClick={() => void approve.run()} loading={approve.busy}>
            Aprovar alteração
          </Button>
        )}
        <Button variant="default" onClick={() => setNote('')}>
          {closing}
        </Button>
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
