import { hash } from 'node:crypto';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { type OrdersStandIn, startOrdersTable } from '../../../sandbox/orders-table.ts';
import { memoryOrders } from '../../../test/archive/memory-orders.ts';
import { openTestArchive, order } from '../../../test/archive/test-archive.ts';
import { runCommand } from '../../../test/services/command-line.ts';
import { eventually } from '../../../test/services/desk.ts';
import { exportNow } from '../../../test/services/export-now.ts';
import { ingestEvents } from '../../../test/services/ingest-events.ts';
import { type MandatesDesk, openMandatesDesk, pdfOf } from '../../../test/services/mandates.ts';
import { jsonResponse, type PipelineFixture, pipelineFixture } from '../../../test/services/pipelines.ts';
import { contractPdf, signPdf } from '../../../test/services/signed-pdfs.ts';
import { testAuthority } from '../../../test/services/signing-authority.ts';
import { register as consolidate } from '../../consolidate/cli.ts';
import { createTag, loadTable } from '../../lake/lake.ts';
import { register as load } from '../../load/cli.ts';
import { removeExpiredMandates } from '../../mandates/jobs.ts';
import { register as modelCommands } from '../../models/cli.ts';
import { definePipeline } from '../../pipelines/definition/define.ts';
import type { RegisterCommands } from '../../platform/cli/context.ts';
import { allRows, openDuckDb, quoteText } from '../../platform/duckdb/session.ts';
import { openZip } from '../../platform/files/zip.ts';
import { openJournal } from '../../platform/journal/journal.ts';
import type { SubjectReport } from '../../reports/subject/subject.ts';
import { register as access } from '../commands/access.ts';
import { register as eraseCommand } from '../commands/erase.ts';
import type { Leftovers } from './outcome.ts';

const [zuleica, gaspar, zenaide, osvaldo] = ['93000011161', '93000455558', '93000233300', '93000566627'];
const dotted = (cpf: string): string => cpf.replace(/(...)(...)(...)(..)/, '$1.$2.$3-$4');
const cnpj = '71000001000184';
const marks = [zuleica, dotted(zuleica), 'Zuleica', 'zuleica@'];

const authority = testAuthority();

let trustFolder: string;
let desk: MandatesDesk;
let pipelines: PipelineFixture;
let env: Record<string, string>;
let dynamo: OrdersStandIn;
let firstLoad: string;
let orderKey: string;

const run = async (commands: RegisterCommands, ...args: string[]): Promise<string> =>
  (await runCommand(commands, args, { pool: desk.db, env })).stdout;

const file = async (name: string, content: string | Buffer): Promise<string> => {
  await writeFile(join(desk.home, name), content);
  return join(desk.home, name);
};

type Answer = Leftovers & {
  desk: { erased: string[]; kept: { orderId: string }[] };
  lake: { erased: { table: string }[]; remaining: { table: string }[] };
  database: { table: string; column: string }[];
  exitCode: number;
};

const erase = async (cpf: string, ...flags: string[]): Promise<Answer> => {
  process.exitCode = undefined;
  const answer = JSON.parse(
    await run(eraseCommand, 'erase', cpf, '--reference', 'LGPD-1', '--json', ...flags),
  );
  return { ...answer, exitCode: process.exitCode ?? 0 };
};

const answerFor = async (document: string): Promise<SubjectReport> =>
  (
    await desk.call<SubjectReport>('POST', '/v1/reports/subject', {
      as: await desk.token('*', 'admin'),
      body: { document, purpose: 'Pedido do titular 4711' },
    })
  ).body;

/** Places an order that awaits signatures, and uploads a contract that names a person and that they have signed. */
const orderSignedBy = async (name: string, cpf: string): Promise<{ key: string; signed: Buffer }> => {
  const [{ orderKey: key }, as] = [await desk.orderFor(cnpj), await desk.own()];
  const contract = contractPdf([`Contrato com ${name}, CPF ${dotted(cpf)}`]);
  await desk.upload(`/v1/orders/${key}/contract`, as, contract);
  const signed = signPdf(contract, authority.person(name, cpf), { at: new Date(Date.now() + 1_000) });
  expect((await desk.upload(`/v1/orders/${key}/signed-document`, as, signed)).status).toBe(200);
  await desk.db.query(`UPDATE envelopes SET excluir_em = now() - interval '1 day' WHERE envelope_id = $1`, [
    key,
  ]);
  return { key, signed };
};

