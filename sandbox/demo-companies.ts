import type { Combination, Reservation, Rule } from './company.ts';
import { buildDemo, type Demo, type DemoCompany, power } from './demo-company.ts';

/**
 * Demo company definitions by key. By default, everybody is in signer group A, and any one member can sign
 * alone.
 */
type Written = Record<string, Omit<Demo, 'key' | 'rules'> & Partial<Pick<Demo, 'rules'>>>;

const requires = (...needs: [group: string, minimum: number | 'todos' | 'maioria'][]): Combination => ({
  id: 'combinacao-1',
  exigencias: needs.map(([grupo, minimo]) => ({ grupo, minimo })),
});

const oneOfA: Partial<Rule> = { combinacoes: [requires(['A', 1])] };
const aAndB: Partial<Rule> = { combinacoes: [requires(['A', 1], ['B', 1])] };

const limit = (value: string): Reservation => ({ tipo: 'limite_valor', valor_maximo: value });
const validUntil = (date: string): Reservation => ({
  tipo: 'validade',
  valida_de: '2015-01-01',
  valida_ate: date,
});
const suspended: Reservation = { tipo: 'suspensao' };

const permitting: Written = {
  joint: {
    name: 'Aurora Alimentos S.A.',
    cnpjBase: '12ABC34501DE',
    members: { ana: 'Ana Beatriz Moraes', bruno: 'Bruno Teixeira', carla: 'Carla Nogueira' },
    groups: { A: ['ana'], B: ['bruno', 'carla'] },
    rules: [aAndB],
  },
  alone: { name: 'Padaria Três Rios Ltda.', members: { dono: 'Otávio Lacerda' } },
  some_reserved: {
    name: 'Metalúrgica Serra Azul S.A.',
    members: {
      livre: 'Helena Castro',
      limitada: { name: 'Inês Duarte', reservations: [limit('10000.00')] },
      suspenso: { name: 'Ivan Barros', reservations: [suspended] },
    },
  },
  value_limit: {
    name: 'Transportes Planalto Ltda.',
    members: { procurador: { name: 'Leandro Pinto', reservations: [limit('100000.00')] } },
  },
  valid_mandate: {
    name: 'Editora Nova Era Ltda.',
    members: { procuradora: { name: 'Letícia Ramos', reservations: [validUntil('2099-12-31')] } },
  },
  reserved_for_other_acts: {
    name: 'Vinícola Vale do Rio Ltda.',
    members: {
      diretora: {
        name: 'Marcela Vieira',
        reservations: [
          { tipo: 'suspensao', poderes: ['open_account'] },
          { tipo: 'suspensao', canais: ['branch'] },
          { tipo: 'limite_valor', valor_maximo: '1.00', produtos: ['fx'] },
        ],
      },
    },
  },
  no_operators: {
    name: 'Pesca Ponta Negra Ltda.',
    members: { socio: { name: 'Mateus Fonseca', access: 'no_operator' } },
  },
  bands: {
    name: 'Construtora Horizonte S.A.',
    members: { diretor: 'Eduardo Azevedo', procuradora: 'Elisa Rocha' },
    groups: { A: ['diretor'], B: ['procuradora'] },
    rules: [
      { faixa: { de: '0.00', ate: '200000.00' }, combinacoes: [requires(['A', 1])] },
      { faixa: { de: '200000.01', ate: '1000000.00' }, combinacoes: [requires(['A', 2])] },
    ],
  },
  both_groups: {
    name: 'Têxtil Santa Clara Ltda.',
    members: { unica: 'Natália Siqueira', suspenso: { name: 'Paulo Medeiros', reservations: [suspended] } },
    groups: { A: ['unica', 'suspenso'], B: ['unica'] },
    rules: [aAndB],
  },
  both_groups_cumulative: {
    name: 'Têxtil São Bento Ltda.',
    members: { unica: 'Patrícia Freitas', suspenso: { name: 'Rafael Gomes', reservations: [suspended] } },
    groups: { A: ['unica', 'suspenso'], B: ['unica'] },
    rules: [{ combinacoes: [{ ...requires(['A', 1], ['B', 1]), contagem: 'por_exigencia' }] }],
  },
  all_of_group: {
    name: 'Usina Ouro Verde S.A.',
    members: { um: 'Renata Lima', dois: 'Rodrigo Melo', tres: 'Sílvia Nunes' },
    rules: [{ combinacoes: [requires(['A', 'todos'])] }],
  },
  all_but_one: {
    name: 'Usina Pantanal S.A.',
    members: {
      um: 'Sofia Correia',
      dois: 'Tiago Mendes',
      tres: { name: 'Valéria Cardoso', reservations: [suspended] },
    },
    rules: [{ combinacoes: [requires(['A', 'todos'])] }],
  },
  majority: {
    name: 'Cooperativa Boa Esperança',
    members: {
      um: 'Vinícius Araújo',
      dois: 'Yara Santana',
      tres: 'Zélia Dias',
      quatro: { name: 'Gabriel Leite', reservations: [suspended] },
      cinco: { name: 'Joana Tavares', access: 'read_only' },
    },
    rules: [{ combinacoes: [requires(['A', 'maioria'])] }],
  },
  half: {
    name: 'Cooperativa Lagoa Santa',
    members: {
      um: 'Júlia Monteiro',
      dois: 'João Queiroz',
      tres: { name: 'Heitor Lopes', reservations: [suspended] },
      quatro: { name: 'Débora Pereira', access: 'inactive' },
    },
    rules: [{ combinacoes: [requires(['A', 'maioria'])] }],
  },
  not_the_requester: {
    name: 'Farmacêutica Jequitibá S.A.',
    members: { pede: 'Daniel Marques', aprova: { name: 'Cecília Guimarães', access: 'no_operator' } },
    rules: [{ combinacoes: [{ ...requires(['A', 1]), exceto_solicitante: true }] }],
  },
  mandatory: {
    name: 'Papel e Celulose Araguaia S.A.',
    members: {
      presidente: { name: 'Antônio Vasconcelos', access: 'inactive' },
      diretora: 'Fernanda Ribeiro',
    },
    rules: [{ combinacoes: [{ ...requires(['A', 1]), obrigatorios: ['presidente'] }] }],
  },
  not_together: {
    name: 'Vidros Pedra Branca Ltda.',
    members: { irma: 'Camila Figueiredo', irmao: 'Carlos Figueiredo' },
    rules: [{ combinacoes: [{ ...requires(['A', 2]), nao_juntos: [['irma', 'irmao']] }] }],
  },
};

