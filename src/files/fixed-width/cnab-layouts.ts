// Layouts of collection return files (retorno de cobrança), by bank code.

import { boundsOf, type FixedField, type FixedLayout, fixedLayoutSchema } from '../tables/fixed-layout.ts';

/** Positions by column. Null if a bank's file lacks the field. */
type Places = Readonly<Record<string, string | null>>;

const fieldOf = (name: string, at: string): FixedField => {
  if (/^(valor|tarifa|juros|desconto|abatimento|outros_creditos)/.test(name)) return { at, decimals: 2 };
  if (!/^vencimento$|_em$/.test(name)) return { at };

  const [from, to] = boundsOf(at);
  return { at, date: to - from === 6 ? 'ddMMyy' : 'ddMMyyyy' };
};

const fields = (places: Places): Record<string, FixedField> =>
  Object.fromEntries(Object.entries(places).flatMap(([name, at]) => (at ? [[name, fieldOf(name, at)]] : [])));

/** The columns that come last, wherever their fields are, so that those of earlier releases keep their positions. */
export const trailingColumns = (width: number): string[] => [
  ...(width === 400 ? ['valor_liquido'] : []),
  'abatimento',
  'outros_creditos',
  'uso_empresa',
  'motivos',
];

const segmentT = {
  movimento: '16-17',
  nosso_numero: '38-57',
  documento: '59-73',
  vencimento: '74-81',
  valor: '82-96',
  pagador: '149-188',
  tarifa: '199-213',
  uso_empresa: '106-130',
  motivos: '214-223',
};
const segmentU = {
  juros: '18-32',
  desconto: '33-47',
  abatimento: '48-62',
  valor_pago: '78-92',
  valor_liquido: '93-107',
  ocorrido_em: '138-145',
  credito_em: '146-153',
};

const [santander, caixa, btg] = ['033', '104', '208'];

/** Where each bank's segment T differs from FEBRABAN's. */
const banks240: Readonly<Record<string, Places>> = {
  '001': {}, // Banco do Brasil
  [santander]: {
    nosso_numero: '41-53',
    documento: '55-69',
    vencimento: '70-77',
    valor: '78-92',
    pagador: '144-183',
    tarifa: '194-208',
    uso_empresa: '101-125',
    motivos: '209-218',
  },
  '041': {}, // Banrisul
  '085': {}, // Ailos
  [caixa]: { nosso_numero: '40-56', documento: '59-69' },
  '133': {}, // Cresol
  [btg]: {},
  '237': {}, // Bradesco
  '341': { nosso_numero: '41-48', documento: '59-68', motivos: '214-221' }, // Itaú
  '748': {}, // Sicredi
  '756': { nosso_numero: '38-47' }, // Sicoob
};

/** `isAligned`: the file header has its return mark in place, so the date after it can be trusted. */
export const cnab240Layout = (bank: string, isAligned: boolean): FixedLayout | undefined => {
  const own = banks240[bank];
  if (!own) return undefined;

  // BTG states no record counts.
  const counted = (check: object): object[] => (bank === btg ? [] : [check]);
  const layout: FixedLayout = fixedLayoutSchema.parse({
    width: 240,
    records: {
      file_header: {
        when: { 8: '0' },
        role: 'header',
        fields: fields({ banco: '1-3', gerado_em: isAligned ? '144-151' : null }),
      },
      batch_header: { when: { 8: '1' }, role: 'header', fields: { lote: { at: '4-7', decimals: 0 } } },
      segment_t: { when: { 8: '3', 14: 'T' }, fields: fields({ ...segmentT, ...own }) },
      segment_u: { when: { 8: '3', 14: 'U' }, role: 'continuation', fields: fields(segmentU) },
      segment_y: { when: { 8: '3', 14: 'Y' }, role: 'skip' },
      ...(bank === caixa && { segment_w: { when: { 8: '3', 14: 'W' }, role: 'skip' } }),
      batch_trailer: {
        when: { 8: '5' },
        role: 'trailer',
        checks: counted({ at: '18-23', count: 'all', since: 'batch_header' }),
      },
      file_trailer: {
        when: { 8: '9' },
        role: 'trailer',
        checks: [{ at: '18-23', count: ['batch_header'] }, ...counted({ at: '24-29', count: 'all' })],
      },
    },
  });

  // Santander's manual counts a batch's header and trailer, and many of its files do not.
  if (bank === santander)
    for (const check of layout.records['batch_trailer']?.checks ?? []) check.mayOmit = 2;
  return layout;
};

