import { Button } from '@mantine/core';
import { useNavigate, useParams, useSearch } from '@tanstack/react-router';
import { useEffect, useState } from 'react';
import type { CompanyMandate, MandateCompany } from '../../../../src/client/openapi.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { Notice } from '../../parts/notice.tsx';
import { Page } from '../../parts/page.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Section } from '../../parts/section.tsx';
import { type Saved, WithSavedDraft } from '../../session/saved-drafts.tsx';
import { formOf, type List, newForm, tables } from './editor/company-form.ts';
import { DraftSigning } from './editor/draft-signing.tsx';
import { OneLine, Steps, steps, WholeRecord } from './editor/layouts.tsx';
import { openQuestions, required } from './editor/open-questions.ts';
import { OpenReadings } from './editor/open-readings.tsx';
import { textIn, withValue } from './editor/rows.ts';
import { type CompanyDraft, type Editor, useEditor } from './editor/use-editor.ts';
import { companiesLink } from './links.tsx';
import { ChangeKind, changeKindPointer, needsKind } from './proposal/change-kind.tsx';
import { lineKey } from './proposal/entry-key.ts';
import { instrumentCiting, withDocument, withHeader } from './proposal/from-paper.ts';
import { ProposalPage } from './proposal/proposal-page.tsx';
import { useProposal } from './proposal/use-proposal.ts';
import { lineForm, type Rejected, useRejected } from './rejected.tsx';

type Line = { key: string; list: List };

const lineIn = (parameter = ''): Line | undefined => {
  const [key, list] = /^(instruments|people|rules|approvals)-[0-9]{1,3}$/.exec(parameter) ?? [];
  return key ? { key, list: list as List } : undefined;
};

/** Proposes a new company, or any change to a stored one. */
export const EditCompanyPage = () => {
  const { cnpj } = useParams({ strict: false });
  const search = useSearch({ strict: false });
  const answer = useApiQuery('GET /v1/mandates/companies/{cnpj}', {
    path: { cnpj: cnpj ?? '' },
    when: cnpj !== undefined,
    uncached: true,
  });
  const { rejected, ...change } = useRejected();
  const view = answer.data;
  const line = lineIn(search.linha);

  const name = [
    'empresa',
    rejected?.id ?? cnpj ?? search.cnpj?.replace(/\W/g, '').slice(0, 14) ?? 'nova',
    ...(line ? [line.key] : []),
    ...(search.rascunho?.match(/^\w{1,20}$/) ?? []),
  ].join('-');
  if (change.isReady && (view || cnpj === undefined))
    return (
      <WithSavedDraft key={name} name={name}>
        {(saved) => <CompanyForm view={view} line={line} rejected={rejected} saved={saved} />}
      </WithSavedDraft>
    );

  return (
    <Page title={cnpj ? 'Propor alteração' : 'Nova empresa'} above={companiesLink}>
      <QueryResult<unknown> to={change.isReady ? answer : change.answer} waiting="Carregando a empresa">
        {() => null}
      </QueryResult>
    </Page>
  );
};

type Props = {
  view: CompanyMandate | undefined;
  /** The only line to edit. */
  line: Line | undefined;
  rejected: Rejected | undefined;
  saved: Saved;
};

const initialDraft = ({ view, rejected, line }: Props, cnpj: string | undefined) => {
  const opened = (rejected?.correction.content as MandateCompany | undefined) ?? view?.record;
  const proof = rejected?.document ? `sha256:${rejected.document.sha256}` : '';
  // The supporting document goes last, because the form opens its last file.
  const names = Object.entries(rejected?.records[0]?.names ?? {}).filter(
    ([key]) => key.startsWith('sha256:') && key !== proof,
  );
  const lineReason = line ? `Alteração de ${tables[line.list].one.toLowerCase()}.` : '';
  const earlierKind = rejected?.isCorrection ? 'correction' : 'fact';

  return {
    form: {
      company: opened ? formOf(opened) : newForm(cnpj),
      version: (rejected?.correction ?? view)?.version ?? 0,
      kind: rejected ? earlierKind : '',
    },
    reason: rejected?.reason ?? (view ? lineReason : 'Cadastro inicial.'),
    proof,
    files: { ...Object.fromEntries(names), ...(rejected?.document && { [proof]: rejected.document.name }) },
  };
};

