import { expect, it } from 'vitest';
import { compareDatabases } from './compare.ts';
import type { ConsorcioDatabase } from './database/database.ts';
import type { Plan } from './plans.ts';
import type { Quota } from './quota.ts';

const plan: Plan = {
  grupo: 'A1',
  segmento: 'Imóvel',
  bem: 'Casa',
  credito: 30_000_000n,
  prazo: 200,
  realizadas: 0,
  vagas: 3,
  taxaAdministracao: 200_000n,
  fundoReserva: 0n,
  seguroMensal: 0n,
  seguroSobre: 'saldo',
  indice: 'INCC',
};
const quota: Quota = {
  grupo: 'A1',
  numero: 1,
  versao: 0,
  credito: 30_000_000n,
  taxaAdministracao: 200_000n,
  fundoReserva: 0n,
  nome: 'Ana',
  documento: '52998224725',
  contemplacao: undefined,
  parcelas: [],
};

const baseWith = (plans: readonly Plan[], quotas: readonly Quota[]): ConsorcioDatabase => ({
  plans: async () => plans,
  indexMonths: async () => [],
  quota: async (grupo, numero) => quotas.find((each) => each.grupo === grupo && each.numero === numero),
  quotaKeys: async () => quotas,
});
const quotas = Array.from({ length: 10 }, (_, at) => ({ ...quota, numero: at + 1 }));
const old = baseWith([plan], quotas);
const compare = (current: ConsorcioDatabase, limit = 100) =>
  compareDatabases(old, current, { quotas: limit, today: '2026-12-18' });

it('finds no differences between equal databases, and compares no more than the requested number of consórcio quotas', async () => {
  expect(await compare(baseWith([plan], quotas), 3)).toEqual({ simulations: 1, quotas: 3, differences: [] });
});

it('comparing two consórcio databases detects a one-cent difference, a missing plan, a new plan and a missing quota', async () => {
  const dearer = { ...plan, credito: plan.credito + 1n };
  const questions = async (current: ConsorcioDatabase) =>
    (await compare(current)).differences.map(({ question, ...answer }) => [
      question,
      !!answer.old,
      !!answer.new,
    ]);
  expect(await questions(baseWith([dearer], quotas))).toEqual([
    ['simulation of Casa in group A1', true, true],
  ]);
  expect(await questions(baseWith([{ ...plan, grupo: 'A2' }], quotas))).toEqual([
    ['simulation of Casa in group A1', true, false],
    ['simulation of Casa in group A2', false, true],
  ]);
  expect(await questions(baseWith([plan], quotas.slice(1)))).toEqual([
    ['number of quotas', true, true],
    ['quota 1 of group A1', true, false],
  ]);
});
