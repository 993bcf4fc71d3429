import type {
  CompanyMandate,
  MandateCompany,
  MandateInstrument,
  MandateRepresentative,
} from '../../../../../src/client/openapi.ts';
import { instrumentName } from '../../../../../src/shared/wording/mandates.ts';
import { isCompoundOf } from '../../../../../src/shared/wording/roles.ts';
import { isoDay, startOfDay } from '../../../format.ts';
import { SelectField, SwitchField, TextField } from '../../../parts/field.tsx';
import { Notice } from '../../../parts/notice.tsx';
import { useClauseNames } from '../clause-names.ts';
import classes from '../companies.module.css';
import { choicesOf, freeInstrumentId, recordPointer } from '../editor/company-form.ts';
import { useDraftView } from '../editor/draft-signing.tsx';
import { instrumentFields, personFields } from '../editor/entry-fields.ts';
import { useOffered } from '../editor/offered.ts';
import {
  appointmentOf,
  endedWith,
  entriesToRevoke,
  personRevoked,
  replaced,
  revoked,
  successorOf,
  type Target,
} from '../editor/revocation.ts';
import { MoreFields, RowFields } from '../editor/row-box.tsx';
import { itemOf, prefilledRow, type Row, withValue } from '../editor/rows.ts';
import { approvalWords, postWords } from '../words/entries.ts';
import { namesWith } from '../words/phrases.ts';
import { ruleWords } from '../words/rules.ts';
import { withBlanksFilled } from './from-paper.ts';
import { AddedRules } from './grant-page.tsx';
import type { Takers } from './offers.tsx';
import { ProposalPage } from './proposal-page.tsx';
import { type Opening, useProposal } from './use-proposal.ts';

/** The short forms that end powers: a revocation, and the replacement of one representative. */

const Ended = ({
  view,
  target,
  record,
}: {
  view: CompanyMandate;
  target: Target;
  record: MandateCompany;
}) => {
  const names = namesWith({ ...view.names, ...useClauseNames() }, view.record);
  const { data } = useDraftView(record);
  const { instruments, people, rules, approvals } = endedWith(view, target, data?.states ?? view.states);
  const managingPartners = (view.record.people ?? []).filter(
    ({ role }, index) =>
      target.list === 'people' && target.indexes.includes(index) && isCompoundOf(role, 'sócio'),
  );

  const lines = new Set([
    ...managingPartners.map(
      ({ name }) =>
        `O lugar de ${name} entre os sócios. Se continua na sociedade, registre uma alteração contratual em “Novo documento”.`,
    ),
    ...instruments.map(instrumentName),
    ...people.map(({ name, role }) => `Os poderes de ${name} (${role})`),
    ...rules.map((rule) => ruleWords(rule, names)),
    ...approvals.map((approval) => approvalWords(approval, names)),
  ]);
  return (
    lines.size > 0 && (
      <Notice tone="warn" title="Terminam no mesmo instante">
        <ul className="dotted">
          {[...lines].map((line) => (
            <li key={line}>{line}</li>
          ))}
        </ul>
      </Notice>
    )
  );
};

type Props = {
  view: CompanyMandate;
  list: Target['list'];
  index: number;
  saved: Opening;
};

const initialRevocation = () => ({
  form: { at: `${new Date().toISOString().slice(0, 19)}.000Z`, only: '' },
  reason: 'Revogação de poderes.',
});

/** Revokes an instrument, or all of a person's powers in the company unless the user picks one paper. */
export const RevocationPage = ({ view, list, index, saved }: Props) => {
  const { people = [], instruments = [] } = view.record;
  const isPerson = list === 'people';
  const subject = isPerson
    ? `os poderes de ${people[index]?.name}`
    : instrumentName(instruments[index] ?? {});
  const proposal = useProposal({
    saved,
    view,
    title: `Revogar ${subject}`,
    initial: initialRevocation,
  });
  const { at, only } = proposal.form;

  const held = isPerson ? entriesToRevoke(view, index, at) : [];
  const posts = held.map((position) => ({ position, name: postWords(view, position) }));
  const chosen = posts.filter(({ name }) => name === only).map(({ position }) => position);
  const indexes = chosen.length > 0 ? chosen : held;
  const target = { list, indexes: isPerson ? indexes : [index] };
  const record = isPerson ? personRevoked(view, indexes, at) : revoked(view.record, target, at);

  // The date of any other paper, such as the procuração itself, is not the day on which the powers end.
  const { kind, issued } = proposal.paper.reading?.suggestions ?? {};
  const day =
    kind && ['revogacao', 'ata', 'alteracao'].includes(kind.value) && issued && startOfDay(issued.value);
  const takers: Takers = day
    ? { fill: () => proposal.change((form) => ({ ...form, at: new Date(day).toISOString() })) }
    : {};

  return (
    <ProposalPage
      proposal={proposal}
      record={record}
      choices={choicesOf(view.record, useOffered(proposal.documents))}
      labels={{}}
      takers={takers}
      effects={<Ended view={view} target={target} record={record} />}
    >
      <div className={`stack ${classes.entryForm}`}>
        {posts.length > 1 && (
          <SelectField
            label="O que é revogado"
            required
            empty="Todos os poderes desta pessoa na empresa"
            options={[...new Set(posts.map(({ name }) => name))].map((name) => ({
              value: name,
              name: `Só: ${name}`,
            }))}
            value={chosen.length > 0 ? only : ''}
            onChange={(value) => proposal.change((form) => ({ ...form, only: value }))}
          />
        )}
        <TextField
          label="Revogada em"
          type="instant"
          required
          hint="Horário de Brasília; sem a hora, vale desde o início do dia. Pode ser no passado ou no futuro."
          pointer={`${recordPointer}/${list}/${target.indexes[0]}/revokedAt`}
          value={at}
          onChange={(value) => proposal.change((form) => ({ ...form, at: value }))}
        />
      </div>
    </ProposalPage>
  );
};

