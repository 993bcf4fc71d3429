// @module-tag slow

import { open } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { runCommand } from '../../test/services/builders/command-line.ts';
import { customersSql } from '../../test/services/builders/customers.ts';
import { eventually, orderOf } from '../../test/services/builders/desk.ts';
import { exportNow } from '../../test/services/builders/export-now.ts';
import { openPublishing, type Publishing } from '../../test/services/builders/publishing.ts';
import { currentArchivedOrders } from '../archive/table/current-view.ts';
import { archivedOrdersDefinition, archivedOrdersTable } from '../archive/table/schema.ts';
import { register as access } from '../entry/commands/access.ts';
import { deskViews } from '../insights/views.ts';
import {
  changeSchema,
  createTable,
  declareDescriptions,
  declareViews,
  dropTable,
  type Lake,
  loadTable,
  openConfiguredLake,
  openEngine,
} from '../lake/lake.ts';
import { withOpened } from '../platform/cli/context.ts';
import { parseConfig } from '../platform/config.ts';
import { openJournal } from '../platform/journal/journal.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { register as eraseCommand } from '../privacy/cli.ts';
import type { Leftovers } from '../privacy/leftovers.ts';
import { findReceipt } from '../privacy/receipt/receipts.ts';
import { readProcessingRecord } from '../privacy/record/record.ts';
import { register } from './cli.ts';
import { duePublications, publishRun } from './jobs.ts';
import { lockExclusively } from './locks.ts';
import { listPublications, replayPublications } from './publications.ts';
import { refreshPublication } from './refresh.ts';

let site: Publishing;
let count = 0;
/** Each test has its own publication, and a lake namespace of the same name. */
let name = 'p0';

beforeAll(async () => {
  site = await openPublishing(Array.from({ length: 30 }, (_, n) => `p${n}`));
});
afterAll(() => site.close());
afterEach(async () => {
  vi.unstubAllEnvs();
  for (const each of await listPublications(site.desk.db))
    await site.publish('remove', each.name, '--forget');
  await site.setPolicies({});
  name = `p${++count}`;
});

const [maria, joao] = ['52998224725', '11144477735'];
const people = `FROM (VALUES ('${maria}', 'Maria', 'CRD01', 10), ('${joao}', 'João', 'CRD01', 20),
  ('93000455558', 'Gaspar', 'JUR01', 40)) t(cpf, nome, area_id, valor)`;

const set = (...args: string[]) => site.publish('set', name, ...args, '--to', 'bi', '--area', 'CRD01');
const refresh = () => site.publish('refresh', name);
const read = async (sql: string) => (await site.bi.reader.query(sql)).rows;
const copyOf = (table: string): string => `${name}.${name}_${table}`;
const rowsOf = (table: string) => read(`SELECT * FROM ${copyOf(table)} ORDER BY 1`);

const openLake = () => openConfiguredLake({ config: parseConfig(site.env), pool: site.desk.db });
const inLake = (work: (lake: Lake) => Promise<unknown>) => withOpened(openLake(), ({ lake }) => work(lake));

/** The publications that a worker would refresh in so many minutes. */
const due = (minutes = 0): Promise<string[]> =>
  Array.fromAsync(
    duePublications({
      db: site.desk.db,
      config: parseConfig(site.env),
      clock: () => new Date(Date.now() + minutes * 60_000),
      openLake,
    }),
    ({ input }) => input.name,
  );

/** The reasons for which `lastro erase` lists the publication. */
const erase = async (cpf: string, ...flags: string[]): Promise<string[]> => {
  const output = await site.run(eraseCommand, 'erase', cpf, '--reference', 'LGPD-1', '--json', ...flags);
  const { remaining }: Leftovers = JSON.parse(output);
  return remaining.filter(({ place }) => place === `publication ${name}`).map(({ why }) => why);
};
const receiptOf = (cpf: string) =>
  findReceipt(openJournal(parseConfig(site.env), site.desk.db, site.desk.parts.store.store), 'LGPD-1', cpf);
const awaitsRefresh = [expect.stringContaining('awaits a refresh')];

