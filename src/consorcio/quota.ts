import { dividedRound } from '../shared/decimal.ts';
import { maskCpf } from '../shared/mask.ts';
import { fullShare, percentageOf } from './instalments.ts';
import { percent, reais } from './simulate.ts';

/**
 * An instalment as recorded in the consórcio database. Amounts are in cents; `valor` is the instalment's
 * amount without the insurance premium.
 */
type BookedInstalment = {
  readonly numero: number;
  readonly vencimento: string;
  readonly valor: bigint;
  readonly seguro: bigint;
  /**
   * The asset's price when the instalment was booked, as a multiple of its price on the day the quota was
   * sold, in units of 10⁻¹³.
   */
  readonly indice: bigint;
  readonly pagaEm: string | undefined;
};

export type Quota = {
  readonly grupo: string;
  readonly numero: number;
  /** Number of members who held this quota before the current one. */
  readonly versao: number;
  /** The asset's price on the day the quota was sold, in cents. */
  readonly credito: bigint;
  readonly taxaAdministracao: bigint;
  readonly fundoReserva: bigint;
  readonly nome: string;
  readonly documento: string;
  readonly contemplacao:
    | { readonly assembleia: number; readonly em: string; readonly lance: bigint | undefined }
    | undefined;
  readonly parcelas: readonly BookedInstalment[];
};

/**
 * Masks a person's name: `João Lima Sá` becomes `João L. S.`. A company's name is not personal data, and is
 * kept.
 */
const maskedName = (nome: string, documento: string): string =>
  documento.length === 14
    ? nome
    : nome
        .split(/\s+/)
        .map((part, at) => (at === 0 ? part : `${[...part][0]}.`))
        .join(' ');

const sum = (instalments: readonly BookedInstalment[], part: 'valor' | 'seguro'): bigint =>
  instalments.reduce((total, instalment) => total + instalment[part], 0n);

/**
 * Returns a quota's paid and owed amounts, in reais and, as the law requires, as a percentage of the price
 * (Lei 11.795/2008, art. 27, §1). `today` is like `2026-12-18`.
 */
export const quotaView = (quota: Quota, today: string) => {
  const { parcelas, credito, contemplacao, documento } = quota;
  const priceOf = ({ indice }: BookedInstalment): bigint => dividedRound(credito * indice, 10n ** 13n);
  const paid = parcelas.filter(({ pagaEm }) => pagaEm !== undefined);
  const open = parcelas.filter(({ pagaEm }) => pagaEm === undefined);
  const overdue = open.filter(({ vencimento }) => vencimento < today);
  const [next] = open.filter(({ vencimento }) => vencimento >= today);
  const all = 1_000_000n + quota.taxaAdministracao + quota.fundoReserva;
  const paidShare = paid.reduce(
    (share, instalment) => share + (instalment.valor * fullShare) / priceOf(instalment),
    0n,
  );
  // Once every instalment is paid, any rounding remainder counts as paid too.
  const paidPercent = open.length === 0 ? all : percentageOf(paidShare);
  const newest = open.at(-1) ?? parcelas.at(-1);
  return {
    grupo: quota.grupo,
    cota: quota.numero,
    versao: quota.versao,
    consorciado: {
      nome: maskedName(quota.nome, documento),
      documento: documento.length === 11 ? maskCpf(documento) : documento,
    },
    credito: reais(newest ? priceOf(newest) : credito),
    contemplacao: contemplacao
      ? {
          assembleia: contemplacao.assembleia,
          em: contemplacao.em,
          forma: contemplacao.lance === undefined ? ('sorteio' as const) : ('lance' as const),
          lance: contemplacao.lance === undefined ? null : percent(contemplacao.lance),
        }
      : null,
    pago: {
      parcelas: paid.length,
      percentual: percent(paidPercent),
      valor: reais(sum(paid, 'valor')),
      seguro: reais(sum(paid, 'seguro')),
    },
    devido: {
      parcelas: open.length,
      percentual: percent(all - paidPercent),
      valor: reais(sum(open, 'valor')),
    },
    emAtraso: { parcelas: overdue.length, valor: reais(sum(overdue, 'valor') + sum(overdue, 'seguro')) },
    proximaParcela: next
      ? { numero: next.numero, vencimento: next.vencimento, valor: reais(next.valor + next.seguro) }
      : null,
  };
};
