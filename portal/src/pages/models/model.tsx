import { getRouteApi, Link } from '@tanstack/react-router';
import type { CreditModel } from '../../../../src/client/openapi.ts';
import { counted } from '../../../../src/shared/wording/counted.ts';
import { count, day, instantInWords } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { Page } from '../../parts/page.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Section } from '../../parts/section.tsx';
import { Verdict } from '../../parts/state.tsx';
import { Table } from '../../parts/table.tsx';
import { percent } from '../insights/period.ts';
import { DecisionPanel } from './decision-panel.tsx';
import { CutOff, Pending } from './governance.tsx';
import {
  decimal,
  ks,
  lineOf,
  lineSoFar,
  modelName,
  modelWords,
  monthName,
  shortAmount,
} from './model-figures.ts';
import { MonthChart } from './month-chart.tsx';
import { ScoreChart } from './score-chart.tsx';
import { Versions } from './versions.tsx';
import { Vintages } from './vintages.tsx';
import './models.css';
import { dayWords, money, quantity } from '../../../../src/shared/wording/formats.ts';

const route = getRouteApi('/modelos/$model');

/** A credit model's page: monitoring figures, versions, and the explanation of individual decisions. */
export const ModelPage = () => {
  const { model } = route.useParams();
  const { decisao } = route.useSearch();
  const navigate = route.useNavigate();
  const answer = useApiQuery('GET /v1/models/{model}', { path: { model } });
  const { data } = answer;
  return (
    <Page
      title={modelName(model)}
      above={<Link to="/modelos">Modelos de crédito</Link>}
      about={data && <About model={data} />}
      panel={
        <DecisionPanel
          model={model}
          decisionId={decisao}
          choose={(chosen) =>
            void navigate({ search: { decisao: chosen }, replace: true, resetScroll: false })
          }
        />
      }
    >
      <QueryResult to={answer} waiting="Carregando o modelo">
        {(found) => (
          <>
            <Verdict
              {...modelWords(found)}
              detail={
                found.alerts.length > 0 &&
                found.alerts.map(({ words }) => (
                  <span key={words} className="model-finding">
                    {words}.
                  </span>
                ))
              }
            />
            {found.figures.length > 0 && <Figures model={found} />}
            <Vintages model={found} />
            {found.scores && found.figures.length > 0 && <ScoreChart scores={found.scores} />}
            {found.live && <LiveDecisions live={found.live} />}
            {found.drift.length > 0 && <Drift title="O que mudou nas propostas" drift={found.drift} />}
            {found.knockOuts && <Rules rules={found.knockOuts} />}
            <Pending model={found} />
            <CutOff model={found} />
            <Versions model={found} />
          </>
        )}
      </QueryResult>
    </Page>
  );
};

const About = ({ model: { model, champion, measuredAt, cutOff } }: { model: CreditModel }) => (
  <>
    <span>
      {champion
        ? `Versão ${champion.number}, em produção desde ${day(champion.since)}`
        : 'Nenhuma versão decide'}
    </span>
    <span>corte de {count(cutOff)} pontos</span>
    {measuredAt && <span>medido {instantInWords(measuredAt)}</span>}
    {measuredAt && (
      <a href={`/v1/models/${encodeURIComponent(model)}/monitoring-report`} target="_blank" rel="noreferrer">
        Relatório de monitoramento
      </a>
    )}
  </>
);

/** The sample behind the newest value of a figure that is measured outside the training data. */
const newestSample = (
  figures: CreditModel['figures'],
  name: 'auc' | 'ks' | 'precision' | 'recall',
): string | undefined => {
  const rows = figures.findLast(({ real }) => typeof real?.[name] === 'number')?.rows;
  return rows && `de ${quantity(rows.heldOut, 'contrato', 'contratos')}`;
};

