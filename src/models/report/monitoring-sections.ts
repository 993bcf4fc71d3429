// The sections of the monitoring report. They format the stored figures, and compute none.

import { money, quantity } from '../../shared/wording/formats.ts';
import { actionWords } from '../knock-outs/wording.ts';
import type { Drift, Live, MonthFigures, Report, RuleFigures } from '../monitoring/report.ts';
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
import { lineOf, monthAxis, type Plot, plot } from './plot.ts';

/** The plots show every month. A table shows the newest ones, back to the same month of the year before. */
const tableMonths = 13;

type Figure = (month: MonthFigures) => number | null | undefined;

type Line = readonly [name: string, style: Plot['series'][number]['style'], figure: Figure];

/** Omits a line with fewer than two points, and the plot if none is left. */
const monthlyPlot = (
  figures: readonly MonthFigures[],
  title: string,
  y: Plot['y'],
  lines: readonly Line[],
): Content => {
  const series = lines
    .map(([name, style, figure]) => ({ name, style, points: lineOf(figures, figure) }))
    .filter(({ points }) => points.length > 1);
  return series.length > 0 && plot({ title, x: monthAxis(figures.map(({ month }) => month)), y, series });
};

const plots = ({ figures, hasApprovals = true }: Report): Content[] => [
  monthlyPlot(figures, 'Inadimplência dos contratos', { name: 'Inadimplência', format: axisPercent }, [
    ['Observada', 'first', ({ contractsBad }) => contractsBad?.real],
    ['Prevista', 'second', ({ contractsBad }) => contractsBad?.expected],
  ]),
  monthlyPlot(figures, 'AUC, fora do treino', { name: 'AUC', format: decimal }, [
    ['Observada', 'first', ({ real }) => real?.auc],
    ['Prevista', 'second', ({ expected }) => expected?.auc],
  ]),
  monthlyPlot(figures, 'Aprovação', { name: 'Propostas aprovadas', format: axisPercent }, [
    ['Registrada', 'first', ({ approvalRate }) => (hasApprovals ? approvalRate : null)],
    [
      'Pelo modelo',
      'second',
      ({ approvalRate, modelApprovalRate }) => (hasApprovals ? modelApprovalRate : approvalRate),
    ],
  ]),
  monthlyPlot(figures, 'PSI da pontuação', { name: 'PSI', format: decimal }, [
    ['PSI', 'first', ({ psi }) => psi],
    ['Limite', 'reference', ({ psiLimit }) => psiLimit],
  ]),
];

const psiCell = ({ psi, psiLimit }: Pick<MonthFigures, 'psi' | 'psiLimit'>): Content =>
  psi !== null && psi > psiLimit ? html`<b class="warn">${threeDigits(psi)}</b>` : optional(psi, threeDigits);

const monthCell = ({ month, unfinished }: MonthFigures): string =>
  `${monthText(month)}${unfinished ? '*' : ''}`;

const isProvisional = ({ result, matured }: MonthFigures): boolean => Boolean(result) && matured === false;

const resultCell = (month: MonthFigures): string =>
  `${optional(month.result || null, formatInteger)}${isProvisional(month) ? '†' : ''}`;

const volumeTable = ({ figures, hasApprovals = true }: Report): Html =>
  table(
    ['Mês', 'Propostas', 'Aprovação registrada', 'Pelo modelo', 'Conversão', 'Concedido', 'Resultado', 'PSI'],
    figures
      .slice(-tableMonths)
      .toReversed()
      .map((each) => [
        monthCell(each),
        formatInteger(each.applications),
        hasApprovals ? percent(each.approvalRate) : '–',
        optional(hasApprovals ? each.modelApprovalRate : each.approvalRate, percent),
        optional(each.conversion, percent),
        optional(each.granted || null, formatInteger),
        resultCell(each),
        psiCell(each),
      ]),
  );

const cutOffWords = ({ measuredCutOff }: Report): string =>
  measuredCutOff === undefined ? 'o corte do dia da medição' : `o corte de ${measuredCutOff} pontos`;

const performanceTable = (report: Report): Html => {
  const { figures } = report;
  const rows = figures.toReversed().flatMap((each) => {
    const { real, expected, rows } = each.real ? each : (each.maturedPart ?? each);
    if (!real) {
      return [];
    }

    return [
      [
        `${monthText(each.month)}${each.real ? '' : ' (parcial)'}`,
        optional(each.contractsBad?.real, percent),
        optional(rows?.heldOut, formatInteger),
        percent(real.defaultRate),
        optional(expected?.defaultRate, percent),
        optional(real.auc, threeDigits),
        optional(expected?.auc, threeDigits),
        optional(real.ks, threeDigits),
        optional(real.precision, percent),
        optional(real.recall, percent),
      ],
    ];
  });
  if (rows.length === 0) {
    return html`<p>Nenhum mês maturou ainda.</p>`;
  }

  return html`<p>Mede o modelo numa amostra: os contratos maturados fora do treino, em que cada aprovado abaixo do corte representa também os recusados. Por isso a inadimplência da amostra difere da de toda a safra. Precisão é a inadimplência abaixo do corte; recall, a parte dos inadimplentes que o corte recusa. Ambos usam ${cutOffWords(report)}.</p>${table(
    [
      'Mês',
      'Inadimplência da safra',
      'Contratos na amostra',
      'Inadimplência da amostra',
      'Prevista',
      'AUC',
      'AUC prevista',
      'KS',
      'Precisão',
      'Recall',
    ],
    rows.slice(0, tableMonths),
  )}`;
};

