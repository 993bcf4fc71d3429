import { autoCompactionProperty, orderListOwner, type TableDefinition } from '../../lake/lake.ts';

/**
 * The order desk's tables in the lake. The names and columns of the first five follow the business data model
 * and must not change.
 */
export const lakeTables = {
  'gold.envelopes': {
    columns: [
      { name: 'envelope_id', type: 'string', required: true, doc: 'Número da ordem' },
      { name: 'area_id', type: 'string', required: true, doc: 'Área que a pediu' },
      { name: 'data_criacao', type: 'timestamptz', required: true },
      {
        name: 'status_envelope',
        type: 'string',
        required: true,
        doc: 'rascunho, em_processamento, concluido ou falha',
      },
      { name: 'plataforma_id', type: 'string', required: true },
      { name: 'meio_assinatura_id', type: 'string', required: true },
      {
        name: 'requisitante_id',
        type: 'string',
        doc: 'CPF ou CNPJ; nulo depois que a ordem foi excluída da mesa',
      },
      { name: 'tipo_requisitante', type: 'string', required: true, doc: 'pessoa_fisica ou pessoa_juridica' },
      { name: 'numero_participantes', type: 'int', required: true, doc: 'Pessoas que podem assinar' },
      { name: 'coro_completo', type: 'boolean', doc: 'Nulo enquanto ninguém decidiu' },
      { name: 'motivo_falha', type: 'string', doc: 'Só de ordens em falha; cancelada, se a área cancelou' },
      {
        name: 'situacao_assinatura',
        type: 'string',
        doc: 'Só de ordens concluídas: aguardando_assinaturas, assinada, retirada, expirada ou nao_acompanhada',
      },
      { name: 'estado', type: 'string', doc: 'O campo state da API: awaiting_signatures, on_hold, signed…' },
      {
        name: 'contradita_em',
        type: 'timestamptz',
        doc: 'Desde quando um registro posterior contradiz as assinaturas',
      },
      {
        name: 'causa_encerramento',
        type: 'string',
        doc: 'De ordens encerradas sem assinatura: requested, not_signed, quorum_lost, deadline ou o motivo da falha',
      },
    ],
    partitionBy: [{ column: 'data_criacao', transform: 'month' }],
    sortBy: [{ column: 'envelope_id' }],
    properties: { [autoCompactionProperty]: 'true' },
  },
  'gold.areas': {
    columns: [
      { name: 'area_id', type: 'string', required: true },
      { name: 'sigla_area', type: 'string', required: true },
      { name: 'centro_custo', type: 'string', required: true },
      { name: 'nome_area', type: 'string', required: true },
    ],
  },
  'gold.plataformas': {
    columns: [
      { name: 'plataforma_id', type: 'string', required: true },
      { name: 'nome_plataforma', type: 'string', required: true },
      { name: 'tipo_plataforma', type: 'string', required: true },
    ],
  },
  'gold.meios_assinatura': {
    columns: [
      { name: 'meio_assinatura_id', type: 'string', required: true },
      { name: 'tipo_assinatura', type: 'string', required: true },
    ],
  },
  'gold.status_envelope': {
    columns: [
      { name: 'status_envelope', type: 'string', required: true },
      { name: 'descricao_status', type: 'string', required: true },
    ],
  },
  'gold.ordens': {
    columns: [
      { name: 'empresa', type: 'string', doc: 'Razão social, ou “Pessoa física”' },
      { name: 'documento', type: 'string', doc: 'CNPJ ou CPF, sem pontuação' },
      { name: 'contrato_id', type: 'string', doc: 'Contrato' },
      { name: 'ato', type: 'string' },
      { name: 'valor', type: 'decimal(18, 2)', doc: 'Em reais' },
      {
        name: 'situacao',
        type: 'string',
        required: true,
        doc: 'Como na lista de ordens. “Excluída”, se saiu da mesa e só entra nas contagens',
      },
      { name: 'assinaturas', type: 'string', doc: 'Por exemplo, “1 de 3”' },
      { name: 'falta_assinar', type: 'string' },
      { name: 'motivo', type: 'string', doc: 'Por que terminou sem assinatura' },
      { name: 'area_id', type: 'string', required: true, doc: 'Área que a pediu; o nome está em gold.areas' },
      { name: 'data_criacao', type: 'timestamptz', required: true, doc: 'Criada em' },
      { name: 'dia_assinatura', type: 'date', doc: 'Assinada em, no horário de Brasília' },
      {
        name: 'ordem_id',
        type: 'string',
        required: true,
        doc: 'Número da ordem; envelope_id nas outras tabelas',
      },
      {
        name: 'com_quorum',
        type: 'boolean',
        doc: 'Na primeira decisão, como nos Indicadores; sem valor se não houve decisão',
      },
    ],
    partitionBy: [{ column: 'data_criacao', transform: 'month' }],
    sortBy: [{ column: 'ordem_id' }],
    properties: { [autoCompactionProperty]: 'true' },
    owner: orderListOwner,
    // Its built-in policy opens it. A release that lacks that policy shows it only to administrators.
    readers: 'admin',
  },
  'gold.etapas_envelope': {
    columns: [
      { name: 'envelope_id', type: 'string', required: true },
      { name: 'area_id', type: 'string', required: true },
      { name: 'ordem', type: 'int', required: true, doc: 'Da etapa na ordem, a partir de 1' },
      {
        name: 'etapa',
        type: 'string',
        required: true,
        doc: 'processamento, espera_parceiro ou espera_revisao',
      },
      { name: 'parceiro', type: 'string', doc: 'Por quem a ordem esperou' },
      { name: 'inicio', type: 'timestamptz', required: true },
      { name: 'fim', type: 'timestamptz', doc: 'Nulo enquanto a etapa dura' },
      { name: 'duracao_ms', type: 'long' },
    ],
    partitionBy: [{ column: 'inicio', transform: 'month' }],
    sortBy: [{ column: 'envelope_id' }],
    properties: { [autoCompactionProperty]: 'true' },
  },
  'gold.consultas_parceiros': {
    columns: [
      { name: 'dia', type: 'date', required: true, doc: 'Dia de São Paulo' },
      { name: 'parceiro', type: 'string', required: true },
      {
        name: 'fluxo',
        type: 'string',
        required: true,
        doc: 'Para que se consultou: pedido, montagem, simulação…',
      },
      { name: 'area_id', type: 'string', doc: 'Nulo onde a consulta serviu a todas' },
      { name: 'resultado', type: 'string', required: true, doc: 'ok ou o motivo da falha' },
      {
        name: 'ate_ms',
        type: 'long',
        required: true,
        doc: 'Cada uma levou no máximo isto (em passos de 12%)',
      },
      { name: 'consultas', type: 'long', required: true },
      { name: 'duracao_ms', type: 'long', required: true, doc: 'De todas juntas' },
      { name: 'custo', type: 'decimal(18, 6)', doc: 'Em reais, ao preço do dia; nulo sem preço' },
    ],
    partitionBy: [{ column: 'dia', transform: 'identity' }],
    sortBy: [{ column: 'parceiro' }, { column: 'area_id' }],
  },
  'gold.decisoes_credito': {
    columns: [
      { name: 'decisao_id', type: 'string', required: true },
      { name: 'proposta_id', type: 'string', required: true },
      { name: 'area_id', type: 'string', required: true },
      { name: 'modelo', type: 'string', required: true },
      { name: 'versao', type: 'int', required: true },
      { name: 'data_decisao', type: 'timestamptz', required: true },
      { name: 'pontuacao', type: 'int', required: true },
      { name: 'probabilidade', type: 'double', required: true, doc: 'De não pagar como combinado' },
      { name: 'decisao', type: 'string', required: true, doc: 'aprovada ou recusada' },
      {
        name: 'explorada',
        type: 'boolean',
        required: true,
        doc: 'Abaixo do corte, e aprovada para se conhecer',
      },
      {
        name: 'propensao',
        type: 'double',
        required: true,
        doc: 'Chance com que propostas assim são aprovadas',
      },
      { name: 'valor_solicitado', type: 'decimal(18, 2)', doc: 'Em reais' },
      { name: 'variaveis', type: 'string', required: true, doc: 'JSON: como foram vistas' },
      { name: 'encaminhada', type: 'boolean', doc: 'O modelo deixou a decisão para uma pessoa' },
      { name: 'revisao', type: 'string', doc: 'aberta, mantida ou revista; nulo sem revisão' },
      { name: 'decisao_final', type: 'string', doc: 'Depois da revisão: aprovada, recusada ou pendente' },
    ],
    properties: { [autoCompactionProperty]: 'true' },
  },
} as const satisfies Record<string, TableDefinition>;

export type LakeTableName = keyof typeof lakeTables;
