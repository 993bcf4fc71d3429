import { getRouteApi, Link } from '@tanstack/react-router';
import type { OrdersInsight, SigningInsight } from '../../../../src/client/openapi.ts';
import { amount, count } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { useAreas, useOrderKinds } from '../../parts/areas.ts';
import { SelectField } from '../../parts/field.tsx';
import { ExportLink } from '../../parts/links.tsx';
import { Page } from '../../parts/page.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Section } from '../../parts/section.tsx';
import { StateWord } from '../../parts/state.tsx';
import { Table } from '../../parts/table.tsx';
import { failureWords } from '../../words/order-state.ts';
import { partnerName } from '../../words/words.ts';
import { exportSearch } from '../orders/order-query.ts';
import { DayChart } from './day-chart.tsx';
import {
  chosenPeriod,
  duration,
  growth,
  movement,
  percent,
  periodOf,
  periodsOf,
  roundMoney,
} from './period.ts';
import { ReasonPanel } from './reason-panel.tsx';
import { Backlog, Figure, SigningFigures } from './signing.tsx';
import './insights.css';
import { money, quantity } from '../../../../src/shared/wording/formats.ts';
import { isByMonth } from './days.ts';
import { Groups } from './groups.tsx';
import { decidedOf, Outcomes, rateOf } from './outcomes.tsx';

const route = getRouteApi('/indicadores');

/**
 * The dashboard of amounts, backlog and outcomes, with a drill-down from each reason for no quorum to its
 * orders. If no order tracks signatures, it opens with the decisions instead.
 */
export const InsightsPage = () => {
  const search = route.useSearch();
  const navigate = route.useNavigate();
  const { choices } = useAreas();
  const kinds = useOrderKinds(search.area);
  const period = periodOf(search.dias);
  const query = { ...period, areaId: search.area };
  const orders = useApiQuery('GET /v1/insights/orders', { query, keep: true });
  const signing = useApiQuery('GET /v1/insights/signing', { query, keep: true });
  const { data } = orders;
  const set = (change: Partial<typeof search>): void =>
    void navigate({ search: { ...search, ...change }, replace: true, resetScroll: false });
  const reason = data?.reasons.find((one) => one.reason === search.motivo);
  return (
    <Page
      title="Indicadores"
      actions={
        <>
          <SelectField
            label="Área"
            value={search.area ?? ''}
            onChange={(area) => set({ area })}
            options={choices}
            empty="Todas as áreas"
          />
          <SelectField
            label="Período"
            value={chosenPeriod(search.dias)}
            onChange={(dias) => set({ dias })}
            options={periodsOf()}
          />
          <ExportLink
            report="orders-overview"
            filters={exportSearch({ area: search.area, de: period.from, ate: period.to })}
          />
        </>
      }
      panel={
        data &&
        reason && (
          <ReasonPanel
            {...reason}
            ofAll={reason.orders / data.total.noQuorum}
            period={period}
            areaId={search.area}
            close={() => set({ motivo: undefined })}
          />
        )
      }
    >
      <QueryResult to={signing} waiting="Carregando os valores">
        {(found) =>
          kinds.tracked ? (
            <>
              <SigningFigures signing={found} />
              <Outcomes signing={found} area={search.area} />
              <Backlog signing={found} area={search.area} />
            </>
          ) : (
            !kinds.isLoading && <DecisionFigures signing={found} orders={data} query={query} />
          )
        }
      </QueryResult>
      <QueryResult to={orders} waiting="Carregando indicadores">
        {(found) => (
          <>
            {found.total.orders === 0 && (
              <p className="soft">
                Nenhuma ordem neste período. Escolha um período maior ou outra área; ordens novas aparecem
                aqui em menos de um minuto.
              </p>
            )}
            <div className="insights">
              <Section
                title={isByMonth(period) ? 'Ordens por mês' : 'Ordens por dia'}
                aside={
                  <span className="legend">
                    <StateWord tone="data">com quórum</StateWord>
                    <StateWord tone="bad">sem quórum</StateWord>
                  </span>
                }
              >
                <DayChart
                  period={period}
                  days={found.byDay}
                  pick={(de, ate) => void navigate({ to: '/ordens', search: { de, ate, area: search.area } })}
                />
                <p className="soft">Só ordens já decididas: as que estão em revisão ficam de fora.</p>
              </Section>
              <Reasons
                reasons={found.reasons}
                chosen={search.motivo}
                expiredTerms={signing.data?.expiredTerms ?? []}
              />
            </div>
            {signing.data && (
              <>
                <Groups orders={found} signing={signing.data} isTracked={kinds.tracked} />
                {kinds.tracked ? (
                  <Section title="Decisão de quórum">
                    <DecisionFigures signing={signing.data} orders={found} query={query} />
                  </Section>
                ) : (
                  <Backlog signing={signing.data} area={search.area} />
                )}
              </>
            )}
            <PartnerCosts query={query} />
          </>
        )}
      </QueryResult>
    </Page>
  );
};

