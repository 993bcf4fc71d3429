import type { IndexMonth, Plan } from '../plans.ts';
import type { Quota } from '../quota.ts';
import { type Query, selectRows } from './read.ts';

export type QuotaKey = { readonly grupo: string; readonly numero: number };

/** The consórcio database, on SQL Server or PostgreSQL. */
export type ConsorcioDatabase = {
  /** Returns every plan: each credit amount that a consórcio group offers or once offered. */
  readonly plans: () => Promise<readonly Plan[]>;
  readonly indexMonths: () => Promise<readonly IndexMonth[]>;
  /** Returns a quota with its current holder, or undefined if it has none. */
  readonly quota: (grupo: string, numero: number) => Promise<Quota | undefined>;
  /** Returns the keys of all quotas that have a holder. */
  readonly quotaKeys: () => Promise<readonly QuotaKey[]>;
  /** Counts the members with this CPF, whether or not they hold a quota. */
  readonly countMembers: (cpf: string) => Promise<number>;
};

const plansOf = async (query: Query): Promise<Plan[]> => {
  const rows = await selectRows(query, {
    columns: [
      ...(['Grupo', 'Segmento', 'Bem', 'Credito', 'Prazo', 'Realizadas', 'Vagas'] as const),
      ...(['TaxaAdministracao', 'FundoReserva', 'SeguroMensal', 'SeguroSobre', 'Indice'] as const),
    ],
    from: 'vTabelaVenda',
    order: 'Grupo, Credito',
  });
  return rows.map(({ text, integer, decimal }) => ({
    grupo: text('Grupo'),
    segmento: text('Segmento'),
    bem: text('Bem'),
    credito: decimal('Credito', 2),
    prazo: integer('Prazo') - integer('Realizadas'),
    realizadas: integer('Realizadas'),
    vagas: integer('Vagas'),
    taxaAdministracao: decimal('TaxaAdministracao', 4),
    fundoReserva: decimal('FundoReserva', 4),
    seguroMensal: decimal('SeguroMensal', 6),
    seguroSobre: text('SeguroSobre') === 'C' ? 'credito' : 'saldo',
    indice: text('Indice'),
  }));
};

const indexMonthsOf = async (query: Query): Promise<IndexMonth[]> => {
  const rows = await selectRows(query, {
    columns: ['Codigo', 'Competencia', 'Variacao'],
    from: 'Indice',
    order: 'Codigo, Competencia',
  });
  return rows.map(({ text, decimal }) => ({
    indice: text('Codigo'),
    mes: text('Competencia').slice(0, 7),
    variacao: decimal('Variacao', 6),
  }));
};

const quotaOf = async (query: Query, grupo: string, numero: number): Promise<Quota | undefined> => {
  const held = await selectRows(query, {
    columns: [
      ...(['Versao', 'Credito', 'ContempladaNa', 'ContempladaEm', 'Lance', 'Nome', 'Documento'] as const),
      ...(['TaxaAdministracao', 'FundoReserva'] as const),
    ],
    from: 'vCota',
    where: { Grupo: grupo, Numero: numero },
    order: 'Versao',
  });
  const last = held.at(-1);
  if (!last) return undefined;
  const { text, optional, integer, decimal } = last;
  const instalments = await selectRows(query, {
    columns: ['Numero', 'Vencimento', 'FundoComum', 'Taxa', 'Reserva', 'Seguro', 'Indice', 'PagaEm'],
    from: 'Parcela',
    where: { Grupo: grupo, Cota: numero, Versao: integer('Versao') },
    order: 'Numero',
  });
  return {
    grupo,
    numero,
    versao: integer('Versao'),
    credito: decimal('Credito', 2),
    taxaAdministracao: decimal('TaxaAdministracao', 4),
    fundoReserva: decimal('FundoReserva', 4),
    nome: text('Nome'),
    documento: text('Documento'),
    contemplacao:
      optional('ContempladaNa') === undefined
        ? undefined
        : {
            assembleia: integer('ContempladaNa'),
            em: text('ContempladaEm').slice(0, 10),
            lance: optional('Lance') === undefined ? undefined : decimal('Lance', 4),
          },
    parcelas: instalments.map((row) => ({
      numero: row.integer('Numero'),
      vencimento: row.text('Vencimento'),
      valor: row.decimal('FundoComum', 2) + row.decimal('Taxa', 2) + row.decimal('Reserva', 2),
      seguro: row.decimal('Seguro', 2),
      indice: row.decimal('Indice', 13),
      pagaEm: row.optional('PagaEm'),
    })),
  };
};

const quotaKeysOf = async (query: Query): Promise<QuotaKey[]> => {
  const rows = await selectRows(query, {
    columns: ['Grupo', 'Numero'],
    from: 'vCota',
    order: 'Grupo, Numero',
  });
  return rows.map(({ text, integer }) => ({ grupo: text('Grupo'), numero: integer('Numero') }));
};

const countMembersOf = async (query: Query, cpf: string): Promise<number> => {
  let count = 0;
  for (const spelling of [cpf, `000${cpf}`, cpf.replace(/(...)(...)(...)/, '$1.$2.$3-')]) {
    const where = { Documento: spelling };
    count += (await selectRows(query, { columns: ['Id'], from: 'Consorciado', where, order: 'Id' })).length;
  }
  return count;
};

/** The consórcio database behind a connection to SQL Server or PostgreSQL. */
export const databaseOn = (query: Query): ConsorcioDatabase => ({
  plans: () => plansOf(query),
  indexMonths: () => indexMonthsOf(query),
  quota: (grupo, numero) => quotaOf(query, grupo, numero),
  quotaKeys: () => quotaKeysOf(query),
  countMembers: (cpf) => countMembersOf(query, cpf),
});
