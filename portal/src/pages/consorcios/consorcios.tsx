import { Button, UnstyledButton } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { useNavigate } from '@tanstack/react-router';
import { useState } from 'react';
import type { ConsorcioSimulation } from '../../../../src/client/openapi.ts';
import { reais } from '../../../../src/shared/wording/mandates.ts';
import { violationText } from '../../../../src/shared/wording/violations/violations.ts';
import { count } from '../../format.ts';
import { useAction } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { mistakeIf, refuse } from '../../parts/checks.ts';
import {
  fieldsOf,
  MoneyField,
  SegmentField,
  SelectField,
  SwitchField,
  TextField,
  Violations,
} from '../../parts/field.tsx';
import { Form } from '../../parts/form.tsx';
import { Page } from '../../parts/page.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { Section } from '../../parts/section.tsx';
import { Table } from '../../parts/table.tsx';
import { Waiting } from '../../parts/waiting.tsx';
import { useScratch } from '../../session/drafts.ts';
import { ResultPanel } from './result-panel.tsx';
import { type ConsorcioPlan, initialForm, requestOf, type SimulationForm } from './simulation.ts';
import './consorcios.css';

/**
 * The consórcio simulator for salespeople: the client's criteria on the left, the monthly instalment on the
 * right.
 */
export const ConsorciosPage = () => {
  const { state: wish, setState } = useScratch<SimulationForm>('consorcio', () => initialForm);
  const change = (part: Partial<SimulationForm>): void => setState({ ...wish, ...part });
  const { violations } = requestOf(wish);
  const [asked] = useDebouncedValue(wish, 400);
  const { body } = requestOf(asked);
  const simulation = useApiQuery('POST /v1/consorcios/simulacoes', {
    body,
    when: body !== undefined,
    keep: true,
  });
  return (
    <Violations value={violations.length > 0 ? violations : (simulation.error?.violations ?? [])}>
      <Page
        title="Simulação de consórcio"
        panel={
          <ResultPanel
            found={simulation.data}
            problem={simulation.error}
            retry={simulation.refetch}
            isOld={simulation.isPlaceholderData || asked !== wish || violations.length > 0}
          />
        }
      >
        <WishFields wish={wish} change={change} />
        <ReductionFields wish={wish} change={change} />
        <BidFields wish={wish} change={change} />
        <Plans wish={asked} found={simulation.data} change={change} />
        <FindQuota />
      </Page>
    </Violations>
  );
};

type Fields = { wish: SimulationForm; change: (part: Partial<SimulationForm>) => void };

const ways = [
  { value: 'credito', name: 'Pelo crédito' },
  { value: 'parcela', name: 'Pela parcela' },
];

const WishFields = ({ wish, change }: Fields) => {
  const { data } = useApiQuery('GET /v1/consorcios/planos', { query: { limit: 500 } });
  const segments = [...new Set(data?.items.map(({ segmento }) => segmento))].toSorted();
  // Changing a search criterion clears the selected plan.
  const field = fieldsOf(wish, (part) => change({ ...part, plan: null }));
  return (
    <div className="wish">
      <SegmentField label="Procurar" {...field('by')} options={ways} />
      <div className="columns">
        <MoneyField
          label={
            wish.by === 'credito' ? 'Crédito de que o cliente precisa' : 'Parcela que o cliente pode pagar'
          }
          {...field('value')}
          pointer="/valor"
        />
        <SelectField
          label="Bem"
          {...field('segment')}
          options={segments.map((name) => ({ value: name, name }))}
          empty="Qualquer um"
        />
        <TextField
          label="Prazo máximo, em meses"
          {...field('months')}
          pointer="/prazo"
          required={false}
          inputMode="numeric"
        />
        <TextField
          label="Reajuste por ano"
          pointer="/reajusteAnual"
          required={false}
          inputMode="decimal"
          placeholder="como nos últimos 12 meses"
          rightSection="%"
          value={wish.change}
          onChange={(text) => change({ change: text })}
        />
      </div>
    </div>
  );
};

const usualReduction = { share: '50', month: '' };

const ReductionFields = ({ wish, change }: Fields) => {
  const { reduction = usualReduction } = wish;
  const field = fieldsOf(reduction, (part) => change({ reduction: { ...reduction, ...part } }));

  return (
    <div className="wish">
      <SwitchField
        label="Com parcela reduzida"
        checked={wish.reduction !== undefined}
        onChange={(isOn) => change({ reduction: isOn ? usualReduction : undefined })}
      />
      {wish.reduction && (
        <div className="columns">
          <TextField
            label="Parte paga até a contemplação"
            {...field('share')}
            pointer="/parcelaReduzida/percentual"
            inputMode="decimal"
            rightSection="%"
          />
          {!wish.hasBid && (
            <TextField
              label="Contemplado no mês"
              {...field('month')}
              pointer="/parcelaReduzida/mes"
              required={false}
              inputMode="numeric"
              placeholder="na metade do prazo"
            />
          )}
        </div>
      )}
    </div>
  );
};