const detail = {
  movimento: '109-110',
  nosso_numero: '63-73',
  documento: '117-126',
  vencimento: '147-152',
  valor: '153-165',
  tarifa: '176-188',
  juros: '267-279',
  desconto: '241-253',
  valor_pago: '254-266',
  ocorrido_em: '111-116',
  credito_em: '296-301',
  abatimento: '228-240',
  outros_creditos: '280-292',
  uso_empresa: '38-62',
};

const [bancoDoBrasil, sicredi] = ['001', '748'];

/** CNAB 400 has no standard. These are each bank's differences from the most common positions. */
const banks400: Readonly<Record<string, Places>> = {
  [bancoDoBrasil]: {
    nosso_numero: '64-80',
    tarifa: '182-188',
    credito_em: '176-181',
    uso_empresa: '39-63',
    motivos: '87-88',
  },
  '004': { nosso_numero: '63-70', credito_em: null, outros_creditos: null }, // Banco do Nordeste
  [santander]: { nosso_numero: '63-70', motivos: '137-145' },
  '041': { nosso_numero: '63-72', motivos: '383-392' }, // Banrisul
  // BRB
  '070': {
    gerado_em: '95-102',
    nosso_numero: '71-82',
    documento: null,
    ocorrido_em: '111-118',
    vencimento: '149-156',
    valor: '157-169',
    tarifa: '180-192',
    juros: null,
    desconto: null,
    valor_pago: '258-270',
    credito_em: '300-307',
    abatimento: null,
    outros_creditos: null,
    uso_empresa: null,
  },
  // Inter
  '077': {
    movimento: '90-91',
    nosso_numero: '71-81',
    documento: '98-107',
    ocorrido_em: '92-97',
    vencimento: '119-124',
    valor: '125-137',
    tarifa: null,
    juros: null,
    desconto: null,
    valor_pago: '160-172',
    credito_em: '173-178',
    abatimento: null,
    outros_creditos: null,
    motivos: '241-380',
  },
  [caixa]: { nosso_numero: '57-73', credito_em: '294-299', uso_empresa: '32-56', motivos: '80-82' },
  '133': { nosso_numero: '71-82', motivos: '319-328' }, // Cresol
  '224': { credito_em: null, outros_creditos: null, motivos: '378-385' }, // Fibra
  '237': { nosso_numero: '71-82', motivos: '319-328' }, // Bradesco
  '336': { gerado_em: '125-130' }, // C6
  '341': { nosso_numero: '63-70', valor_liquido: '254-266', motivos: '378-385' }, // Itaú
  '399': { credito_em: null, outros_creditos: null, motivos: '302-303' }, // HSBC
  '435': { credito_em: '386-391', motivos: '319-328' }, // Delbank
  '643': { credito_em: null, outros_creditos: null, motivos: '378-385' }, // Pine
  '712': { nosso_numero: '71-82', motivos: '319-328' }, // Ourinvest
  [sicredi]: { nosso_numero: '48-62', uso_empresa: null, motivos: '319-328' },
  '756': { tarifa: '182-188', credito_em: '176-181' }, // Sicoob
};

export const cnab400Layout = (bank: string): FixedLayout | undefined => {
  if (!banks400[bank]) return undefined;

  const { gerado_em = '95-100', ...own } = banks400[bank];
  const [header, row] = [fields({ banco: '77-79', gerado_em }), fields({ ...detail, ...own })];
  if (bank === sicredi) {
    header['gerado_em'] = { at: '95-102', date: 'yyyyMMdd' };
    row['credito_em'] = { at: '329-336', date: 'yyyyMMdd' };
  }

  // Optional records have Pix codes, split payments and cheques.
  const optional = [...'23458'].map((type) => [`type_${type}`, { when: { 1: type }, role: 'skip' }]);
  return fixedLayoutSchema.parse({
    width: 400,
    records: {
      header: { when: { 1: '0' }, role: 'header', fields: header },
      detail: { when: { 1: bank === bancoDoBrasil ? '7' : '1' }, fields: row },
      ...Object.fromEntries(optional),
      trailer: { when: { 1: '9' }, role: 'trailer', checks: [{ at: '395-400', count: 'all' }] },
    },
  });
};
