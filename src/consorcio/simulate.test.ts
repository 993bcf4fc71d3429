import { describe, expect, it } from 'vitest';
import type { Plan } from './plans.ts';
import { simulate } from './simulate.ts';

const plan = (credito: bigint, prazo: number, taxa: bigint, fundoReserva: bigint): Plan => ({
  grupo: 'A00060',
  segmento: 'Veículo leve',
  bem: 'Automóvel',
  credito,
  prazo,
  realizadas: 0,
  vagas: 1,
  taxaAdministracao: taxa,
  fundoReserva,
  seguroMensal: 0n,
  seguroSobre: 'saldo',
  indice: 'IPCA',
});

// Public examples, with their sources in docs/reference/consorcio.md.
it.each([
  [3_000_000n, 60, 150_000n, 20_000n, ['500.00', '75.00', '10.00', '585.00'], '585.00', '35100.00'],
  [2_400_000n, 50, 150_000n, 20_000n, ['480.00', '72.00', '9.60', '561.60'], '561.60', '28080.00'],
  [6_000_000n, 60, 150_000n, 20_000n, ['1000.00', '150.00', '20.00', '1170.00'], '1170.00', '70200.00'],
  [5_000_000n, 60, 150_000n, 0n, ['833.33', '125.00', '0.00', '958.33'], '958.53', '57500.00'],
])(
  'reproduces a published consórcio example with a credit of %s cents over %i months',
  (credit, months, fee, reserve, [common, admin, fund, total], last, paid) => {
    expect(simulate(plan(credit, months, fee, reserve), { anual: 0n })).toMatchObject({
      parcela: { fundoComum: common, taxaAdministracao: admin, fundoReserva: fund, seguro: '0.00', total },
      ultimaParcela: { total: last },
      totalPago: paid,
    });
  },
);

describe('a simulation', () => {
  const car = plan(3_000_000n, 60, 150_000n, 20_000n);

  it('reports the total cost as a percentage of the credit', () => {
    expect(simulate(car, { anual: 0n }).custoPercentual).toBe('17.0000');
  });

  it('projects the yearly index adjustment of the instalments', () => {
    const { reajuste } = simulate(car, { anual: 50_000n });
    expect(reajuste.parcelas.map(({ mes, credito, parcela }) => [mes, credito, parcela])).toEqual([
      [13, '31500.00', '614.25'],
      [25, '33075.00', '644.97'],
      [37, '34728.75', '677.21'],
      [49, '36465.19', '711.07'],
    ]);
  });

  it("counts the years between price adjustments from the group's first assembly", () => {
    const { reajuste } = simulate({ ...car, prazo: 55, realizadas: 5 }, { anual: 50_000n });
    expect(reajuste.parcelas.map(({ mes }) => mes)).toEqual([8, 20, 32, 44]);
  });

  it("splits a bid into the member's own funds and the amount deducted from the credit", () => {
    const lance = { recursosProprios: 100_000n, embutido: 200_000n, mes: 1 };
    expect(simulate(car, { anual: 0n, lance }).lance).toEqual({
      mes: 1,
      valor: '9000.00',
      recursosProprios: '3000.00',
      embutido: '6000.00',
      creditoLiquido: '24000.00',
      reduzindoPrazo: {
        parcelasQuitadas: 15,
        parcelasRestantes: 44,
        parcela: '585.00',
        ultimaParcela: '360.00',
      },
      reduzindoParcela: {
        parcelasQuitadas: 0,
        parcelasRestantes: 59,
        parcela: '432.45',
        ultimaParcela: '432.90',
      },
    });
  });

  it('spreads what a reduced instalment left unpaid over the months after contemplation', () => {
    // 12 × 292.50 leaves 31,590.00 for 48 months.
    expect(simulate(car, { anual: 0n, reduction: { percentual: 500_000n, mes: 12 } })).toMatchObject({
      parcela: { total: '292.50' },
      parcelaReduzida: { depois: { total: '658.13' } },
      totalPago: '35100.00',
    });
  });

  it('applies a bid to the balance that a reduced instalment left', () => {
    // 20 × 292.50 leaves 40 × 731.25, and the bid is 5,850.00.
    const lance = { recursosProprios: 195_000n, embutido: 0n, mes: 20 };

    expect(
      simulate(car, { anual: 0n, lance, reduction: { percentual: 500_000n, mes: 20 } }).lance,
    ).toMatchObject({
      reduzindoPrazo: { parcelasQuitadas: 8, parcela: '731.25' },
      reduzindoParcela: { parcela: '585.00' },
    });
  });

  it('also gives a later bid at the projected price', () => {
    const lance = { recursosProprios: 100_000n, embutido: 200_000n, mes: 25 };

    expect(simulate(car, { anual: 50_000n, lance })).toMatchObject({
      lance: { valor: '9000.00' },
      reajuste: { lance: { valor: '9922.50', reduzindoParcela: { parcela: '361.46' } } },
    });
  });

  it('projects the instalments and the total with the bid', () => {
    const lance = { recursosProprios: 100_000n, embutido: 200_000n, mes: 1 };
    const { reajuste } = simulate(car, { anual: 0n, lance });

    // The credit pays 6,000.00 of the 35,100.00.
    expect(reajuste.comLance).toMatchObject({
      reduzindoPrazo: { meses: 45, totalPago: '29100.00' },
      reduzindoParcela: { meses: 60, totalPago: '29100.00' },
    });
    expect(reajuste.comLance?.reduzindoParcela.parcelas[0]).toEqual({ mes: 2, parcela: '432.45' });
  });

  it('caps a bid at the outstanding balance', () => {
    const lance = { recursosProprios: 900_000n, embutido: 100_000n, mes: 58 };
    expect(simulate(car, { anual: 0n, lance }).lance).toMatchObject({
      valor: '1170.00',
      recursosProprios: '0.00',
      embutido: '1170.00',
      reduzindoPrazo: { parcelasQuitadas: 2, parcelasRestantes: 0, parcela: '0.00' },
    });
  });
});
