import { Button } from '@mantine/core';
import { useNavigate, useParams, useSearch } from '@tanstack/react-router';
import { useMemo, useState } from 'react';
import type { CompanyMandate, MandateCompany, MandateTemplate } from '../../../../src/client/openapi.ts';
import type { ApiProblem, Violation } from '../../api/problem.ts';
import { document } from '../../format.ts';
import { useChange } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { AreaField, Violations } from '../../parts/field.tsx';
import { Form } from '../../parts/form.tsx';
import { FormErrors } from '../../parts/form-errors.tsx';
import { Notice } from '../../parts/notice.tsx';
import { Page, Panel } from '../../parts/page.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Section } from '../../parts/section.tsx';
import { useDraft } from '../../session/drafts.ts';
import { useDesk } from '../../session/session.tsx';
import {
  choicesOf,
  formOf,
  newForm,
  ownFields,
  recordOf,
  recordPointer,
  shownViolations,
  tablesOf,
} from './editor/company-form.ts';
import { DocumentField, EditingContext, useEditing } from './editor/controls.tsx';
import { DocumentView } from './editor/document-view.tsx';
import { DraftImpact, DraftSigning } from './editor/draft-signing.tsx';
import { InstrumentBoxes } from './editor/instrument-boxes.tsx';
import { useOffered } from './editor/offered.ts';
import { openQuestions, withReservedActs } from './editor/reserved-acts.ts';
import { MoreFields, RowFields } from './editor/row-box.tsx';
import { CompanyLink, companiesLink } from './links.tsx';
import { type Rejected, RejectionNotice, useRejected } from './rejected.tsx';
import { namesWith } from './words/phrases.ts';
import { templateNames } from './words/rules.ts';
import './companies.css';

/** Proposes a new company, or a change to a stored one. */
export const EditCompanyPage = () => {
  const { cnpj } = useParams({ strict: false });
  const answer = useApiQuery('GET /v1/mandates/companies/{cnpj}', {
    path: { cnpj: cnpj ?? '' },
    when: cnpj !== undefined,
  });
  const templates = useApiQuery('GET /v1/mandates/templates');
  const { rejected, ...change } = useRejected();
  const view = answer.data;
  if (templates.data && change.isReady && (view || cnpj === undefined))
    return (
      <Editor
        key={draftName(view, rejected)}
        view={view}
        templates={templates.data.items}
        rejected={rejected}
      />
    );
  return (
    <Page title={cnpj ? 'Propor alteração' : 'Nova empresa'} above={companiesLink}>
      <QueryResult to={templates} waiting="Carregando as cláusulas">
        {() => (
          <QueryResult<unknown> to={change.isReady ? answer : change.answer} waiting="Carregando a empresa">
            {() => null}
          </QueryResult>
        )}
      </QueryResult>
    </Page>
  );
};

type Props = {
  view: CompanyMandate | undefined;
  templates: readonly MandateTemplate[];
  rejected: Rejected | undefined;
};

const draftName = (view: Props['view'], rejected: Props['rejected']): string =>
  rejected
    ? `correção ${rejected.id} ${rejected.correction.version}`
    : `cadastro ${view?.record.cnpj} ${view?.version}`;

const useProposal = ({ view, templates, rejected }: Props) => {
  const { call } = useDesk();
  const navigate = useNavigate();
  const { cnpj } = useSearch({ strict: false });
  const tables = useMemo(() => tablesOf(templates), [templates]);
  const opened = (rejected?.correction.content as MandateCompany | undefined) ?? view?.record;
  const initial = () => ({
    form: opened ? formOf(tables, opened) : newForm(tables, cnpj),
    reason: rejected?.reason ?? '',
    proof: rejected?.document ? `sha256:${rejected.document.sha256}` : '',
  });
  const { state, setState, forget, wasRestored } = useDraft(draftName(view, rejected), initial);
  const [isRestored, setRestored] = useState(wasRestored);
  const typed = recordOf(tables, state.form);
  const offered = useOffered(
    typed.cnpj,
    view?.documents ?? (rejected?.document ? [rejected.document] : []),
    templates,
  );
  const record = withReservedActs(typed, state.form, offered);

  const send = useChange(async () => {
    const body = {
      records: { companies: [record] },
      basedOn: { [record.cnpj]: (rejected?.correction ?? view)?.version ?? 0 },
      reason: state.reason,
      document: state.proof || addedFile(view?.record, record),
    };
    const { id } = await call('POST /v1/mandates/changes', { body });
    forget();
    await navigate({ to: '/empresas/alteracoes/$changeId', params: { changeId: id } });
  });
  const [missing, setMissing] = useState<readonly Violation[]>([]);
  const submit = (): void => {
    const open = openQuestions(record, state.form, offered);
    setMissing(open);
    if (open.length === 0) void send.run();
  };
  const violations = useMemo(
    () => (missing.length > 0 ? missing : shownViolations(send.problem?.violations)),
    [missing, send.problem],
  );

  const change = (part: Partial<typeof state>): void => setState({ ...state, ...part });
  const discard = (): void => {
    setState(initial());
    forget();
    setMissing([]);
    setRestored(false);
  };
  return {
    ...state,
    tables,
    record,
    offered,
    send,
    submit,
    violations,
    change,
    discard: isRestored ? discard : undefined,
  };
};

