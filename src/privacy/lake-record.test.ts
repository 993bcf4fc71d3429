import { expect, it } from 'vitest';
import { recordText } from './lake-record.ts';

const cpf = '52998224725';
const hidden = { shown: 'hidden' } as const;
const personal = { cpf: { ...hidden, erase: 'delete' }, nome: hidden, nome2: hidden } as const;

it.each(['nome_avalista', 'NomeCônjuge', 'spouseName', 'fiadora1'])(
  'omits %s, even without a second CPF',
  (column) => {
    expect(recordText({ cpf, nome: 'Ana', pais: 'BR', [column]: 'Rui' }, personal, cpf)).toBe(
      `cpf: ${cpf}; nome: Ana; pais: BR; ${column}: (omitido: pode ser de outra pessoa)`,
    );
  },
);

it.each(['012.345.678-90', '1234567890'])(
  'omits the personal columns of a row that also has the CPF %s',
  (cpf2) => {
    const text = recordText({ cpf, saldo: '10', cpf2, nome2: 'Rui' }, personal, cpf);

    expect(text).toContain(`cpf: ${cpf}; saldo: 10`);
    expect(text).not.toMatch(/Rui|345/);
  },
);

it("shows the columns that are declared as the person's", () => {
  const declared = { ...personal, cpf: { ...personal.cpf, with: ['nome', 'nome_mae'] } };

  expect(recordText({ nome: 'Ana', nome_mae: 'Eva', cpf2: '11144477735' }, declared, cpf)).toContain(
    'nome: Ana; nome_mae: Eva',
  );
});

it("omits the columns that record a row's origin, but not a bank's own of the same name", () => {
  const origin = {
    source: '/srv/eventos',
    object_key: 'a.json',
    run_id: 'run_1',
    hash_linha: 'ab',
    posicao: 0,
  };
  expect(recordText({ cpf, ...origin }, personal, cpf)).toBe(`cpf: ${cpf}`);
  expect(recordText({ cpf, source: 'agência' }, personal, cpf)).toBe(`cpf: ${cpf}; source: agência`);
});

it('joins the lines of an address', () => {
  expect(recordText({ endereco: 'Rua A, 21\r\nSão Luiz\n' }, personal, cpf)).toBe(
    'endereco: Rua A, 21, São Luiz',
  );
});

it('writes decimals in Portuguese, without padding or rounding', () => {
  const record = { valor: '4329.6400000000000000', taxa: '-0.012500', codigo: '1.5000' };
  expect(recordText(record, {}, cpf, ['valor', 'taxa'])).toBe(
    'valor: 4.329,64; taxa: -0,0125; codigo: 1.5000',
  );
});

it("shows a number that is a CPF only with leading zeros if its column is declared as the person's", () => {
  const declared = { cpf: { ...personal.cpf, with: ['Conta', 'cpf_conjuge'] } };

  expect(recordText({ conta: '71644407' }, declared, cpf)).toBe('conta: 71644407');
  expect(recordText({ conta: '71644407' }, personal, cpf)).toBe(
    'conta: (omitido: pode ser o CPF de outra pessoa)',
  );
  expect(recordText({ conta: '00071644407', cpf_conjuge: '71644407' }, declared, cpf)).not.toContain('716');
});