describe('the copy', () => {
  it('has the types, values and descriptions of the lake', async () => {
    await site.load(
      `${name}.tipos`,
      `SELECT 1 AS id, 9007199254740993 AS longo, 12345678901234567890.12::DECIMAL(30, 2) AS valor, 0.1::DOUBLE AS taxa,
         true AS ativo, DATE '2026-01-31' AS dia, TIMESTAMP '2026-01-31 23:59:59.123456' AS hora,
         TIMESTAMPTZ '2026-01-31 23:30:00.5-03' AS instante, e'São "Paulo",\\n\\\\.\\n' || chr(0) AS texto, '' AS vazio,
         NULL::VARCHAR AS nulo, '\\x00\\xFF'::BLOB AS bytes`,
    );
    await inLake(async (lake) =>
      declareDescriptions(lake, await loadTable(lake, `${name}.tipos`), {
        about: "Caixa d'água",
        columns: { valor: { doc: 'Em reais' } },
      }),
    );

    expect(await set(`${name}.tipos`)).toContain(`${copyOf('tipos')}: 1 row, copied`);

    const [{ row }] = await read(
      `SELECT to_jsonb(t) || jsonb_build_object('longo', longo::text, 'valor', valor::text) AS row FROM ${copyOf('tipos')} t`,
    );
    expect(row).toEqual({
      id: 1,
      longo: '9007199254740993',
      valor: '12345678901234567890.12',
      taxa: 0.1,
      ativo: true,
      dia: '2026-01-31',
      hora: '2026-01-31T23:59:59.123456',
      instante: '2026-01-31T23:30:00.5-03:00',
      texto: 'São "Paulo",\n\\.\n\uFFFD',
      vazio: '',
      nulo: null,
      bytes: '\\x00ff',
    });
    expect(
      await read(
        `SELECT obj_description(attrelid) AS about, col_description(attrelid, 3) AS doc,
           string_agg(format_type(atttypid, atttypmod), ', ' ORDER BY attnum) AS types
         FROM pg_attribute WHERE attrelid = '${copyOf('tipos')}'::regclass AND attnum > 0 GROUP BY attrelid`,
      ),
    ).toEqual([
      {
        about: "Caixa d'água",
        doc: 'Em reais',
        types:
          'integer, bigint, numeric(30,2), double precision, boolean, date, timestamp without time zone, ' +
          'timestamp with time zone, text, text, text, bytea',
      },
    ]);
  });

  it('has lists and structs as JSON', async () => {
    await site.load(`${name}.t`, `SELECT 'SP' AS uf`);
    const sql = `SELECT [uf, NULL] AS lista, {'uf': uf} AS lugar FROM ${name}.t`;
    await declareViews(site.desk.db, [{ name: `${name}.v`, about: '', sql }]);

    await set(`${name}.v`);

    expect(await rowsOf('v')).toEqual([{ lista: ['SP', null], lugar: { uf: 'SP' } }]);
  });

  it('has the amount of archived orders, which the view takes from a hidden column', async () => {
    await inLake((lake) => createTable(lake, archivedOrdersTable, archivedOrdersDefinition));
    await declareViews(site.desk.db, [currentArchivedOrders]);

    expect(await set(currentArchivedOrders.name)).toMatch(/left out: cliente_requisitante_id$/m);
    expect(await read(`SELECT valor FROM ${name}.ordens_arquivadas_atuais`)).toEqual([]);
    await inLake((lake) => dropTable(lake, archivedOrdersTable));
    await site.desk.db.query('DELETE FROM lake_views WHERE name = $1', [currentArchivedOrders.name]);
  });

  it("has the area's rows, and only the personal columns that are named, masked", async () => {
    await site.load(`${name}.pessoas`, people, '--personal', 'cpf,nome:clear');
    await site.setPolicies({ [`${name}.pessoas`]: { about: '', area: 'area_id' } });

    expect(await set(`${name}.pessoas`)).toContain('personal columns left out: cpf, nome');
    expect(await read(`SELECT * FROM ${copyOf('pessoas')} ORDER BY valor`)).toEqual([
      { area_id: 'CRD01', valor: 10 },
      { area_id: 'CRD01', valor: 20 },
    ]);

    await set(`${name}.pessoas`, '--personal', `${name}.pessoas.cpf,${name}.pessoas.nome`);
    expect(await read(`SELECT cpf, nome FROM ${copyOf('pessoas')} WHERE valor = 10`)).toEqual([
      { cpf: expect.stringContaining('*'), nome: 'Maria' },
    ]);
    const audit = await site.desk.db.query(
      `SELECT quem FROM trilha_auditoria WHERE acao = 'lake.read_personal' AND recurso = $1`,
      [`${name}.pessoas`],
    );
    expect(audit.rows).toEqual([{ quem: `publication:${name}` }]);
  });

  it("changes in one step, keeps a reader's grants and views, and skips an unchanged table", async () => {
    for (const table of ['a', 'b', 'c']) await site.load(`${name}.${table}`, 'SELECT 1 AS n');
    await set(`${name}.a`, `${name}.b`, `${name}.c`);
    await site.bi.admin.query(
      `REVOKE SELECT ON ${copyOf('a')} FROM ${site.bi.readerRole}; GRANT SELECT (n) ON ${copyOf('a')} TO ${site.bi.readerRole}`,
    );
    await read(
      `CREATE VIEW analises.somas AS SELECT (SELECT sum(n)::int FROM ${copyOf('a')}) AS a, (SELECT sum(n)::int FROM ${copyOf('b')}) AS b`,
    );
    const untouched = await read(`SELECT xmin::text FROM ${copyOf('c')}`);
    for (const table of ['a', 'b']) await site.load(`${name}.${table}`, 'SELECT 2 AS n');

    // A lock on the second table stops the refresh after it has replaced the first.
    const earlier = await site.bi.reader.connect();
    await earlier.query('BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1');
    const { refreshing } = await transaction(site.bi.admin, async (tx) => {
      await tx.query(`LOCK ${copyOf('b')} IN SHARE MODE`);
      const refreshing = refresh();
      await eventually(
        'a waiting refresh',
        async () =>
          (await read(`SELECT FROM pg_locks WHERE NOT granted AND relation = '${copyOf('b')}'::regclass`))[0],
      );
      expect(await read('SELECT * FROM analises.somas')).toEqual([{ a: 1, b: 1 }]);
      return { refreshing };
    });

    expect(await refreshing).toContain(`${copyOf('c')}: 1 row, unchanged`);
    expect((await earlier.query('SELECT * FROM analises.somas')).rows).toEqual([{ a: 1, b: 1 }]);
    earlier.release(true);
    expect(await read('SELECT * FROM analises.somas')).toEqual([{ a: 3, b: 3 }]);
    expect(await read(`SELECT xmin::text FROM ${copyOf('c')}`)).toEqual(untouched);
  });

  it('follows changed columns, and never drops a view', async () => {
    const table = `${name}.t`;
    await site.load(table, `SELECT 1 AS n, 'x' AS usada, 'y' AS livre`);
    await set(table);
    await read(`CREATE VIEW analises.colunas AS SELECT usada FROM ${copyOf('t')}`);
    await site.bi.admin.query(`ALTER TABLE ${copyOf('t')} ADD CHECK (livre <> ''), ADD UNIQUE (livre)`);

    await inLake((lake) => dropTable(lake, table));
    await site.load(table, `SELECT 'um' AS n, 2 AS nova`);
    expect(await refresh()).toContain('usada is no longer published');
    expect(await rowsOf('t')).toEqual([{ n: 'um', usada: null, nova: 2 }]);

    await read(`CREATE VIEW analises.novas AS SELECT nova FROM ${copyOf('t')}`);
    await inLake((lake) => changeSchema(lake, table, [{ widen: 'nova', to: 'long' }]));
    await expect(refresh()).rejects.toThrow(/nova is now bigint, but the view analises.novas/);
    expect(await rowsOf('t')).toHaveLength(1);
    expect([await due(), await due(16)]).toEqual([[], [name]]);
  });

  it('is refreshed beside a long report, although a view keeps an obsolete column and table', async () => {
    for (const table of ['a', 'b']) await site.load(`${name}.${table}`, 'SELECT 1 AS n, 2 AS velha');
    await set(`${name}.a`, `${name}.b`);
    await read(`CREATE VIEW analises.tudo AS TABLE ${copyOf('a')} UNION ALL TABLE ${copyOf('b')}`);
    await inLake((lake) => changeSchema(lake, `${name}.a`, [{ drop: 'velha' }]));

    await transaction(site.bi.reader, async (report) => {
      await report.query('TABLE analises.tudo');
      expect(await set(`${name}.a`)).toMatch(/velha is no longer published.*it stays empty/s);

      await expect(
        transaction(site.bi.admin, (tx) => lockExclusively(tx, copyOf('a'), { waitMs: 5, attempts: 2 })),
      ).rejects.toThrow(
        new RegExp(`${copyOf('a')} cannot be changed .*pid \\d+, role ${site.bi.readerRole}`),
      );
    });
    expect(await read('TABLE analises.tudo')).toEqual([{ n: 1, velha: null }]);
  });

  it('tells apart the columns whose names share their first 63 bytes', async () => {
    const long = 'x'.repeat(63);
    await site.load(`${name}.t`, `SELECT 1 AS ${long}_a, 2 AS ${long}_b`);

    await set(`${name}.t`);

    expect(await rowsOf('t')).toEqual([{ [long]: 1, [`${long.slice(2)}_2`]: 2 }]);
  });

  it("can hold each of the desk's views, without columns that come from personal ones", async () => {
    await site.desk.place(orderOf('alone'));
    await exportNow(site.desk);
    await site.desk.db.query(
      `INSERT INTO lake_views (name, about, sql) VALUES ('gold.quem', 'Quem pediu',
         'SELECT area_id, upper(requisitante_id) AS quem FROM gold.envelopes')`,
    );

    const output = await set('gold.quem', ...deskViews.map((view) => view.name));

    expect(output).toContain('gold.quem: personal columns left out: quem');
    expect(await read(`SELECT * FROM ${name}.gold_quem`)).toEqual([{ area_id: 'CRD01' }]);
    expect(await read(`SELECT * FROM ${name}.gold_resultado_das_ordens`)).toHaveLength(1);
    expect(await refresh()).not.toContain('copied');
  });
});