const Figures = ({ model }: { model: CreditModel }) => {
  const { figures, months, cutOff, measuredCutOff } = model;
  const atCutOff = measuredCutOff === undefined ? undefined : `corte ${count(measuredCutOff)}`;
  const sampleAtCutOff = (name: 'precision' | 'recall'): string =>
    [newestSample(figures, name), atCutOff].filter(Boolean).join(', ');

  return (
    <div>
      {measuredCutOff !== undefined && measuredCutOff !== cutOff && (
        <p className="soft">
          Precisão, recall e a aprovação pelo modelo foram medidos com o corte de {count(measuredCutOff)}{' '}
          pontos. O de {count(cutOff)} entra no próximo monitoramento.
        </p>
      )}
      <div className="month-figures">
        <MonthChart
          name="AUC"
          floor={0.5}
          about={newestSample(figures, 'auc')}
          line={lineOf(
            figures,
            ({ real }) => real?.auc,
            ({ expected }) => expected?.auc,
          )}
          words={(value) => decimal(value, 3)}
        />
        <MonthChart
          name="KS"
          about={newestSample(figures, 'ks')}
          line={lineOf(
            figures,
            ({ real }) => real?.ks,
            ({ expected }) => expected?.ks,
          )}
          words={ks}
        />
        <MonthChart
          name="Precisão"
          about={sampleAtCutOff('precision')}
          line={lineOf(figures, ({ real }) => real?.precision)}
          words={percent}
        />
        <MonthChart
          name="Recall"
          about={sampleAtCutOff('recall')}
          line={lineOf(figures, ({ real }) => real?.recall)}
          words={percent}
        />
        <MonthChart
          name="PSI"
          about={`limite ${decimal(figures.at(-1)?.psiLimit, 2)}`}
          limit={figures.at(-1)?.psiLimit}
          line={lineOf(figures, ({ psi }) => psi)}
          words={(value) => decimal(value, 2)}
        />
        {model.hasApprovals !== false && (
          <MonthChart
            name="Aprovação"
            about="das propostas"
            line={lineSoFar(figures, ({ approvalRate }) => approvalRate)}
            words={percent}
          />
        )}
        {figures.some(({ modelApprovalRate }) => modelApprovalRate !== undefined) && (
          <MonthChart
            name="O modelo aprova"
            about={atCutOff}
            line={lineSoFar(figures, ({ modelApprovalRate }) => modelApprovalRate)}
            words={percent}
          />
        )}
        <MonthChart
          name="Inadimplência"
          about={`em ${counted(months, 'mês', 'meses')}`}
          line={lineOf(
            figures,
            ({ contractsBad }) => contractsBad?.real,
            ({ contractsBad, defaultsSoFar = 0 }) =>
              contractsBad && Math.max(contractsBad.expected, defaultsSoFar),
          )}
          words={percent}
        />
        {figures.some(({ granted }) => granted) && (
          <MonthChart
            name="Concedido"
            line={lineSoFar(figures, ({ granted }) => granted)}
            scale={shortAmount}
            words={(value) => count(Math.round(value))}
          />
        )}
        {figures.some(({ conversion }) => conversion !== null) && (
          <MonthChart
            name="Conversão"
            about="das aprovadas"
            line={lineSoFar(figures, ({ conversion }) => conversion)}
            words={percent}
          />
        )}
        {figures.some(({ result }) => result) && (
          <MonthChart
            name="Resultado"
            about="da safra"
            line={lineSoFar(
              figures,
              ({ result }) => result,
              ({ matured, real }) => matured ?? real !== null,
            )}
            scale={shortAmount}
            words={(value) => count(Math.round(value))}
          />
        )}
        {model.comparison && <Comparison model={model} comparison={model.comparison} />}
      </div>
      <p className="faint">
        Pontilhado: ainda não é definitivo. Em AUC, KS e inadimplência, é o esperado para contratos com menos
        de {counted(months, 'mês', 'meses')}, a menos que a inadimplência já o supere; nos demais, é o valor
        até agora. AUC, KS, precisão e recall usam só contratos fora do treino. Precisão é a inadimplência
        abaixo do corte; recall, a parte dos inadimplentes que o corte recusa.
        {model.defaultsKnownUntil &&
          ` A inadimplência é conhecida até ${dayWords(model.defaultsKnownUntil)}.`}
      </p>
    </div>
  );
};