const subscribe = (subject: string, email: string) =>
  desk.db.query(
    `INSERT INTO mandate_subscriptions VALUES ('portal', $1, $2, 30, $3, now(), now() + interval '1 year')`,
    [subject, email, JSON.stringify({ scopes: [], areas: [], names: [email] })],
  );

const silence = (id: string, match: object, reason: string) =>
  desk.db.query(
    `INSERT INTO alert_silences (silence_id, match, reason, silenced_by, starts_at, ends_at) VALUES ($1, $2, $3, 'operator', now(), now())`,
    [id, JSON.stringify(match), reason],
  );

const loadCsv = async (table: string, text: string, ...flags: string[]) =>
  JSON.parse(
    await run(load, 'load', await file('input.csv', text), '--table', table, '--json', ...flags),
  ) as {
    runId: string;
    notices: string[];
  };

/**
 * Returns every database column, lake table and store folder that contains one of the words. The search is
 * independent of the personal-data catalogue.
 */
const placesWith = async (words: readonly string[]): Promise<string[]> => {
  const has = (text: string): boolean => words.some((word) => text.includes(word));
  const found = new Set<string>();
  const { rows: tables } = await desk.db.query<{ name: string }>(
    `SELECT oid::regclass::text AS name FROM pg_class WHERE relkind = 'r' AND relnamespace::regnamespace::text !~ '^(pg_|information)'`,
  );
  for (const { name } of tables)
    for (const row of (await desk.db.query(`SELECT * FROM ${name}`)).rows)
      for (const [column, value] of Object.entries(row))
        if (has(Buffer.isBuffer(value) ? value.toString() : JSON.stringify(value)))
          found.add(`database ${name}.${column}`);
  await using duck = await openDuckDb({ threads: 1 });
  for await (const { key } of desk.parts.store.store.list('')) {
    const path = join(desk.home, 'store', key);
    const text = key.endsWith('.parquet')
      ? JSON.stringify(
          await allRows(duck.connection, `SELECT COLUMNS(*)::VARCHAR FROM read_parquet(${quoteText(path)})`),
        )
      : await readFile(path, 'latin1');
    const [, namespace, table] = /^warehouse\/([^/]+)\/([^/]+)-[0-9a-f]{8}\//.exec(key) ?? [];
    if (has(text))
      found.add(table ? `lake ${namespace}.${table}` : `store ${key.slice(0, key.lastIndexOf('/') + 1)}`);
  }
  return [...found].sort();
};

const listed = ({ remaining, expiring }: Leftovers): string[] =>
  [...new Set([...remaining, ...expiring].map(({ place }) => place))].sort();

const mandates = (isLater: boolean) => {
  const person = (cpf: string, name: string) => ({
    cpf,
    name,
    email: `${name.split(' ')[0]?.toLowerCase()}@q.example`,
  });
  const marriage = (spouse: string) =>
    isLater ? { maritalStatus: 'divorced' } : { maritalStatus: 'married', spouse, separateProperty: true };
  const own = person(zuleica, 'Zuleica Quaresma');
  return {
    people: [
      { ...own, born: '1970-03-04', maritalStatus: 'single', documents: ['rg.pdf'] },
      { ...person(gaspar, 'Gaspar Fiador'), born: '1970-03-04', ...marriage(zenaide) },
      { ...person(zenaide, 'Zenaide Conjuge'), born: '1971-05-06', ...marriage(gaspar) },
    ],
    companies: [
      {
        cnpj,
        name: 'Comercio Ltda',
        people: [
          { ...own, role: 'diretor', document: 'proc.pdf', ...(isLater && { until: '2020-01-31' }) },
          { ...person(osvaldo, 'Osvaldo Outro'), role: 'diretor' },
        ],
        rules: [{ power: '*', signers: [{ diretor: 1 }] }],
      },
    ],
  };
};

