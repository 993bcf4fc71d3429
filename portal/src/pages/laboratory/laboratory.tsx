import { Button, Slider, Switch } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import IconLink from '@tabler/icons-react/icons/IconLink';
import { useSearch } from '@tanstack/react-router';
import { type ReactNode, useState } from 'react';
import { limitMoney } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { AddButton, CopyText } from '../../parts/buttons.tsx';
import { SelectField, TextField } from '../../parts/field.tsx';
import { Page } from '../../parts/page.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { Section } from '../../parts/section.tsx';
import { useScratch } from '../../session/drafts.ts';
import { useDesk } from '../../session/session.tsx';
import { together } from '../../words/decision.ts';
import {
  edgesOf,
  example,
  fromFragment,
  groupLabel,
  inGroup,
  inputOf,
  isNamed,
  type LabCase,
  type LabPerson,
  namesOf,
  peopleOf,
  toFragment,
  withLimit,
  withNewPerson,
  withoutPerson,
} from './case.ts';
import { LimitField } from './limit-field.tsx';
import { CompanyAct, LinkedCompany, LoadCompany } from './load-company.tsx';
import { ResultPanel } from './result-panel.tsx';
import { Rules } from './rules.tsx';
import './laboratory.css';
import { money } from '../../../../src/shared/wording/formats.ts';

/** Fetches the quorum engine's verdicts for the selected amount and for each amount range on the slider. */
const useVerdicts = (state: LabCase) => {
  const [asked] = useDebouncedValue(state, 150);
  const edges = edgesOf(asked);
  const most = Math.ceil(Math.max(100_000_000, ...edges) * 1.2);
  const points = [...edges, most];
  const { data, error, refetch, isPlaceholderData } = useApiQuery('POST /v1/quorum/decisions', {
    body: { cases: [asked.amountCents, ...points].map((cents) => inputOf(asked, cents)) },
    keep: true,
  });
  const presented = useApiQuery('POST /v1/quorum/presentations', {
    body: { input: inputOf(asked, asked.amountCents), names: namesOf(asked) },
    keep: true,
  });
  const [decision, ...found] = (data && 'decisions' in data ? data.decisions : []).map((one) =>
    'verdict' in one ? one : undefined,
  );
  const ends = new Set(asked.input.rules.map(({ band }) => band?.maxCents && band.maxCents - 1));
  const bands = points.map((cents, index) => ({
    cents,
    verdict: found[index]?.verdict ?? ('undetermined' as const),
    hasRule: !found[index]?.reasons.includes('no_rule'),
    isNamed: ends.has(cents),
  }));
  return {
    asked,
    decision,
    presentation: presented.data,
    bands,
    most,
    lowerCents: bands.findLast(({ cents, verdict }) => cents < asked.amountCents && verdict === 'quorum')
      ?.cents,
    uncoveredCents: bands.at(-1)?.hasRule ? undefined : bands.findLast(({ hasRule }) => hasRule)?.cents,
    isOld: isPlaceholderData || presented.isPlaceholderData || asked !== state,
    error: error ?? presented.error,
    refetch: () => Promise.all([refetch(), presented.refetch()]),
  };
};

/**
 * The quorum laboratory: editable people, limits and rules on the left, the resulting verdict on the right.
 */
export const LaboratoryPage = () => {
  const draft = useScratch<LabCase>('quórum', () => example);
  const [shared, setShared] = useState(() => fromFragment(window.location.hash));
  const state = shared ?? draft.state;
  const change = (changed: LabCase): void => {
    // The first edit turns a case opened from a link into the user's own draft.
    if (shared) window.history.replaceState(window.history.state, '', window.location.pathname);
    setShared(null);
    draft.setState(changed);
  };
  const { cnpj } = useSearch({ from: '/laboratorio' });
  if (cnpj) return <LinkedCompany cnpj={cnpj} amountCents={state.amountCents} change={change} />;

  // The key discards the last answer, which must not stand under another company's name.
  return <Laboratory key={state.company?.document} state={state} change={change} />;
};

