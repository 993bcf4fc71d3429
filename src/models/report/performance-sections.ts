import { approvalBySegment } from '../gate/fairness.ts';
import { scorePsi } from '../monitoring/figures.ts';
import type { Artefact } from '../training/artefact.ts';
import type { Evaluation } from '../training/evaluation.ts';
import type { Segment, Validation } from '../training/validation.ts';
import { applicationsOf, approvalRate } from '../training/validation.ts';
import {
  axisPercent,
  decimal,
  formatInteger,
  monthText,
  optional,
  percent,
  threeDigits,
} from '../wording.ts';
import { type Content, type Html, html, table } from './html.ts';
import { lineOf, monthAxis, type Point, plot } from './plot.ts';
import { gradesOf, outcomesOf, rocCurve } from './statistics.ts';

const scoresIn = (segments: readonly Segment[]) => segments.flatMap(({ scores }) => scores);

const monthsAfter = ({ months }: Validation, after: string | undefined): Segment[] =>
  after === undefined ? [] : months.filter(({ name }) => name !== null && name > after);

export const discrimination = (evaluation: Evaluation, validation: Validation): Html => {
  const { auc, aucError, ks, outOfTime, diagnostics } = evaluation;
  const after = monthsAfter(validation, outOfTime?.after);
  const later = rocCurve(scoresIn(after));
  const inTime = rocCurve(scoresIn(validation.months.filter((month) => !after.includes(month))));
  type Figures = Pick<Evaluation, 'auc' | 'aucError' | 'ks'> & { people?: number; bad?: number };
  const laterName = `Fora do tempo${outOfTime ? ` (após ${monthText(outOfTime.after)})` : ''}`;
  const samples: [string, Figures | null | undefined][] = diagnostics
    ? [
        ['Treino', diagnostics.samples.training],
        ['Teste (meses do treino)', diagnostics.samples.holdOut],
        [laterName, diagnostics.samples.outOfTime],
      ]
    : [
        ['Fora do treino (inclui fora do tempo)', { auc, aucError, ks }],
        [laterName, outOfTime],
      ];
  const row = (name: string, figures: Figures): Content[] => [
    name,
    optional(figures.people, formatInteger),
    optional(figures.bad, formatInteger),
    `${optional(figures.auc, threeDigits)} ± ${optional(figures.aucError, threeDigits)}`,
    optional(figures.auc, (value) => threeDigits(2 * value - 1)),
    optional(figures.ks, threeDigits),
  ];
  return html`${table(
    ['Amostra', 'Contratos', 'Inadimplentes', 'AUC', 'Gini', 'KS'],
    samples.flatMap(([name, figures]) => (figures ? [row(name, figures)] : [])),
  )}${plot({
    title: 'Curva ROC',
    x: { name: 'Bons recusados', format: axisPercent },
    y: { name: 'Maus recusados', format: axisPercent },
    series: [
      ...(inTime.length > 0 ? [{ name: 'Teste', style: 'first', points: inTime } as const] : []),
      ...(later.length > 0 ? [{ name: 'Fora do tempo', style: 'second', points: later } as const] : []),
      {
        name: 'Acaso',
        style: 'reference',
        points: [
          [0, 0],
          [1, 1],
        ],
      },
    ],
  })}`;
};

const verdictOf = (z: number): Html =>
  Math.abs(z) <= 1.96
    ? html`compatível`
    : html`<b class="${Math.abs(z) > 3 ? 'bad' : 'warn'}">${z > 0 ? 'subestimada' : 'superestimada'}</b>`;

const calibrationPlot = (points: readonly Point[]): Html => {
  if (points.length < 2) {
    return html`<p>Não há gráfico: menos de duas faixas de rating têm 20 contratos.</p>`;
  }

  const max = Math.max(0, ...points.flat());
  return plot({
    title: 'Calibração (faixas com 20 ou mais contratos)',
    x: { name: 'PD prevista', format: axisPercent },
    y: { name: 'Inadimplência observada', format: axisPercent },
    series: [
      { name: 'Faixas de rating', style: 'first', points },
      {
        name: 'Calibração perfeita',
        style: 'reference',
        points: [
          [0, 0],
          [max, max],
        ],
      },
    ],
  });
};

/** The calibration plot, and the binomial back-test by rating grade. */
export const calibration = (artefact: Artefact, validation: Validation): Html => {
  const from = artefact.periods?.backtestFrom;
  const tested = validation.months.filter(
    ({ name }) => from === undefined || (name !== null && name >= from),
  );
  const grades = gradesOf(scoresIn(tested), artefact.calibration);
  const points = grades
    .filter(({ people }) => people >= 20)
    .map(({ predicted, actual }): Point => [predicted, actual]);
  return html`<p>${
    from === undefined
      ? 'Não há meses posteriores à calibração. O teste usa toda a amostra fora do treino, que inclui a da calibração, e por isso é otimista.'
      : `Propostas a partir de ${monthText(from)}, que não entraram no treino nem na calibração.`
  }</p>${calibrationPlot(points)}<h3>Backtest por faixa de rating</h3>${table(
    ['Rating', 'PD', 'Contratos', 'Prevista', 'Observada', 'z', 'PD (teste a 5%)'],
    grades.map((grade) => [
      grade.name,
      `${axisPercent(grade.from)} a ${axisPercent(grade.upTo)}`,
      formatInteger(grade.people),
      percent(grade.predicted),
      percent(grade.actual),
      decimal(grade.z, 1),
      verdictOf(grade.z),
    ]),
    2,
  )}`;
};

