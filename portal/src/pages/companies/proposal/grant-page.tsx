import type { CompanyMandate, MandateCompany, MandateInstrument } from '../../../../../src/client/openapi.ts';
import { instrumentName } from '../../../../../src/shared/wording/mandates.ts';
import { plainDocument } from '../../../format.ts';
import { AddButton } from '../../../parts/buttons.tsx';
import { nextId } from '../../../parts/next-id.ts';
import { Notice } from '../../../parts/notice.tsx';
import { useClauseNames } from '../clause-names.ts';
import classes from '../companies.module.css';
import { choicesOf, recordPointer } from '../editor/company-form.ts';
import { grantorsNeededIn } from '../editor/grant-doubts.ts';
import {
  type GrantForm,
  granted,
  holderFields,
  newGrant,
  newHolder,
  paperFields,
  paperPointer,
  renewalOf,
  unanswered,
  usesAllow,
} from '../editor/grant-form.ts';
import { useOffered } from '../editor/offered.ts';
import { MoreFields, RowBox, RowFields } from '../editor/row-box.tsx';
import { type Row, textIn, textsIn, withValue } from '../editor/rows.ts';
import { namesWith } from '../words/phrases.ts';
import { ruleWords } from '../words/rules.ts';
import { quotationOf, withBlanksFilled } from './from-paper.ts';
import type { Takers } from './offers.tsx';
import { ProposalPage } from './proposal-page.tsx';
import { type Opening, useProposal } from './use-proposal.ts';

type Form = GrantForm & { readonly quotation?: string };

export const AddedRules = ({ view, record }: { view: CompanyMandate; record: MandateCompany }) => {
  const names = namesWith({ ...view.names, ...useClauseNames() }, record);
  const lines = new Set(record.rules?.slice(view.record.rules?.length).map((rule) => ruleWords(rule, names)));
  return (
    lines.size > 0 && (
      <Notice tone="off" title="Regras do novo documento: confira com o documento">
        <ul className="dotted">
          {[...lines].map((line) => (
            <li key={line}>{line}</li>
          ))}
        </ul>
      </Notice>
    )
  );
};

/**
 * Gives the quotation to the paper's rules that say who signs, in place of any that a renewal copied from the earlier
 * paper. If the by-laws say who signs, its holders get the quotation.
 */
const quoted = (before: MandateCompany, record: MandateCompany, text: string | undefined): MandateCompany => {
  const { rules = [], people = [] } = record;
  const signing = rules.slice(before.rules?.length).filter(({ signers, require }) => signers ?? require);
  const holders = people.slice(before.people?.length);

  if (signing.length > 0)
    return { ...record, rules: rules.map((rule) => (signing.includes(rule) ? { ...rule, text } : rule)) };
  return {
    ...record,
    people: people.map((entry) => (text && holders.includes(entry) ? { ...entry, text } : entry)),
  };
};

const anotherHolder = ({ holders }: Form): Row =>
  newHolder(nextId(holders), textIn(holders[0]?.values ?? {}, 'role'));

const takersOf = (form: Form, set: (part: Partial<Form>) => void): Takers => {
  const { paper, holders, quotation } = form;
  const grantors = textsIn(paper.values, 'grantedBy').filter(Boolean);
  const entered = holders.filter(({ values }) => values.cpf || values.name);

  return {
    fill: ({ issued, from, until, registry }) =>
      set({
        paper: withBlanksFilled(paper, {
          issued: issued?.value,
          from: from?.value,
          until: until?.value,
          registry: registry?.value,
        }),
      }),
    actionsOf: (person) => {
      if (holders.some(({ values }) => plainDocument(textIn(values, 'cpf')) === person.cpf))
        return 'Recebe os poderes';
      if (grantors.includes(person.cpf)) return 'Outorgou os poderes';
      return {
        'Recebe os poderes': () =>
          set({ holders: [...entered, withBlanksFilled(anotherHolder(form), person)] }),
        'Outorgou os poderes': () => set({ paper: withValue(paper, 'grantedBy', [...grantors, person.cpf]) }),
      };
    },
    quote: (sentence) =>
      set({
        quotation: quotationOf({ ...sentence, text: `${quotation ?? ''} ${sentence.text}`.trim() }).text,
      }),
  };
};

type Props = { view: CompanyMandate; previous?: MandateInstrument | undefined; saved: Opening };

/** Proposes a new power of attorney, or the renewal of `previous`. */
export const GrantPage = ({ view, previous, saved }: Props) => {
  const stored = view.record;
  const proposal = useProposal<Form>({
    saved,
    view,
    title: previous ? `Renovar ${instrumentName(previous)}` : 'Nova procuração',
    initial: () => ({
      form: previous ? renewalOf(stored, previous) : newGrant(stored),
      reason: previous ? 'Renovação de procuração.' : 'Nova procuração.',
    }),
  });
  const form = { ...proposal.form, grantorsNeeded: grantorsNeededIn(view), onlyLimits: usesAllow(stored) };
  const set = (part: Partial<Form>): void => proposal.change((before) => ({ ...before, ...part }));
  const record = quoted(stored, granted(stored, form), form.quotation);

  const { holders } = form;
  const setHolders = (rows: Row[]): void => set({ holders: rows.length > 0 ? rows : [anotherHolder(form)] });
  const pathOf = (index: number): string => `people/${(stored.people?.length ?? 0) + index}`;
  const paper = {
    fields: paperFields(form),
    row: form.paper,
    place: paperPointer(stored),
    onChange: (row: Row) => set({ paper: row }),
  };
  const labels = {
    [`instruments/${stored.instruments?.length ?? 0}`]: 'Procuração',
    ...Object.fromEntries(holders.map((_, index) => [pathOf(index), `Outorgado ${index + 1}`])),
  };

  return (
    <ProposalPage
      proposal={proposal}
      record={record}
      choices={choicesOf(stored, useOffered(proposal.documents))}
      labels={labels}
      unanswered={unanswered(stored, form)}
      takers={takersOf(form, set)}
      onDocument={(reference) => {
        proposal.change((before) => ({ ...before, paper: withValue(before.paper, 'document', reference) }));
        return true;
      }}
      lead={
        previous && <p className="soft">A procuração anterior segue valendo até vencer ou ser revogada.</p>
      }
      effects={<AddedRules view={view} record={record} />}
    >
      <div className={`stack ${classes.entryForm}`}>
        {holders.map((row, index) => (
          <RowBox
            key={row.id}
            title={`Outorgado ${index + 1}`}
            fields={holderFields}
            row={row}
            place={`${recordPointer}/${pathOf(index)}`}
            onChange={(changed) => setHolders(holders.with(index, changed))}
            onRemove={() => setHolders(holders.toSpliced(index, 1))}
          />
        ))}
        <div>
          <AddButton onClick={() => setHolders([...holders, anotherHolder(form)])}>Outorgado</AddButton>
        </div>
        <div className={classes.recordHead}>
          <strong>O que a procuração diz</strong>
          <small />
          <MoreFields {...paper} of="Procuração" />
        </div>
        <RowFields {...paper} />
      </div>
    </ProposalPage>
  );
};
