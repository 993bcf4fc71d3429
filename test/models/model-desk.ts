import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { vi } from 'vitest';
import { loadCommands as loadLakeCommands } from '../../src/lake/cli.ts';
import { register as loadCommands, registerTableChanges } from '../../src/load/cli.ts';
import { register as modelCommands } from '../../src/models/cli.ts';
import { register as transformCommands } from '../../src/transforms/cli.ts';
import { asDelivery } from '../files/delivery.ts';
import { runCommand } from '../services/builders/command-line.ts';
import { openDesk } from '../services/builders/desk.ts';
import { syntheticPortfolio } from './synthetic-portfolio.ts';

const { register: lakeCommands } = await loadLakeCommands();
const tableCommands = (program, context) => {
  lakeCommands(program, context);
  registerTableChanges(program, context);
};

/**
 * Starts an API, with helpers that run commands on the same database and lake. By default, loads the
 * synthetic credit portfolio into `credito.carteira`.
 */
export const openModelDesk = async ({ portfolio = true } = {}) => {
  const desk = await openDesk({ worker: false });
  const folder = join(desk.home, 'models');
  await mkdir(folder);
  const transforms = join(desk.home, 'model-transforms');
  await mkdir(transforms);
  const env = { LASTRO_HOME: desk.home, LASTRO_MODELS: folder, LASTRO_TRANSFORMS: transforms };
  const run = async (register, args, more = {}) =>
    (await runCommand(register, args, { pool: desk.db, env: { ...env, ...more } })).stdout;
  const load = async (table, csv, ...options) => {
    const file = join(desk.home, `${table}.csv`);
    await writeFile(file, csv);
    await run(loadCommands, ['load', file, '--table', table, ...asDelivery(options)]);
  };
  if (portfolio) await load('credito.carteira', syntheticPortfolio());
  const text = (...args) => run(modelCommands, ['model', ...args]);
  return {
    ...desk,
    folder,
    transforms,
    transform: (...args) => run(transformCommands, ['transform', ...args]),
    load,
    alter: (...args) => run(tableCommands, ['table', 'alter', ...args]),
    text,
    runAs: (person, ...args) => {
      vi.stubEnv('LASTRO_RUN_BY', person);
      const running = runCommand(modelCommands, ['model', ...args], { pool: desk.db, env });
      return running.finally(() => vi.unstubAllEnvs());
    },
    model: async (...args) => JSON.parse(await text(...args, '--json')),
    sql: async (query) => JSON.parse(await run(lakeCommands, ['sql', query, '--json'])),
    define: (declaration) =>
      writeFile(
        join(folder, `${declaration.name}.ts`),
        `export default (kit) => kit.defineModel(${JSON.stringify(declaration)});`,
      ),
    apply: async (model, variables, applicationId = 'p') =>
      (
        await desk.call('POST', `/v1/models/${model}/decisions`, {
          as: await desk.token('CRD01', 'models:decide'),
          body: { applicationId, variables },
        })
      ).body,
  };
};
