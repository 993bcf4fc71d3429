// @module-tag slow
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type CodedBank, openCodedBank, regina, zilda } from '../../test/erasure/coded-bank.ts';
import { givenVersion } from '../../test/models/given-version.ts';
import { runCommand } from '../../test/services/builders/command-line.ts';
import { register as registerTransform } from '../transforms/cli.ts';
import { register } from './cli.ts';

const loans = [
  'linha,cpf,renda,num_cobrancas,atrasos,uso,mau',
  `71,${zilda},5000,0,0,0.2,0`,
  `72,${regina},3000,0,2,0.9,1`,
  `73,${regina},3000,0,0,0.2,0`,
];

let bank: CodedBank;

const model = async (...args: string[]): Promise<string> =>
  (await runCommand(register, ['model', ...args], { pool: bank.pool(), env: bank.env })).stdout;
const propose = (...flags: string[]) =>
  model(
    'new',
    'lc',
    '--from',
    'lc.loans',
    '--target',
    'mau',
    '--folder',
    join(bank.folder, 'models'),
    ...flags,
  );
const score = (from: string, table: string, ...flags: string[]) =>
  model('score', 'giro', '1', '--from', from, '--table', table, ...flags);
const hints = async (): Promise<string[]> =>
  (await bank.erase(zilda, '--dry-run')).lake.unsearched.flatMap(({ table, possibleLinks }) =>
    possibleLinks.map(({ column, via }) => `${table}.${column} via ${via}`),
  );

beforeAll(async () => {
  bank = await openCodedBank();
  await bank.load('lc.loans', loans, '--personal', 'cpf:delete,renda:hidden');
  await bank.attempt('sql', 'SELECT linha AS id, atrasos, uso FROM lc.loans', '--into', 'lc.base');

  await givenVersion(bank.pool());
  await score('lc.base', 'lc.todos', '--key', 'id');
  await score(await bank.file('lote.csv', loans.join('\n')), 'lc.numerados');
});
afterAll(() => bank?.close());

test('`model new` leaves out personal columns, and says so', async () => {
  expect(await propose()).toMatch(
    /excluded cpf: it is declared personal.*\nexcluded renda: it is declared personal/,
  );
});

test('`model new` refuses an option that names a personal column', async () => {
  await expect(propose('--id', 'CPF')).rejects.toThrow('--id CPF: it is declared personal');
});

test('an erasure suggests no link to a shared count or a row number', async () => {
  expect(await hints()).toEqual(['lc.numerados.linha via lc.loans']);

  await bank.load('lc.outras', ['proposta_id,valor', '1,10']);
  await bank.setPolicy('lc.numerados', { cpf: { erase: 'delete' } });
  expect(await hints()).toEqual([]);
});

test('an erasure reaches her score through the key that was scored, with nothing declared', async () => {
  expect((await bank.erase(zilda)).exitCode).toBe(0);

  expect(await bank.lines('SELECT proposta_id FROM lc.todos')).toEqual(['72', '73']);
});

test("an erasure leaves the score of a shop, and removes that of her contract's instalments", async () => {
  const cpf = '90000000094';
  const rows = [`L1,C1,${cpf},0,0.2`, `L1,C1,${cpf},1,0.3`, 'L1,C2,90000000175,2,0.9'];
  await bank.load('lc.parcelas', ['loja,acordo,cpf,atrasos,uso', ...rows], '--personal', 'cpf:delete');
  for (const key of ['loja', 'acordo']) {
    const averages = `SELECT ${key}, avg(atrasos) AS atrasos, avg(uso) AS uso FROM lc.parcelas GROUP BY ${key}`;
    await score(averages, `lc.por_${key}`, '--key', key);
  }

  expect((await bank.erase(cpf)).exitCode).toBe(0);

  expect(await bank.lines('SELECT proposta_id FROM lc.por_loja')).toEqual(['L1']);
  expect(await bank.lines('SELECT proposta_id FROM lc.por_acordo')).toEqual(['C2']);
});