let renda = 10;
const clientes = definePipeline({
  name: 'clientes',
  about: 'Clientes',
  personal: { cpf: { erase: 'delete' }, nome: 'hidden' },
  source: {
    kind: 'http',
    base: { env: 'CLIENTES_URL', default: 'https://api.example' },
    path: '/clientes',
    records: 'itens',
  },
  windows: { full: true, every: 'day' },
  silver: {
    columns: {
      id: { type: 'long' },
      cpf: { type: 'string', from: 'titular.documento' },
      nome: { type: 'string' },
      renda: { type: 'long' },
    },
    key: ['id'],
    budget: { rows: 5 },
  },
  gold: [
    {
      name: 'rendas',
      key: ['id'],
      sql: 'SELECT id, cpf AS titular, upper(nome) AS nome, renda FROM silver.clientes',
    },
  ],
});

const fillLake = async (): Promise<void> => {
  const personal = ['--personal', 'cpf:delete,nome:hidden', '--type', 'renda=long'];
  const rows = `cpf,nome,renda\n${zuleica},Zuleica Quaresma,10\n${zuleica},Zuleica Quaresma,dez\n${osvaldo},Osvaldo,3\n`;
  firstLoad = (await loadCsv('credito.clientes', rows, ...personal)).runId;
  await loadCsv('credito.clientes', `cpf,nome,renda\n${gaspar},Gaspar,4\n`);
  await loadCsv(
    'credito.visitas',
    `cpf,nome,loja\n${dotted(zuleica)},Zuleica,Centro\n`,
    '--personal',
    'cpf:anonymise,nome',
  );
  await mkdir(join(desk.home, 'eventos'));
  await file('eventos/a.jsonl', `{"cpf":"${zuleica}"}\n{"cpf":"${osvaldo}"}\n{"cpf":"${zuleica}" broken}\n`);
  await run(consolidate, 'consolidate', join(desk.home, 'eventos'), '--table', 'app.eventos');
  const record = (id: number, documento: string, nome: string, renda: unknown) => ({
    id,
    titular: { documento },
    nome,
    renda,
  });
  pipelines = await pipelineFixture(desk.db, {
    folder: desk.home,
    pipelines: [clientes],
    api: () =>
      jsonResponse({
        itens: [
          record(1, zuleica, 'Zuleica', renda),
          record(2, osvaldo, 'Osvaldo', 3),
          record(3, dotted(zuleica), 'Zuleica', 'dez'),
        ],
      }),
  });
  await pipelines.run(clientes);
  renda = 20;
  pipelines.setClock('2024-01-11T02:00:00Z');
  await pipelines.run(clientes);
};

const limites = definePipeline({
  name: 'limites',
  about: 'Limites',
  personal: { cpf: { erase: 'delete' }, nome: 'hidden' },
  source: { kind: 'stream', name: 'cadastro' },
  windows: [{ every: 'day', from: '2024-01-10' }],
  silver: {
    columns: {
      conta: { type: 'string', from: 'chave' },
      cpf: { type: 'string', from: 'documento.cpf' },
      nome: { type: 'string', from: 'documento.nome' },
    },
    key: ['conta'],
  },
});

const fillStream = async (): Promise<void> => {
  await ingestEvents({ pool: desk.db, lake: pipelines.lake }, 'cadastro', '2024-01-10', [
    ['c1', '{"nome":"Zuleica"}'],
    ['c1', `{"cpf":"${zuleica}","nome":"Zuleica Quaresma"}`],
    ['c2', `{"cpf":"${osvaldo}","nome":"Osvaldo"}`],
    ['c3', `{"cpf":"${zuleica}","nome":"Zuleica" broken`],
  ]);
  await pipelines.run(limites);
};

/** Archives two orders: one that Zuleica requested, and one that only mentions her. */
const fillArchive = async (): Promise<void> => {
  const orders = memoryOrders([
    order('ord_1', { cliente_requisitante_id: { S: zuleica }, metadados: { M: { nome: { S: 'Zuleica' } } } }),
    order('ord_2', { metadados: { M: { indicacao: { S: dotted(zuleica) } } } }),
  ]);
  const archive = await openTestArchive(desk.db, orders, pipelines.lake.store);
  await archive.run({ journal: openJournal(desk.parts.config, desk.db, pipelines.lake.store) });
  await archive.close();
};

