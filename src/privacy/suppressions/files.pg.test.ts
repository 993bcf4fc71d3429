// @module-tag slow
// @module-tag extended

import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { dotted } from '../../../test/erasure/erasure-desk.ts';
import { openReturnsSite, type ReturnsSite } from '../../../test/erasure/returns-site.ts';
import { withOpened } from '../../platform/cli/context.ts';
import { parseConfig } from '../../platform/config.ts';
import {
  addJournalEntry,
  openJournal,
  publishJournal,
  subjectHasher,
} from '../../platform/journal/journal.ts';
import { openScreening } from '../../platform/privacy/screening.ts';
import { suppressionDeps } from '../../platform/privacy/suppressions.ts';
import { newSecrets } from '../../platform/security/installation-secrets.ts';
import { openConfiguredStore } from '../../platform/store/configured-store.ts';
import { noticeTexts } from '../../shared/notice.ts';

let site: ReturnsSite;
beforeEach(async () => {
  site = await openReturnsSite();
});
afterEach(() => site.close());

const [zilda, regina] = ['82640193740', '61520487371'];
const [header, hers, others] = ['id,cpf,nome,saldo', `1,${zilda},Zilda,10`, `2,${regina},Regina,20`];
const customers = [header, hers, others];
const deletes = ['--personal', 'cpf:delete,nome:hidden'];

const leftOut = '1 record left out, as erased before (R1)';
const keptOut = '1 record left out, as the person was erased from this table (R1)';
const stored = '1 record of people who were erased (R1) accepted as new';
const names = (table: string) => site.lines(`SELECT DISTINCT nome FROM ${table}`);

it('a table without a key leaves out her rows however they arrive, and a table that never had her announces them', async () => {
  const rejected = `3,${zilda},Zilda,1,surplus`;
  await site.load('t.a', [...customers, others, rejected], ...deletes, '--origin');
  await site.erase(zilda, 'R1');

  expect(await site.load('t.a', customers, '--dry-run')).toContain(leftOut);
  expect(await site.returns('R1')).toEqual([]);
  expect(await site.load('t.a', [header, hers], '--replace')).toContain(leftOut);
  const respelt = `1,${dotted(zilda)},Zilda,10.00`;
  expect(await site.load('t.a', [header, others, others, respelt, rejected])).toContain(`t.a: ${leftOut}`);
  const sql = `SELECT 1 AS id, '${zilda}' AS cpf, 'Zilda' AS nome, 10 AS saldo`;
  const fromDatabase = await site.attempt(
    'load',
    site.snapshots.url(),
    '--query',
    sql,
    '--table',
    't.a',
    '--append',
  );
  expect(fromDatabase).toMatchObject({ exitCode: 0, stdout: expect.stringContaining(leftOut) });
  expect(await names('t.a')).toEqual(['Regina']);
  expect(await site.lines('FROM t.a_quarantine')).toEqual([]);

  const large = await site.load('t.a', [header, ...Array(100_000).fill(others), hers, `9,${zilda},Nova,1`]);
  expect(large).toContain(leftOut);
  expect(large).toContain(keptOut);
  expect(await names('t.a')).toEqual(['Regina']);

  const texts = [`Pix para ${dotted(zilda)}.`, `${regina} ${zilda}`, `Pix para ${regina}`];
  const mentions = texts.map((text) => `5,${regina},${text},1`);
  expect(await site.load('t.a', [header, ...mentions])).toContain('2 records of people who were erased (R1)');

  expect(await site.load('t.masked', customers, '--personal', 'cpf')).toContain(stored);
  expect(await site.load('t.undeclared', customers)).toContain(stored);
  expect((await site.attempt('sql', sql, '--into', 't.saved')).stdout).toContain(stored);
  expect(await site.returns('R1')).toEqual([
    't.a left_out',
    't.a stored',
    't.a_quarantine left_out',
    't.masked stored',
    't.saved stored',
    't.undeclared stored',
  ]);
});