test('`model score` reads a table without its personal columns, unless one is the key', async () => {
  await bank.load('lc.novos', ['id,email,atrasos,uso', '5,a@b.example,0,0.2'], '--personal', 'email:masked');

  await score('lc.novos', 'lc.notas_novas', '--key', 'id');

  expect(await bank.lines('SELECT proposta_id FROM lc.notas_novas')).toEqual(['5']);
  await expect(score('lc.novos', 'lc.por_email', '--key', 'email')).rejects.toThrow(
    'models may not read the personal columns email',
  );
});

test('`model score` leaves personal columns out of a `SELECT *`, unless the query uses them', async () => {
  await score('SELECT * FROM lc.novos WHERE uso < 1', 'lc.filtradas', '--key', 'id');
  await score('SELECT * EXCLUDE (email, id) FROM lc.novos', 'lc.sem_email');

  expect(await bank.lines('SELECT proposta_id FROM lc.filtradas')).toEqual(['5']);
  expect(await bank.lines('SELECT count(*) FROM lc.sem_email')).toEqual(['1']);
  for (const sql of [
    "SELECT * FROM lc.novos WHERE email > ''",
    'SELECT * FROM lc.novos NATURAL JOIN lc.novos b',
    'SELECT * FROM lc.novos t (id, x)',
  ]) {
    await expect(score(sql, 'lc.recusadas', '--key', 'id')).rejects.toThrow('the personal columns email');
  }
});

/** The number of applications that a version's record of its training keys has. */
const countTrainingKeys = async (name: string): Promise<number | undefined> => {
  const { rows } = await bank
    .pool()
    .query<{ keys: number }>(
      `SELECT cardinality(string_to_array(key_hashes, ',')) AS keys FROM model_training_keys WHERE model = $1`,
      [name],
    );
  return rows[0]?.keys;
};

/** The number of applications that monitoring takes for new since training. */
const countMonitored = async (name: string): Promise<string[]> => {
  const env = { ...bank.env, LASTRO_MODELS: join(bank.folder, name) };
  await runCommand(register, ['model', 'monitor', name], { pool: bank.pool(), env });
  return bank.lines(`SELECT sum(pessoas)::INT FROM gold.monitor_modelos WHERE modelo = '${name}'`);
};

test('an erasure of a training row ends once the version is unpinned', async () => {
  const cpf = '90000000256';
  const cpfs: Record<number, string> = { 7: cpf, 8: '90000000337', 9: '90000000418', 10: '90000000507' };
  const rows = Array.from(
    { length: 400 },
    (_, id) => `${id},${cpfs[id] ?? ''},${id % 10},${+(id % 10 > 6 || id % 13 === 0)}`,
  );
  await bank.load('lc.treino', ['id,cpf,atrasos,mau', ...rows], '--personal', 'cpf:delete');
  await model(
    'new',
    'treino',
    '--from',
    'lc.treino',
    '--target',
    'mau',
    '--folder',
    join(bank.folder, 'treino'),
  );
  const env = { ...bank.env, LASTRO_MODELS: join(bank.folder, 'treino') };
  await runCommand(register, ['model', 'train', 'treino'], { pool: bank.pool(), env });
  await model('promote', 'treino', '1', '--reason', 'first', '--despite-objections');
  const later = Array.from({ length: 30 }, (_, n) => `${400 + n},,${n % 10},${+(n % 10 > 6)}`);
  await bank.load('lc.treino', ['id,cpf,atrasos,mau', ...rows, ...later], '--replace');

  const pending = await bank.erase(cpf);
  expect(pending.exitCode).toBe(1);
  expect(JSON.stringify(pending.remaining)).toContain('lastro model unpin treino 1');
  expect(await model('reproduce', 'treino', '1')).toContain('byte for byte');

  expect(await model('unpin', 'treino', '--reason', 'LGPD-1')).toContain('no longer pins lc.treino');

  expect((await bank.erase(cpf)).exitCode).toBe(0);
  await expect(model('reproduce', 'treino', '1')).rejects.toThrow('because it was unpinned');
  expect(await model('unpin', 'treino', '1', '--reason', 'LGPD-1')).toContain('pins no snapshot');
});

test('monitoring without dates finds the same new rows after each erasure, which removes the key of the person', async () => {
  expect(await countMonitored('treino')).toEqual(['30']);
  expect(await countTrainingKeys('treino')).toBe(399);

  await bank.erase('90000000337', '--dry-run');
  expect(await countTrainingKeys('treino')).toBe(399);

  expect((await bank.erase('90000000337')).exitCode).toBe(0);
  expect(await countTrainingKeys('treino')).toBe(398);
  expect(await countMonitored('treino')).toEqual(['30']);
});