type PeriodQuery = { from: string; to: string; areaId?: string };

const DecisionTime = ({ query }: { query: PeriodQuery }) => {
  const { data, error } = useApiQuery('GET /v1/insights/stages', { query, keep: true });
  const name = 'Tempo até decidir';
  if (!data)
    return <Figure name={name} value="…" about={error ? 'não foi possível carregar' : 'carregando'} />;

  const { p95Ms } = data.decision;
  const about = p95Ms === null ? 'nenhuma decisão medida no período' : 'só 5% das ordens demoram mais';
  return <Figure name={name} value={duration(p95Ms)} about={about} />;
};

const DecisionFigures = ({
  signing: { total, previous, isPreviousComplete },
  orders,
  query,
}: {
  orders: OrdersInsight | undefined;
  signing: SigningInsight;
  query: PeriodQuery;
}) => {
  const partners = useApiQuery('GET /v1/insights/partners', { query, keep: true });
  const cost = partners.data?.costCents ?? null;
  const each = partners.data?.costPerOrderCents ?? null;

  const moved =
    isPreviousComplete && orders && movement(orders.total.quorumShare, orders.previous.quorumShare);
  const grown = isPreviousComplete && growth(total.orders, previous.orders);

  return (
    <dl className="figures">
      <Figure
        name="Com quórum"
        value={percent(rateOf(total, 'quorum'))}
        about={
          <>
            {count(total.quorum ?? 0)} de {quantity(decidedOf(total), 'decidida', 'decididas')}
            {moved && (
              <>
                ; <span className={moved.isFall ? 'error' : undefined}>{moved.words}</span>
              </>
            )}
          </>
        }
      />
      <DecisionTime query={query} />
      <Figure
        name="Ordens"
        value={count(total.orders)}
        about={[grown, roundMoney(total.amountCents)].filter(Boolean).join('; ')}
      />
      {cost !== null && (
        <Figure
          name="Custo das consultas"
          value={money(cost)}
          about={each !== null && `${money(each)} por ordem`}
        />
      )}
    </dl>
  );
};

const Reasons = ({
  reasons,
  chosen,
  expiredTerms,
}: {
  reasons: OrdersInsight['reasons'];
  chosen: string | undefined;
  expiredTerms: SigningInsight['expiredTerms'];
}) => {
  const maxOrders = Math.max(...reasons.map(({ orders }) => orders));
  return (
    <Section title="Por que ficaram sem quórum">
      {reasons.length === 0 && <p className="soft">Nenhum motivo contado até agora.</p>}
      <ul className="menu bars">
        {reasons.map(({ reason, orders }) => (
          <li key={reason}>
            <Link
              to="/indicadores"
              search={(before) => ({ ...before, motivo: reason })}
              replace
              resetScroll={false}
              aria-current={reason === chosen ? 'true' : undefined}
            >
              <span>{failureWords(reason)}</span>
              <span className="number soft">{count(orders)}</span>
              <meter value={orders} max={maxOrders} aria-hidden />
              {expiredTerms.map(
                (one) =>
                  one.reason === reason && (
                    <small key={reason}>{count(one.orders)} com mandato ou procuração vencidos</small>
                  ),
              )}
            </Link>
          </li>
        ))}
      </ul>
    </Section>
  );
};

/** Shown only if the partners' prices are configured. Their latency and failures are on the page Operação. */
const PartnerCosts = ({ query }: { query: PeriodQuery }) => {
  const { data } = useApiQuery('GET /v1/insights/partners', { query, keep: true });
  if (!data || data.costCents === null) {
    return null;
  }

  return (
    <Section title="Custo por parceiro">
      <Table
        className="named"
        items={data.items}
        keyOf={({ partner }) => partner}
        empty="Nenhuma consulta no período."
        columns={[
          { name: 'Sistema', of: ({ partner }) => partnerName(partner) },
          { name: 'Consultas', className: 'number', of: ({ calls }) => count(calls) },
          {
            name: 'Custo (R$)',
            className: 'number',
            of: ({ costCents }) => (costCents === null ? '–' : amount(costCents)),
          },
        ]}
      />
    </Section>
  );
};
