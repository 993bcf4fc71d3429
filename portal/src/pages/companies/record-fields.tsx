import type { ReactNode } from 'react';
import type { MandateRepresentative, MandateRule } from '../../../../src/client/openapi.ts';
import { AddButton, RemoveButton } from '../../parts/buttons.tsx';
import { AreaField, fieldsOf, MoneyField, type Option, SelectField, TextField } from '../../parts/field.tsx';
import { nextId } from '../../parts/next-id.ts';
import { RuleSentences } from '../../parts/rule-sentences.tsx';
import { Section } from '../../parts/section.tsx';
import { limitWords, type Names, ruleWords } from './mandate-words.ts';
import {
  type AfterTerm,
  afterTermOf,
  approvalRow,
  isReviewed,
  personRow,
  type RecordForm,
  type RuleRow,
  rolesOf,
  ruleRow,
} from './record-form.ts';

/** JSON pointer of the company in the request body. */
export const recordPointer = '/records/companies/0';

type Props = { form: RecordForm; change: (part: Partial<RecordForm>) => void; names: Names };

/** A list of boxes that can be edited, added and removed. */
const Rows = <Row extends { id: number }>({
  title,
  one,
  rows,
  create,
  onChange,
  children,
}: {
  title: string;
  one: string;
  rows: readonly Row[];
  create: (id: number) => Row;
  onChange: (rows: readonly Row[]) => void;
  children: (row: Row, change: (part: Partial<Row>) => void, index: number) => ReactNode;
}) => (
  <Section
    title={title}
    aside={<AddButton onClick={() => onChange([...rows, create(nextId(rows))])}>{one}</AddButton>}
  >
    <div className="stack">
      {rows.map((row, index) => (
        <fieldset key={row.id} className="box record-box" aria-label={`${one} ${index + 1}`}>
          <div className="section-head">
            <strong>
              {one} {index + 1}
            </strong>
            <RemoveButton
              what={`${one} ${index + 1}`}
              onClick={() => onChange(rows.filter(({ id }) => id !== row.id))}
            />
          </div>
          {children(
            row,
            (part) => onChange(rows.map((other) => (other.id === row.id ? { ...row, ...part } : other))),
            index,
          )}
        </fieldset>
      ))}
    </div>
  </Section>
);

const standings = [
  { value: 'active', name: 'Em vigor' },
  { value: 'suspended', name: 'Suspensos' },
];

const afterTerms = [
  { value: 'leaves', name: 'Deixa o cargo' },
  { value: 'stays', name: 'Segue no cargo' },
  { value: 'unconfirmed', name: 'Um revisor confirma' },
];

export const PeopleFields = ({ form, change, names }: Props) => (
  <Rows
    title="Representantes"
    one="Representante"
    rows={form.people}
    create={(id) => personRow(id)}
    onChange={(people) => change({ people })}
  >
    {(row, edit, index) => {
      const field = fieldsOf(row, edit, `${recordPointer}/people/${index}`);
      const { suspended, ...stored } = row.stored;
      const afterTerm = afterTermOf(row);
      // The "Depois dessa data" field already shows the extension, so repeat it only if it has an end date.
      const extension = afterTerm !== 'leaves' && stored.afterTermUntil ? afterTerm : undefined;
      const kept = {
        ...stored,
        upTo: undefined,
        afterTerm: extension,
        ...(suspended !== true && { suspended }),
      };
      const others = limitWords(kept as MandateRepresentative, names);
      return (
        <>
          <div className="record-fields">
            <TextField label="Nome" required {...field('name')} />
            <TextField label="CPF ou CNPJ" required {...field('cpf')} />
            <TextField label="Cargo" required placeholder="diretor, procurador" {...field('role')} />
            <TextField label="E-mail" required={false} type="email" {...field('email')} />
            <TextField label="Desde" required={false} type="date" {...field('from')} />
            <TextField label="Até" required={false} type="date" {...field('until')} />
            {row.until !== '' && (
              <SelectField
                label="Depois dessa data"
                options={afterTerms}
                value={afterTerm}
                onChange={(value) => edit({ afterTerm: value as AfterTerm })}
              />
            )}
            <MoneyField label="Alçada" required={false} {...field('upTo')} />
            <SelectField
              label="Poderes"
              options={standings}
              value={suspended === true ? 'suspended' : 'active'}
              onChange={(value) =>
                edit({ stored: value === 'suspended' ? { ...stored, suspended: true } : stored })
              }
            />
          </div>
          {others.length > 0 && <p className="faint">Continua valendo: {others.join('; ')}.</p>}
        </>
      );
    }}
  </Rows>
);