describe('erasure', () => {
  it('is listed until a refresh has carried it into the copy', async () => {
    await site.load(`${name}.clientes`, people, '--personal', 'cpf:clear:delete');
    await set(`${name}.clientes`, '--personal', `${name}.clientes.cpf`);

    expect(await erase('39053344705')).toEqual([]);
    expect(await erase(maria, '--dry-run')).toEqual(awaitsRefresh);
    expect(await due()).toEqual([]);

    expect([await erase(maria), await erase(maria)]).toEqual([awaitsRefresh, awaitsRefresh]);
    expect((await receiptOf(maria)).remaining).toContain(`publication ${name}`);
    expect(await due()).toEqual([name]);

    await refresh();
    expect((await rowsOf('clientes')).map(({ cpf }) => cpf)).toEqual([joao, '93000455558']);
    expect((await receiptOf(maria)).remaining).not.toContain(`publication ${name}`);
    expect([await erase(maria), await due()]).toEqual([[], []]);

    await site.load(`${name}.clientes`, people, '--force');
    await refresh();
    expect((await rowsOf('clientes')).map(({ cpf }) => cpf)).toEqual([
      joao,
      joao,
      '93000455558',
      '93000455558',
    ]);
  });

  it('lists the copy of a table that keeps the person', async () => {
    await site.load(`${name}.clientes`, `SELECT '${joao}' AS documento`);
    await set(`${name}.clientes`, '--personal', `${name}.clientes.documento`);

    expect(await erase(joao)).toEqual([expect.stringContaining('once the tables that it copies are done')]);
  });

  it('undeclared CPFs stay out of the copy, and the record of processing names them', async () => {
    const [table, cpf, config] = [`${name}.campanha`, '82640193740', parseConfig(site.env)];
    const recipientsOf = async (document: string) => {
      const request = {
        as: await site.desk.token('*', 'privacy:read'),
        body: { document, purpose: 'Pedido do titular' },
      };
      return (await site.desk.call<{ recipients: object[] }>('POST', '/v1/reports/subject', request)).body
        .recipients;
    };
    await site.load(table, `SELECT '${cpf}' AS documento, '12345678901' AS contrato`);

    expect(await set(table)).toContain('personal columns left out: documento');
    expect(await rowsOf('campanha')).toEqual([{ contrato: '12345678901' }]);

    const { lake, recipients } = await readProcessingRecord({ config, db: site.desk.db });
    expect(lake).toContainEqual(
      expect.objectContaining({
        table,
        columns: [expect.objectContaining({ column: 'documento', shown: 'masked' })],
        publications: [name],
      }),
    );
    expect(recipients.at(-1)).toMatchObject({ kind: 'publications', hosts: [expect.any(String)] });
    expect([await recipientsOf(cpf), await recipientsOf('35917402841')]).toEqual([[recipients.at(-1)], []]);
  });

  it('of an order stays listed until the order has left the lake and then the copy', async () => {
    const cpf = '93000566627';
    const { orderKey } = await site.desk.place(
      orderOf('alone', { requester: { type: 'person', document: cpf } }),
    );
    await site.desk.call('POST', `/v1/orders/${orderKey}/cancel`);
    await exportNow(site.desk);
    await set('gold.envelopes', '--personal', 'gold.envelopes.requisitante_id');
    const requesters = async () =>
      (await read(`SELECT count(requisitante_id)::int AS n FROM ${name}.gold_envelopes`))[0].n;
    const before = await requesters();

    expect(await erase(cpf)).toEqual(awaitsRefresh);
    await refresh();
    expect(await erase(cpf)).toEqual(awaitsRefresh);
    await exportNow(site.desk);
    expect(await erase(cpf)).toEqual(awaitsRefresh);

    await refresh();
    expect([await erase(cpf), await requesters()]).toEqual([[], before - 1]);
  });

  it('cannot be undone by a refresh after a restore', async () => {
    await site.load(`${name}.t`, 'SELECT 1 AS n');
    await set(`${name}.t`);

    await site.desk.db.query('UPDATE recovery_state SET behind_since = now()');
    await expect(refresh()).rejects.toThrow('older than the object store');
    await site.desk.db.query('UPDATE recovery_state SET behind_since = NULL');
  });
});

