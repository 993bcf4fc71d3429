import { describe, expect, it } from 'vitest';
import { withPersonIds } from '../person-ids.ts';
import { readRegistry } from '../registry.ts';
import { readPowers } from './powers.ts';

const company = '12ABC34501DE35';
const asked = { company, power: 'sign' };
const representative = (cpf: string) => ({ cpf, nome: `Pessoa ${cpf}`, ressalvas: [] });
const rule = {
  id: 'R1',
  versao: 1,
  efeito: 'permite',
  leitura: 'completa',
  poder: 'sign',
  combinacoes: [
    { id: 'a', exigencias: [{ grupo: 'A', minimo: 1 }], obrigatorios: ['1'], nao_juntos: [['1', '2']] },
  ],
};
const answer = {
  cnpj: company,
  poder: 'sign',
  representantes: [representative('1'), representative('2')],
  grupos: [{ id: 'A', membros: [{ cpf: '1' }, { cpf: '2' }] }],
  regras: [rule],
};

describe('a powers service response', () => {
  it('identifies people by CPF until withPersonIds substitutes opaque ids', () => {
    const powers = readPowers(answer, asked);
    expect(powers.representatives.map(({ document }) => document)).toEqual(['1', '2']);
    const { groups, rules } = withPersonIds(powers, (document) => `p${document}`);
    expect(groups[0]?.members.map(({ person }) => person)).toEqual(['p1', 'p2']);
    expect(rules[0]?.alternatives?.[0]).toMatchObject({ mandatory: ['p1'], notTogether: [['p1', 'p2']] });
    expect(powers.groups[0]?.members[0]?.person).toBe('1');
  });

  it("replacing people's CPFs with opaque ids also replaces any group, rule or alternative id that looks like a CPF", () => {
    const cpf = '52998224725';
    const given = { id: cpf, members: [{ person: '1' }] };
    const alternatives = [{ id: cpf, requires: [{ group: cpf, min: 1 }] }];
    const rules = [{ id: cpf, version: 1, alternatives }];
    const named = withPersonIds({ groups: [given], rules }, (document) => `p${document}`);
    expect(named).toMatchObject({
      groups: [{ id: `p${cpf}` }],
      rules: [{ id: `p${cpf}`, alternatives: [{ id: `p${cpf}`, requires: [{ group: `p${cpf}` }] }] }],
    });
  });

  it.each([
    ['another company', { cnpj: '00000000000191' }],
    ['another power', { poder: 'open_account' }],
    ['a member who represents nobody', { representantes: [representative('1')] }],
    ['a rule twice', { regras: [rule, rule] }],
    [
      'a term that ends before it begins',
      {
        grupos: [{ id: 'A', membros: [{ cpf: '1', desde: '2026-02-01', ate: '2026-01-01' }, { cpf: '2' }] }],
      },
    ],
  ])('rejects an inconsistent response from the signing powers service: %s', (_, change) => {
    expect(() => readPowers({ ...answer, ...change }, asked)).toThrow();
  });

  it('lists once a person who appears for each group, with the reservations of every entry', () => {
    const limit = { tipo: 'limite_valor', valor_maximo: '10.00' };
    const representantes = [
      { cpf: '1', ressalvas: [limit] },
      representative('2'),
      { ...representative('1'), ressalvas: [limit, { tipo: 'suspensao' }] },
    ];

    expect(readPowers({ ...answer, representantes }, asked).representatives).toEqual([
      {
        document: '1',
        name: 'Pessoa 1',
        reservations: [{ kind: 'value_limit', maxCents: 1_000 }, { kind: 'suspended' }],
      },
      { document: '2', name: 'Pessoa 2', reservations: [] },
    ]);
  });

  it('reads a group that a rule names and the response omits as empty', () => {
    expect(readPowers({ ...answer, grupos: [] }, asked)).toMatchObject({
      groups: [{ id: 'A', members: [] }],
      omittedGroups: ['A'],
    });
  });

  it('keeps CPFs out of error messages', () => {
    const cpf = '52998224725';
    const stray = { ...answer, grupos: [{ id: 'A', membros: [{ cpf }] }] };
    expect(() => readPowers(stray, asked)).toThrow(/^(?!.*52998224725)/);
  });

  it('reports which upstream data sources the powers service could not reach', () => {
    const powers = readPowers({ ...answer, grupos: [], fontes_indisponiveis: ['grupos'] }, asked);
    expect(powers.unavailable).toEqual(['groups']);
    expect(powers.groups).toEqual([{ id: 'A', members: [] }]);
    expect(powers.omittedGroups).toBeUndefined();
  });
});

describe('an operator registry response', () => {
  const account = {
    agencia: '1',
    conta: '2',
    cnpj_titular: company,
    situacao: 'aberta',
    acesso: 'transacao',
  };
  const read = (situacao: string, ...contas: unknown[]) =>
    readRegistry({ operadores: [{ cpf: '1', situacao, contas }] }, company, ['1', '2']);

  it('grants account access only for an account that is open, belongs to the company and allows transactions', () => {
    expect(read('ativo', account)[0]).toMatchObject({ active: true, accountAccess: true });
    expect(read('ativo', { ...account, acesso: 'consulta' })[0]).toMatchObject({ accountAccess: false });
    expect(read('ativo', { ...account, situacao: 'encerrada' })[0]).toMatchObject({ accountAccess: false });
    expect(read('ativo', { ...account, cnpj_titular: '00000000000191' })[0]).toMatchObject({
      accountAccess: false,
    });
    expect(read('ativo', { ...account, acesso: 'consulta' }, account)[0]).toMatchObject({
      accountAccess: true,
    });
    expect(read('bloqueado', account)[0]).toMatchObject({ active: false, accountAccess: true });
  });

  it('returns people missing from the registry as inactive, in input order', () => {
    expect(read('ativo', account)).toEqual([
      { document: '1', active: true, accountAccess: true },
      { document: '2', active: false, accountAccess: false },
    ]);
  });
});
