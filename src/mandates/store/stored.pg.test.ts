// @module-tag slow
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { pdfOf } from '../../../test/services/builders/mandates.ts';
import { openMemoryStore } from '../../../test/services/servers/memory-store.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { type ApplyOptions, applyEntries } from '../apply.ts';
import { register } from '../cli.ts';
import { eraseFromMandates } from '../erasure/erasure.ts';
import { removeExpiredMandates } from '../jobs.ts';
import type { Kind } from '../model/schema.ts';
import { confirmRecords, listUnconfirmed } from '../restore/unconfirmed.ts';
import { readPowersAsKnown } from '../source/powers-as-known.ts';
import { issueStatement, type StatementDeps } from '../statement/statement.ts';
import { analyseCompanies } from '../worklist/analyse-companies.ts';
import { readCompanyAsKnown } from './as-known.ts';
import { inspectDocument, listDocuments, maxDocumentBytes, objectKey, readContent } from './documents.ts';
import { readRecord } from './records.ts';

let database: TestDatabase;
let db: TestDatabase['pool'];
let folder: string;
const { store } = openMemoryStore();
beforeAll(async () => {
  database = await testDatabase();
  db = database.pool;
  folder = await mkdtemp(join(tmpdir(), 'lastro-mandates-'));
});
afterAll(() => Promise.all([database.drop(), rm(folder, { recursive: true })]));

const apply = (kind: Kind, value: object, options: Partial<ApplyOptions<unknown>> = {}) =>
  applyEntries(
    { db, store, personIdKeys: () => [], clock: () => new Date() },
    [{ kind, value, line: 1, lineOf: () => 1 }],
    {
      author: 'ana',
      folder,
      checksKeys: true,
      ...options,
    },
  );
const director = (n: number, more: object = {}) => ({
  cpf: cpfNumber(n),
  name: `Pessoa ${n} Prado`,
  role: 'diretor',
  ...more,
});
const rule = { power: '*', signers: [{ diretor: 1 }] };
const company = (n: number, more: object = {}) => ({
  cnpj: cnpjNumber(n),
  name: `Empresa ${n}`,
  people: [director(n)],
  rules: [rule],
  ...more,
});
const stored = async (n: number, more: object = {}): Promise<string> => {
  expect(await apply('companies', company(n, more))).toMatchObject({ ok: true });
  return cnpjNumber(n);
};

describe('a supporting document', () => {
  const file = async (name: string, content: Buffer | string): Promise<string> => {
    await writeFile(join(folder, name), content);
    return join(folder, name);
  };

  it.each([
    ['\x89PNG\r\n\x1a\n', 'image/png'],
    ['\xff\xd8\xff\xe0', 'image/jpeg'],
    ['II*\0', 'image/tiff'],
    ['MM\0*', 'image/tiff'],
    ['RIFF\0\0\0\0WEBP', 'image/webp'],
    ['RIFF\0\0\0\0WAVE', 'refused'],
  ])(
    'a supporting document that starts with %j is classified as %s, whatever its file name',
    (head, type) => {
      const found = inspectDocument(Buffer.from(head, 'latin1'), 'ata.pdf');
      expect('problem' in found ? 'refused' : found.mediaType).toBe(type);
    },
  );

  it('a supporting document larger than 20 MB is refused', () => {
    expect(inspectDocument(Buffer.alloc(maxDocumentBytes + 1, '%PDF-'), 'a.pdf')).toHaveProperty('problem');
  });

  it('a mandate change is not stored if its document is a folder, is not a PDF or image, or is modified after the preview', async () => {
    const withDocument = (document: string, more = {}) =>
      apply('companies', company(1), { document, ...more });
    await expect(withDocument(folder)).rejects.toThrow('expected a file');
    await expect(withDocument(await file('a.pdf', '<html>'))).rejects.toThrow('expected a PDF');
    const preview = () => file('b.pdf', pdfOf('other'));
    await expect(withDocument(await file('b.pdf', pdfOf('b')), { preview })).rejects.toThrow('changed while');
    expect(await readRecord(db, 'companies', cnpjNumber(1))).toBeNull();
  });

  it('a supporting document is stored with its mandate change, and is not served if its content no longer matches its hash', async () => {
    await apply('companies', company(2), { document: await file('ata.pdf', pdfOf('ata')) });
    const [{ sha256 }] = await listDocuments(db, cnpjNumber(2));
    expect(await readContent(store, sha256)).toEqual(pdfOf('ata'));
    await store.put(objectKey(sha256), pdfOf('other'));
    await expect(readContent(store, sha256)).rejects.toThrow('does not match its hash');
  });
});

