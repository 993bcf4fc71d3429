import { expect, it } from 'vitest';
import { cpfPattern } from '../../../shared/cpf-mentions.ts';
import { editResponse, textAt, withoutRecords } from './responses.ts';

const cpf = '01234567890';

it("erasing a CPF from a stored JSON API response removes that person's records, and keeps the other records without losing digits", () => {
  const other = `{"cpf":"52998224725","gerente":"${cpf}","saldo":12345678901234567890.10}`;
  const body = `[{"serie":1,"dados":[{"cpf":1234567890},${other},{"cpf":"012.345.678-90"}]}]`;
  expect(withoutRecords(body, ['cpf'], cpf)).toBe(`[{"serie":1,"dados":[${other}]}]`);
  expect(withoutRecords(`{"cpf":"${cpf}"}`, ['cpf'], cpf)).toBe('[]');
  expect(withoutRecords(`[${other}]`, ['cpf'], cpf)).toBeUndefined();
  expect(withoutRecords(`<html>${cpf}`, ['cpf'], cpf)).toBeUndefined();
});

it('cpfPattern matches a CPF in its usual formats, but not inside a longer number', () => {
  const finds = (text: string): boolean => new RegExp(cpfPattern(cpf)).test(text);
  const spellings = [cpf, 'CPF 012.345.678-90.', '012 345 678 90', '012345678/90', `000${cpf}`, '1234567890'];
  expect(spellings.filter((text) => !finds(text))).toEqual([]);
  expect([`9${cpf}`, `${cpf}1`, 'R$ 1234567890 pagos'].filter(finds)).toEqual([]);
});

it.each([
  [
    'days.*',
    { days: { '2027-01-04': { cpf: '1' }, '2027-01-05': { cpf: '2' } } },
    { $key: '2027-01-05', cpf: '2' },
  ],
  [
    'days.*[*]',
    { days: { time: ['2027-01-04', '2027-01-05'], cpf: ['1', '2'] } },
    { time: '2027-01-05', cpf: '2' },
  ],
])('removes an entry of the series %s, and leaves the others as a list', (records, response, kept) => {
  const body = editResponse(JSON.stringify(response), records, (record) => textAt(record, 'cpf') === '1');

  expect(JSON.parse(body ?? '')).toEqual({ days: [kept] });
});
