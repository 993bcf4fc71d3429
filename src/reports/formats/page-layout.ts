import type { OutputColumn } from '../../platform/io/writers/report-file.ts';
import { sumOf } from '../../shared/sum.ts';

export type Layout = ReturnType<typeof layoutFor>;

/** A4 page size in points. */
const [shortSide, longSide] = [595.28, 841.89];

const weights: { readonly [Type in OutputColumn['type']]: number } = {
  integer: 0.7,
  timestamp: 1.5,
  text: 2,
  flat: 1.8,
  list: 2.4,
  json: 5,
};

/** Relative widths of specific columns, which override the default for their type. */
const byName: Readonly<Record<string, number>> = {
  area_id: 0.9,
  status_ordem: 1.2,
  contrato_id: 1.5,
  valor_centavos: 1.7,
  ordem_id: 2.6,
  documento: 2,
  ato: 1.7,
  situacao: 1.6,
  assinaturas: 1.2,
  dia_assinatura: 1,
  posicao: 0.8,
  versao: 0.8,
};

/** The widths in ems that keep a value whole in Helvetica: a date, an amount below R$ 10 billion, a CNPJ, or a long word. */
const unbrokenWidths: Readonly<Record<string, number>> = {
  valor_centavos: 9.5,
  documento: 9.5,
  dia_assinatura: 6.2,
  assinaturas: 6,
  area_id: 7.2,
};

const unbrokenWidth = ({ name, type }: OutputColumn): number =>
  type === 'timestamp' ? 9.5 : (unbrokenWidths[name] ?? 0);

type Claim = { readonly share: number; readonly min: number };

/** Divides a width by the claims' shares. A claim that would get less than its minimum gets that, at the others' cost. */
const divideWidth = (width: number, claims: readonly Claim[]): number[] => {
  let flexible = claims;

  for (;;) {
    const fixed = claims.filter((claim) => !flexible.includes(claim));
    const unit = (width - sumOf(fixed, ({ min }) => min)) / sumOf(flexible, ({ share }) => share);
    const satisfied = flexible.filter(({ share, min }) => share * unit >= min);
    if (satisfied.length === flexible.length || satisfied.length === 0) {
      return claims.map((claim) => (fixed.includes(claim) ? claim.min : claim.share * unit));
    }
    flexible = satisfied;
  }
};

/**
 * Returns the A4 page layout: portrait for few columns, otherwise landscape. Column widths are proportional
 * to their typical content.
 */
export const layoutFor = (columns: readonly OutputColumn[]) => {
  const isWide = columns.length > 5 || columns.some(({ type }) => type === 'json');
  const [width, height] = isWide ? [longSide, shortSide] : [shortSide, longSide];
  const [margin, padding] = [34, 3];
  const fontSize = columns.length > 14 ? 5 : columns.length > 9 ? 6 : 7;
  const claims = columns.map((column) => ({
    share: byName[column.name] ?? weights[column.type],
    min: unbrokenWidth(column) * fontSize + 2 * padding,
  }));

  return {
    orientation: isWide ? ('landscape' as const) : ('portrait' as const),
    width,
    height,
    margin,
    padding,
    fontSize,
    lineHeight: fontSize * 1.28,
    /** Column widths in points, excluding padding. */
    widths: divideWidth(width - 2 * margin, claims).map((column) => column - 2 * padding),
  };
};
