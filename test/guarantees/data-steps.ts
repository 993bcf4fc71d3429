import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import { register as loadCommands } from '../../src/load/cli.ts';
import { storePairing } from '../../src/models/gate/comparisons.ts';
import { loadWithCutOff } from '../../src/models/versions/cut-off.ts';
import { givenVersion, smallArtefact } from '../models/given-version.ts';
import { runCommand } from '../services/builders/command-line.ts';
import { cpfNumber } from '../services/builders/document-numbers.ts';
import type { Bank, Step } from './bank.ts';

const cpf = cpfNumber(7);

/** Loads a table with a masked CPF column, and requests unmasked access to it as the author. */
const requestAccess = async ({ desk, author, next, post }: Bank) => {
  const [table, file] = [`clientes.t${next()}`, join(desk.home, 'clientes.csv')];
  await writeFile(file, `cpf,saldo\n${cpf},1\n`);
  const args = ['load', file, '--table', table, '--personal', 'cpf:masked'];
  await runCommand(loadCommands, args, { pool: desk.db, env: { LASTRO_HOME: desk.home } });
  const until = new Date(Date.now() + 86_400_000).toISOString();
  const wanted = { table, purpose: 'fraude', reason: 'Caso 4711', until };
  const { id } = await post('/v1/data-access', author, wanted);
  const isUnmasked = async (): Promise<boolean> =>
    (await post('/v1/sql', author, { sql: `SELECT cpf FROM ${table}` })).rows[0][0] === cpf;
  return { id, wanted, isUnmasked };
};

/**
 * Creates a credit model whose promotion needs two people. Version 1 is the champion, and version 2 has the
 * same cut-off of 560 points.
 */
const newModel = async (bank: Bank) => {
  const model = `giro${bank.next()}`;
  const path = `/v1/models/${model}`;
  const send = (action: string, as: string, body: object) =>
    bank.call('POST', `${path}/${action}`, as, { reason: 'Comitê.', ...body });
  const byTwo = async (action: string, body: object): Promise<void> => {
    for (const name of ['caio', 'duda'])
      expect((await send(action, await bank.person(name), body)).status).toBe(200);
  };
  // Store both model versions before the first promotion, so that no comparison between them exists.
  for (const people of [1_000, 2_000]) {
    const calibration = { ...smallArtefact.calibration, people };
    await givenVersion(bank.desk.db, { model, calibration }, [], { promote: 'two_people' });
  }
  await byTwo('promote', { version: 1, despiteObjections: true });
  const view = () => bank.get(path, bank.approver);
  return {
    model,
    send,
    byTwo,
    view,
    /** Requests a model change as the author. The approver confirms it by sending the same request. */
    request: async (action: string, body: object) => {
      await send(action, bank.author, body);
      return { shown: (await view()).pending, approve: (as: string) => send(action, as, body) };
    },
  };
};

/** Stores a comparison of model versions 1 and 2, in which version 2's AUC differs by `difference`. */
const compare = ({ desk }: Bank, model: string, difference: number) =>
  storePairing(desk.db, model, [1, 2], {
    ranking: { auc: [0.7, 0.7 + difference], difference, error: 0.01 },
    backtests: [null, null],
  });

/** The small test scorecard (`smallArtefact`) gives this probability of default at a score of 600 points. */
const maxProbability = 0.12;

export const dataSteps: readonly Step[] = [
  {
    name: 'access to personal data',
    operationId: 'decideDataAccess',
    request: async (bank) => {
      const { id, wanted, isUnmasked } = await requestAccess(bank);
      const { items } = await bank.get('/v1/data-access', bank.approver);
      let other = isUnmasked;
      return {
        shown: items.find((item: { id: string }) => item.id === id),
        changes: { ...wanted, subject: 'ana', clientId: 'portal' },
        approve: (as) => bank.call('POST', `/v1/data-access/${id}/grant`, as),
        isInEffect: isUnmasked,
        alter: async () => {
          other = (await requestAccess(bank)).isUnmasked;
        },
        isAlteredInEffect: () => other(),
      };
    },
  },
  {
    name: 'the promotion of a model',
    operationId: 'promoteModel',
    isRepeated: true,
    request: async (bank) => {
      const { model, request, byTwo, view } = await newModel(bank);
      await compare(bank, model, 0.1);
      return {
        ...(await request('promote', { version: 2 })),
        changes: [{ change: 'promote', value: 2, cutOff: 560, overruled: [] }],
        isInEffect: async () => (await view()).champion.number === 2,
        // Change the current champion's cut-off score, which the promoted model version would inherit.
        alter: () => byTwo('cut-off', { cutOff: 400 }),
      };
    },
  },
  {
    name: 'a promotion that overrules objections',
    operationId: 'promoteModel',
    isRepeated: true,
    request: async (bank) => {
      const { model, request, view } = await newModel(bank);
      return {
        ...(await request('promote', { version: 2, despiteObjections: true })),
        changes: [{ value: 2, overruled: [expect.stringContaining('has not been compared')] }],
        isInEffect: async () => (await view()).champion.number === 2,
        alter: () => compare(bank, model, -0.1),
      };
    },
  },
  {
    name: 'a cut-off in points',
    operationId: 'setModelCutOff',
    isRepeated: true,
    request: async (bank) => {
      const { request, send, view } = await newModel(bank);
      return {
        ...(await request('cut-off', { cutOff: 540 })),
        changes: [{ change: 'cut_off', value: 540 }],
        isInEffect: async () => (await view()).cutOff !== 560,
        alter: () => send('cut-off', bank.author, { cutOff: 400 }),
      };
    },
  },
  {
    name: 'a cut-off as a probability, which later versions inherit',
    operationId: 'setModelCutOff',
    isRepeated: true,
    request: async (bank) => {
      const { model, request, send } = await newModel(bank);
      return {
        ...(await request('cut-off', { maxProbability })),
        changes: [{ change: 'cut_off', value: 600, maxProbability }],
        isInEffect: async () =>
          (await loadWithCutOff(bank.desk.db, model, 1)).approve.maxProbability === maxProbability,
        alter: () => send('cut-off', bank.author, { cutOff: 600 }),
      };
    },
  },
];