beforeAll(async () => {
  trustFolder = await mkdtemp(join(tmpdir(), 'lastro-trust-'));
  desk = await openMandatesDesk({ SIGNATURE_TRUST: await authority.writeTrust(trustFolder) });
  dynamo = await startOrdersTable();
  const entries = {
    'app.eventos': { about: '', personal: { document: { shown: 'hidden', erase: 'delete', field: 'cpf' } } },
    'bronze.avais': {
      about: '',
      personal: { documento: { erase: 'delete', field: 'documento.titular.cpf' } },
    },
    'bronze.avisos': { about: '', personal: { documento: { erase: 'delete' } } },
    '*': { about: '' },
  };
  const policies = await file('policies.json', JSON.stringify({ purposes: {}, tables: entries }));
  env = {
    DATABASE_URL: desk.databaseUrl,
    LASTRO_HOME: desk.home,
    LAKE_POLICIES: policies,
    LASTRO_MODELS: join(desk.home, 'models'),
    AWS_ENDPOINT_URL_DYNAMODB: dynamo.url,
  };
  await file('rg.pdf', pdfOf('RG de Zuleica Quaresma'));
  await file('proc.pdf', pdfOf('Procuração de Zuleica Quaresma'));
  const apply = async (isLater: boolean, reason: string) =>
    desk.mandates(['apply', await file('m.json', JSON.stringify(mandates(isLater))), '--reason', reason]);
  await apply(false, `Posse de Zuleica Quaresma, CPF ${dotted(zuleica)}`);
  ({ orderKey } = await desk.orderFor(cnpj, { guarantors: [{ type: 'person', document: gaspar }] }));
  await apply(true, 'Fim do mandato');
  await subscribe('u-1', 'zuleica@q.example');
  await silence('sil_1', { name: 'MailWaits' }, 'A caixa de Zuleica Quaresma está cheia');
  await fillLake();
  await fillStream();
  await fillArchive();
  const as = await desk.token('*', 'reports:read reports:write');
  const body = {
    kind: 'participant-orders',
    parameters: { participantId: zuleica },
    format: 'csv',
    purpose: 'Pedido da Zuleica',
  };
  const asked = await desk.call<{ reportId: string }>('POST', '/v1/reports', { as, body });
  await desk.call('POST', '/v1/reports', {
    as,
    body: { ...body, parameters: { participantId: osvaldo }, purpose: 'Sócio de Zuleica Quaresma' },
  });
  await eventually('the reports', async () => {
    const { rowCount } = await desk.db.query(
      `SELECT FROM relatorios WHERE status_relatorio = 'em_andamento'`,
    );
    return rowCount === 0 ? asked.body.reportId : undefined;
  });
});
afterAll(async () => {
  await pipelines.close();
  await dynamo.close();
  await desk.close();
  await rm(trustFolder, { recursive: true });
});
afterEach(() => {
  process.exitCode = undefined;
});

