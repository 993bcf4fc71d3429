import { z } from 'zod';
import { decimalOf } from '../shared/decimal.ts';
import { failsWith } from '../shared/schema-violations.ts';
import { violation } from '../shared/wording/violations/violations.ts';
import { type Plan, plansFor } from './plans.ts';
import { type Quota, quotaView } from './quota.ts';
import { planView, simulate } from './simulate.ts';

/**
 * Request and response schemas of the consórcio routes. Field names are the Portuguese terms that contracts
 * and salespeople use.
 */
const reais = z.string().describe('Reais with two decimals: `585.00`.');
const percent = z.string().describe('Percentage with four decimals: `1.9500`.');
const day = z.iso.date();

const decimal = (pattern: RegExp, places: number, expected: string | z.core.$ZodCheckRegexParams) =>
  z
    .string()
    .regex(pattern, expected)
    .transform((text) => decimalOf(text, places) ?? 0n);

const amount = decimal(/^\d{1,11}(\.\d{1,2})?$/, 2, 'expected reais as text, such as "30000.00"');
const percentage = decimal(/^(100|\d{1,2})(\.\d{1,4})?$/, 4, failsWith(violation('percentage'))).refine(
  (value) => value <= 1_000_000n,
  'expected at most "100"',
);

const reducedShare = percentage
  .refine((value) => value > 0n, 'expected more than "0"')
  .describe(
    'Percentage of the instalment that is paid until contemplation. `parcela` is then the reduced one.',
  );

const group = z
  .string()
  .toUpperCase()
  .regex(/^[A-Z0-9]{1,6}$/, failsWith(violation('group_code')));
const months = z.coerce.number().int().min(1).max(240);
const segment = z.string().min(1).max(40).describe('`Imóvel`; accents and capitals do not matter.');

const examplePlan: Plan = {
  grupo: 'A00060',
  segmento: 'Veículo leve',
  bem: 'Automóvel popular',
  credito: 3_000_000n,
  prazo: 60,
  realizadas: 0,
  vagas: 108,
  taxaAdministracao: 150_000n,
  fundoReserva: 20_000n,
  seguroMensal: 0n,
  seguroSobre: 'saldo',
  indice: 'IPCA',
};

export const plansQuerySchema = z.strictObject({
  segmento: segment.optional(),
  credito: amount.optional().describe('Only credits of at least this amount, smallest first.'),
  parcela: amount.optional().describe('Only instalments of at most this amount, largest credit first.'),
  prazo: months.optional().describe('Max term in months.'),
  parcelaReduzida: reducedShare.optional(),
  limit: z.coerce.number().int().min(1).max(500).default(50),
});

const plan = z.object({
  grupo: z.string(),
  segmento: z.string(),
  bem: z.string(),
  credito: reais,
  prazo: z.int().describe('Number of months that a new member pays: the remaining term of the group.'),
  parcela: reais.describe('The first instalment, including insurance.'),
  taxaAdministracao: percent.describe('Percentage of the credit, over the whole term.'),
  fundoReserva: percent.describe('Percentage of the credit, over the whole term.'),
  seguroMensal: z.string().describe('Monthly percentage, with six decimals.'),
  indice: z.string().describe('The index used for the annual price adjustment.'),
  vagas: z.int().describe('Available quotas.'),
});

export const plansSchema = z.object({ items: z.array(plan) }).meta({
  title: 'ConsorcioPlans',
  examples: [{ items: plansFor([examplePlan], {}).map(planView) }],
});

const bid = z
  .strictObject({
    recursosProprios: percentage.default(0n).describe('Percentage of the credit that the member pays.'),
    embutido: percentage
      .default(0n)
      .describe(
        'Percentage deducted from the credit itself (embedded bid). The limit of the group is not checked.',
      ),
    mes: z.int().min(1).max(240).default(1).describe('Month of the assembly at which the bid wins.'),
  })
  .refine(
    ({ recursosProprios, embutido }) =>
      recursosProprios + embutido > 0n && recursosProprios + embutido <= 1_000_000n,
    'expected a bid of more than 0 and at most 100 % of the credit',
  );

export const simulationBodySchema = z
  .strictObject({
    segmento: segment.optional(),
    grupo: group.optional().describe('Only this group.'),
    credito: amount.optional().describe('The credit amount needed. Send either this or `parcela`.'),
    parcela: amount.optional().describe('The max monthly instalment.'),
    prazo: months.optional().describe('Max term in months.'),
    reajusteAnual: percentage
      .optional()
      .describe(
        "Assumed annual price change. Default: the change in the group's index over the last twelve months.",
      ),
    lance: bid.optional(),
    parcelaReduzida: z
      .strictObject({
        percentual: reducedShare,
        mes: z
          .int()
          .min(1)
          .max(240)
          .optional()
          .describe('Month of contemplation. Default: that of the bid, or else half the term.'),
      })
      .optional(),
  })
  .refine(({ lance, parcelaReduzida }) => !lance || (parcelaReduzida?.mes ?? lance.mes) === lance.mes, {
    path: ['parcelaReduzida', 'mes'],
    message: 'expected the month of the bid, which is the contemplation',
  })
  .refine(
    ({ credito, parcela }) => (credito === undefined) !== (parcela === undefined),
    'expected either credito or parcela',
  )
  .meta({
    title: 'NewConsorcioSimulation',
    'x-examples': {
      credit: {
        value: {
          segmento: 'Veículo leve',
          credito: '30000.00',
          lance: { recursosProprios: '10', embutido: '20' },
        },
      },
    },
  });

