/**
 * The sandbox's bank departments (areas) and lists of allowed values (domains), in the formats of the
 * parameters service (parametrizador) and the domain service.
 */

const creditPowers = [
  { poder: 'sign_credit_contract', consulta_poderes: true, garantia: 'fianca' },
  { poder: 'issue_credit_note', consulta_poderes: true, garantia: 'aval' },
  { poder: 'sign_guarantee', consulta_poderes: true },
  { poder: 'release_collateral', consulta_poderes: true },
  // For this kind of act, the bank department trusts the signers declared in the order request, and does not
  // look up the company's signing powers at the partner.
  { poder: 'sign_receipt_term', consulta_poderes: false },
  { poder: 'encumber_real_estate', consulta_poderes: true },
];

const day = 86_400;

const credit = {
  area_id: 'CRD01',
  sigla_area: 'CRD',
  nome_area: 'Crédito a Empresas',
  centro_custo: '10021',
  ativa: true,
  produto: 'credit',
  plataformas: ['bankline', 'mobile', 'web_portal'],
  meios_assinatura: ['digital', 'electronic'],
  tipos_requisitante: ['pessoa_juridica', 'pessoa_fisica'],
  poderes: creditPowers,
  valor: { obrigatorio: true, minimo: '1.00', maximo: '50000000.00' },
  garantidores: { minimo: 0, maximo: 5 },
  maximo_representantes: 20,
  idade_maxima_evidencia_segundos: 0,
  limite_indeterminado_segundos: 3 * day,
  retencao_rascunho_dias: 30,
  retencao_evidencia_dias: 3_650,
  hosts_assinatura: ['assinar.banco.example'],
  permite_callback: true,
  notifica_participantes: true,
  email_recusas: 'credito.recusas@banco.example',
};

/**
 * The sandbox's bank departments (areas). All sample orders use `CRD01`. `CRD02` is similar, with a 30-day
 * signing deadline. `CAM01` is more restrictive. `CTA01` needs no amount or product. `TST01` times out
 * undetermined orders after two seconds, and `TST02` expires unsigned ones after five. `ENC01` is inactive.
 */
export const areas: readonly (Omit<typeof credit, 'produto' | 'email_recusas'> & {
  produto: string | null;
  email_recusas: string | null;
  prazo_assinatura_segundos?: number;
})[] = [
  credit,
  {
    ...credit,
    area_id: 'CRD02',
    sigla_area: 'CRP',
    nome_area: 'Crédito Rural',
    centro_custo: '10022',
    prazo_assinatura_segundos: 30 * day,
  },
  {
    ...credit,
    area_id: 'CAM01',
    sigla_area: 'CAM',
    nome_area: 'Câmbio',
    centro_custo: '20010',
    produto: 'fx',
    plataformas: ['bankline'],
    meios_assinatura: ['digital'],
    tipos_requisitante: ['pessoa_juridica'],
    poderes: [{ poder: 'close_fx_contract', consulta_poderes: true }],
    garantidores: { minimo: 0, maximo: 0 },
    idade_maxima_evidencia_segundos: 300,
    permite_callback: false,
  },
  {
    ...credit,
    area_id: 'CTA01',
    sigla_area: 'CTA',
    nome_area: 'Abertura de Contas',
    centro_custo: '30005',
    produto: null,
    poderes: [{ poder: 'open_account', consulta_poderes: true }],
    valor: { obrigatorio: false, minimo: '0.00', maximo: '0.00' },
    notifica_participantes: false,
    email_recusas: null,
  },
  {
    ...credit,
    area_id: 'TST01',
    sigla_area: 'TST',
    nome_area: 'Homologação',
    centro_custo: '99001',
    limite_indeterminado_segundos: 2,
  },
  {
    ...credit,
    area_id: 'TST02',
    sigla_area: 'TSP',
    nome_area: 'Homologação de Prazos',
    centro_custo: '99002',
    prazo_assinatura_segundos: 5,
  },
  {
    ...credit,
    area_id: 'ENC01',
    sigla_area: 'ENC',
    nome_area: 'Consórcio (encerrada)',
    centro_custo: '10099',
    ativa: false,
  },
];

const platform = (id: string, name: string, type: string, needsOperators: boolean) => ({
  plataforma_id: id,
  nome_plataforma: name,
  tipo_plataforma: type,
  exige_cadastro_unico: needsOperators,
});

export const domains = {
  plataformas: [
    platform('bankline', 'Bankline Empresas', 'internet', true),
    platform('mobile', 'Aplicativo', 'mobile', false),
    platform('web_portal', 'Portal de Assinaturas', 'internet', false),
    platform('branch', 'Agência', 'presencial', false),
    { ...platform('phone', 'Central Telefônica', 'telefone', false), ativo: false },
  ],
  meios_assinatura: [
    { meio_assinatura_id: 'digital', tipo_assinatura: 'Assinatura digital (ICP-Brasil)' },
    { meio_assinatura_id: 'electronic', tipo_assinatura: 'Assinatura eletrônica' },
    { meio_assinatura_id: 'handwritten', tipo_assinatura: 'Assinatura de próprio punho' },
  ],
  poderes: [
    { poder_id: 'sign_credit_contract', nome_poder: 'Contratar operação de crédito' },
    { poder_id: 'issue_credit_note', nome_poder: 'Emitir cédula de crédito bancário' },
    { poder_id: 'sign_guarantee', nome_poder: 'Prestar garantia' },
    { poder_id: 'release_collateral', nome_poder: 'Liberar garantia' },
    { poder_id: 'sign_receipt_term', nome_poder: 'Assinar termo de recebimento' },
    { poder_id: 'close_fx_contract', nome_poder: 'Fechar contrato de câmbio' },
    { poder_id: 'open_account', nome_poder: 'Abrir conta' },
    { poder_id: 'encumber_real_estate', nome_poder: 'Onerar imóvel' },
  ],
};

/**
 * Keys of the powers (kinds of act, such as opening an account) for which generated companies have signing
 * rules.
 */
export const companyPowers = [
  'sign_credit_contract',
  'sign_guarantee',
  'release_collateral',
  'close_fx_contract',
  'open_account',
];
