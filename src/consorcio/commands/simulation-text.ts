import { plainCount } from '../../shared/wording/counted.ts';
import type { listPlans, simulateFor } from '../queries.ts';

type Plans = Awaited<ReturnType<typeof listPlans>>['items'];
type Simulation = Awaited<ReturnType<typeof simulateFor>>;

const lines = (rows: readonly (readonly [label: string, value: string | number])[]): string =>
  rows.map(([label, value]) => `  ${label.padEnd(28)}${String(value).padStart(12)}`).join('\n');

const title = (plan: Pick<Simulation, 'bem' | 'segmento' | 'grupo' | 'credito' | 'prazo'>): string =>
  `${plan.bem} (${plan.segmento}), group ${plan.grupo}: R$ ${plan.credito} in ${plainCount(plan.prazo, 'month')}`;

const bidLines = (heading: string, bid: NonNullable<Simulation['lance']>): string[] => [
  `${heading} of R$ ${bid.valor} in month ${bid.mes}:`,
  lines([
    ['crédito líquido', bid.creditoLiquido],
    ['parcelas quitadas', bid.reduzindoPrazo.parcelasQuitadas],
    ['or nova parcela', bid.reduzindoParcela.parcela],
  ]),
];

const reductionLines = ({
  percentual,
  mes,
  depois,
}: NonNullable<Simulation['parcelaReduzida']>): string[] => [
  `That parcela is reduced to ${Number(percentual)} %. With contemplation in month ${mes}, before any bid:`,
  lines([[`parcela from month ${mes + 1}`, depois.total]]),
];

const adjustmentLines = ({
  indice,
  anual,
  semHistorico,
  parcelas,
  lance,
}: Simulation['reajuste']): string[] =>
  semHistorico
    ? [
        `No yearly adjustment is projected: ${indice} has fewer than twelve months of data. Give a rate with --reajuste-anual.`,
      ]
    : [
        `With ${indice} at ${anual} % a year${lance ? ', without the bid' : ''}:`,
        lines(parcelas.map(({ mes, parcela }) => [`parcela from month ${mes}`, parcela])),
      ];

/** Formats a simulation, followed by the next best plans. */
export const simulationText = (
  { parcela, parcelaReduzida, reajuste, lance, ...plan }: Simulation,
  others: Plans,
): string =>
  [
    title(plan),
    lines([
      ['fundo comum', parcela.fundoComum],
      ['taxa de administração', parcela.taxaAdministracao],
      ['fundo de reserva', parcela.fundoReserva],
      ['seguro', parcela.seguro],
      ['parcela', parcela.total],
      ['última parcela', plan.ultimaParcela.total],
      ['total pago', plan.totalPago],
    ]),
    ...(parcelaReduzida ? reductionLines(parcelaReduzida) : []),
    ...(reajuste.parcelas.length > 0 ? adjustmentLines(reajuste) : []),
    ...(lance ? bidLines('With a bid', lance) : []),
    ...(reajuste.lance && reajuste.lance.valor !== lance?.valor
      ? bidLines('At the projected price, a bid', reajuste.lance)
      : []),
    ...(Number(lance?.embutido) > 0
      ? ["The group's limit for an embedded bid is not checked: see its contract."]
      : []),
    ...(others.length > 0
      ? [
          'Other plans (choose one with --grupo and --credito):',
          ...others.map((other) => `  ${title(other)}, parcela ${other.parcela}`),
        ]
      : []),
  ].join('\n');