it("for a date before a company's first stored version, a board's undated refusal applies and its undated approval does not", async () => {
  const approvals = [{ fact: 'conselho' }, { fact: 'assembleia', holds: false }];
  const cnpj = await stored(3, { rules: [{ ...rule, needs: ['conselho', 'assembleia'] }], approvals });
  expect((await readCompanyAsKnown(db, cnpj, new Date('2020-01-01')))?.content.approvals).toEqual([
    { fact: 'assembleia', holds: false },
  ]);
});

describe('confirming records after a restore', () => {
  const [cnpj, holding, cpf] = [cnpjNumber(4), cnpjNumber(5), cpfNumber(5)];
  const lose = (kind: Kind, key: string) =>
    db.query("INSERT INTO unconfirmed_mandates VALUES ($1, $2, 'lost', now())", [kind, key]);
  const confirm = (keys: string[] | 'all') =>
    confirmRecords(db, keys, { by: 'ana', at: new Date(), reason: 'Checked' });
  const statementOf = (key: string) =>
    issueStatement(
      { db, clock: () => new Date() } as StatementDeps,
      { cnpj: key, reading: 'known', format: 'pdf' },
      { by: 'ana', isClient: false },
    );
  const isUnconfirmed = async () =>
    (await readPowersAsKnown(db, { company: cnpj, power: 'open_account', at: new Date() }))?.isUnconfirmed;

  it('confirming records after a restore accepts a list of keys or `all`, and confirms nothing if a listed record is not unconfirmed', async () => {
    await stored(5);
    await stored(4, { people: [{ cnpj: holding, name: 'Empresa 5', role: 'diretor' }] });
    await lose('companies', holding);
    await lose('people', cpf);
    await expect(statementOf(cnpj)).rejects.toThrow('A restore undid');
    await expect(confirm([holding, cnpj])).rejects.toThrow('key 2 is not an unconfirmed record');
    expect(await listUnconfirmed(db)).toHaveLength(2);
    expect(await confirm([holding])).toMatchObject([{ key: holding }]);
    expect(await isUnconfirmed()).toBe(true);
    expect(await confirm('all')).toMatchObject([{ key: cpf }]);
    expect(await isUnconfirmed()).toBe(false);
    expect(await confirm('all')).toEqual([]);
  });

  it('no statement of powers is issued for a head office or branch whose whole record was lost in a restore', async () => {
    await lose('companies', cnpjNumber(6));
    for (const branch of [1, 2])
      await expect(statementOf(cnpjNumber(6, branch))).rejects.toThrow('No mandate is stored');
    await confirm('all');
  });
});

describe('erasing a person', () => {
  const erase = (n: number) =>
    eraseFromMandates(db, cpfNumber(n), {
      by: 'dpo',
      at: new Date(),
      reference: 'R1',
      dryRun: false,
      isHeld: false,
    });
  const left = { until: '2020-01-01' };

  it.each<[string, number, object, string[]]>([
    ['stays in office', 10, { afterTerm: 'stays' }, ['in_office']],
    ['may still be in office', 11, { afterTerm: 'unconfirmed' }, ['in_office']],
    ['stayed until a past day', 12, { afterTerm: 'stays', afterTermUntil: '2021-01-01' }, []],
  ])(
    'erasure keeps a director whose term has ended only while they remain in office: a director who %s',
    async (_, n, term, grounds) => {
      await stored(n, { people: [director(n, { ...left, ...term })] });
      expect((await erase(n)).kept.map(({ ground }) => ground)).toEqual(grounds);
    },
  );

  it('erasing a former director keeps their supporting document if a signing rule also cites that document', async () => {
    const document = 'shared.pdf';
    await writeFile(join(folder, document), pdfOf('shared'));
    const cnpj = await stored(17, {
      people: [director(17, { ...left, document })],
      rules: [{ ...rule, document }],
    });
    expect((await erase(17)).documents).toMatchObject({ removed: 0, kept: [{ company: cnpj }] });
    expect(await listDocuments(db, cnpj)).toHaveLength(1);
  });

  it("erasure keeps a person who is named in another person's record", async () => {
    await apply('people', {
      cpf: cpfNumber(13),
      name: 'Rui',
      maritalStatus: 'married',
      spouse: cpfNumber(14),
    });
    expect((await erase(14)).kept).toEqual([{ record: 'a person', ground: 'named_by_others' }]);
  });

  it.each<[string, number, (name: string) => object]>([
    [
      'a reservation',
      15,
      (name) => ({ people: [director(15, left), director(20, { reservations: [`Com ${name}`] })] }),
    ],
    [
      'a fact',
      16,
      (name) => ({
        people: [director(16, left)],
        rules: [{ ...rule, needs: ['aval'] }],
        facts: { aval: `De ${name}` },
      }),
    ],
  ])(
    "erasure keeps a person who is named in the text of %s, until that text is removed from the company's record",
    async (_, n, naming) => {
      const { name } = director(n);
      const cnpj = await stored(n, naming(name));
      expect((await erase(n)).kept).toEqual([{ record: cnpj, ground: 'named_by_others' }]);
      await stored(n, { people: [] });
      expect((await erase(n)).kept).toEqual([]);
      expect(
        (await db.query('SELECT FROM versoes_mandato WHERE strpos(conteudo, $1) > 0', [name])).rowCount,
      ).toBe(0);
    },
  );
});