const LiveDecisions = ({ live: { months, recent } }: { live: NonNullable<CreditModel['live']> }) => (
  <>
    <Section title="Decisões ao vivo">
      <Table
        items={months.slice(-6).toReversed()}
        keyOf={({ month }) => month}
        columns={[
          { name: 'Mês', of: ({ month }) => `${month.slice(5, 7)}/${month.slice(0, 4)}` },
          { name: 'Pedidos', className: 'number', of: ({ decisions }) => count(decisions) },
          { name: 'Aprovação', className: 'number', of: (each) => percent(each.approved / each.decisions) },
          { name: 'Encaminhados', className: 'number wide-only', of: ({ referred }) => count(referred) },
          { name: 'Valor aprovado', className: 'number wide-only', of: (each) => money(each.approvedCents) },
        ]}
      />
    </Section>
    {recent && (
      <Drift title={`O que mudou nos últimos ${count(recent.decisions)} pedidos`} drift={recent.drift} />
    )}
  </>
);

const Rules = ({ rules }: { rules: NonNullable<CreditModel['knockOuts']> }) => (
  <Section title="Regras eliminatórias" aside={<small>últimos três meses</small>}>
    <Table
      className="named"
      items={rules}
      keyOf={({ rule }) => rule}
      columns={[
        { name: 'Motivo', of: ({ reason }) => reason },
        { name: 'Ação', of: ({ action }) => (action === 'refuse' ? 'Recusa' : 'Encaminha') },
        { name: 'Propostas', className: 'number', of: ({ applies }) => percent(applies) },
        { name: 'Sem o dado', className: 'number wide-only', of: ({ missing }) => percent(missing) },
      ]}
    />
  </Section>
);

/** Shows each variable's drift since training, highest PSI first. */
const Drift = ({ title, drift }: { title: string } & Pick<CreditModel, 'drift'>) => (
  <Section title={title} aside={<small>desde o treino</small>}>
    <Table
      className="named"
      items={drift.toSorted((one, other) => other.psi - one.psi)}
      keyOf={({ variable }) => variable}
      columns={[
        {
          name: 'Variável',
          of: ({ reason, pooledSince }) =>
            pooledSince ? `${reason} (meses somados desde ${monthName(pooledSince)})` : reason,
        },
        {
          name: 'PSI',
          className: 'number',
          of: ({ psi, psiLimit }) => (
            <span className={psi > psiLimit ? 'error' : undefined}>{decimal(psi, 2)}</span>
          ),
        },
        { name: 'Limite', className: 'number wide-only', of: ({ psiLimit }) => decimal(psiLimit, 2) },
        { name: 'Sem valor', className: 'number', of: ({ missing }) => percent(missing) },
        { name: 'Antes', className: 'number wide-only', of: ({ missingBefore }) => percent(missingBefore) },
      ]}
    />
  </Section>
);

const Comparison = ({
  model: { champion, challenger },
  comparison: { people, champion: now, challenger: other },
}: {
  model: CreditModel;
  comparison: NonNullable<CreditModel['comparison']>;
}) => (
  <Section title="Campeão e desafiante">
    <Table
      items={[
        ['AUC', decimal(now.auc, 3), decimal(other.auc, 3)],
        ['KS', ks(now.ks), ks(other.ks)],
        ['Acima do corte', percent(now.approvalRate), percent(other.approvalRate)],
        ['Inadimplência', percent(now.defaultRate), percent(other.defaultRate)],
      ]}
      keyOf={([name = '']) => name}
      columns={[
        { name: `${count(people)} casos`, of: ([name]) => name },
        { name: `V${champion?.number}`, className: 'number', of: ([, value]) => value },
        { name: `V${challenger?.number}`, className: 'number', of: ([, , value]) => value },
      ]}
    />
  </Section>
);