const refusing: Written = {
  no_representatives: { name: 'Móveis Recôncavo Ltda.', members: {}, groups: {}, rules: [] },
  all_reserved: {
    name: 'Energia Mantiqueira S.A.',
    members: {
      limitado: { name: 'Luís Barbosa', reservations: [limit('5000.00')] },
      vencida: { name: 'Beatriz Almeida', reservations: [validUntil('2023-12-31')] },
      suspensa: {
        name: 'Fábio Carvalho',
        reservations: [{ tipo: 'suspensao', poderes: [power, 'sign_guarantee'] }],
      },
    },
  },
  expired_mandate: {
    name: 'Embalagens Mirante Ltda.',
    members: { procurador: { name: 'Bruno Ferreira', reservations: [validUntil('2024-06-30')] } },
  },
  suspended: {
    name: 'Mineração Itacolomi S.A.',
    members: { diretor: { name: 'Eduardo Moreira', reservations: [suspended] } },
  },
  read_only: {
    name: 'Laticínios Bela Vista Ltda.',
    members: {
      um: { name: 'Ana Machado', access: 'read_only' },
      dois: { name: 'Paulo Costa', access: 'read_only' },
    },
  },
  inactive_operators: {
    name: 'Calçados Campos Gerais Ltda.',
    members: {
      um: { name: 'Rafael Souza', access: 'inactive' },
      dois: { name: 'Renata Rocha', access: 'inactive' },
    },
  },
  closed_account: {
    name: 'Plásticos Cruzeiro do Sul Ltda.',
    members: { socia: { name: 'Helena Oliveira', access: 'closed_account' } },
  },
  account_of_another_company: {
    name: 'Logística Tabajara Ltda.',
    members: { socio: { name: 'Ivan Nascimento', access: 'account_of_another_company' } },
  },
  unknown_to_registry: {
    name: 'Sistemas Guanabara Ltda.',
    members: { socia: 'Inês Santos' },
    registered: false,
  },
  second_group_empty: {
    name: 'Autopeças Dois Irmãos Ltda.',
    members: { diretor: 'Otávio Ramos' },
    groups: { A: ['diretor'], B: [] },
    rules: [aAndB],
  },
  second_group_without_access: {
    name: 'Bebidas Ipê Amarelo Ltda.',
    members: { diretor: 'Tiago Correia', procuradora: { name: 'Sílvia Castro', access: 'read_only' } },
    groups: { A: ['diretor'], B: ['procuradora'] },
    rules: [aAndB],
  },
  expired_membership: {
    name: 'Agropecuária Alto Paraná Ltda.',
    members: { diretor: 'Mateus Lima', antiga: 'Marcela Dias' },
    groups: { A: ['diretor'], B: [{ who: 'antiga', desde: '2018-01-01', ate: '2022-12-31' }] },
    rules: [aAndB],
  },
  forbidden: {
    name: 'Distribuidora Pampa S.A.',
    members: { diretora: 'Natália Freitas' },
    rules: [oneOfA, { efeito: 'veda', texto: 'É vedada a contratação de crédito.' }],
  },
  no_rule_for_act: {
    name: 'Máquinas Ribeirão Ltda.',
    members: { diretor: 'Leandro Silva' },
    rules: [
      { ...oneOfA, poder: 'open_account' },
      { ...oneOfA, vigente_de: '2015-01-01', vigente_ate: '2020-12-31' },
      { ...oneOfA, canais: ['branch'] },
      { ...oneOfA, produtos: ['fx'] },
    ],
  },
};