it('an import does not overwrite a revocation that is stored while the file is read', async () => {
  const cnpj = await stored(21);
  const people = [director(21, { revokedAt: '2026-01-01T00:00:00.000Z' })];
  const connect = () => stored(21, { people }).then(() => db.connect());
  const pool = { query: db.query.bind(db), connect } as typeof db;
  const sheet = join(folder, 'a.csv');
  await writeFile(sheet, `cnpj;cpf;nome;cargo\n${cnpj};${cpfNumber(22)};Rui;diretor`);
  await expect(
    runCommand(register, ['mandates', 'import', sheet], { pool, env: { LASTRO_HOME: folder } }),
  ).rejects.toThrow('a company changed while');
  expect((await readRecord(db, 'companies', cnpj))?.content.people).toEqual(people);
});

it("the work list reports a company's quorum as unknown if its analysis fails, and keeps the company queued for a retry", async () => {
  const until = new Date(Date.now() + 10 * 86_400_000).toISOString().slice(0, 10);
  const cnpj = await stored(23, {
    people: [director(23, { until })],
    rules: [{ power: '*', template: 'isoladamente', with: { administradores: 'diretor' } }],
  });
  await db.query(
    "UPDATE versoes_mandato SET conteudo = replace(conteudo, 'isoladamente', 'unknown') WHERE chave = $1",
    [cnpj],
  );
  const failed: string[] = [];
  const deps = { db, clock: () => new Date(), onFailure: (key: string) => failed.push(key) };

  // A release's first run queues every company.
  await db.query('DELETE FROM mandate_analyses');
  await analyseCompanies(deps, () => false);
  await db.query('DELETE FROM mandate_analyses WHERE cnpj <> $1', [cnpj]);
  await analyseCompanies(deps);
  const { rows } = await db.query('SELECT list, loses_quorum FROM mandate_work_items ORDER BY list');
  expect([[...new Set(failed)], rows]).toEqual([
    [cnpj],
    ['lapses', 'quorum'].map((list) => ({ list, loses_quorum: null })),
  ]);
  expect((await db.query('SELECT cnpj FROM mandate_analyses')).rows).toEqual([{ cnpj }]);
});

it('retention keeps the versions of a held company, all under a broad hold on an area, and no others under a narrow one', async () => {
  await stored(30);
  await stored(30, { name: 'Outro nome' });
  const clock = () => new Date(Date.now() + 10 * 86_400_000);
  const removed = async () => (await removeExpiredMandates({ db, store, clock, retentionDays: 1 })).versions;
  await db.query(
    "INSERT INTO archive_areas (area_id, hold_reason, hold_since) VALUES ('CRD01', 'Lawsuit', now())",
  );
  await db.query("INSERT INTO legal_holds VALUES ('hld_1', 'company', $1, '{}', 'Lawsuit', 'x', now())", [
    cnpjNumber(30),
  ]);
  const versions = async () =>
    (await db.query('SELECT FROM versoes_mandato WHERE chave = $1', [cnpjNumber(30)])).rowCount;
  await removed();
  expect(await versions()).toBe(2);
  await db.query('DELETE FROM legal_holds');
  expect([await removed(), await versions()]).toEqual([0, 2]);
  await db.query('UPDATE archive_areas SET narrow_hold_since = hold_since');
  expect(await removed()).toBeGreaterThan(0);
  expect(await versions()).toBe(1);
  await db.query('DELETE FROM archive_areas');
});