const instalment = z.object({
  fundoComum: reais,
  taxaAdministracao: reais,
  fundoReserva: reais,
  seguro: reais,
  total: reais,
});

const payoff = z.object({
  parcelasQuitadas: z.int(),
  parcelasRestantes: z.int(),
  parcela: reais.describe('The next instalment; 0.00 if nothing is owed.'),
  ultimaParcela: reais,
});

const bidResult = z.object({
  mes: z.int(),
  valor: reais.describe('Capped at the balance in that month.'),
  recursosProprios: reais,
  embutido: reais,
  creditoLiquido: reais.describe('The credit remaining for the purchase.'),
  reduzindoPrazo: payoff.describe('The result if the bid pays off the last instalments.'),
  reduzindoParcela: payoff.describe('The result if the bid reduces every instalment.'),
});

const projection = z.object({
  parcelas: z
    .array(z.object({ mes: z.int(), parcela: reais }))
    .describe('After the bid, and after each adjustment.'),
  meses: z.int(),
  totalPago: reais.describe("The instalments and the bid's own funds."),
});

export const simulationSchema = z
  .object({
    grupo: z.string(),
    segmento: z.string(),
    bem: z.string(),
    credito: reais,
    prazo: z.int(),
    parcela: instalment,
    ultimaParcela: instalment.describe('Absorbs the rounding remainder, and has less insurance.'),
    totalPago: reais,
    custoPercentual: percent.describe('Total paid in excess of the credit, as a percentage of the credit.'),
    reajuste: z
      .object({
        indice: z.string(),
        anual: percent,
        semHistorico: z
          .boolean()
          .optional()
          .describe(
            'True if the index has fewer than twelve months. No change is then assumed: send `reajusteAnual`.',
          ),
        parcelas: z.array(z.object({ mes: z.int(), credito: reais, parcela: reais })),
        totalPago: reais,
        lance: bidResult.optional().describe('The bid at the projected prices.'),
        comLance: z
          .object({ reduzindoPrazo: projection, reduzindoParcela: projection })
          .optional()
          .describe('The projection with the bid. `parcelas` and `totalPago` above are without it.'),
      })
      .describe(
        'The instalment if the price changes as assumed. All other amounts are at the current price.',
      ),
    parcelaReduzida: z
      .object({
        percentual: percent,
        mes: z.int().describe('The last month with the reduced instalment.'),
        depois: instalment.describe('The instalment after contemplation, without a bid.'),
      })
      .optional(),
    lance: bidResult.optional(),
  })
  .meta({
    title: 'ConsorcioSimulation',
    examples: [
      simulate(examplePlan, {
        anual: 45_000n,
        lance: { recursosProprios: 100_000n, embutido: 200_000n, mes: 1 },
      }),
    ],
  });

export const quotaParamsSchema = z.object({
  grupo: group,
  cota: z.coerce.number().int().min(1).max(32_767),
});

const exampleQuota: Quota = {
  grupo: 'M00050',
  numero: 2,
  versao: 0,
  credito: 2_400_000n,
  taxaAdministracao: 150_000n,
  fundoReserva: 20_000n,
  nome: 'Marcela Dias Lima',
  documento: '52998224725',
  contemplacao: { assembleia: 1, em: '2026-11-15', lance: 117_000n },
  parcelas: Array.from({ length: 50 }, (_, at) => ({
    numero: at + 1,
    vencimento: `${2026 + Math.floor((at + 10) / 12)}-${String(((at + 10) % 12) + 1).padStart(2, '0')}-15`,
    valor: 56_160n,
    seguro: 0n,
    indice: 10n ** 13n,
    pagaEm: at < 2 || at >= 45 ? '2026-11-15 10:00:00' : undefined,
  })),
};

export const quotaSchema = z
  .object({
    grupo: z.string(),
    cota: z.int(),
    versao: z.int().describe('Number of previous holders.'),
    consorciado: z
      .object({ nome: z.string(), documento: z.string() })
      .describe('Masked, except for companies.'),
    credito: reais.describe('The last recorded price of the asset.'),
    contemplacao: z
      .object({
        assembleia: z.int(),
        em: day,
        forma: z.enum(['sorteio', 'lance']),
        lance: percent.nullable().describe('Percentage of the credit.'),
      })
      .nullable(),
    pago: z.object({ parcelas: z.int(), percentual: percent, valor: reais, seguro: reais }),
    devido: z
      .object({ parcelas: z.int(), percentual: percent, valor: reais })
      .describe('At the current price, excluding insurance.'),
    emAtraso: z.object({ parcelas: z.int(), valor: reais }),
    proximaParcela: z.object({ numero: z.int(), vencimento: day, valor: reais }).nullable(),
  })
  .meta({ title: 'ConsorcioQuota', examples: [quotaView(exampleQuota, '2026-12-18')] });