const uncertain: Written = {
  other_reservation: {
    name: 'Indústria Química Serra Azul S.A.',
    members: {
      diretora: {
        name: 'Valéria Moraes',
        reservations: [
          { tipo: 'outra', texto: 'Depende de autorização prévia do conselho de administração.' },
        ],
      },
    },
  },
  new_kind_of_reservation: {
    name: 'Supermercados Aurora Ltda.',
    members: {
      gerente: {
        name: 'Vinícius Barros',
        reservations: [{ tipo: 'limite_diario', valor_diario: '50000.00' }],
      },
    },
  },
  unread_rule: {
    name: 'Comércio de Tecidos Horizonte Ltda.',
    members: { diretor: 'Yara Pinto' },
    rules: [{ leitura: 'nao_estruturada', texto: 'Assina quem a assembleia designar em ata própria.' }],
  },
  unread_restriction: {
    name: 'Construtora Vale do Rio S.A.',
    members: { diretora: 'Zélia Mendes' },
    rules: [
      oneOfA,
      {
        efeito: 'veda',
        leitura: 'nao_estruturada',
        texto: 'Veda garantias a terceiros, salvo as do art. 9.',
      },
    ],
  },
  groups_not_available: {
    name: 'Engenharia Planalto S.A.',
    members: { diretor: 'Daniel Fonseca' },
    groups: {},
    unavailable: ['grupos'],
  },
  contradictory_answer: {
    name: 'Editora Ponta Negra Ltda.',
    members: { diretora: 'Cecília Rocha' },
    rules: [{ combinacoes: [requires(['A', 1]), requires(['A', 2])] }],
  },
};

// Append new companies at the end, because each company's CNPJ and its people's CPFs are derived from its
// index in the list.
const later: Written = {
  extended_term: {
    name: 'Seguradora Porto Sereno S.A.',
    members: { diretora: 'Lígia Matos' },
    groups: { A: [{ who: 'diretora', desde: '2020-01-01', ate: '2024-04-30', prorrogacao: 'em_vigor' }] },
  },
  president_and_another: {
    name: 'Estaleiro Barra Grande S.A.',
    members: { presidente: 'Iara Monteiro', diretor: { name: 'Caio Junqueira', access: 'inactive' } },
    rules: [{ combinacoes: [{ ...requires(['A', 1]), obrigatorios: ['presidente'] }] }],
  },
  monthly_limit: {
    name: 'Cerâmica Lagoa Dourada Ltda.',
    members: {
      diretor: {
        name: 'Saulo Pacheco',
        reservations: [{ tipo: 'limite_periodo', valor_maximo: '100000.00', periodo: 'mes' }],
      },
    },
  },
  secured_credit: {
    name: 'Moinho Campo Largo Ltda.',
    members: { socia: 'Denise Furtado', socio: 'Edgar Lemos' },
    rules: [
      oneOfA,
      { poder: 'issue_credit_note', ...oneOfA },
      { poder: 'encumber_real_estate', combinacoes: [requires(['A', 'todos'])] },
    ],
  },
};

/**
 * Returns the predefined demo companies, one for each branch of the order flow. `cases.ts` has their sample
 * order requests.
 */
export const demoCompanies = (): ReadonlyMap<string, DemoCompany> =>
  new Map(
    Object.entries({ ...permitting, ...refusing, ...uncertain, ...later }).map(([key, demo], index) => [
      key,
      buildDemo({ key, rules: [oneOfA], ...demo }, index),
    ]),
  );
