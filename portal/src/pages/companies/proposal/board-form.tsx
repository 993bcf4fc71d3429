import { Button, Checkbox } from '@mantine/core';
import type {
  CompanyMandate,
  MandateCompany,
  MandateEntryState,
  MandateRepresentative,
} from '../../../../../src/client/openapi.ts';
import { isCompoundOf, officeName } from '../../../../../src/shared/wording/roles.ts';
import type { Violation } from '../../../api/problem.ts';
import { fieldsOf, SelectField, TextField } from '../../../parts/field.tsx';
import { Section } from '../../../parts/section.tsx';
import classes from '../companies.module.css';
import { Clauses } from '../editor/clauses.tsx';
import { addInstrument, formOf, recordPointer, withInstrument } from '../editor/company-form.ts';
import { sourceIndexOf } from '../editor/conversion.ts';
import { DraftSigning } from '../editor/draft-signing.tsx';
import { instrumentFields } from '../editor/entry-fields.ts';
import { EntryList } from '../editor/entry-list.tsx';
import { openQuestions, required } from '../editor/open-questions.ts';
import { People } from '../editor/people.tsx';
import { RowBox } from '../editor/row-box.tsx';
import { optionsOf, type Row, rowsIn } from '../editor/rows.ts';
import { type CompanyDraft, useEditor } from '../editor/use-editor.ts';
import { EntryState } from '../entry-state.tsx';
import { ruleWords } from '../words/rules.ts';
import {
  type Board,
  boardOf,
  type Outcome,
  officesFor,
  quotasOf,
  withBoard,
  withRulesFrom,
} from './board.ts';
import { withDocument, withHeader } from './from-paper.ts';
import { ProposalPage } from './proposal-page.tsx';
import { type Opening, useProposal } from './use-proposal.ts';

const titles = { ata: 'Ata de eleição', alteracao: 'Alteração contratual' };
const outcomes = { stays: 'Fica como está', reelected: 'Tem novo mandato', leaves: 'Sai do cargo' };

const managingPartnerOutcomes = {
  ...outcomes,
  leaves: 'Sai do cargo e da sociedade',
  staysPartner: 'Segue só como sócio',
};

const outcomesFor = ({ role = '', weight }: Partial<MandateRepresentative> = {}) =>
  optionsOf({
    ...(isCompoundOf(role, 'sócio') ? managingPartnerOutcomes : outcomes),
    ...(weight !== undefined && { newQuotas: 'Muda de quotas' }),
  });

/** The form's title says the paper's kind, and the panel takes its file, so those fields are offered only on request. */
const paperFields = instrumentFields.map((field) => {
  if (['kind', 'document'].includes(field.name)) {
    return { ...field, isRare: true, isImplied: true };
  }

  return field.name === 'issued' ? { ...field, required: true } : field;
});

const unansweredIn = (board: Board, { instruments = [] }: MandateCompany): Violation[] => {
  const isDated = Boolean(board.from || instruments.at(-1)?.issued);
  const pointers = [
    ...(isDated ? [] : [`${recordPointer}/instruments/${instruments.length - 1}/issued`]),
    ...board.officers.filter(({ outcome }) => outcome === '').map(({ index }) => `/board/${index}`),
    ...board.officers
      .filter(({ outcome, quotas }) => outcome === 'newQuotas' && quotasOf(quotas) === undefined)
      .map(({ index }) => `/board/${index}/quotas`),
    // A board that is elected today often takes office later, and must not sign before then.
    ...(board.kind === 'ata' && !board.from ? ['/board/from'] : []),
  ];
  return pointers.map(required);
};

type Part = { board: Board; record: MandateCompany; onChange: (part: Partial<Board>) => void };

type Officer = Board['officers'][number];

type OfficerProps = {
  officer: Officer;
  entry: MandateRepresentative | undefined;
  state: MandateEntryState | undefined;
  offices: ReturnType<typeof officesFor>;
  onChange: (officer: Officer) => void;
};

