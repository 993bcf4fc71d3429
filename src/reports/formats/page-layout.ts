import type { OutputColumn } from '../../platform/io/writers/report-file.ts';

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
  posicao: 0.8,
  versao: 0.8,
};

/**
 * Returns the A4 page layout: portrait for few columns, otherwise landscape. Column widths are proportional
 * to their typical content.
 */
export const layoutFor = (columns: readonly OutputColumn[]) => {
  const isWide = columns.length > 5 || columns.some(({ type }) => type === 'json');
  const [width, height] = isWide ? [longSide, shortSide] : [shortSide, longSide];
  const [margin, padding] = [34, 3];
  const shares = columns.map(({ name, type }) => byName[name] ?? weights[type]);
  const whole = shares.reduce((sum, share) => sum + share, 0);
  const fontSize = columns.length > 14 ? 5 : columns.length > 9 ? 6 : 7;
  return {
    orientation: isWide ? ('landscape' as const) : ('portrait' as const),
    width,
    height,
    margin,
    padding,
    fontSize,
    lineHeight: fontSize * 1.28,
    /** Column widths in points, excluding padding. */
    widths: shares.map((share) => ((width - 2 * margin) * share) / whole - 2 * padding),
  };
};
