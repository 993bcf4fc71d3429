import { Button } from '@mantine/core';
import { useNavigate } from '@tanstack/react-router';
import { type ReactNode, useMemo, useState } from 'react';
import type { MandateCompany, ProposalForm } from '../../../../../src/client/openapi.ts';
import { withNewAddress } from '../../../../../src/shared/wording/addresses.ts';
import type { Violation } from '../../../api/problem.ts';
import { document } from '../../../format.ts';
import { useChange } from '../../../parts/action.ts';
import { shortReason } from '../../../parts/checks.ts';
import { AreaField, Violations } from '../../../parts/field.tsx';
import { Form } from '../../../parts/form.tsx';
import { FormErrors } from '../../../parts/form-errors.tsx';
import { InviteAgain } from '../../../parts/invite-again.tsx';
import { Notice } from '../../../parts/notice.tsx';
import { Page } from '../../../parts/page.tsx';
import { Section } from '../../../parts/section.tsx';
import { useDesk } from '../../../session/session.tsx';
import { absentValues } from '../change-papers.ts';
import { shownViolations } from '../editor/company-form.ts';
import { DocumentField, EditingContext } from '../editor/controls.tsx';
import { DraftImpact, type DraftOptions } from '../editor/draft-signing.tsx';
import type { IsDoubted } from '../editor/in-paper.ts';
import { type Choices, isSame } from '../editor/rows.ts';
import { CompanyLink, companiesLink } from '../links.tsx';
import { RejectionNotice } from '../rejected.tsx';
import { PaperOffers, PaperSentences, type Takers } from './offers.tsx';
import { stillRejected } from './open-violations.ts';
import { PaperPanel } from './paper-panel.tsx';
import type { Proposal } from './use-proposal.ts';

type Props<State> = {
  proposal: Proposal<State>;
  record: MandateCompany;
  choices: Choices;
  /** The version that the form started from. Default: the one that the page has loaded. */
  version?: number;
  isCorrection?: boolean;
  /** Names for the entries that have no number on screen, by their path in the record, such as `people/4`. */
  labels?: Readonly<Record<string, string>>;
  /** The fields that must be filled before the record is sent. */
  unanswered?: readonly Violation[];
  takers?: Takers;
  /** Cites a dropped document in the form. Returns false if it only supports the change. */
  onDocument?: (reference: string) => boolean;
  /** Hides the field for a supporting document, until a second file is dropped on the panel. */
  isPaperTheProof?: boolean;
  /** Goes to the next step. Until the last one, the form is not previewed or sent. */
  onNext?: (() => void) | undefined;
  /** An extra control for the notice about a restored draft, shown beside the button that discards the draft. */
  draftAction?: ReactNode;
  /** What comes before the paper's suggestions. */
  lead?: ReactNode;
  /** What follows the effect of the change, once the record is valid. */
  effects?: ReactNode;
  children: ReactNode;
};

/** Returns the first file that an instrument of the edited record cites, and the stored record does not. */
const addedFile = (
  before: MandateCompany | undefined,
  { instruments = [] }: MandateCompany,
): string | undefined =>
  instruments.find(({ document: file }) => file && !before?.instruments?.some((old) => old.document === file))
    ?.document;

/** Removes the citations of files that are not stored yet, which a preview would reject. */
const withoutFiles = (record: MandateCompany, references: readonly unknown[]): MandateCompany =>
  JSON.parse(JSON.stringify(record), (_, value: unknown) => {
    if (Array.isArray(value)) return value.filter((item) => item !== undefined);
    return references.includes(value) ? undefined : value;
  });

/** A larger state would crowd the record out of the request. Such a proposal reopens in the editor. */
const maxStateLength = 200_000;

const formOf = <State,>({ origin, draft }: Proposal<State>, body: object): ProposalForm | undefined => {
  if (!origin) return undefined;

  const { keepsState, ...form } = origin;
  // A file that the proposal does not cite may never have been stored.
  const cited = JSON.stringify(body);
  const files = Object.entries(draft.state.files).filter(([reference]) => cited.includes(reference));
  const content = { ...draft.state, files: Object.fromEntries(files) };

  return keepsState && JSON.stringify(content).length <= maxStateLength ? { ...form, content } : form;
};

/** Returns a test of whether a rejected proposal entered a value that its paper lacks. Approved entries have none. */
const doubtedIn = <State,>({ rejected, paper, view }: Proposal<State>): IsDoubted | undefined => {
  if (!rejected) return undefined;

  const absent = absentValues(rejected, paper, view);
  const { instruments = [], people = [], rules = [], approvals = [] } = view?.record ?? {};
  const approved = [...instruments, ...people, ...rules, ...approvals];
  return (label, { stored }) => absent.includes(label) && !approved.some((entry) => isSame(entry, stored));
};