it("a key identifies the erased row, but never somebody else's, nor a customer who comes back", async () => {
  const contracts = ['id,cpf,fim', `1,${zilda},2001-01-01`, `2,${zilda},2999-01-01`];
  const shared = ['id,cpf,avalista', `1,${regina},${zilda}`];
  await site.load('t.deleted', customers, ...deletes, '--key', 'id');
  await site.load('t.anonymised', customers, '--personal', 'cpf:anonymise,nome', '--key', 'id');
  await site.load('t.person', customers, ...deletes, '--key', 'cpf');
  await site.load('t.retained', contracts, '--personal', 'cpf:delete', '--retain', 'fim:30', '--key', 'id');
  await site.load('t.shared', shared, '--personal', 'cpf:delete,avalista:anonymise');
  await site.erase(zilda, 'R1');
  const changed = [header, `1,${zilda},Zilda,11`];

  expect(await site.load('t.deleted', [header, `1,${regina},Reused,10`], '--key', 'id')).toBe('');
  expect(await site.load('t.deleted', changed, '--key', 'id')).toContain(leftOut);
  expect(await site.load('t.deleted', [header, `9,${zilda},Nova,1`], '--key', 'id')).toContain(stored);
  expect(await names('t.deleted')).toEqual(['Nova', 'Regina', 'Reused']);

  expect(await site.load('t.anonymised', changed, '--key', 'id')).toContain('1 record anonymised');
  expect(await site.lines('FROM t.anonymised')).toEqual(['1,,,11.00', `${others}.00`]);

  expect(await site.load('t.person', customers, '--key', 'cpf')).toContain(leftOut);
  expect(await site.load('t.person', changed, '--key', 'cpf')).toContain(keptOut);
  expect(await names('t.person')).toEqual(['Regina']);

  expect(await site.load('t.retained', contracts, '--replace')).toBe(`t.retained: ${leftOut}`);
  expect(await site.lines('SELECT id FROM t.retained')).toEqual(['2']);

  await site.load('t.shared', shared, '--replace');
  expect(await site.lines('FROM t.shared')).toEqual([`1,${regina},`]);
});

it('an update without the CPF column is treated as the erased row was, until its key has an owner again', async () => {
  const update = ['id,nome', '1,Nova', '2,Regina'];
  await site.load('t.deleted', customers, ...deletes, '--key', 'id');
  await site.load('t.anonymised', customers, '--personal', 'cpf:anonymise,nome', '--key', 'id');
  await site.erase(zilda, 'R1');

  expect(await site.load('t.deleted', update, '--key', 'id')).toContain(leftOut);
  expect(await names('t.deleted')).toEqual(['Regina']);
  expect(await site.load('t.anonymised', update, '--key', 'id')).toContain('1 record anonymised');
  expect(await names('t.anonymised')).toEqual(['', 'Regina']);
  expect(await site.returns('R1')).toEqual(['t.anonymised anonymised', 't.deleted left_out']);

  const files = [
    await site.file('1.csv', `${header}\n1,${regina},Reused,10`),
    await site.file('2.csv', 'id,nome\n1,Outra'),
  ];
  for (const table of ['t.deleted', 't.anonymised']) {
    await site.lastro('load', ...files, '--table', table, '--key', 'id', '--evolve');
    expect(await names(table)).toEqual(['Outra', 'Regina']);
    expect(await site.load(table, update, '--key', 'id')).not.toContain('erased');
    expect(await names(table)).toEqual(['Nova', 'Regina']);
  }
});

it('a consolidation leaves out an event that is delivered again, also after a rollback', async () => {
  const personal = { document: { shown: 'hidden', erase: 'delete', field: 'cpf' } };
  const policies = { purposes: {}, tables: { 'app.eventos': { about: '', personal }, '*': { about: '' } } };
  site.env['LAKE_POLICIES'] = await site.file('policies.json', JSON.stringify(policies));
  const events = `{"cpf":"${zilda}"}\n{"cpf":"${regina}"}\n{"cpf":"${zilda}",\n`;
  const consolidate = () => site.attempt('consolidate', join(site.folder, 'in'), '--table', 'app.eventos');
  await mkdir(join(site.folder, 'in'));
  await site.file('in/1.jsonl', events);
  await consolidate();
  await site.erase(zilda, 'R1');

  await consolidate();
  await site.lastro('quarantine', 'replay', '--table', 'app.eventos');
  expect(await site.lines('SELECT document FROM app.eventos')).toEqual([`{"cpf":"${regina}"}`]);
  const undeclared = await site.attempt('consolidate', join(site.folder, 'in'), '--table', 'app.outros');
  expect(undeclared.stderr, undeclared.error).toContain(`app.outros: ${stored}`);

  await site.file('in/2.jsonl', events);
  const again = await consolidate();
  expect(again).toMatchObject({ exitCode: 0, stderr: expect.stringContaining(`app.eventos: ${leftOut}`) });
  await site.lastro('consolidate', 'rollback', again.stdout.split(':')[0] ?? '');
  expect((await consolidate()).stderr).toContain(`app.eventos: ${leftOut}`);

  expect(await site.lines('SELECT DISTINCT document FROM app.eventos')).toEqual([`{"cpf":"${regina}"}`]);
  expect(await site.lines('SELECT id FROM app.eventos_quarantine')).toEqual([]);
});