const OfficerFields = ({
  officer: { index, outcome, quotas = '', officeOf = index },
  offices,
  entry,
  state,
  onChange,
}: OfficerProps) => (
  <div>
    <SelectField
      label={`${entry?.name} (${entry && officeName(entry)})`}
      pointer={`/board/${index}`}
      required
      {...(outcome === '' && { empty: 'Escolha' })}
      options={outcomesFor(entry)}
      value={outcome}
      onChange={(chosen) => onChange({ index, outcome: chosen as Outcome })}
    />
    {state && <EntryState {...state} />}
    {outcome === 'reelected' && offices.length > 1 && (
      <SelectField
        label={`Cargo de ${entry?.name} no novo mandato`}
        required
        options={offices.map((office) => ({ value: String(office.index), name: office.name }))}
        value={String(officeOf)}
        onChange={(chosen) => onChange({ index, outcome, officeOf: Number(chosen) })}
      />
    )}
    {outcome === 'newQuotas' && (
      <TextField
        label={`Quotas de ${entry?.name}, ao todo`}
        pointer={`/board/${index}/quotas`}
        required
        inputMode="numeric"
        value={quotas}
        onChange={(typed) => onChange({ index, outcome, quotas: typed })}
      />
    )}
  </div>
);

/** Lists the officers. Officers whose term has ended get a separate list, so that they can be re-elected. */
const Officers = ({ board, record, states, onChange }: Part & { states: readonly MandateEntryState[] }) => {
  const { officers, kind } = board;
  const { current, former } = Object.groupBy(officers, ({ index }) =>
    states[index]?.state === 'expired' ? 'former' : 'current',
  );

  const fields = (listed: readonly Officer[]) => (
    <div className={classes.recordFields}>
      {listed.map((officer) => (
        <OfficerFields
          key={officer.index}
          officer={officer}
          entry={record.people?.[officer.index]}
          state={states[officer.index]}
          offices={officesFor(board, record, officer.index)}
          onChange={(changed) => onChange({ officers: officers.with(officers.indexOf(officer), changed) })}
        />
      ))}
    </div>
  );
  const reelectAll = kind === 'ata' && (
    <Button
      variant="default"
      size="xs"
      onClick={() =>
        onChange({
          officers: officers.map((officer) => ({ ...officer, outcome: officer.outcome || 'reelected' })),
        })
      }
    >
      Reeleger os demais
    </Button>
  );

  return (
    <>
      {current && (
        <Section
          title={kind === 'ata' ? 'Quem a eleição substitui?' : 'Quem está no cargo'}
          aside={reelectAll}
        >
          {fields(current)}
        </Section>
      )}
      {former && (
        <Section title="Quem já deixou o cargo">
          <div className="stack">
            <p className="soft">Só volta a assinar quem tiver novo mandato.</p>
            {fields(former)}
          </div>
        </Section>
      )}
    </>
  );
};

const Term = ({ board, record, onChange }: Part) => {
  const isElection = board.kind === 'ata';
  const issued = record.instruments?.at(-1)?.issued;
  const field = fieldsOf(board, onChange, '/board');
  return (
    <Section title="Mandato de quem entra ou é reeleito">
      <div className={classes.recordFields}>
        <div>
          <TextField
            label={isElection ? 'Tomam posse em' : 'A partir de'}
            type="date"
            required={isElection}
            hint={isElection ? 'Até a véspera, assina quem está no cargo' : 'Em branco: a data do documento'}
            {...field('from')}
          />
          {isElection && issued && !board.from && (
            <Button variant="subtle" size="compact-xs" onClick={() => onChange({ from: issued })}>
              Na data da ata
            </Button>
          )}
        </div>
        <div>
          <TextField
            label="Mandato até"
            type="date"
            required={false}
            hint="Em branco: sem prazo"
            {...field('until')}
          />
        </div>
        {board.until && (
          <div>
            <SelectField
              label="Findo o mandato"
              empty="Deixam o cargo"
              options={optionsOf({ stays: 'Seguem no cargo', unconfirmed: 'Um revisor confirma' })}
              {...field('afterTerm')}
            />
          </div>
        )}
      </div>
    </Section>
  );
};