const heldOutOnly = html`<p>AUC e inadimplência usam só os contratos maturados fora do treino, e não todas as propostas.</p>`;

export const stability = (artefact: Artefact, { months }: Validation): Html => {
  const rows = months.flatMap(({ name, scores }) => {
    if (name === null) return [];
    const counts = scores.map(({ score, applications, applicationSquares }) => ({
      score,
      people: applications,
      squares: applicationSquares,
    }));
    return [
      { name, scores, ...scorePsi(counts, artefact), outcomes: outcomesOf(scores, artefact.calibration) },
    ];
  });
  if (rows.length < 2)
    return html`<p>Os dados não têm datas de dois meses ou mais, então a estabilidade não pode ser medida.</p>`;
  const x = monthAxis(rows.map(({ name }) => name));
  const line = (of: (row: (typeof rows)[number]) => number | null | undefined): Point[] => lineOf(rows, of);
  const { period } = artefact.population;
  const baseline =
    period &&
    html`<p>O PSI compara cada mês com as propostas de ${monthText(period.from)} a ${monthText(period.until)}, que são a referência do monitoramento.</p>`;
  return html`${heldOutOnly}${baseline}<div class="plots">${plot({
    title: 'PSI da pontuação',
    x,
    y: { name: 'PSI', format: (value) => decimal(value) },
    series: [
      { name: 'PSI', style: 'first', points: line(({ psi }) => psi) },
      { name: 'Limite', style: 'reference', points: line(({ psiLimit }) => psiLimit) },
    ],
  })}${plot({
    title: 'Inadimplência por safra, fora do treino',
    x,
    y: { name: 'Inadimplência', format: axisPercent },
    series: [
      { name: 'Observada', style: 'first', points: line(({ outcomes }) => outcomes?.actual) },
      { name: 'Prevista', style: 'second', points: line(({ outcomes }) => outcomes?.predicted) },
    ],
  })}</div>${table(
    ['Mês', 'Propostas', 'Acima do corte', 'PSI', 'Fora do treino', 'AUC', 'Prevista', 'Observada'],
    rows.map(({ name, scores, psi, outcomes }) => [
      monthText(name),
      formatInteger(applicationsOf(scores)),
      percent(approvalRate(scores, artefact.approve.from)),
      optional(psi, threeDigits),
      formatInteger(outcomes?.people ?? 0),
      optional(outcomes?.auc, threeDigits),
      optional(outcomes?.predicted, percent),
      optional(outcomes?.actual, percent),
    ]),
  )}`;
};

export const fairness = ({ approve, calibration }: Artefact, { groups }: Validation): Html => {
  if (groups.length === 0)
    return html`<p>O modelo não declara <code>groups</code> nem atributos protegidos, então nenhum grupo foi comparado.</p>`;
  return html`<p>A razão compara a aprovação com a do grupo mais aprovado; abaixo de 0,80, e além do acaso, ela é destacada e impede a promoção. Inadimplência observada abaixo da prevista indica que o modelo penaliza o grupo.</p>${heldOutOnly}${groups.map(
    ({ group, segments }) => {
      return html`<h3>${group}</h3>${table(
        ['Valor', 'Propostas', 'Acima do corte', 'Razão', 'Fora do treino', 'AUC', 'Prevista', 'Observada'],
        approvalBySegment(segments, approve.from).map(({ name, scores, rate, ratio, isAdverse }) => {
          const outcomes = outcomesOf(scores, calibration);
          return [
            name ?? '(sem valor)',
            formatInteger(applicationsOf(scores)),
            percent(rate),
            ratio !== undefined && isAdverse
              ? html`<b class="warn">${decimal(ratio)}</b>`
              : optional(ratio, decimal),
            formatInteger(outcomes?.people ?? 0),
            optional(outcomes?.auc, threeDigits),
            optional(outcomes?.predicted, percent),
            optional(outcomes?.actual, percent),
          ];
        }),
      )}`;
    },
  )}`;
};

export const segments = (
  { approve, calibration }: Artefact,
  { segments: groupings = [] }: Validation,
): Html =>
  html`${heldOutOnly}${groupings.map(
    ({ group, segments: values }) =>
      html`<h3>${group}</h3>${table(
        ['Valor', 'Propostas', 'Acima do corte', 'Fora do treino', 'AUC', 'Prevista', 'Observada'],
        values.map(({ name, scores }) => {
          const outcomes = outcomesOf(scores, calibration);
          return [
            name ?? '(sem valor)',
            formatInteger(applicationsOf(scores)),
            percent(approvalRate(scores, approve.from)),
            formatInteger(outcomes?.people ?? 0),
            optional(outcomes?.auc, threeDigits),
            optional(outcomes?.predicted, percent),
            optional(outcomes?.actual, percent),
          ];
        }),
      )}`,
  )}`;