describe('erasing a person whose data is in every subsystem', () => {
  it('a subject access report lists everything that a dry-run erasure finds, and the dry run changes nothing', async () => {
    const before = await placesWith(marks);
    const dry = await erase(zuleica, '--dry-run');
    const plainHash = hash('sha256', JSON.stringify({ clientId: zuleica })).slice(0, 16);
    expect(await placesWith([...marks, plainHash])).toEqual(before);
    const body = await answerFor(zuleica);
    expect(body.mandates).toMatchObject({
      record: [{ content: { name: 'Zuleica Quaresma', born: '1970-03-04' } }],
      companies: [{ cnpj, entries: [{ role: 'diretor' }] }, { current: true }],
      documents: [{ name: 'rg.pdf' }, { name: 'proc.pdf' }],
    });
    expect(body.database).toEqual(dry.database);
    expect(body.currentOrders).toMatchObject([{ orderKey }]);
    const tables = (list: readonly { table: string }[]) =>
      [...new Set(list.map(({ table }) => table))].sort();
    expect(tables(body.lake)).toEqual(tables([...dry.lake.erased, ...dry.lake.remaining]));
    expect(body.lake.find(({ table }) => table === 'credito.clientes')?.records).toMatchObject([
      { renda: '10' },
    ]);
    expect(JSON.stringify(body)).not.toContain(osvaldo);
  });

  it("erasure lists orders that contain the person's CPF only in evidence, or with punctuation in metadata", async () => {
    expect(await erase(zenaide)).toMatchObject({ exitCode: 1, desk: { kept: [{ orderId: orderKey }] } });
    const other = await desk.orderFor(cnpj, { metadata: { contato: '930.003.444-89' } });
    expect((await erase('93000344489')).desk.kept).toMatchObject([{ orderId: other.orderKey }]);
  });

  it("an erased person's data remains only where the output says, and nowhere once those copies expire", async () => {
    await desk.db.query(`UPDATE envelopes SET excluir_em = now() - interval '1 day'`);
    const untouched = (await loadTable(pipelines.lake, 'credito.clientes')).metadata.snapshots.at(
      -1,
    )?.summary;
    const answer = await erase(zuleica);
    expect(answer).toMatchObject({
      exitCode: 0,
      remaining: [],
      archive: { erased: 1, mentions: [{ orderId: 'ord_2', outcome: 'replaced' }] },
    });
    expect(answer.lake.erased.map(({ table }) => table).sort()).toEqual([
      ...[
        'app.eventos',
        'app.eventos_quarantine',
        'bronze.cadastro',
        'bronze.cadastro_quarentena',
        'bronze.clientes',
        'credito.clientes',
        'credito.clientes_quarantine',
      ],
      ...[
        'credito.visitas',
        'gold.rendas',
        'mudancas.clientes',
        'silver.clientes',
        'silver.clientes_historico',
      ],
      'silver.clientes_quarentena',
      'silver.limites',
    ]);
    // gold.envelopes is listed as expiring, but the exported orders never contained her data.
    expect(await placesWith(marks)).toEqual(
      listed(answer).filter((place) => place !== 'lake gold.envelopes'),
    );
    const { snapshots } = (await loadTable(pipelines.lake, 'credito.clientes')).metadata;
    expect([
      untouched?.['total-data-files'],
      snapshots.map(({ summary }) => summary['deleted-data-files']),
    ]).toEqual(['2', ['1']]);
    expect(await pipelines.rows('credito.visitas')).toEqual([{ cpf: null, nome: null, loja: 'Centro' }]);

    const { rows } = await desk.db.query<{ key: string }>(
      `SELECT folder || name AS key FROM lake_unreferenced_files UNION SELECT 'mandates/documents/' || hash_sha256
       FROM documentos_a_remover WHERE hash_sha256 NOT IN (SELECT hash_sha256 FROM documentos_mandato)`,
    );
    for (const { key } of rows) await desk.parts.store.store.remove(key);
    expect(await placesWith(marks)).toEqual([]);
  });

  it("a rebuild or rollback does not bring back an erased person, and keeps everyone else's rows", async () => {
    await pipelines.run(clientes, { rebuild: true });
    await pipelines.run(limites, { rebuild: true });
    expect(await pipelines.rows('silver.limites', 'conta')).toEqual([{ conta: 'c2' }]);
    await run(load, 'load', 'rollback', firstLoad).catch(() => {});
    expect(await placesWith(marks)).toEqual([]);
    expect(await pipelines.rows('gold.rendas', 'titular')).toEqual([{ titular: osvaldo }]);
    expect(await pipelines.rows('app.eventos', 'document')).toEqual([{ document: `{"cpf":"${osvaldo}"}` }]);
    expect(await erase(zuleica)).toMatchObject({ exitCode: 0, remaining: [], lake: { erased: [] } });
  });
});

describe('erasure and credit decisions', () => {
  const request = async (applicationId: string, reason: string): Promise<void> => {
    const as = await desk.token('CRD01', 'models:decide');
    const { variables } = JSON.parse(await readFile(join(desk.home, 'models/giro.request.json'), 'utf8'));
    const { body } = await desk.call<{ decisionId: string }>('POST', '/v1/models/giro/decisions', {
      as,
      body: { applicationId, variables },
    });
    const review = await desk.call('POST', `/v1/decisions/${body.decisionId}/review`, {
      as,
      body: { request: reason },
    });
    expect(review.status, review.text).toBeLessThan(300);
  };

  beforeAll(async () => {
    await run(modelCommands, 'model', 'new', 'giro', '--folder', join(desk.home, 'models'));
    await run(modelCommands, 'model', 'train', 'giro');
    await run(modelCommands, 'model', 'promote', 'giro', '1', '--reason', 'Primeira versão');
  });

  it('erasure keeps a credit decision, and lists every location where it contains the CPF', async () => {
    const cpf = '52998224725';
    await request(`p-${cpf}`, `Sou o titular do CPF ${dotted(cpf)}`);
    await exportNow(desk);
    const answer = await erase(cpf);
    expect(answer.exitCode).toBe(1);
    expect(listed(answer)).toContain('lake gold.decisoes_credito');
    expect(await placesWith([cpf, dotted(cpf)])).toEqual(listed(answer));
  });

  it("erasure lists a credit decision's review that contains only the person's name", async () => {
    await request('p-2', 'Pedido de Gaspar Fiador, por telefone');
    expect(listed(await erase(gaspar, '--dry-run'))).toContain('database revisoes_decisao.pedido');
  });
});

