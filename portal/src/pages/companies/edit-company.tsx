import { useParams, useSearch } from '@tanstack/react-router';
import { useMemo } from 'react';
import type { CompanyMandate, MandateCompany, MandateTemplate } from '../../../../src/client/openapi.ts';
import { violationText } from '../../../../src/shared/wording/violations/violations.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { Notice } from '../../parts/notice.tsx';
import { Page } from '../../parts/page.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Section } from '../../parts/section.tsx';
import { type Saved, WithSavedDraft } from '../../session/saved-drafts.tsx';
import { absentValues } from './change-papers.ts';
import {
  choicesOf,
  formOf,
  newForm,
  ownFields,
  recordOf,
  recordPointer,
  type Tables,
  tablesOf,
} from './editor/company-form.ts';
import { DraftSigning } from './editor/draft-signing.tsx';
import { InstrumentBoxes } from './editor/instrument-boxes.tsx';
import { withMovedDates } from './editor/moved-dates.ts';
import { useOffered } from './editor/offered.ts';
import { openQuestions, withReservedActs } from './editor/reserved-acts.ts';
import { MoreFields, RowFields } from './editor/row-box.tsx';
import { type Row, textIn } from './editor/rows.ts';
import { companiesLink } from './links.tsx';
import { ChangeKind, changeKindPointer } from './proposal/change-kind.tsx';
import { takersOf, withDocument } from './proposal/from-paper.ts';
import { ProposalPage } from './proposal/proposal-page.tsx';
import { useProposal } from './proposal/use-proposal.ts';
import { type Rejected, RejectionNotice, useRejected } from './rejected.tsx';
import { namesWith } from './words/phrases.ts';
import { templateNames } from './words/rules.ts';

/** Proposes a new company, or any change to a stored one. */
export const EditCompanyPage = () => {
  const { cnpj } = useParams({ strict: false });
  const search = useSearch({ strict: false });
  const answer = useApiQuery('GET /v1/mandates/companies/{cnpj}', {
    path: { cnpj: cnpj ?? '' },
    when: cnpj !== undefined,
    uncached: true,
  });
  const templates = useApiQuery('GET /v1/mandates/templates');
  const { rejected, ...change } = useRejected();
  const view = answer.data;

  const name = [
    'empresa',
    rejected?.id ?? cnpj ?? search.cnpj?.replace(/\W/g, '').slice(0, 14) ?? 'nova',
  ].join('-');
  if (templates.data && change.isReady && (view || cnpj === undefined))
    return (
      <WithSavedDraft key={name} name={name}>
        {(saved) => <Editor view={view} templates={templates.data.items} rejected={rejected} saved={saved} />}
      </WithSavedDraft>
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
  saved: Saved;
};

const initialDraft = ({ view, rejected }: Props, tables: Tables, cnpj: string | undefined) => {
  const opened = (rejected?.correction.content as MandateCompany | undefined) ?? view?.record;
  const proof = rejected?.document ? `sha256:${rejected.document.sha256}` : '';
  // The supporting document goes last, because the form opens its last file.
  const names = Object.entries(rejected?.records[0]?.names ?? {}).filter(
    ([key]) => key.startsWith('sha256:') && key !== proof,
  );
  const earlierKind = rejected?.isCorrection ? 'correction' : 'fact';

  return {
    form: {
      company: opened ? formOf(tables, opened) : newForm(tables, cnpj),
      version: (rejected?.correction ?? view)?.version ?? 0,
      kind: rejected ? earlierKind : '',
    },
    reason: rejected?.reason ?? (view ? '' : 'Cadastro inicial.'),
    proof,
    files: { ...Object.fromEntries(names), ...(rejected?.document && { [proof]: rejected.document.name }) },
  };
};

const Editor = (props: Props) => {
  const { view, templates, rejected, saved } = props;
  const { cnpj } = useSearch({ strict: false });
  const tables = useMemo(() => tablesOf(templates), [templates]);
  const proposal = useProposal({
    saved,
    view,
    title: view ? 'Propor alteração' : 'Nova empresa',
    initial: () => initialDraft(props, tables, cnpj),
    companyOf: ({ company }) => ({
      name: textIn(company.values, 'name'),
      cnpj: textIn(company.values, 'cnpj'),
    }),
  });
  const { version, kind } = proposal.form;
  // A rejected proposal's new paper is not on record, so a change of its date is always a correction.
  const { company, isRedated } = withMovedDates(
    proposal.form.company,
    (id) => kind === 'correction' || !view?.record.instruments?.some((paper) => paper.id === id),
  );
  const onChange = (changed: Row): void => proposal.change((form) => ({ ...form, company: changed }));

  const offered = useOffered(proposal.documents, templates);
  const record = withReservedActs(recordOf(tables, company), company, offered);
  const choices = choicesOf(record, offered);
  const facts = Object.fromEntries(choices.facts.map(({ value, name }) => [value, name]));
  const own = {
    fields: ownFields.filter(({ name }) => !view || name !== 'cnpj'),
    row: company,
    place: recordPointer,
    onChange,
  };
  const unclassified =
    view && kind === '' ? [{ pointer: changeKindPointer, text: violationText('required') }] : [];

  return (
    <ProposalPage
      proposal={proposal}
      record={record}
      version={version}
      choices={choices}
      isCorrection={kind === 'correction'}
      doubted={rejected && absentValues(rejected, proposal.paper, view)}
      resubmits={rejected?.id}
      unanswered={[...unclassified, ...openQuestions(record, company, offered)]}
      takers={takersOf(tables, company, proposal.paper.source?.key, { isNewCompany: !view, onChange })}
      onDocument={(reference) => {
        proposal.change((form) => ({
          ...form,
          company: withDocument(tables, form.company, reference, !view),
        }));
        return !view;
      }}
      actions={<MoreFields {...own} of="Empresa" />}
      lead={
        <>
          {rejected && <RejectionNotice change={rejected} />}
          {view && (
            <ChangeKind
              value={kind}
              onChange={(chosen) => proposal.change((form) => ({ ...form, kind: chosen }))}
            />
          )}
        </>
      }
      effects={
        <Section title="Quem poderia assinar hoje">
          <DraftSigning company={record} label="Quem assina pelo cadastro proposto" />
        </Section>
      }
    >
      <RowFields {...own} />
      <InstrumentBoxes
        tables={tables}
        form={company}
        record={record}
        names={namesWith({ ...facts, ...view?.names, ...templateNames(templates) }, record)}
        onChange={onChange}
      />
      {isRedated && (
        <Notice tone="warn" title="A data de um documento mudou: confira as que dependem dela">
          <p>
            Os inícios, fins e revogações tirados dela a acompanham. Ajuste os que o documento fixa de outro
            modo.
          </p>
        </Notice>
      )}
    </ProposalPage>
  );
};