/** Fills in a new instrument's header when its paper has been read, once, so that a field can be cleared. */
const useHeader = ({ form, paper: { source, reading }, onChange }: Editor): void => {
  const instrument = instrumentCiting(form, source?.key);
  useEffect(() => {
    if (
      !source ||
      !reading ||
      !instrument ||
      instrument.stored ||
      instrument.values.filledFrom === source.key
    )
      return;
    onChange(withHeader(form, withValue(instrument, 'filledFrom', source.key), reading.suggestions));
  });
};

const RedatedNotice = () => (
  <Notice tone="warn" title="A data de um documento mudou: confira as que dependem dela">
    <p>
      Os inícios, fins e revogações tirados dela a acompanham. Ajuste os que o documento fixa de outro modo.
    </p>
  </Notice>
);

/** Opens an empty form under a new draft name, so that the current draft is kept. */
const AnotherCompany = () => {
  const navigate = useNavigate();
  const begin = (): void =>
    void navigate({ to: '/empresas/nova', search: { rascunho: Date.now().toString(36) } });

  return (
    <Button variant="default" size="xs" onClick={begin}>
      Guardar e começar outra empresa
    </Button>
  );
};

const titleOf = ({ view, line }: Props): string => {
  if (line) return `Editar ${tables[line.list].one.toLowerCase()}`;
  return view ? 'Propor alteração' : 'Nova empresa';
};

const CompanyForm = (props: Props) => {
  const { view, rejected, saved, line } = props;
  const { cnpj } = useSearch({ strict: false });
  const proposal = useProposal<CompanyDraft & { kind: string }>({
    saved: { ...saved, rejected, origin: line && { kind: lineForm, item: line.key, keepsState: false } },
    view,
    title: titleOf(props),
    initial: () => initialDraft(props, cnpj),
    companyOf: ({ company: { values } }) => ({ name: textIn(values, 'name'), cnpj: textIn(values, 'cnpj') }),
  });
  const { version, kind } = proposal.form;
  const hasSteps = !view && !rejected;
  const [step, setStep] = useState(0);

  const editor = useEditor(proposal, {
    line: hasSteps ? lineKey('instruments', 1) : line?.key,
    // A rejected proposal's new paper is not on record, so a change of its date is always a correction.
    isCorrected: (id) => kind === 'correction' || !view?.record.instruments?.some((paper) => paper.id === id),
  });
  useHeader(editor);
  const { form, record, choices } = editor;
  const asksKind = view !== undefined && needsKind(view.record, record);
  const unclassified = asksKind && kind === '' ? [required(changeKindPointer)] : [];

  return (
    <ProposalPage
      proposal={proposal}
      record={record}
      version={version}
      choices={choices}
      isCorrection={asksKind && kind === 'correction'}
      unanswered={[...unclassified, ...openQuestions(record, form, choices)]}
      onNext={hasSteps && step < steps.length - 1 ? () => setStep(step + 1) : undefined}
      onDocument={(reference) => {
        proposal.change((draft) => ({ ...draft, company: withDocument(draft.company, reference, !view) }));
        return !view;
      }}
      draftAction={hasSteps && <AnotherCompany />}
      effects={
        (!view || asksKind) && (
          <Section title="Como fica">
            <DraftSigning company={record} label="Quem assina pelo cadastro proposto" />
          </Section>
        )
      }
    >
      {hasSteps && <Steps editor={editor} step={step} onStep={setStep} />}
      {line && <OneLine editor={editor} list={line.list} only={line.key} />}
      {view && !line && <OpenReadings editor={editor} stored={view.record} />}
      {!hasSteps && !line && <WholeRecord editor={editor} isNew={!view} />}
      {asksKind && (
        <ChangeKind
          value={kind}
          onChange={(chosen) => proposal.change((draft) => ({ ...draft, kind: chosen }))}
        />
      )}
      {editor.isRedated && <RedatedNotice />}
    </ProposalPage>
  );
};