/**
 * Returns the first file attached to a legal instrument in the edited record that is not in the stored
 * record.
 */
const addedFile = (before: MandateCompany | undefined, { instruments = [] }: MandateCompany) =>
  instruments.find(
    (one) => one.document && !before?.instruments?.some((old) => old.document === one.document),
  )?.document;

const Editor = ({ view, templates, rejected }: Props) => {
  const { form, reason, proof, tables, record, offered, send, submit, violations, change, discard } =
    useProposal({
      view,
      templates,
      rejected,
    });
  const [shown, show] = useState(record.instruments?.find((one) => one.document)?.document);
  const choices = choicesOf(record, offered);
  const facts = Object.fromEntries(choices.facts.map(({ value, name }) => [value, name]));
  const own = {
    fields: ownFields.filter(({ name }) => !view || name !== 'cnpj'),
    row: form,
    place: recordPointer,
    onChange: (changed: typeof form) => change({ form: changed }),
  };
  return (
    <EditingContext value={{ choices, upload: offered.upload, show }}>
      <Violations value={violations}>
        <Form send={submit} className="panel-form">
          <Page
            title={view ? 'Propor alteração' : 'Nova empresa'}
            above={view ? <CompanyLink {...view.record} /> : companiesLink}
            about={view && document(record.cnpj)}
            actions={<MoreFields {...own} of="Empresa" />}
            panel={<Proposal record={record} shown={shown} busy={send.busy} />}
          >
            {rejected && <RejectionNotice change={rejected} />}
            {discard && <RestoredDraft onDiscard={discard} />}
            <Refusal problem={send.problem} violations={violations} isNew={!view} />
            <RowFields {...own} />
            <InstrumentBoxes
              tables={tables}
              form={form}
              record={record}
              names={namesWith({ ...facts, ...view?.names, ...templateNames(templates) }, record)}
              onChange={own.onChange}
            />
            <Section title="Para quem aprova">
              <div className="stack">
                <AreaField
                  label="Motivo"
                  pointer="/reason"
                  required
                  maxLength={4_000}
                  value={reason}
                  onChange={(value) => change({ reason: value })}
                />
                <DocumentField
                  label="Documento que comprova"
                  pointer="/document"
                  required={false}
                  value={proof || (addedFile(view?.record, record) ?? '')}
                  onChange={(value) => change({ proof: value })}
                />
              </div>
            </Section>
          </Page>
        </Form>
      </Violations>
    </EditingContext>
  );
};

const RestoredDraft = ({ onDiscard }: { onDiscard: () => void }) => (
  <Notice tone="warn" title="Este é um rascunho que você não enviou">
    <Button variant="default" size="xs" onClick={onDiscard}>
      Descartar rascunho
    </Button>
  </Notice>
);

const Refusal = ({
  problem,
  violations,
  isNew,
}: {
  problem: ApiProblem | undefined;
  violations: ApiProblem['violations'];
  isNew: boolean;
}) =>
  problem?.type === 'conflict' ? (
    <Notice tone="bad" title="A proposta não foi enviada">
      <p>
        {isNew
          ? 'Esta empresa já está cadastrada.'
          : 'Nada foi alterado, ou o cadastro mudou enquanto você editava.'}
      </p>
    </Notice>
  ) : (
    <FormErrors problem={problem} violations={violations} />
  );

const Proposal = ({
  record,
  shown,
  busy,
}: {
  record: MandateCompany;
  shown: string | undefined;
  busy: boolean;
}) => {
  const { documents } = useEditing().choices;
  return (
    <Panel
      label="Proposta"
      foot={
        <div className="create">
          <Button type="submit" loading={busy}>
            Enviar para aprovação
          </Button>
          <p className="faint">Só passa a valer quando outra pessoa aprovar.</p>
        </div>
      }
    >
      {shown && (
        <DocumentView
          key={shown}
          cnpj={record.cnpj}
          reference={shown}
          name={documents.find(({ value }) => value === shown)?.name ?? 'Arquivo anexado'}
        />
      )}
      <DraftImpact record={record}>
        <Section title="Quem poderia assinar hoje">
          <DraftSigning company={record} label="Quem assina pelo cadastro proposto" />
        </Section>
      </DraftImpact>
    </Panel>
  );
};
