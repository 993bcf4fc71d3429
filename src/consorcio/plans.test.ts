import { describe, expect, it } from 'vitest';
import { availability } from './availability.ts';
import { type Plan, plansFor, yearlyChange } from './plans.ts';

const plan = (grupo: string, credito: bigint, more: Partial<Plan> = {}): Plan => ({
  grupo,
  segmento: 'Imóvel',
  bem: 'Apartamento',
  credito,
  prazo: 200,
  realizadas: 0,
  vagas: 3,
  taxaAdministracao: 200_000n,
  fundoReserva: 0n,
  seguroMensal: 0n,
  seguroSobre: 'saldo',
  indice: 'INCC',
  ...more,
});
const plans = [
  plan('I1', 20_000_000n),
  plan('I2', 30_000_000n),
  plan('I3', 30_000_000n, { prazo: 150 }),
  plan('I4', 40_000_000n),
  plan('FULL', 30_000_000n, { vagas: 0 }),
  plan('V1', 30_000_000n, { segmento: 'Veículo leve' }),
];
const groups = (wish: Parameters<typeof plansFor>[1]) => plansFor(plans, wish).map(({ plan }) => plan.grupo);

describe('plans', () => {
  it('lists plans that offer at least the requested credit, by smallest credit and then lowest instalment', () => {
    expect(groups({ segmento: 'IMOVEL', credito: 25_000_000n })).toEqual(['I2', 'I3', 'I4']);
  });
  it('lists plans within an instalment budget, largest credit first', () => {
    // Plan I2's instalment equals the budget: a credit of 300,000.00 plus the 20 % fee, over 200 months, is
    // 1,800.00.
    expect(groups({ segmento: 'imóvel', parcela: 180_000n })).toEqual(['I2', 'I1']);
    expect(groups({ segmento: 'imóvel', parcela: 100n })).toEqual([]);
  });
  it('lists only plans that end within the maximum term', () => {
    expect(groups({ prazo: 150 })).toEqual(['I3']);
  });
});

describe('the yearly change of an index', () => {
  const months = (count: number) =>
    Array.from({ length: count }, (_, at) => ({
      indice: 'IPCA',
      mes: `20${20 + Math.floor(at / 12)}-${String((at % 12) + 1).padStart(2, '0')}`,
      variacao: at < count - 12 ? 900_000n : 10_000n,
    }));
  it("a price index's yearly change compounds its last twelve monthly changes, and is unknown if fewer than twelve are known", () => {
    expect(yearlyChange(months(30), 'IPCA')).toBe(126_825n); // Twelve monthly changes of 1 % compound to 12.6825 %: 1.01 ^ 12 = 1.126825…
    expect(yearlyChange(months(11), 'IPCA')).toBeUndefined();
    expect(yearlyChange(months(30), 'INCC')).toBeUndefined();
  });
});

it('a refusal names the ranges on sale in the segment, and within the term', () => {
  const offers = [
    plan('A', 20_000_000n),
    plan('B', 10_000_000n, { prazo: 100 }),
    plan('FULL', 90_000_000n, { vagas: 0 }),
  ];

  expect(availability(offers, { segmento: 'imovel', credito: 50_000_000n, prazo: 120 })).toBe(
    ' Available in Imóvel: credits of R$ 100000.00 to R$ 200000.00, instalments of R$ 1200.00, terms of 100 to 200 months.' +
      ' Within 120 months: credits of R$ 100000.00, instalments of R$ 1200.00, terms of 100 months.' +
      ' Try another amount, term or segment. On sale: Imóvel.',
  );
});