describe('personal data in signed PDFs', () => {
  const removeFiles = () =>
    removeExpiredMandates({
      db: desk.db,
      store: desk.parts.store.store,
      clock: () => new Date(Date.now() + 2 * 86_400_000),
      retentionDays: 3_650,
    });

  it('a signed PDF appears in the subject access report, and erasure lists it until its file is removed', async () => {
    const cpf = '77100333342';
    const { key, signed } = await orderSignedBy('Zeca Testemunha', cpf);
    const sha256 = hash('sha256', signed);
    expect((await answerFor(cpf)).currentOrders).toMatchObject([
      { orderKey: key, signatures: [{ paper: sha256 }], signedDocuments: [{ sha256 }] },
    ]);
    const answer = await erase(cpf);
    expect(answer).toMatchObject({ exitCode: 0, desk: { erased: [key] } });
    expect(await placesWith([cpf, dotted(cpf), 'Zeca'])).toEqual(['store mandates/documents/']);
    expect(listed(answer)).toContain('store mandates/documents/');
    expect(listed(await erase(cpf))).toEqual(['store mandates/documents/']);
    await removeFiles();
    expect([listed(await erase(cpf)), await placesWith(['Zeca'])]).toEqual([[], []]);
  });

  it('erasure keeps a signed PDF if another area is under a legal hold, or if another order has the same file', async () => {
    const cpf = '77100666660';
    const { signed } = await orderSignedBy('Hugo Testemunha', cpf);
    await desk.upload(
      `/v1/orders/${(await desk.orderFor(cnpj)).orderKey}/papers?name=a.pdf`,
      await desk.own(),
      signed,
    );
    await desk.db.query(
      `INSERT INTO archive_areas (area_id, hold_reason, hold_since, hold_by) VALUES ('CRD01', 'P', now(), 'x')`,
    );
    const [answer, again] = [await erase(cpf), await erase(cpf)];
    await desk.db.query('DELETE FROM archive_areas');
    expect([again.exitCode, again.remaining]).toEqual([1, answer.remaining]);
    await removeFiles();
    expect(await erase(cpf)).toMatchObject({ exitCode: 1, remaining: answer.remaining.slice(1) });
    expect((await answerFor(cpf)).store).toMatchObject([{ folder: 'mandates/documents/', objects: 1 }]);
    expect([answer.exitCode, ...answer.remaining.map(({ why }) => why)]).toEqual([
      1,
      expect.stringContaining('legal hold'),
      expect.stringContaining('the same signed file'),
    ]);
  });

  it('checking a signed PDF without storing it is recorded in the audit trail', async () => {
    const signed = signPdf(contractPdf(), authority.person('Osvaldo Outro', osvaldo));
    await desk.upload('/v1/signatures/check', await desk.own('mandates:read'), signed);
    const { rowCount } = await desk.db.query(
      `SELECT FROM trilha_auditoria WHERE acao = 'mandate.signatures'`,
    );
    expect(rowCount).toBe(1);
  });
});

