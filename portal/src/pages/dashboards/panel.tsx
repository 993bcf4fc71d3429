import { Link } from '@tanstack/react-router';
import { type ReactNode, Suspense } from 'react';
import type { Dashboard, LakeAnswer, SavedQuery } from '../../../../src/client/openapi.ts';
import { hiddenDefaultNotices } from '../../../../src/shared/wording/query-notices.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { Waiting } from '../../parts/waiting.tsx';
import { linkValues, type Parameter } from '../lake/parameters.ts';
import { QueryNotices, QueryProblem } from '../lake/query-notices.tsx';
import { Figures, ResultChart, useChart } from '../lake/result.tsx';
import { ResultTable } from '../lake/result-table.tsx';

type Show = Dashboard['panels'][number]['show'];

/** One panel of a dashboard. `query` is absent if it was deleted, or the user may not open it. */
export const DashboardPanel = ({
  show,
  query,
  filters,
  tools,
}: {
  show: Show;
  query: SavedQuery | undefined;
  filters: readonly Parameter[];
  tools: ReactNode;
}) => {
  // The owner of a query may have changed a parameter's type. That parameter then keeps its own default.
  const isSame = (one: Parameter, other: Parameter): boolean =>
    one.name === other.name && one.type === other.type;
  const parameters = (query?.parameters ?? []).map(
    (own) => filters.find((filter) => isSame(filter, own)) ?? own,
  );
  const ignored = filters.filter((filter) => filter.value !== null && !parameters.includes(filter));

  return (
    <article className={`as-${show}`} aria-label={query?.name ?? 'Quadro indisponível'}>
      <div className="section-head">
        <h2>
          {query ? (
            <Link to="/lake" search={{ consulta: query.id }} hash={linkValues(parameters)}>
              {query.name}
            </Link>
          ) : (
            'Quadro indisponível'
          )}
        </h2>
        {tools}
      </div>
      {query?.about && <p className="soft">{query.about}</p>}
      {query && ignored.length > 0 && (
        <p className="soft">
          Este quadro não usa o filtro {ignored.map(({ name }) => `“${name}”`).join(' nem ')}.
        </p>
      )}
      {query ? (
        <PanelResult show={show} query={{ ...query, parameters }} />
      ) : (
        <p className="soft">A consulta foi excluída, ou não foi compartilhada com uma área sua.</p>
      )}
    </article>
  );
};

const PanelResult = ({ show, query }: { show: Show; query: SavedQuery }) => {
  const { sql, parameters, timeZone } = query;
  const { data, error, isLoading, isPlaceholderData, refetch } = useApiQuery('POST /v1/sql', {
    body: { sql, parameters, timeZone },
    keep: true,
    freshMs: 120_000,
  });

  if (error) return <QueryProblem problem={error} sql={sql} retry={refetch} />;
  return (
    <div className={isPlaceholderData ? 'old' : undefined}>
      <Waiting for={`Carregando ${query.name}`} while={isLoading} />
      <QueryNotices notices={[...hiddenDefaultNotices(query), ...(data?.notices ?? [])]} />
      {data && <Shown show={show} query={query} answer={data} />}
    </div>
  );
};

/** Shows a result as asked. One that is not a single row, or cannot be drawn, is a table, so that nothing is left out. */
const Shown = ({ show, query, answer }: { show: Show; query: SavedQuery; answer: LakeAnswer }) => {
  const { rows, truncated } = answer;
  const { chart, choice } = useChart(answer, query.chart);
  if (rows.length === 0) return <p className="soft">Nenhuma linha.</p>;

  if (show === 'figure' && rows.length === 1) return <Figures answer={answer} choice={query.chart} />;

  const table = <ResultTable answer={answer} label={`Tabela de ${query.name}`} />;
  if (show === 'chart' && chart && choice)
    return (
      <>
        <Suspense>
          <ResultChart chart={chart} choice={choice} hasHeading />
        </Suspense>
        <details className="fold plain">
          <summary>Ver os números</summary>
          {table}
        </details>
      </>
    );
  return (
    <>
      {table}
      {truncated && <p className="soft">O resultado foi cortado. Baixar traz todas as linhas.</p>}
    </>
  );
};