describe('withdrawn access', () => {
  it('empties a table that the area may no longer read, without waiting for the interval', async () => {
    await site.load(`${name}.t`, 'SELECT 1 AS n');
    await set(`${name}.t`);
    await site.load(`${name}.t`, 'SELECT 2 AS n');
    expect([await due(), await due(16)]).toEqual([[], [name]]);

    await site.setPolicies({ [`${name}.t`]: { about: '', readers: 'admin' } });
    expect(await due()).toEqual([name]);
    expect(await refresh()).toContain(`the area CRD01 may not read ${name}.t`);
    expect([await rowsOf('t'), await due(16)]).toEqual([[], []]);
    expect(await site.publish('list')).toContain(`${name}.t (withheld)`);
  });

  it('empties the copy while the publication has no access', async () => {
    await site.load(`${name}.t`, 'SELECT 1 AS n');
    await set(`${name}.t`);

    const withdrawal = await site.run(
      access,
      'access',
      'withdraw',
      `publication:${name}`,
      '--reason',
      'x',
      '--json',
    );
    expect(await due()).toEqual([name]);
    await refresh();
    expect(await rowsOf('t')).toEqual([]);

    await site.run(access, 'access', 'restore', JSON.parse(withdrawal).id);
    await refresh();
    expect(await rowsOf('t')).toEqual([{ n: 1 }]);
  });

  it('reaches the copy even if the refresh fails', async () => {
    for (const table of ['a', 'b']) await site.load(`${name}.${table}`, `SELECT 1 AS n, 'Maria' AS nome`);
    await set(`${name}.a`, `${name}.b`);
    await site.bi.admin.query(`ALTER TABLE ${copyOf('b')} ADD CHECK (n = 1)`);
    await site.load(`${name}.b`, `SELECT 2 AS n, 'João' AS nome`);
    await site.setPolicies({ [`${name}.a`]: { about: '', personal: { nome: 'hidden' } } });

    await expect(refresh()).rejects.toThrow('violates check constraint');
    expect([await rowsOf('a'), await rowsOf('b')]).toEqual([[], [{ n: 1, nome: 'Maria' }]]);
  });
});