const kinds = [
  { value: 'signers', name: 'Diz quem assina' },
  { value: 'forbid', name: 'Proíbe o ato' },
  { value: 'review', name: 'Pede um revisor' },
  { value: 'mayForbid', name: 'Pode proibir o ato' },
  { value: 'addsSigners', name: 'Só soma signatários' },
];

const effects: Partial<Record<RuleRow['kind'], string>> = {
  review:
    'Toda ordem deste ato vai para revisão, mesmo que outra regra a permita. O revisor diz quem assina.',
  mayForbid: 'Toda ordem deste ato vai para revisão. O revisor diz se a cláusula a proíbe.',
  addsSigners: 'A cláusula não restringe nada. Um revisor só a lê se as outras regras não derem quórum.',
};

export const RuleFields = ({ form, change, names, powers }: Props & { powers: readonly Option[] }) => (
  <Rows
    title="Regras"
    one="Regra"
    rows={form.rules}
    create={(id) => ruleRow(id, {})}
    onChange={(rules) => change({ rules })}
  >
    {(row, edit, index) => {
      if (row.kind === 'stored') return <p>{ruleWords(row.stored as MandateRule, names)}</p>;
      const field = fieldsOf(row, edit, `${recordPointer}/rules/${index}`);
      const roles = rolesOf(form);
      const alternatives = row.alternatives.map((one) => ({
        ...one,
        requires: one.requires.map((need) => ({ ...need, group: need.group || (roles[0] ?? '') })),
      }));
      const groups = [
        ...new Set([...roles, ...alternatives.flatMap(({ requires }) => requires.map(({ group }) => group))]),
      ];
      const own =
        powers.some(({ value }) => value === row.power) || row.power === '*'
          ? []
          : [{ value: row.power, name: row.power }];
      return (
        <>
          <div className="record-fields">
            <SelectField
              label="A regra"
              options={kinds}
              value={row.kind}
              onChange={(kind) => edit({ kind: kind as RuleRow['kind'] })}
            />
            <SelectField
              label="Ato"
              options={[{ value: '*', name: 'Todos os atos' }, ...powers, ...own]}
              {...field('power')}
            />
            <MoneyField label="Acima de" required={false} {...field('above')} />
            <MoneyField label="Até o valor" required={false} {...field('upTo')} />
            {row.kind === 'signers' && (
              <TextField
                label="Depende de"
                required={false}
                placeholder="ata da assembleia"
                {...field('needs')}
              />
            )}
          </div>
          {row.kind === 'signers' &&
            (roles.length > 0 ? (
              <RuleSentences
                groups={groups}
                alternatives={alternatives}
                onChange={(changed) => edit({ alternatives: changed })}
              />
            ) : (
              <p className="faint">Informe o cargo de um representante para dizer quem assina.</p>
            ))}
          {(isReviewed(row.kind) || row.stored.text) && (
            <AreaField label="Texto da cláusula" maxLength={8_000} {...field('text')} />
          )}
          {effects[row.kind] && <p className="faint">{effects[row.kind]}</p>}
          {row.stored.power !== undefined && (
            <p className="faint">Hoje: {ruleWords(row.stored as MandateRule, names)}</p>
          )}
        </>
      );
    }}
  </Rows>
);

export const ApprovalFields = ({
  form,
  change,
  facts,
}: Omit<Props, 'names'> & { facts: readonly Option[] }) =>
  facts.length + form.approvals.length > 0 && (
    <Rows
      title="Aprovações registradas"
      one="Aprovação"
      rows={form.approvals}
      create={(id) => approvalRow(id, { fact: facts[0]?.value })}
      onChange={(approvals) => change({ approvals })}
    >
      {(row, edit, index) => {
        const field = fieldsOf(row, edit, `${recordPointer}/approvals/${index}`);
        const own = facts.some(({ value }) => value === row.fact)
          ? []
          : [{ value: row.fact, name: row.fact }];
        return (
          <div className="record-fields">
            <SelectField
              label={row.stored.holds === false ? 'O que foi negado' : 'O que foi aprovado'}
              options={[...facts, ...own]}
              {...field('fact')}
            />
            <MoneyField label="Teto por ordem" required={false} {...field('upTo')} />
            <TextField label="Válida até" required={false} type="date" {...field('until')} />
            <TextField label="Contrato" required={false} {...field('contract')} />
          </div>
        );
      }}
    </Rows>
  );
