import { Button, Checkbox } from '@mantine/core';
import { useMemo } from 'react';
import type { CompanyMandate, MandateCompany, MandateTemplate } from '../../../../../src/client/openapi.ts';
import { violationText } from '../../../../../src/shared/wording/violations/violations.ts';
import type { Violation } from '../../../api/problem.ts';
import { fieldsOf, SelectField, TextField } from '../../../parts/field.tsx';
import { Section } from '../../../parts/section.tsx';
import type { Saved } from '../../../session/saved-drafts.tsx';
import {
  addInstrument,
  choicesOf,
  formOf,
  recordOf,
  recordPointer,
  type Tables,
  tablesOf,
} from '../editor/company-form.ts';
import { DraftSigning } from '../editor/draft-signing.tsx';
import { InstrumentBoxes } from '../editor/instrument-boxes.tsx';
import { useOffered } from '../editor/offered.ts';
import { openQuestions, withReservedActs } from '../editor/reserved-acts.ts';
import { type Field, optionsOf, type Row } from '../editor/rows.ts';
import { namesWith } from '../words/phrases.ts';
import { ruleWords, templateNames } from '../words/rules.ts';
import { type Board, boardOf, type Outcome, withBoard } from './board.ts';
import { takersOf, withDocument } from './from-paper.ts';
import { ProposalPage } from './proposal-page.tsx';
import { useProposal } from './use-proposal.ts';

const titles = { ata: 'Ata de eleição', alteracao: 'Alteração contratual' };
const outcomes = { stays: 'Fica como está', reelected: 'Tem novo mandato', leaves: 'Sai do cargo' };

/** The paper's kind and its people's term are asked once, so their own fields are offered only on request. */
const shortTables = (templates: readonly MandateTemplate[]): Tables => {
  const tables = tablesOf(templates);
  const changed = (list: 'instruments' | 'people', changes: Readonly<Record<string, Partial<Field>>>) => ({
    ...tables[list],
    fields: tables[list].fields.map((field) => ({ ...field, ...changes[field.name] })),
  });

  return {
    ...tables,
    instruments: changed('instruments', {
      kind: { isRare: true, isImplied: true },
      issued: { required: true },
    }),
    people: changed('people', { from: { isRare: true }, until: { isRare: true } }),
  };
};

const unansweredIn = (board: Board, { instruments = [] }: MandateCompany): Violation[] => {
  const isDated = Boolean(board.from || instruments.at(-1)?.issued);
  const pointers = [
    ...(isDated ? [] : [`${recordPointer}/instruments/${instruments.length - 1}/issued`]),
    ...board.officers.filter(({ outcome }) => outcome === '').map(({ index }) => `/board/${index}`),
  ];
  return pointers.map((pointer) => ({ pointer, text: violationText('required') }));
};

type Part = { board: Board; record: MandateCompany; onChange: (part: Partial<Board>) => void };

const Officers = ({ board: { officers, kind }, record, onChange }: Part) => {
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
  if (officers.length === 0) return null;

  return (
    <Section title="Quem está no cargo" aside={reelectAll}>
      <div className="record-fields">
        {officers.map(({ index, outcome }, position) => (
          <div key={index}>
            <SelectField
              label={`${record.people?.[index]?.name} (${record.people?.[index]?.role})`}
              pointer={`/board/${index}`}
              required
              {...(outcome === '' && { empty: 'Escolha' })}
              options={optionsOf(outcomes)}
              value={outcome}
              onChange={(chosen) =>
                onChange({ officers: officers.with(position, { index, outcome: chosen as Outcome }) })
              }
            />
          </div>
        ))}
      </div>
    </Section>
  );
};

const Term = ({ board, onChange }: Omit<Part, 'record'>) => {
  const field = fieldsOf(board, onChange, '/board');
  return (
    <Section title="Mandato de quem entra ou é reeleito">
      <div className="record-fields">
        <div>
          <TextField
            label="A partir de"
            type="date"
            required={false}
            hint="Em branco: a data do documento"
            {...field('from')}
          />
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
  templates: readonly MandateTemplate[];
  saved: Saved;
};

/** The short form of an *ata de eleição* or an *alteração contratual*: who enters, who stays and who leaves. */
export const BoardForm = ({ view, kind, templates, saved }: Props) => {
  const tables = useMemo(() => shortTables(templates), [templates]);
  const initial = () => {
    const company = addInstrument(
      tables,
      formOf(tables, view.record),
      kind === 'ata' ? 'ata' : 'contrato_social',
    );
    return {
      form: { company, board: boardOf(view, kind, new Date()), version: view.version },
      reason: `${titles[kind]}.`,
    };
  };
  const proposal = useProposal({ saved, view, title: titles[kind], initial });
  const { company, board, version } = proposal.form;
  const onChange = (changed: Row): void => proposal.change((form) => ({ ...form, company: changed }));
  const onBoard = (part: Partial<Board>): void =>
    proposal.change((form) => ({ ...form, board: { ...form.board, ...part } }));

  const offered = useOffered(proposal.documents, templates);
  const typed = recordOf(tables, company);
  const record = withBoard(withReservedActs(typed, company, offered), board);
  const names = namesWith({ ...view.names, ...templateNames(templates) }, typed);
  const takers = takersOf(tables, company, proposal.paper.source?.key, { isNewCompany: false, onChange });
  const isOfficer = (cpf: string): boolean =>
    board.officers.some(({ index, outcome }) => typed.people?.[index]?.cpf === cpf && outcome !== 'leaves');

  return (
    <ProposalPage
      proposal={proposal}
      record={record}
      version={version}
      choices={choicesOf(typed, offered)}
      labels={{}}
      unanswered={[...unansweredIn(board, typed), ...openQuestions(record, company, offered)]}
      takers={{
        ...takers,
        ...(takers.fill && {
          fill: (found) => {
            takers.fill?.(found);
            if (found.from && !board.from) onBoard({ from: found.from.value });
            if (found.until && !board.until) onBoard({ until: found.until.value });
          },
        }),
        actionsOf: (person) =>
          isOfficer(person.cpf) ? 'Já está no cadastro' : (takers.actionsOf?.(person) ?? {}),
      }}
      onDocument={(reference) => {
        proposal.change((form) => ({
          ...form,
          company: withDocument(tables, form.company, reference, false, proposal.isMistaken),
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
      <Officers board={board} record={typed} onChange={onBoard} />
      <InstrumentBoxes
        tables={tables}
        form={company}
        record={record}
        names={names}
        onChange={onChange}
        only={titles[kind]}
      />
      <Term board={board} onChange={onBoard} />
      <EndedRules
        board={board}
        wordsOf={(index) => (typed.rules?.[index] ? ruleWords(typed.rules[index], names) : '')}
        onChange={onBoard}
      />
    </ProposalPage>
  );
};