it('one refusal lists every table that the area may not read, with its remedy', async () => {
  const tables = ['a', 'b', 'c'].map((table) => `${name}.${table}`);
  await site.load(`${name}.a`, 'SELECT 1 AS n', '--readers', 'areas:JUR01');
  await site.load(`${name}.b`, 'SELECT 1 AS n');
  await site.setPolicies({ [`${name}.b`]: { about: '', readers: 'admin' } });
  await inLake((lake) =>
    createTable(lake, `${name}.c`, { owner: 'pipeline cobrancas', columns: [{ name: 'n', type: 'int' }] }),
  );

  await expect(set(...tables)).rejects.toThrow(
    /--readers areas:JUR01,CRD01\n.*LAKE_POLICIES.*\n.*lastro pipeline run cobrancas/,
  );

  await site.load(`${name}.a`, 'SELECT 1 AS n', '--readers', 'areas:JUR01,CRD01');
  expect(await set(`${name}.a`)).toContain('1 row, copied');
});

it('a restore cannot bring back a table that was taken out', async () => {
  const { db } = site.desk;
  for (const table of ['a', 'b']) await site.load(`${name}.${table}`, 'SELECT 1 AS n');
  await set(`${name}.a`);
  const journalled = await db.query(
    `SELECT 'lake.publication' AS kind, to_jsonb(p) AS body FROM publications p WHERE name = $1`,
    [name],
  );
  await db.query(
    `UPDATE publications SET tables = $2, changed_at = now() - interval '1 day' WHERE name = $1`,
    [name, [`${name}.a`, `${name}.b`]],
  );

  await replayPublications(db, { entries: journalled.rows, segments: [], unreadable: [], head: undefined });

  expect(await listPublications(db)).toMatchObject([{ tables: [`${name}.a`], copy: null }]);
  expect(await due()).toEqual([name]);
});