describe("personal data in a mandate's free text", () => {
  const [cpf, company] = ['77100222273', '77100001000132'];
  const apply = (title: string, text: string) =>
    desk.apply({
      companies: [
        {
          cnpj: company,
          name: 'Alfa Ltda',
          instruments: [{ id: 'ata', kind: 'ata', title }],
          people: [
            { cpf, name: 'Rita Marcada', role: 'diretor', until: '2021-01-01', instrument: 'ata' },
            { cpf: osvaldo, name: 'Rita Marcada Filha', role: 'diretor' },
          ],
          rules: [{ power: '*', signers: [{ diretor: 1 }], text }],
        },
      ],
    });

  it("a statement of powers masks the CPFs in a mandate's free text", async () => {
    await apply('Ata de 2020', `Administra a sócia de CPF ${dotted(cpf)}.`);
    const path = join(desk.home, 'poderes.xlsx');
    await desk.mandates(['statement', company, '--out', path]);
    using zip = await openZip({ path, name: 'poderes.xlsx' });
    let text = '';
    for (const entry of zip.entries) text += await buffer(entry.chunks());
    expect(text).toContain('a sócia de CPF ***.002.222-**');
  });

  it("erasure keeps a person whom a mandate's current text names, and removes them from past versions once it no longer does", async () => {
    const kept = { exitCode: 1, mandates: { kept: [{ record: company, ground: 'named_by_others' }] } };
    expect(await erase(cpf, '--dry-run')).toMatchObject(kept);
    await apply('Eleição de RITA MARCADA', 'Administra a sócia.');
    expect(await erase(cpf)).toMatchObject(kept);
    expect((await answerFor(cpf)).mandates.companies[0]?.instruments).toMatchObject([{ id: 'ata' }]);
    await apply('Ata de 2020', 'Administra Rita Marcada Filha.');
    await desk.mandates(['worklist']);
    expect(await erase(cpf)).toMatchObject({ exitCode: 0 });
    expect(await placesWith([cpf, dotted(cpf), 'RITA', 'Marcada"'])).toEqual([]);
  });
});

it("replaces an instrument's id that names the person, and lists it while another's entry cites it", async () => {
  const [cpf, company] = ['11144477735', '11222333000181'];
  const apply = (ata: string) =>
    desk.apply({
      companies: [
        {
          cnpj: company,
          name: 'Beta Ltda',
          instruments: [
            { id: 'proc-iolanda', kind: 'procuracao' },
            { id: ata, kind: 'ata' },
            { id: 'ata-brandao', kind: 'ata' },
          ],
          people: [
            {
              cpf,
              name: 'Iolanda Brandão',
              role: 'diretor',
              until: '2021-01-01',
              instrument: 'proc-iolanda',
            },
            { cpf: osvaldo, name: 'Osvaldo Brandão', role: 'diretor', instrument: ata },
          ],
          rules: [{ power: '*', signers: [{ diretor: 1 }] }],
        },
      ],
    });
  await apply('saidaIolandaBrandao');
  expect(await erase(cpf)).toMatchObject({ exitCode: 1, mandates: { kept: [{ record: company }] } });
  await apply('ata-2021');
  expect(await erase(cpf)).toMatchObject({ exitCode: 0 });
  expect(await placesWith([cpf, 'iolanda', 'Iolanda'])).toEqual([]);
  const { text } = await desk.call('GET', `/v1/mandates/companies/${company}`, {
    as: await desk.own('mandates:read'),
  });
  expect(text).toContain('ata-brandao');
});

it("erasure lists a person's CPF in alert silences and among the members of a consórcio", async () => {
  const cpf = '77100444411';
  await silence('sil_2', { table: `export_${cpf}` }, `Carga de ${dotted(cpf)}`);
  await desk.db.query(`CREATE SCHEMA consorcio; CREATE TABLE consorcio.consorciado (id int, documento char(14));
    INSERT INTO consorcio.consorciado VALUES (1, '${cpf}'), (2, '${osvaldo}')`);
  const answer = await erase(cpf);
  expect([answer.exitCode, listed(answer)]).toEqual([
    1,
    ['database alert_silences.match', 'database consorcio.consorciado.documento'],
  ]);
  expect(await placesWith([cpf, dotted(cpf)])).toEqual(listed(answer));
  expect((await answerFor(cpf)).database).toEqual(answer.database);
  await desk.db.query('ALTER TABLE consorcio.consorciado DROP COLUMN documento');
  expect((await erase(cpf)).remaining.at(-1)?.why).toContain('could not be searched');
  await desk.db.query('DROP SCHEMA consorcio CASCADE');
});