const EndedRules = ({
  board: { rules },
  wordsOf,
  onChange,
}: Omit<Part, 'record'> & { wordsOf: (index: number) => string }) =>
  rules.length > 0 && (
    <Section title="Regras que a alteração substitui">
      <div className="stack">
        <p className="soft">Marque as que deixam de valer, e lance as novas acima. As outras continuam.</p>
        {rules.map(({ index, ends }, position) => (
          <Checkbox
            key={index}
            label={wordsOf(index)}
            checked={ends}
            onChange={() => onChange({ rules: rules.with(position, { index, ends: !ends }) })}
          />
        ))}
      </div>
    </Section>
  );

type Props = {
  view: CompanyMandate;
  kind: Board['kind'];
  saved: Opening;
};

/** The short form of an *ata de eleição* or an *alteração contratual*: who enters, who stays and who leaves. */
export const BoardForm = ({ view, kind, saved }: Props) => {
  const initial = () => {
    const company = addInstrument(formOf(view.record), kind === 'ata' ? 'ata' : 'contrato_social');
    return {
      form: { company, board: boardOf(view, kind, new Date()), version: view.version },
      reason: `${titles[kind]}.`,
    };
  };
  const proposal = useProposal<CompanyDraft & { board: Board }>({
    saved,
    view,
    title: titles[kind],
    initial,
  });
  const editor = useEditor(proposal, {
    onConverted: (form, { rules = [] }) => ({
      ...form,
      board: withRulesFrom(
        form.board,
        rules.map((rule) => sourceIndexOf(view.record, rule)),
      ),
    }),
  });
  const { form: company, record: typed, names, choices, onChange } = editor;
  const { board, version } = proposal.form;
  const onBoard = (part: Partial<Board>): void =>
    proposal.change((form) => ({ ...form, board: { ...form.board, ...part } }));

  const record = withBoard(typed, board);
  const papers = rowsIn(company.values, 'instruments');
  const paper = papers.at(-1) as Row;
  const staying = board.officers.flatMap(({ index, outcome }) =>
    outcome === 'leaves' ? [] : (typed.people?.[index]?.cpf ?? []),
  );

  return (
    <ProposalPage
      proposal={proposal}
      record={record}
      version={version}
      isPaperTheProof
      choices={choices}
      unanswered={[...unansweredIn(board, typed), ...openQuestions(record, company, choices)]}
      takers={{
        fill: (found) => {
          onChange(withHeader(company, paper, found));
          if (found.from && !board.from) onBoard({ from: found.from.value });
          if (found.until && !board.until) onBoard({ until: found.until.value });
        },
      }}
      onDocument={(reference) => {
        proposal.change((form) => ({
          ...form,
          company: withDocument(form.company, reference, false, proposal.isMistaken),
        }));
        const cited = typed.instruments?.at(-1)?.document;
        return !cited || proposal.isMistaken(cited);
      }}
      effects={
        <Section title="Quem poderia assinar hoje">
          <DraftSigning company={record} label="Quem assina pelo cadastro proposto" />
        </Section>
      }
    >
      <RowBox
        title={titles[kind]}
        fields={paperFields}
        row={paper}
        place={`${recordPointer}/instruments/${papers.length - 1}`}
        onChange={(changed) => onChange(withInstrument(company, paper, changed))}
        onRemove={undefined}
      />
      <Officers board={board} states={view.states.people} record={typed} onChange={onBoard} />
      <Section title="Quem entra">
        <People editor={editor} within={paper} staying={staying} />
      </Section>
      <Term board={board} record={typed} onChange={onBoard} />
      <Section title="Novas cláusulas e aprovações">
        <Clauses editor={editor} within={paper} proposed={record} />
        <EntryList editor={editor} list="approvals" within={paper} />
      </Section>
      <EndedRules
        board={board}
        wordsOf={(index) => (typed.rules?.[index] ? ruleWords(typed.rules[index], names) : '')}
        onChange={onBoard}
      />
    </ProposalPage>
  );
};