describe('the target database', () => {
  it('keeps the tables that Lastro did not create', async () => {
    for (const table of ['a', 'b']) await site.load(`${name}.${table}`, 'SELECT 1 AS n');
    await site.bi.admin.query(`CREATE TABLE ${copyOf('b')} AS SELECT 7 AS n`);
    await expect(set(`${name}.b`)).rejects.toThrow('this publication did not create it');

    await set(`${name}.a`);
    await site.bi.admin.query(`DROP TABLE ${copyOf('a')}; CREATE TABLE ${copyOf('a')} AS SELECT 7 AS n`);
    await expect(refresh()).rejects.toThrow('this publication did not create it');

    await site.publish('remove', name);
    const { rows } = await site.bi.admin.query(`TABLE ${copyOf('a')} UNION ALL TABLE ${copyOf('b')}`);
    expect(rows).toEqual([{ n: 7 }, { n: 7 }]);
  });

  it('loses the tables of a removed publication, or their rows if a view uses them', async () => {
    for (const table of ['a', 'b']) await site.load(`${name}.${table}`, 'SELECT 1 AS n');
    await set(`${name}.a`, `${name}.b`);
    await read(`CREATE VIEW analises.minha AS SELECT n FROM ${copyOf('a')}`);

    expect(await site.publish('remove', name)).toContain('it stays empty for a view');
    expect([await read('TABLE analises.minha'), await site.publish('list')]).toEqual([
      [],
      'No publications.\n',
    ]);
    await expect(rowsOf('b')).rejects.toThrow('does not exist');

    await set(`${name}.a`);
    expect(await read('TABLE analises.minha')).toEqual([{ n: 1 }]);
  });

  it('is checked with the definition, before anything is stored', async () => {
    const table = `${name}.t`;
    await site.load(table, 'SELECT 1 AS n');
    const setTo = (to: string, area: string) => site.publish('set', name, table, '--to', to, '--area', area);

    await expect(setTo('desk', 'CRD01')).rejects.toThrow('is the database of a Lastro desk');
    await expect(setTo('outro', 'CRD01')).rejects.toThrow('no entry outro under databases');
    await expect(setTo('bi', '*')).rejects.toThrow('--area: expected one area');
    await expect(set(`${name}.nada`)).rejects.toThrow('does not exist');
    await expect(set(table, '--personal', `${table}.cpf`)).rejects.toThrow('--personal: expected a column');
    await site.setPolicies({ [table]: { about: '', readers: 'admin' } });
    await expect(set(table)).rejects.toThrow('may not read');

    expect(await site.publish('list', '--json')).toBe('[]\n');
  });

  it('has a password that is never stored or shown', async () => {
    await site.load(`${name}.t`, 'SELECT 1 AS n');
    await set(`${name}.t`);
    const auth = { ...site.bi.connection.auth, username: 'nobody' };
    const env = {
      ...site.env,
      LASTRO_CONNECTIONS: JSON.stringify({ databases: { bi: { ...site.bi.connection, auth } } }),
    };

    await expect(
      runCommand(register, ['publish', 'refresh', name], { pool: site.desk.db, env }),
    ).rejects.toThrow(/^database bi \(postgres:\/\/[^@]*\): .*nobody/);
    for (const table of [
      'publications',
      'publication_copies',
      'runs',
      'trilha_auditoria',
      'journal_entries',
    ]) {
      const { rows } = await site.desk.db.query(`SELECT t::text FROM ${table} t`);
      expect(JSON.stringify(rows)).not.toContain(site.bi.password.slice(-12));
    }
  });
});