const useSending = <State,>(
  { proposal, record, unanswered = [] }: Props<State>,
  options: DraftOptions & { inviteAgain: boolean },
) => {
  const { call } = useDesk();
  const navigate = useNavigate();
  const { draft, view, uploads } = proposal;
  const { reason, proof } = draft.state;

  const supporting = proof || addedFile(view?.record, record);
  const body = {
    records: { companies: [record] },
    ...options,
    resubmits: proposal.rejected?.id,
    reason,
    document: supporting,
  };
  const send = useChange(async () => {
    await uploads.finish(body);
    const { id } = await call('POST /v1/mandates/changes', {
      body: { ...body, form: formOf(proposal, body) },
    });

    await draft.forget();
    await navigate({ to: '/empresas/alteracoes/$changeId', params: { changeId: id } });
  });

  const open = [...unanswered, ...shortReason(reason)];
  const [attempt, setAttempt] = useState<{ body: object; missing: readonly Violation[] }>();
  const submit = (): void => {
    setAttempt({ body, missing: open });
    if (open.length === 0) {
      void send.run();
    }
  };

  // An error leaves the list once its field is corrected.
  const wasSent = attempt?.missing.length === 0;
  const rejected = send.problem?.violations ?? [];
  const left = wasSent
    ? shownViolations(stillRejected(rejected, attempt.body, body))
    : (attempt?.missing ?? []).filter(({ pointer }) => open.some((question) => question.pointer === pointer));
  // biome-ignore lint/correctness/useExhaustiveDependencies: the list keeps its identity until it changes, or is sent again
  const violations = useMemo(() => left, [attempt, JSON.stringify(left)]);

  const isCorrected = !wasSent || (rejected.length > 0 && left.length === 0);
  return { submit, violations, attempt, busy: send.busy, problem: isCorrected ? undefined : send.problem };
};

const DraftNotices = <State,>({
  proposal: { draft, show },
  draftAction,
}: Pick<Props<State>, 'proposal' | 'draftAction'>) => (
  <>
    {draft.isRestored && (
      <Notice tone="warn" title="Este é um rascunho que você não enviou">
        <div className="actions">
          {draftAction}
          <Button
            variant="default"
            size="xs"
            onClick={() => void draft.discard().then(() => show(undefined))}
          >
            Descartar rascunho
          </Button>
        </div>
      </Notice>
    )}
    {draft.isOutdated && (
      <Notice tone="warn" title="Este rascunho foi alterado ou enviado em outra janela">
        <p>O que você mudou aqui ainda não foi salvo. Escolha qual versão fica.</p>
        <div className="actions">
          <Button variant="default" size="xs" onClick={() => void draft.settle('other')}>
            Usar a da outra janela
          </Button>
          <Button variant="default" size="xs" onClick={() => void draft.settle('own')}>
            Manter esta
          </Button>
        </div>
      </Notice>
    )}
    {draft.isUnsaved && (
      <Notice tone="warn" title="O rascunho não foi salvo: por ora, ele só existe nesta aba" />
    )}
  </>
);

const Conflict = ({ isNew }: { isNew: boolean }) => (
  <Notice tone="bad" title="A proposta não foi enviada">
    <p>
      {isNew
        ? 'Esta empresa já está cadastrada.'
        : 'Nada foi alterado, ou outra proposta aprovada já mudou os mesmos dados. Confira o cadastro da empresa.'}
    </p>
  </Notice>
);

/** A form beside its paper. It sends the changed record for a second person's approval. */
export const ProposalPage = <State,>(props: Props<State>) => {
  const { proposal, record, choices, labels, takers = {}, onDocument, isCorrection, onNext } = props;
  const { view, title, draft, paper, texts, attach, show, uploads } = proposal;
  const { reason, proof } = draft.state;

  const basedOn = { [record.cnpj]: props.version ?? view?.version ?? 0 };
  const options = { basedOn, merges: true, ...(isCorrection && { isCorrection }) };
  const [invites, setInvites] = useState(true);
  const changesAddress = withNewAddress(view?.record.people ?? [], record.people ?? []).length > 0;
  const { submit, violations, attempt, busy, problem } = useSending(props, {
    ...options,
    inviteAgain: changesAddress && invites,
  });
  const setProof = (reference: string): void => draft.update(() => ({ proof: reference }));
  // A record grants too much until its questions are answered, so it is not previewed.
  const isPreviewed = !onNext && !uploads.isBusy && !props.unanswered?.length;

  return (
    <EditingContext value={{ choices, upload: attach, show, texts, doubted: doubtedIn(proposal) }}>
      <Violations value={violations}>
        <Form send={onNext ?? submit} className="panel-form">
          <Page
            title={title}
            above={view ? <CompanyLink {...view.record} /> : companiesLink}
            about={view && document(record.cnpj)}
            panel={
              <PaperPanel
                proposal={proposal}
                busy={busy}
                isLastStep={!onNext}
                onDocument={(reference) => void (onDocument?.(reference) || setProof(reference))}
              />
            }
          >
            <DraftNotices proposal={proposal} draftAction={props.draftAction} />
            {problem?.type === 'conflict' ? (
              <Conflict isNew={!view} />
            ) : (
              <FormErrors problem={problem} violations={violations} attempt={attempt} />
            )}
            {proposal.rejected && <RejectionNotice change={proposal.rejected} />}
            {props.lead}
            <PaperOffers paper={paper} record={record} takers={takers} />
            <PaperSentences paper={paper} record={record} takers={takers} />
            {props.children}
            {onNext && (
              <div className="actions">
                <Button type="submit" variant="default">
                  Continuar
                </Button>
              </div>
            )}
            {changesAddress && <InviteAgain checked={invites} onChange={setInvites} />}
            {isPreviewed && (
              <DraftImpact record={withoutFiles(record, uploads.held)} labels={labels} options={options}>
                {props.effects}
              </DraftImpact>
            )}
            {!onNext && (
              <Section title="Para quem aprova">
                <div className="stack">
                  <AreaField
                    label="Motivo"
                    pointer="/reason"
                    required
                    maxLength={4_000}
                    value={reason}
                    onChange={(value) => draft.update(() => ({ reason: value }))}
                  />
                  {(proof || !props.isPaperTheProof) && (
                    <DocumentField
                      label="Documento que comprova"
                      pointer="/document"
                      required={false}
                      value={proof || (addedFile(view?.record, record) ?? '')}
                      onChange={setProof}
                    />
                  )}
                </div>
              </Section>
            )}
          </Page>
        </Form>
      </Violations>
    </EditingContext>
  );
};
