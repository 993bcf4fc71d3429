import { demoCompanies } from './demo-companies.ts';

/**
 * A user who can sign in at the sandbox's issuer. There are no passwords, because it listens only on
 * loopback.
 */
export type DemoPerson = {
  /** The `sub` claim of the user's tokens. */
  readonly id: string;
  readonly name: string;
  /** A description shown on the sign-in page. */
  readonly about: string;
  readonly scopes: readonly string[];
  readonly areas: readonly string[];
  /** CPFs or CNPJs of the bank's customers that the user represents. */
  readonly clients: readonly string[];
};

const operator = [
  'orders:read',
  'orders:write',
  'orders:contacts',
  'mandates:read',
  'mandates:write',
  'quorum:decide',
  'reports:read',
  'reports:write',
  'consorcios:read',
];

/** One user per portal role. Two can review, because an order's creator may not review it. */
export const demoPeople: readonly DemoPerson[] = [
  {
    id: 'ana.operadora',
    name: 'Ana Moreira',
    about: 'Operadora da área CRD01: cria, simula e cancela ordens, pede relatórios.',
    scopes: operator,
    areas: ['CRD01'],
    clients: [],
  },
  {
    id: 'bruno.revisor',
    name: 'Bruno Tavares',
    about: 'Revisor das áreas CRD01 e CRD02: resolve o que ficou em dúvida.',
    scopes: [...operator, 'orders:review', 'mandates:approve'],
    areas: ['CRD01', 'CRD02'],
    clients: [],
  },
  {
    id: 'clara.supervisora',
    name: 'Clara Nogueira',
    about:
      'Supervisora do banco: vê todas as áreas, revisa, pede relatórios sem máscara, responde pelos modelos.',
    scopes: [
      ...operator,
      'orders:review',
      'mandates:approve',
      'reports:unmasked',
      'models:read',
      'models:decide',
      'models:write',
    ],
    areas: ['*'],
    clients: [],
  },
  {
    id: 'renata.plantao',
    name: 'Renata Prado',
    about: 'De plantão: acompanha a operação de todas as áreas, lê o lake e administra.',
    scopes: ['orders:read', 'reports:read', 'lake:read', 'ops:read', 'ops:write', 'admin'],
    areas: ['*'],
    clients: [],
  },
  {
    id: 'iara.analista',
    name: 'Iara Campos',
    about: 'Analista de dados: acompanha e repete cargas e pipelines, consulta o lake e os modelos.',
    scopes: ['orders:read', 'lake:read', 'ops:read', 'ops:write', 'models:read'],
    areas: ['*'],
    clients: [],
  },
  {
    id: 'tiago.analista',
    name: 'Tiago Lemos',
    about: 'Analista de crédito da área CRD01: consulta o lake e abre os painéis da área.',
    scopes: ['lake:read'],
    areas: ['CRD01'],
    clients: [],
  },
  {
    id: 'elisa.encarregada',
    name: 'Elisa Fontes',
    about: 'Encarregada de dados: acompanha as eliminações e as guardas legais, e responde aos titulares.',
    scopes: ['privacy:read', 'privacy:write'],
    areas: ['*'],
    clients: [],
  },
  {
    id: 'davi.cliente',
    name: 'Davi Pacheco',
    about: 'Cliente do banco: acompanha e exporta as ordens da própria empresa.',
    scopes: ['reports:read', 'reports:write', 'mandates:read', 'mandates:write'],
    areas: [],
    clients: [demoCompanies().get('joint')?.company.cnpj ?? ''],
  },
];

const clerkPrefix = 'operador.';

export const clerkId = (areaId: string): string => clerkPrefix + areaId;

/** Every area has a clerk, since the bank's own areas may be known only to its parameters system. */
const clerkOf = (id: string): DemoPerson | undefined => {
  const areaId = id.slice(clerkPrefix.length);
  if (!id.startsWith(clerkPrefix) || !/^[\w.-]{1,64}$/.test(areaId)) {
    return undefined;
  }

  const name = `Operador da área ${areaId}`;
  return { id, name, about: name, scopes: operator, areas: [areaId], clients: [] };
};

export const demoPerson = (id: string): DemoPerson | undefined =>
  demoPeople.find((one) => one.id === id) ?? clerkOf(id);