export const monthlyFigures = (report: Report): Html => {
  const { figures } = report;
  if (figures.length === 0) {
    return html`<p>O lake não tem propostas datadas, nem linhas carregadas depois do treino.</p>`;
  }

  const notes = [
    html`<p class="soft">A aprovação pelo modelo usa ${cutOffWords(report)}.</p>`,
    figures.some(({ unfinished }) => unfinished) &&
      html`<p class="soft">* O mês ainda recebe propostas ou contratos.</p>`,
    figures.some(isProvisional) && html`<p class="soft">† Provisório: a safra ainda não maturou.</p>`,
  ];
  return html`<div class="plots">${plots(report)}</div><h3>Propostas e concessão</h3>${volumeTable(report)}${notes}<h3>Desempenho</h3>${performanceTable(report)}`;
};

const maxAges = 6;

/** The matured months that are shown for comparison with the young ones. */
const maturedMonths = 6;

/** A column compares the months at the same age. `months` is the outcome window. */
export const defaultsByAge = ({ figures }: Report, months: number): Html => {
  const aged = figures
    .filter((each) => each.defaultsByAge?.length)
    .slice(-months - maturedMonths)
    .toReversed();
  if (aged.length === 0) {
    return html`<p>Não há contratos com datas e ao menos um mês de idade.</p>`;
  }

  const step = Math.ceil(months / maxAges);
  const ages = Array.from({ length: Math.ceil(months / step) }, (_, at) => months - at * step).reverse();
  return html`<p>Inadimplência acumulada de todos os contratos de cada safra, pela idade do contrato. A prevista é a de ${quantity(months, 'mês', 'meses')}.</p>${table(
    ['Safra', 'Contratos', ...ages.map((age) => `Mês ${age}`), 'Até agora', 'Prevista'],
    aged.map((each) => [
      monthText(each.month),
      optional(each.rows?.contracts, formatInteger),
      ...ages.map((age) => optional(each.defaultsByAge?.[age - 1], percent)),
      optional(each.defaultsSoFar, percent),
      optional(each.contractsBad?.expected, percent),
    ]),
  )}`;
};

const driftTable = (drift: readonly Drift[]): Html =>
  table(
    ['Variável', 'PSI', 'Limite', 'Sem valor', 'Sem valor antes', 'Categorias novas'],
    drift
      .toSorted((one, next) => next.psi - one.psi)
      .map((each) => [
        html`${each.variable}<br><small>${each.reason}${each.pooledSince && `; meses somados desde ${monthText(each.pooledSince)}`}</small>`,
        psiCell(each),
        threeDigits(each.psiLimit),
        percent(each.missing),
        percent(each.missingBefore),
        percent(each.unknown),
      ]),
  );

const baselineWords = ({ scores }: Report): string => {
  const { from, to } = scores?.training ?? {};
  return from && to ? `todas as propostas de ${monthText(from)} a ${monthText(to)}` : 'as do treino';
};

export const variableDrift = (report: Report): Html =>
  report.drift.length === 0
    ? html`<p>Não há propostas novas para comparar com ${baselineWords(report)}.</p>`
    : html`<p>As propostas mais recentes, comparadas com ${baselineWords(report)}.</p>${driftTable(report.drift)}`;

export const ruleFigures = (inLake: RuleFigures, live: RuleFigures | undefined): Html =>
  html`<p>A parte das propostas dos últimos três meses a que cada regra se aplica, e a que é encaminhada por não ter o campo.</p>${table(
    [
      'Regra',
      'Ação',
      'Aplica-se a',
      'Sem o campo',
      ...(live ? ['Ao vivo: aplica-se a', 'Ao vivo: sem o campo'] : []),
    ],
    inLake.map(({ rule, reason, action, applies, missing }) => {
      const decided = live?.find((each) => each.rule === rule);
      const shares = [applies, missing, ...(decided ? [decided.applies, decided.missing] : [])];
      return [html`${rule}<br><small>${reason}</small>`, actionWords[action], ...shares.map(percent)];
    }),
    2,
  )}`;

export const liveDecisions = ({ months, recent }: Live): Html =>
  html`${table(
    ['Mês', 'Pedidos', 'Aprovados', 'Encaminhados', 'Valor aprovado'],
    months
      .toReversed()
      .map((each) => [
        monthText(each.month),
        formatInteger(each.decisions),
        formatInteger(each.approved),
        formatInteger(each.referred),
        money(each.approvedCents),
      ]),
  )}${recent && html`<h3>${quantity(recent.decisions, 'pedido recente', 'pedidos recentes')}, ante o treino</h3>${driftTable(recent.drift)}`}`;

export const groupFigures = ({ groups }: Report): Html =>
  html`<p>Até seis dos últimos meses maturados.</p>${table(
    ['Grupo', 'Valor', 'Propostas', 'Aprovação', 'AUC', 'Inadimplência', 'Prevista'],
    groups.map(({ group, value, applications, approvalRate, real, expected }) => [
      group,
      value ?? '(sem valor)',
      formatInteger(applications),
      percent(approvalRate),
      optional(real?.auc, threeDigits),
      optional(real?.defaultRate, percent),
      optional(expected?.defaultRate, percent),
    ]),
    2,
  )}`;