const Laboratory = ({ state, change }: { state: LabCase; change: (state: LabCase) => void }) => {
  const { may } = useDesk();
  const { company, amountCents, input } = state;
  const { bands, most, error, refetch, ...answer } = useVerdicts(state);

  return (
    <Page
      title="Laboratório de quórum"
      about={company && `${company.name}, com os poderes de hoje. O que você muda aqui não muda nada nela.`}
      actions={
        <>
          {may('orders:read') && may('orders:write') && (
            <LoadCompany amountCents={amountCents} change={change} />
          )}
          <CopyText
            text={`${window.location.origin}/portal/laboratorio#${toFragment(state)}`}
            done="Link copiado"
            variant="default"
            leftSection={<IconLink size={15} aria-hidden />}
          >
            Copiar link
          </CopyText>
        </>
      }
      panel={<ResultPanel {...answer} change={change} />}
    >
      {error && <ProblemNotice problem={error} retry={refetch} />}
      <Amount
        cents={amountCents}
        most={most}
        bands={bands}
        onChange={(cents) => change({ ...state, amountCents: cents })}
      >
        {company && (
          <CompanyAct company={company} power={input.act.power} amountCents={amountCents} change={change} />
        )}
      </Amount>
      <Section
        title="Pessoas"
        aside={<AddButton onClick={() => change(withNewPerson(state))}>Pessoa</AddButton>}
      >
        <div className="lab-people">
          {peopleOf(state, answer.decision, answer.presentation?.people).map((person) => (
            <PersonCard key={person.id} person={person} state={state} change={change} />
          ))}
        </div>
      </Section>
      <Rules state={state} change={change} />
    </Page>
  );
};

const tones = { quorum: 'good', no_quorum: 'bad', undetermined: 'off' } as const;

/** The amount slider, over a track that shows which amounts have a quorum. */
const Amount = ({
  cents,
  most,
  bands,
  onChange,
  children,
}: {
  cents: number;
  most: number;
  /**
   * Each amount band's upper limit and verdict. If `isNamed` is true, a rule ends at that limit, and the
   * slider labels it.
   */
  bands: readonly { cents: number; verdict: keyof typeof tones; isNamed: boolean }[];
  onChange: (cents: number) => void;
  /** Controls shown next to the amount. */
  children: ReactNode;
}) => (
  <div className="amount">
    {children}
    <span>Valor</span>
    <strong className="figure">{money(cents)}</strong>
    <div className="track" aria-hidden>
      {bands.map(({ cents: end, verdict, isNamed }, index) => (
        <span key={end} className={tones[verdict]} style={{ flexGrow: end - (bands[index - 1]?.cents ?? 0) }}>
          {isNamed && <small>{limitMoney(end)}</small>}
        </span>
      ))}
    </div>
    <Slider
      thumbLabel="Valor do ato"
      min={0}
      max={most}
      step={100_000}
      value={cents}
      onChange={onChange}
      label={null}
    />
  </div>
);

const PersonCard = ({
  person: { id, name, groups, roles, limitCents, isOn, why },
  state,
  change,
}: {
  person: LabPerson;
  state: LabCase;
  change: (state: LabCase) => void;
}) => {
  const limit = limitCents === null ? 'Sem limite' : `Até ${money(limitCents)}`;
  const isOver = limitCents !== null && limitCents < state.amountCents;
  return (
    <div className={isOn ? 'box' : 'box away'}>
      <div className="lab-head">
        <strong>{name}</strong>
        <Switch
          aria-label={`${name} pode assinar`}
          checked={isOn}
          onChange={({ currentTarget: { checked } }) =>
            change({ ...state, switched: { ...state.switched, [id]: checked } })
          }
        />
      </div>
      <details>
        <summary>
          {groups.length > 0 ? together(roles) : 'Em nenhum grupo'}
          <br />
          <span className={isOn && isOver ? 'error' : undefined}>{isOn ? limit : why}</span>
        </summary>
        <TextField
          label="Nome"
          value={name}
          maxLength={60}
          onChange={(text) => change({ ...state, names: { ...state.names, [id]: text } })}
        />
        {groups.length < 2 && (
          <SelectField
            label="Grupo"
            value={groups[0] ?? ''}
            onChange={(chosen) => change(inGroup(state, id, chosen))}
            options={state.input.groups.map((group) => ({
              value: group.id,
              name: groupLabel(state, group.id),
            }))}
            empty={groups.length === 0 ? 'Nenhum' : undefined}
          />
        )}
        <LimitField cents={limitCents} onChange={(cents) => change(withLimit(state, id, cents))} />
        {!isNamed(state, id) && (
          <Button variant="subtle" size="xs" onClick={() => change(withoutPerson(state, id))}>
            Retirar {name}
          </Button>
        )}
      </details>
    </div>
  );
};
