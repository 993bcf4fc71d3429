import type { FeatureValue } from '../definition/features.ts';
import type { Artefact } from '../training/artefact.ts';
import { type Html, html, table } from './html.ts';

const aggregates = { count: 'Contagem', sum: 'Soma', avg: 'Média', min: 'Mínimo', max: 'Máximo' };

const valueWords = ({ latest, aggregate, column, days, where = {} }: FeatureValue): string => {
  if (aggregate === undefined) return `Último valor de ${latest}`;
  const conditions = Object.entries(where).map(
    ([name, values]) => `, com ${name} = ${[values].flat().join(' ou ')}`,
  );
  return `${aggregates[aggregate]} de ${column ?? 'linhas'} em ${days} dias${conditions.join('')}`;
};

/**
 * Renders a table of how each feature is computed. It includes `knownAt`, so that a model validator can rule
 * out look-ahead bias.
 */
export const featureTable = ({ features }: Pick<Artefact, 'features'>): Html | undefined =>
  features &&
  html`<h3>Variáveis calculadas a partir do lake</h3>${table(
    ['Variável', 'Cálculo', 'Tabela', 'Conhecida em', 'Refere-se a', 'Idade máxima (dias)'],
    features.flatMap(({ values, knownAt, eventAt = knownAt, ...source }) =>
      Object.entries(values).map(([name, value]) => [
        name,
        valueWords(value),
        source.table,
        knownAt,
        eventAt,
        value.maxAgeDays ?? source.maxAgeDays ?? '–',
      ]),
    ),
    5,
  )}`;