test('the training key of a row in a derived table goes after its build: by erasing again, or by monitoring', async () => {
  const cpf = '90000000418';
  const [models, transforms] = [join(bank.folder, 'derivada'), join(bank.folder, 'derived')];
  const options = {
    pool: bank.pool(),
    env: { ...bank.env, LASTRO_MODELS: models, LASTRO_TRANSFORMS: transforms },
  };
  await mkdir(join(transforms, 'lc'), { recursive: true });
  await bank.file('derived/lc/derivada.sql', 'SELECT id, atrasos, mau FROM lc.treino');
  await runCommand(registerTransform, ['transform', 'run'], options);
  await model('new', 'derivada', '--from', 'lc.derivada', '--target', 'mau', '--folder', models);
  await runCommand(register, ['model', 'train', 'derivada'], options);
  await model('unpin', 'derivada', '--reason', 'LGPD-2');

  expect(JSON.stringify((await bank.erase(cpf)).toDo)).toContain('model_training_keys');
  expect(await countTrainingKeys('derivada')).toBe(428);

  await runCommand(registerTransform, ['transform', 'run'], options);
  expect((await bank.erase(cpf)).toDo).toEqual([]);
  expect(await countTrainingKeys('derivada')).toBe(427);

  await model('promote', 'derivada', '1', '--reason', 'first', '--despite-objections');
  const { toDo, expiring } = await bank.erase('90000000507');
  expect(toDo).toEqual([]);
  expect(JSON.stringify(expiring)).toContain('model_training_keys');
  await runCommand(register, ['model', 'monitor', 'derivada'], options);
  expect(await countTrainingKeys('derivada')).toBe(426);

  await bank.lastro('table', 'drop', 'lc.derivada', '--yes', '--force');
  await bank.erase(cpf);
  expect(await countTrainingKeys('derivada')).toBeUndefined();
});

test("`model new` uses a SQL file's key", async () => {
  await mkdir(join(bank.folder, 'transforms/lc'), { recursive: true });
  await bank.file(
    'transforms/lc/unidos.sql',
    '-- key: acordo\nSELECT linha AS acordo, atrasos, mau FROM lc.loans',
  );
  await bank.file('transforms/lc/fechada.sql', "SELECT atrasos, mau FROM lc.loans WHERE cpf > '1'");
  await runCommand(registerTransform, ['transform', 'run'], {
    pool: bank.pool(),
    env: { ...bank.env, LASTRO_TRANSFORMS: join(bank.folder, 'transforms') },
  });

  const from = ['--from', 'lc.unidos', '--target', 'mau', '--folder', join(bank.folder, 'models')];
  expect(await model('new', 'unidos', ...from)).toContain('proposta_id is acordo ');
});

test('`model new` says why a table is closed', async () => {
  await expect(model('new', 'fechada', '--from', 'lc.fechada', '--target', 'mau')).rejects.toThrow(
    'lc.fechada is closed (a condition reads the personal column lc.loans.cpf)',
  );
});

describe('the score of a retained loan', () => {
  const scores = () => bank.lines('SELECT proposta_id FROM lc.notas');

  beforeAll(async () => {
    const open = ['contrato,cpf,atrasos,uso,fim', `81,${regina},0,0.2,2999-01-01`];
    await bank.load('lc.abertos', open, '--personal', 'cpf:delete', '--retain', 'fim:30:unlinked');
    await score('SELECT contrato, atrasos, uso FROM lc.abertos', 'lc.notas', '--key', 'contrato');
  });

  test('stays on the same ground', async () => {
    const { lake } = await bank.erase(regina);

    expect(lake.remaining).toContainEqual(
      expect.objectContaining({ table: 'lc.notas', ground: 'retention' }),
    );
    expect(await scores()).toEqual(['81']);
  });

  test('follows a link that the policy file declares instead', async () => {
    const link = { shown: 'clear', erase: 'delete', via: 'lc.abertos.contrato' };
    await bank.setPolicy('lc.notas', { proposta_id: link });
    await bank.erase(regina);

    expect(await scores()).toEqual([]);
  });
});
