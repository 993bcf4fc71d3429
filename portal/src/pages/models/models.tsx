import { Link } from '@tanstack/react-router';
import type { ResponseOf } from '../../api/client.ts';
import { count, instantInWords, shortInstant } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { useAreaNames } from '../../parts/names.ts';
import { Page, Panel } from '../../parts/page.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { StateWord } from '../../parts/state.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { useDesk } from '../../session/session.tsx';
import { severities } from '../../words/severity.ts';
import { percent } from '../insights/period.ts';
import { lineOf, modelName, monthName, newest } from './model-figures.ts';
import './models.css';

/** Lists the credit models, and the decisions that await human review. */
export const ModelsPage = () => {
  const { may } = useDesk();
  const areaName = useAreaNames();
  return (
    <Page title="Modelos de crédito" panel={may('models:write') && <WaitingReviews />}>
      <QueryResult to={useApiQuery('GET /v1/models')} waiting="Carregando os modelos">
        {({ items }) => (
          <Table
            items={items}
            keyOf={({ model }) => model}
            empty="Nenhum modelo foi treinado nas suas áreas. Quando a equipe de dados treinar o primeiro, você acompanha aqui o seu desempenho e as suas decisões."
            columns={columnsOf(areaName)}
          />
        )}
      </QueryResult>
    </Page>
  );
};

/** Shows the latest known value of a model's monthly percentage, with its month. `of` selects the percentage. */
const LatestRate = ({ model, of }: { model: string; of: Parameters<typeof lineOf>[1] }) => {
  const { data } = useApiQuery('GET /v1/models/{model}', { path: { model } });
  const latest = data && newest(lineOf(data.figures, of));
  if (!latest) return '–';

  return (
    <>
      {percent(latest.value)} <small>{monthName(latest.month)}</small>
    </>
  );
};

const columnsOf = (
  areaName: (areaId: string) => string,
): readonly Column<ResponseOf<'GET /v1/models'>['items'][number]>[] => [
  {
    name: 'Modelo',
    of: ({ model }) => (
      <Link to="/modelos/$model" params={{ model }}>
        {modelName(model)}
      </Link>
    ),
  },
  {
    name: 'Situação',
    of: ({ severity, measuredAt, isRetired }) =>
      isRetired ? (
        <StateWord tone="off">Aposentado</StateWord>
      ) : (
        <StateWord tone={severity ? severities[severity].tone : measuredAt ? 'good' : 'off'}>
          {severity ? severities[severity].word : measuredAt ? 'Em ordem' : 'Sem medição'}
        </StateWord>
      ),
  },
  { name: 'Área', className: 'wide-only', of: ({ areaId }) => areaId && areaName(areaId) },
  {
    name: 'Inadimplência',
    className: 'number wide-only',
    of: ({ model }) => <LatestRate model={model} of={({ contractsBad }) => contractsBad?.real} />,
  },
  {
    name: 'Versão',
    className: 'number',
    of: ({ champion, challenger }) => (
      <>
        {champion ?? '–'} {challenger !== null && <small>desafiante {challenger}</small>}
      </>
    ),
  },
  {
    name: 'Medido',
    className: 'number wide-only',
    of: ({ measuredAt }) => (measuredAt ? shortInstant(measuredAt) : '–'),
  },
];

const WaitingReviews = () => (
  <Panel label="Revisões pedidas" title="Revisões pedidas">
    <QueryResult to={useApiQuery('GET /v1/decision-reviews', { query: { limit: 50 } })}>
      {({ items }) =>
        items.length === 0 ? (
          <p className="soft">Nenhuma decisão espera revisão.</p>
        ) : (
          <ul className="asked">
            {items.map(({ decisionId, model, applicationId, score, cutOff, review }) => (
              <li key={decisionId}>
                <Link to="/modelos/$model" params={{ model }} search={{ decisao: decisionId }}>
                  Proposta {applicationId}
                </Link>
                <small>
                  {count(score)} pontos, corte {count(cutOff)}
                  {review && `; responder até ${instantInWords(review.answerBy)}`}
                </small>
              </li>
            ))}
          </ul>
        )
      }
    </QueryResult>
  </Panel>
);
