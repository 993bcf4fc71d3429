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
import { Page, Panel } from '../../parts/page.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Facts, Section } from '../../parts/section.tsx';
import { useDesk } from '../../session/session.tsx';
import { BackToFirstSteps } from '../records/first-steps.tsx';
import { ChangeDocuments } from './change-documents.tsx';
import { CompanyLink, companiesLink } from './links.tsx';
import { OpenOrders } from './open-orders.tsx';
import { RecordPreview } from './preview.tsx';
import { CorrectButton } from './rejected.tsx';
import './companies.css';

const route = getRouteApi('/empresas/alteracoes/$changeId');

/** The page of a proposed mandate change: its effects and the approver's decision. */
export const ChangePage = () => {
  const { changeId } = route.useParams();
  const answer = useApiQuery('GET /v1/mandates/changes/{changeId}', { path: { changeId } });
  const { subjects = [] } = answer.data ?? {};
  return (
    <Page
      title="Alteração de cadastro"
      above={companiesLink}
      about={subjects.length > 1 ? `${subjects.length} cadastros` : subjects[0]}
      panel={answer.data && <Decision change={answer.data} />}
    >
      <QueryResult to={answer} waiting="Carregando a alteração">
        {({ records, names, openOrders }) => (
          <>
            {records.map((preview) => (
              <RecordPreview key={`${preview.kind} ${preview.key}`} preview={preview} names={names} />
            ))}
            <OpenOrders openOrders={openOrders} names={names} />
          </>
        )}
      </QueryResult>
    </Page>
  );
};

const Standing = ({ change, isOwn }: { change: MandateChange; isOwn: boolean }) => {
  const { status, decidedBy, decidedAt, note, isOutdated, records } = change;
  if (status === 'pending' && isOutdated)
    return (
      <Notice tone="bad" title="O cadastro mudou depois desta proposta">
        <p>Ela não pode mais ser aprovada. Encerre-a e proponha de novo.</p>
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
  const ending = decidedBy?.id === change.author.id ? 'Retirada' : 'Recusada';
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

const Decision = ({ change }: { change: MandateChange }) => {
  const { call, may, person } = useDesk();
  const { id: changeId, digest, status, author } = change;
  const [note, setNote] = useState<string>();
  const approve = useChange(
    async () =>
      void (await call('POST /v1/mandates/changes/{changeId}/approve', {
        path: { changeId },
        body: { digest },
      })),
  );
  const reject = useChange(async () => {
    await call('POST /v1/mandates/changes/{changeId}/reject', {
      path: { changeId },
      body: { reason: note?.trim() || 'Sem justificativa.' },
    });
    setNote(undefined);
  });
  const isOwn = author.id === person.id;
  const closing = isOwn ? 'Retirar proposta' : 'Recusar';
  return (
    <Panel
      label="Decisão"
      foot={
        status === 'pending' &&
        (isOwn || may('mandates:approve')) && (
          <div className="actions">
            {!isOwn && !change.isOutdated && (
              <Button onClick={() => void approve.run()} loading={approve.busy}>
                Aprovar alteração
              </Button>
            )}
            <Button variant="default" onClick={() => setNote('')}>
              {closing}
            </Button>
          </div>
        )
      }
    >
      <Standing change={change} isOwn={isOwn} />
      {status === 'rejected' && may('mandates:write') && (
        <div className="actions">
          <CorrectButton change={change} />
        </div>
      )}
      <BackToFirstSteps />
      {approve.problem && <ProblemNotice problem={approve.problem} />}
      <Facts
        rows={[
          ['Proposta por', author.name ?? author.id],
          ['Quando', instantInWords(change.proposedAt)],
        ]}
      />
      <Section title="Motivo">
        <p>{change.reason}</p>
      </Section>
      <ChangeDocuments change={change} />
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
    </Panel>
  );
};