it('publishes a table whose file is written in any order', async () => {
  await site.load(`${name}.t`, 'SELECT 1 AS n');
  await set(`${name}.t`);
  await site.load(`${name}.t`, 'SELECT 2 AS n');

  const copyTo = async (_sql, target) => {
    await using file = await open(target.file, 'w');
    await file.write('1\n2\n', 2);
    await sleep(300);
    await file.write('n\n', 0);
    return { rows: 2 };
  };
  await inLake(async (lake) => {
    const config = parseConfig(site.env);
    await withOpened(openEngine({ lake: async () => lake, config }), (engine) =>
      refreshPublication(
        { db: site.desk.db, lake, config, engine: { ...engine, copyTo }, signal: AbortSignal.any([]) },
        name,
      ),
    );
  });

  expect(await rowsOf('t')).toEqual([{ n: 1 }, { n: 2 }]);
});

it('a worker refreshes a publication that is due', async () => {
  await site.load(`${name}.t`, 'SELECT 1 AS n');
  await set(`${name}.t`, '--every', '1');
  await site.load(`${name}.t`, 'SELECT 2 AS n');
  await site.desk.db.query(`UPDATE publication_copies SET refreshed_at = now() - interval '1 minute'`);

  for (const [variable, value] of Object.entries(site.env)) vi.stubEnv(variable, value);
  await site.desk.startWorker();
  const dueQueue = publishRun.poll?.queue;
  if (dueQueue) await transaction(site.desk.db, (tx) => site.desk.parts.jobs.enqueue(tx, dueQueue, {}));

  await eventually('the new row', async () => (await rowsOf('t'))[1]);
  const runs = `SELECT FROM runs WHERE kind = 'publish' AND trigger = 'schedule' AND state = 'done'`;
  await eventually('a finished run', async () => (await site.desk.db.query(runs)).rows[0]);
  expect(await rowsOf('t')).toEqual([{ n: 1 }, { n: 2 }]);
});

it('joins 50,000 masked customers exactly by their pseudonym, in the API and in a copy, and erasure follows it', async () => {
  const [base, saldos] = [`${name}.base`, `${name}.saldos`];
  for (const table of [base, saldos])
    await site.load(
      table,
      `${customersSql(49_999)} UNION ALL SELECT '${maria}', 100`,
      '--personal',
      'cpf:masked:delete',
    );
  const join = (column: string, [a, b] = [base, saldos]): string =>
    `SELECT count(DISTINCT a.${column})::int AS people, sum(b.saldo)::int AS total FROM ${a} a JOIN ${b} b USING (${column})`;
  const as = await site.desk.token('CRD01', 'lake:read');
  const query = async (sql: string) =>
    (await site.desk.call<{ rows: unknown[][] }>('POST', '/v1/sql', { as, body: { sql } })).body;

  const byMask = await site.desk.call('POST', '/v1/sql', { as, body: { sql: join('cpf') } });
  expect(byMask.status).toBe(422);
  expect(JSON.stringify(byMask.body)).toContain('cpf_pseudonimo');
  expect(await query(join('cpf_pseudonimo'))).toMatchObject({ rows: [[50_000, 5_000_000]], notices: [] });

  await set(base, saldos, '--personal', `${base}.cpf_pseudonimo,${saldos}.cpf_pseudonimo`);
  const inCopy = () => read(join('cpf_pseudonimo', [copyOf('base'), copyOf('saldos')]));
  expect(await inCopy()).toEqual([{ people: 50_000, total: 5_000_000 }]);

  const { rows } = await query(`SELECT cpf_pseudonimo FROM ${base} WHERE cpf = '***.982.247-**'`);
  await site.load(`${name}.baixado`, `SELECT unnest(['${rows.join("', '")}']) AS cpf_pseudonimo`);
  const { remaining }: Leftovers = JSON.parse(
    await site.run(eraseCommand, 'erase', maria, '--reference', 'LGPD-1', '--json'),
  );
  expect(remaining).toContainEqual(expect.objectContaining({ place: `lake ${name}.baixado`, rows: 1 }));
  await refresh();
  expect(await inCopy()).toEqual([{ people: 49_999, total: 4_999_900 }]);
});
