import { expect, it } from 'vitest';
import { cpfNumber } from '../../test/services/builders/document-numbers.ts';
import { mentionsCpf } from './shared-cpfs.ts';

const cpf = cpfNumber(1);
const dotted = cpf.replace(/(...)(...)(...)(..)/, '$1.$2.$3-$4');

it.each([
  `FROM t WHERE a = '${dotted}'`,
  `FROM t WHERE a = '${cpf}'`,
  `FROM t WHERE a LIKE '%${cpf}%'`,
  `FROM t WHERE documento = '000${cpf}'`,
  `FROM t WHERE CAST(cpf AS BIGINT) <> ${cpf}`,
  `FROM t WHERE id_cliente IN (\n  ${cpf},\n  ${cpfNumber(2)})`,
  'FROM t WHERE cpf = 1234567890',
  "FROM t WHERE a = '12.345.678-90'",
  "FROM t WHERE a = '012345678-90'",
  `SELECT 1 /* ${cpf} */`,
  `Maria (${cpf})`,
  `FROM (VALUES (${cpf}, 11900000001, 11900000002)) t (cpf, a, b)`,
  `SELECT 1 -- reclamação de ${cpf}.`,
])('finds the CPF in %j', (text) => {
  expect(mentionsCpf(text)).toBe(true);
});

it.each([
  'SELECT cpf FROM clientes WHERE limite = 480000000',
  'SELECT cpf, saldo_cliente / 480000000 FROM t WHERE saldo_cliente >= 480000000',
  'FROM t WHERE saldo_cliente BETWEEN 480000000 AND 480000000',
  'FROM t WHERE saldo_cliente = 480000000.00',
  `FROM t WHERE contrato = ${cpf}`,
  `FROM t WHERE contrato IN (${cpf}, ${cpf})`,
  `FROM t WHERE contrato IN ('${cpf}', '11900000001', '11900000002')`,
  "FROM t WHERE cpf_cnpj IN ('00000000000191', '00.000.000/0001-91')",
  "FROM t WHERE cpf NOT IN ('00000000000', '111.111.111-11', '000.000.000-01')",
  "FROM t WHERE dia_cliente = '20260131'",
])('finds no CPF in %j', (text) => {
  expect(mentionsCpf(text)).toBe(false);
});
