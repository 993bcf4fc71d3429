import { NativeSelect, SegmentedControl } from '@mantine/core';
import { lazy, Suspense, useMemo, useState } from 'react';
import type { LakeAnswer } from '../../../../src/client/openapi.ts';
import { isNumeric } from './cells.ts';
import { type ChartChoice, chartOf, fitsResult, guessChart } from './chart.ts';
import { ResultTable } from './result-table.tsx';

export const ResultChart = lazy(() => import('./result-chart.tsx'));

/** Returns the chart of the chosen columns, or of the guessed ones if the result does not have those. */
export const useChart = (answer: LakeAnswer, chosen: ChartChoice | null) =>
  useMemo(() => {
    const choice = chosen && fitsResult(answer, chosen) ? chosen : guessChart(answer);
    return { choice, chart: choice && chartOf(answer, choice) };
  }, [answer, chosen]);

const shapes = [
  { value: 'table', label: 'Tabela' },
  { value: 'chart', label: 'Gráfico' },
  { value: 'both', label: 'Ambos' },
];

type ResultProps = {
  answer: LakeAnswer;
  isOld: boolean;
  chosen: ChartChoice | null;
  choose: (choice: ChartChoice) => void;
};

/** Shows a query result as a table, and as a chart if its columns allow one. */
export const Result = ({ answer, isOld, chosen, choose }: ResultProps) => {
  const [shape, setShape] = useState('both');
  const { choice, chart } = useChart(answer, chosen);
  const showsChart = choice !== null && shape !== 'table';

  return (
    <div className={isOld ? 'answer old' : 'answer'}>
      {choice && (
        <div className="selectors">
          {showsChart && <Selectors columns={answer.columns} choice={choice} choose={choose} />}
          <SegmentedControl aria-label="Mostrar como" value={shape} onChange={setShape} data={shapes} />
        </div>
      )}
      {showsChart && !chart && (
        <p className="soft">Escolha como valor uma coluna de números que não seja o eixo nem a divisão.</p>
      )}
      {showsChart && chart && (
        <Suspense>
          <ResultChart chart={chart} />
        </Suspense>
      )}
      {(!choice || shape !== 'chart') && <ResultTable answer={answer} />}
    </div>
  );
};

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