const BidFields = ({ wish, change }: Fields) => {
  const field = fieldsOf(wish, change);
  return (
    <div className="wish">
      <SwitchField label="Com lance" checked={wish.hasBid} onChange={(hasBid) => change({ hasBid })} />
      {wish.hasBid && (
        <div className="columns bid">
          <TextField
            label="Recursos próprios"
            {...field('own')}
            pointer="/lance/recursosProprios"
            inputMode="decimal"
            rightSection="%"
          />
          <TextField
            label="Tirado do crédito"
            {...field('embedded')}
            pointer="/lance/embutido"
            inputMode="decimal"
            rightSection="%"
          />
          <TextField
            label="Contemplado no mês"
            {...field('bidMonth')}
            pointer="/lance/mes"
            inputMode="numeric"
          />
        </div>
      )}
    </div>
  );
};

/** Maximum number of plans listed. The user narrows the criteria to see others. */
const maxPlans = 12;

/** Lists the plans that match the criteria, best first. Clicking a plan simulates it. */
const Plans = ({ wish, found, change }: Fields & { found: ConsorcioSimulation | undefined }) => {
  const { body } = requestOf({ ...wish, plan: null });
  const { credito, parcela, segmento, prazo } = body ?? {};
  const { data, error, isLoading, isPlaceholderData, refetch } = useApiQuery('GET /v1/consorcios/planos', {
    query: {
      credito,
      parcela,
      segmento,
      prazo,
      parcelaReduzida: body?.parcelaReduzida?.percentual,
      limit: maxPlans,
    },
    when: body !== undefined,
    keep: true,
  });
  const isChosen = ({ grupo, credito }: ConsorcioPlan): boolean =>
    grupo === found?.grupo && credito === found.credito;
  return (
    <Section title="Planos à venda">
      <Waiting for="Carregando os planos" while={isLoading} />
      {/* The result panel already reports an unavailable database. */}
      {error && error.type !== 'unavailable' && <ProblemNotice problem={error} retry={refetch} />}
      {data?.items.length === 0 && (
        <p className="soft">Nenhum grupo vende isto hoje. Tente outro valor ou um prazo maior.</p>
      )}
      {data && data.items.length > 0 && (
        <Table
          className={isPlaceholderData ? 'named plans old' : 'named plans'}
          items={data.items}
          keyOf={({ grupo, credito }) => `${grupo} ${credito}`}
          isChosen={isChosen}
          columns={[
            {
              name: 'Bem',
              of: (plan) => (
                <UnstyledButton
                  className="pick cut"
                  aria-pressed={isChosen(plan)}
                  onClick={() => change({ plan: { group: plan.grupo, credit: plan.credito } })}
                >
                  {plan.bem}
                </UnstyledButton>
              ),
            },
            { name: 'Crédito', className: 'number', of: ({ credito }) => reais(credito) },
            { name: 'Meses', className: 'number wide-only', of: ({ prazo }) => prazo },
            { name: 'Parcela', className: 'number', of: ({ parcela }) => reais(parcela) },
            { name: 'Vagas', className: 'number wide-only', of: ({ vagas }) => count(vagas) },
          ]}
        />
      )}
    </Section>
  );
};

/**
 * A form that opens a consórcio membership (quota) by the group and quota numbers on the member's contract.
 */
const FindQuota = () => {
  const navigate = useNavigate();
  const [group, setGroup] = useState('');
  const [quota, setQuota] = useState('');
  const open = useAction(async () => {
    const params = { grupo: group.trim().toUpperCase(), cota: quota.trim() };
    refuse(
      mistakeIf(!/^[A-Z\d]{1,6}$/.test(params.grupo), '/grupo', violationText('group_code')),
      mistakeIf(!/^\d+$/.test(params.cota), '/cota', violationText('integer')),
    );
    await navigate({ to: '/consorcios/$grupo/$cota', params });
  });
  return (
    <Section title="Cota de um cliente">
      <Form send={open.run} problem={open.problem} className="find-quota">
        <TextField label="Grupo" pointer="/grupo" value={group} onChange={setGroup} maxLength={20} />
        <TextField
          label="Cota"
          pointer="/cota"
          inputMode="numeric"
          value={quota}
          onChange={setQuota}
          maxLength={10}
        />
        <Button type="submit" variant="default">
          Ver a cota
        </Button>
      </Form>
    </Section>
  );
};
