import { NativeSelect, SegmentedControl } from '@mantine/core';
import { lazy, Suspense, useMemo, useState } from 'react';
import type { LakeAnswer } from '../../../../src/client/openapi.ts';
import { quantity } from '../../../../src/shared/wording/formats.ts';
import { duration } from '../insights/period.ts';
import { cellText, isNumeric, zoneWords } from './cells.ts';
import {
  type ChartChoice,
  chartOf,
  fitsResult,
  guessChart,
  isTotals,
  typeOf,
  unitOf,
  unitText,
  withUnit,
} from './chart.ts';
import { QueryNotices } from './query-notices.tsx';
import { ResultTable } from './result-table.tsx';

export const ResultChart = lazy(() => import('./result-chart.tsx'));

/** Returns the chart of the chosen columns, or of the guessed ones if the result does not have those. */
export const useChart = (answer: LakeAnswer, chosen: ChartChoice | null) =>
  useMemo(() => {
    const columns = chosen && fitsResult(answer, chosen) ? chosen : guessChart(answer);
    const choice = columns && { ...columns, units: chosen?.units ?? columns.units };
    return { choice, chart: choice && chartOf(answer, choice) };
  }, [answer, chosen]);

const shapes = [
  { value: 'table', label: 'Tabela' },
  { value: 'chart', label: 'Gráfico' },
];

const types = [
  { value: 'line', label: 'linha' },
  { value: 'columns', label: 'colunas' },
  { value: 'bars', label: 'barras horizontais' },
] as const;

const units = [
  { value: '', label: 'número' },
  { value: 'reais', label: 'R$' },
  { value: 'percent', label: '% (12 é 12%)' },
  { value: 'fraction', label: '% (0,12 é 12%)' },
] as const;

type ResultProps = {
  answer: LakeAnswer;
  isOld: boolean;
  chosen: ChartChoice | null;
  choose: (choice: ChartChoice) => void;
};

const answerWords = ({ rows, truncated, elapsedMs, timeZone }: LakeAnswer): string =>
  `${quantity(rows.length, 'linha', 'linhas')}${truncated ? ', e há mais,' : ''} em ${duration(elapsedMs)}, no ${zoneWords(timeZone)}.` +
  (truncated ? ' Baixar traz todas.' : '');

/** Shows a query's rows or, on request, its chart. A single row of numbers is shown as figures. */
export const Result = ({ answer, isOld, chosen, choose }: ResultProps) => {
  const [shape, setShape] = useState('table');
  const { choice: drawn, chart } = useChart(answer, chosen);
  const figure = isTotals(answer) && answer.columns[0];
  const choice = drawn ?? (figure ? { axis: figure.name, units: chosen?.units } : null);
  const showsChart = choice !== null && shape === 'chart';
  const measures = figure ? answer.columns.map(({ name }) => name) : chart?.measures;

  return (
    <div className={isOld ? 'answer old' : 'answer'}>
      <QueryNotices notices={answer.notices} />
      <div className="selectors">
        <p role="status" className="soft">
          {!isOld && answerWords(answer)}
        </p>
        {choice && (
          <SegmentedControl aria-label="Mostrar como" value={shape} onChange={setShape} data={shapes} />
        )}
      </div>
      {showsChart && (
        <div className="selectors">
          {chart && !figure && (
            <NativeSelect
              label="Tipo"
              size="xs"
              data={types}
              value={typeOf(chart, choice)}
              onChange={({ currentTarget }) =>
                choose({ ...choice, type: types[currentTarget.selectedIndex]?.value })
              }
            />
          )}
          {!figure && <Selectors columns={answer.columns} choice={choice} choose={choose} />}
          {measures?.map((name) => (
            <NativeSelect
              key={name}
              label={`Unidade de “${name}”`}
              size="xs"
              data={units}
              value={unitOf(choice, name) ?? ''}
              onChange={({ currentTarget }) =>
                choose(withUnit(choice, name, units[currentTarget.selectedIndex]?.value || undefined))
              }
            />
          ))}
        </div>
      )}
      {showsChart && figure && <Figures answer={answer} choice={choice} />}
      {showsChart && !figure && (
        <Suspense>
          {chart ? (
            <ResultChart chart={chart} choice={choice} height={280} />
          ) : (
            <p className="soft">
              Escolha como valor uma coluna de números que não seja o eixo nem a divisão.
            </p>
          )}
        </Suspense>
      )}
      {!showsChart && <ResultTable answer={answer} />}
    </div>
  );
};

/** Shows each column of a single row as a figure, in its own unit. */
export const Figures = ({
  answer: { columns, rows, timeZone, hiddenColumns },
  choice,
}: {
  answer: LakeAnswer;
  choice: ChartChoice | null;
}) => (
  <dl className="result-figures">
    {columns.map((column, at) => {
      const value = rows[0]?.[at];
      const unit = value !== null && isNumeric(column.type) && unitOf(choice, column.name);

      return (
        <div key={column.name}>
          <dt>{column.name.replaceAll('_', ' ')}</dt>
          <dd className="figure">
            {unit
              ? unitText(Number(value), unit)
              : cellText(value, { ...column, isHidden: hiddenColumns?.includes(at) }, timeZone)}
          </dd>
        </div>
      );
    })}
  </dl>
);

const Selectors = ({
  columns,
  choice,
  choose,
}: Pick<LakeAnswer, 'columns'> & Pick<ResultProps, 'choose'> & { choice: ChartChoice }) => {
  const names = columns.map(({ name }) => name);
  const numbers = columns.filter(({ type }) => isNumeric(type)).map(({ name }) => name);
  const splitBy = (split: string): ChartChoice => ({
    ...choice,
    split: split || undefined,
    value: choice.value ?? numbers.findLast((name) => name !== split && name !== choice.axis),
  });

  return (
    <>
      <NativeSelect
        label="Eixo"
        size="xs"
        data={names}
        value={choice.axis}
        onChange={({ currentTarget }) => choose({ ...choice, axis: currentTarget.value })}
      />
      <NativeSelect
        label="Valor"
        size="xs"
        data={[...(choice.split ? [] : [{ value: '', label: 'todos os números' }]), ...numbers]}
        value={choice.value ?? ''}
        onChange={({ currentTarget }) => choose({ ...choice, value: currentTarget.value || undefined })}
      />
      <NativeSelect
        label="Dividir por"
        size="xs"
        data={[{ value: '', label: 'nada' }, ...names]}
        value={choice.split ?? ''}
        onChange={({ currentTarget }) => choose(splitBy(currentTarget.value))}
      />
    </>
  );
};