it('a suppression, its returns and its end survive a restore and a rotation of the key', async () => {
  await site.load('t.a', customers, ...deletes, '--key', 'id');
  const restores = [await site.snapshots.take(), await site.snapshots.take()];
  const restore = async (): Promise<void> => {
    await restores.pop()?.();
    await site.lastro('database', 'restored', '--reason', 'test');
  };
  // The restored table lacks this row, so only the journal knows it.
  const later = [header, `7,${zilda},Zilda,70`];
  await site.load('t.a', later);
  await site.erase(zilda, 'R1');

  const previous = site.env['PERSON_ID_KEY'] ?? '';
  site.env['PERSON_ID_KEY'] = (await newSecrets()).PERSON_ID_KEY;
  expect(await site.load('t.a', later, '--dry-run')).toContain(
    'cannot recognise people who were erased (R1)',
  );
  site.env['PREVIOUS_PERSON_ID_KEYS'] = previous;
  await site.attempt('secrets', 'accept', 'PERSON_ID_KEY');
  await restore();
  expect(await site.load('t.a', later)).toContain(leftOut);
  expect(await site.load('t.a', ['id,nome', '7,Zilda'], '--key', 'id')).toContain(leftOut);
  expect(await names('t.a')).toEqual(['Regina']);

  await site.lastro('suppression', 'R1', '--end', '--reason', 'Nova conta');
  await restore();
  expect(await site.returns('R1')).toEqual(['t.a left_out']);
  expect(await site.load('t.a', later)).toContain('1 record erased before (R1) stored again');
  expect(await names('t.a')).toEqual(['Regina', 'Zilda']);
  expect(await site.load('t.a', [header, `8,${zilda},Zilda,80`])).not.toContain('erased');
});

it('announces a person of whose erasure there is only a receipt, and keeps her out once it is repeated', async () => {
  await site.erase(zilda, 'R0');
  await site.pool().query(
    `DELETE FROM suppressions;
     INSERT INTO erasure_receipts (receipt_id, reference, person_ids, erased_by, erased_at, hold_ids, outcome)
     SELECT 'rcp_1', 'R1', person_ids, erased_by, erased_at, hold_ids, outcome FROM erasure_receipts`,
  );

  expect(await site.load('t.a', customers, ...deletes)).toContain(stored);
  await site.erase(zilda, 'R1');
  expect(await site.load('t.a', customers)).toContain(leftOut);
});

it('announces a person of whose erasure there is only a journal entry, as release 0.5.0 wrote it', async () => {
  const [config, db] = [parseConfig(site.env), site.pool()];
  await withOpened(openConfiguredStore(config), async ({ store }) => {
    const journal = openJournal(config, db, store);
    const entry = { reference: 'R1', by: 'dpo', at: new Date(), heldAreas: [], orders: [], reports: [] };
    await addJournalEntry(db, 'person.erasure', { ...entry, subject: (await subjectHasher(journal))(zilda) });
    await publishJournal(journal);
  });
  await db.query('UPDATE journal_segments SET may_have_old_erasures = DEFAULT');
  await site.lastro('suppression', '--cpf', zilda);

  expect(await site.load('t.a', customers, ...deletes)).toContain(stored);
  await site.erase(zilda, 'R1');
  expect(await site.load('t.a', customers)).toContain(leftOut);
  expect(await site.lastro('suppression')).toMatchObject({ items: [{ reference: 'R1' }] });
});

it("neither a loaded file, a rollback nor the next day's extract brings her back", async () => {
  const extract = (day: number): string[] => [
    'cpf,nome,dia',
    `${zilda},Zilda,${day}`,
    `${regina},Regina,${day}`,
  ];
  const load = [
    'load',
    await site.file('1.csv', extract(1).join('\n')),
    '--table',
    't.a',
    ...deletes,
  ] as const;
  await site.lastro(...load);
  const snapshotId: string = (await site.pool().query('SELECT snapshot_id FROM loaded_files')).rows[0]
    .snapshot_id;
  const { runId } = await site.lastro<{ runId: string }>(...load, '--replace', '--force');
  await site.erase(zilda, 'R1');

  await site.lastro(...load);
  expect((await site.attempt('load', 'rollback', runId)).error).toContain('erasure');
  expect((await site.attempt('table', 'rollback', 't.a', '--to', snapshotId)).error).toContain(snapshotId);
  expect(await names('t.a')).toEqual(['Regina']);

  expect(await site.load('t.a', extract(2), '--replace')).toContain(keptOut);
  expect(await names('t.a')).toEqual(['Regina']);
});

it('reports a write that began before an erasure', async () => {
  const screening = await openScreening(suppressionDeps(parseConfig(site.env), site.pool()));
  await site.erase(zilda, 'R1');

  expect(noticeTexts(await screening.record(site.pool(), 't.a'))).toEqual([
    expect.stringContaining('(R1) began during this write'),
  ]);
  expect(await site.returns('R1')).toEqual(['t.a unchecked']);
});