it("erasure deletes a stream's events only if the declared field holds the CPF, and lists the other matches", async () => {
  const cpf = '77100555590';
  const [own, others] = [
    `{"titular":{"cpf":"${cpf}"}}`,
    `{"titular":{"cpf":"${osvaldo}"},"avalista":"${cpf}"}`,
  ];
  for (const stream of ['avais', 'avisos'])
    await ingestEvents({ pool: desk.db, lake: pipelines.lake }, stream, '2024-01-10', [
      ['a', own],
      ['b', others],
    ]);
  expect((await answerFor(cpf)).lake.map(({ rows }) => rows)).toEqual([2, 2]);
  expect(JSON.stringify(await answerFor(cpf))).not.toContain(osvaldo);
  expect(await erase(cpf)).toMatchObject({
    exitCode: 1,
    remaining: [
      { place: 'lake bronze.avais', rows: 1 },
      { place: 'lake bronze.avisos', rows: 2 },
    ],
  });
  expect(await pipelines.rows('bronze.avais', 'documento')).toEqual([{ documento: others }]);
});

it('refuses to search or export the audit trail for a period that ends before it begins', async () => {
  const as = await desk.token('*', 'audit:read');
  for (const path of ['/v1/audit', '/v1/audit/export']) {
    const { text } = await desk.call('GET', `${path}?from=2030-01-02T00:00:00Z&to=2030-01-01T00:00:00Z`, {
      as,
    });
    expect(text).toContain('The period ends before it begins.');
  }
});

describe('personal data in the lake', () => {
  const cpf = '01234567890';
  const why = ({ remaining }: Leftovers) =>
    Object.fromEntries(remaining.map((each) => [each.place, each.why]));

  it('erasure keeps and lists lake data that is only masked, undeclared, within retention, under a legal hold or pinned by a tag', async () => {
    const undeclared = await loadCsv('outros.livre', `titular,n\n${cpf},1\n`, '--type', 'titular=long');
    expect(undeclared.notices).toContainEqual(expect.stringContaining('CPFs in titular are not declared'));
    expect((await loadCsv('outros.mascara', `cpf,n\n${cpf},1\n`, '--personal', 'cpf')).notices).toEqual([]);
    await expect(loadCsv('outros.erro', `cpf,n\n${cpf},1\n`, '--personal', 'cfp')).rejects.toThrow(
      'no column cfp',
    );
    const contracts = `cpf,fim\n${cpf},2001-01-01\n${cpf},2999-01-01\n`;
    await loadCsv(
      'outros.contratos',
      contracts,
      '--personal',
      'cpf:delete',
      '--retain',
      'fim:30',
      '--ground',
      'Contrato',
    );
    await loadCsv('outros.treino', `cpf,n\n${cpf},1\n`, '--personal', 'cpf:delete');
    const snapshotId =
      (await loadTable(pipelines.lake, 'outros.treino')).metadata['current-snapshot-id'] ?? '';
    await createTag(pipelines.lake, 'outros.treino', { tag: 'modelo-a-1', snapshotId });
    await desk.parts.store.store.put('migrate/erp/pessoas/1.copy', `1\t${dotted(cpf)}\n`);

    await desk.db.query(
      `INSERT INTO archive_areas (area_id, hold_reason, hold_since, hold_by) VALUES ('CRD01', 'P', now(), 'x')`,
    );
    const held = await erase(cpf);
    expect([held.lake.erased, why(held)['lake outros.contratos']]).toEqual([[], 'a legal hold']);
    await desk.db.query('DELETE FROM archive_areas');

    const answer = await erase(cpf);
    expect(answer.exitCode).toBe(1);
    expect(why(answer)).toEqual({
      'lake outros.contratos': 'its retention period ends on 2999-01-31',
      'lake outros.livre': expect.stringContaining('the CPF is in titular'),
      'lake outros.mascara': expect.stringContaining('no declaration'),
      'lake outros.treino': expect.stringContaining('modelo-a-1'),
      'store migrate/erp/pessoas/': expect.any(String),
    });
    expect(await placesWith([cpf.slice(1), dotted(cpf)])).toEqual(listed(answer));
    expect(await pipelines.rows('outros.contratos', 'fim::VARCHAR AS fim')).toEqual([{ fim: '2999-01-01' }]);
  });

  it("personal lake columns appear in the record of processing, and `access explain` shows why a SQL model's column is masked", async () => {
    const record = await run(access, 'access', 'record');
    expect(record).toContain('| participantes.documento | erased |');
    expect(record).toContain('| consorcio.consorciado.documento | kept |');
    expect(record).toContain('| cpf | masked | delete | 30 days after fim | Contrato |');
    expect(await run(access, 'access', 'explain', '--table', 'gold.rendas')).toContain(
      'titular masked: a copy of silver.clientes.cpf',
    );
  });
});