const successorFields = personFields
  .filter(({ name }) => name !== 'revokedAt')
  .map((field) => {
    if (field.name === 'from') return { ...field, label: 'Assume em', required: true };
    return field.name === 'instrument' ? { ...field, isImplied: false, isRare: false } : field;
  });

const replacementOf = (view: CompanyMandate, index: number) => {
  const { people = [], instruments = [] } = view.record;
  const id = freeInstrumentId(instruments.map((instrument) => instrument.id));
  return {
    person: prefilledRow(successorFields, successorOf(view, index, isoDay(new Date()))),
    source: prefilledRow(instrumentFields, { id, ...appointmentOf(view.record, index) }),
    isNew: people[index]?.instrument !== undefined,
    openedAt: new Date().toISOString(),
  };
};

export const ReplacementPage = ({ view, index, saved }: Omit<Props, 'list'>) => {
  const { people = [], instruments = [] } = view.record;
  const predecessor = `${people[index]?.name} (${people[index]?.role})`;
  const initial = () => ({ form: replacementOf(view, index), reason: 'Substituição de representante.' });
  const proposal = useProposal({ saved, view, title: `Substituir ${predecessor}`, initial });
  const { person, source, isNew, openedAt } = proposal.form;
  const set = (part: Partial<typeof proposal.form>): void =>
    proposal.change((form) => ({ ...form, ...part }));

  const fields = successorFields.filter(({ name }) => !isNew || name !== 'instrument');
  const own = {
    fields,
    row: person,
    place: `${recordPointer}/people/${people.length}`,
    onChange: (row: Row) => set({ person: row }),
  };
  const record = replaced(view.record, index, {
    successor: itemOf(fields, person) as MandateRepresentative,
    instrument: isNew ? (itemOf(instrumentFields, source) as MandateInstrument) : undefined,
    now: new Date(openedAt),
  });
  const labels = {
    [`people/${index}`]: predecessor,
    [`people/${people.length}`]: 'Quem assume',
    [`instruments/${instruments.length}`]: 'Novo instrumento',
  };

  return (
    <ProposalPage
      proposal={proposal}
      record={record}
      choices={choicesOf(view.record, useOffered(proposal.documents))}
      labels={labels}
      takers={{
        fill: ({ issued, until, registry }) =>
          set({
            person: withBlanksFilled(person, { until: until?.value }),
            source: withBlanksFilled(source, { issued: issued?.value, registry: registry?.value }),
          }),
        actionsOf: ({ name, cpf }) => ({
          'Assume o cargo': () => set({ person: withValue(withValue(person, 'cpf', cpf), 'name', name) }),
        }),
      }}
      onDocument={(reference) => {
        if (isNew)
          proposal.change((form) => ({ ...form, source: withValue(form.source, 'document', reference) }));
        return isNew;
      }}
      effects={
        <>
          <AddedRules view={view} record={record} />
          <Ended view={view} target={{ list: 'people', indexes: [index] }} record={record} />
        </>
      }
    >
      <div className={`stack ${classes.entryForm}`}>
        <div className={classes.recordHead}>
          <strong>Quem assume</strong>
          <small />
          <MoreFields {...own} of="Quem assume" />
        </div>
        <RowFields {...own} />
        <SwitchField
          label="A nomeação consta de um novo instrumento"
          checked={isNew}
          onChange={(checked) => set({ isNew: checked })}
        />
        {isNew && (
          <RowFields
            fields={instrumentFields}
            row={source}
            place={`${recordPointer}/instruments/${instruments.length}`}
            onChange={(row) => set({ source: row })}
          />
        )}
      </div>
    </ProposalPage>
  );
};
