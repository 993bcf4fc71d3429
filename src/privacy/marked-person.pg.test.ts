// @module-tag slow

import { hash } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { memoryOrders } from '../../test/archive/memory-orders.ts';
import { endRetention, openTestArchive, order } from '../../test/archive/test-archive.ts';
import {
  cnpj,
  dotted,
  type ErasureDesk,
  gaspar,
  listed,
  openErasureDesk,
  osvaldo,
} from '../../test/erasure/erasure-desk.ts';
import { eventually } from '../../test/services/builders/desk.ts';
import { cpfNumber } from '../../test/services/builders/document-numbers.ts';
import { ingestEvents } from '../../test/services/builders/ingest-events.ts';
import { pdfOf } from '../../test/services/builders/mandates.ts';
import {
  jsonResponse,
  type PipelineFixture,
  pipelineFixture,
} from '../../test/services/builders/pipelines.ts';
import { register as consolidate } from '../consolidate/cli.ts';
import { register as access } from '../entry/commands/access.ts';
import { loadTable } from '../lake/lake.ts';
import { register as load } from '../load/cli.ts';
import { definePipeline } from '../pipelines/define.ts';
import { openJournal } from '../platform/journal/journal.ts';

const [zuleica, zenaide] = ['93000011161', '93000233300'];
const marks = [zuleica, dotted(zuleica), 'Zuleica', 'zuleica@'];

let desk: ErasureDesk;
let pipelines: PipelineFixture;
let firstLoad: string;
let orderKey: string;

const subscribe = (subject: string, email: string) =>
  desk.db.query(
    `INSERT INTO mandate_subscriptions VALUES ('portal', $1, $2, 30, $3, now(), now() + interval '1 year')`,
    [subject, email, JSON.stringify({ scopes: [], areas: [], names: [email] })],
  );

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
  firstLoad = (await desk.loadCsv('credito.clientes', rows, ...personal)).runId;
  await desk.loadCsv('credito.clientes', `cpf,nome,renda\n${gaspar},Gaspar,4\n`);
  await desk.loadCsv(
    'credito.visitas',
    `cpf,nome,loja\n${dotted(zuleica)},Zuleica,Centro\n`,
    '--personal',
    'cpf:anonymise,nome',
  );
  await mkdir(join(desk.home, 'eventos'));
  await desk.file(
    'eventos/a.jsonl',
    `{"cpf":"${zuleica}"}\n{"cpf":"${osvaldo}"}\n{"cpf":"${zuleica}" broken}\n`,
  );
  // The memory limit applies to this whole process, which also runs the desk.
  await desk.run(
    consolidate,
    'consolidate',
    join(desk.home, 'eventos'),
    '--table',
    'app.eventos',
    '--max-memory-mb',
    '4000',
  );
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
  await endRetention(desk.db, 'CRD01');
  await archive.close();
};

beforeAll(async () => {
  desk = await openErasureDesk();
  await desk.file('rg.pdf', pdfOf('RG de Zuleica Quaresma'));
  await desk.file('proc.pdf', pdfOf('Procuração de Zuleica Quaresma'));
  const apply = async (isLater: boolean, reason: string) =>
    desk.mandates([
      'apply',
      await desk.file('m.json', JSON.stringify(mandates(isLater))),
      '--reason',
      reason,
    ]);
  await apply(false, `Posse de Zuleica Quaresma, CPF ${dotted(zuleica)}`);
  ({ orderKey } = await desk.orderFor(cnpj, { guarantors: [{ type: 'person', document: gaspar }] }));
  await apply(true, 'Fim do mandato');
  await subscribe('u-1', 'zuleica@q.example');
  await desk.silence('sil_1', { name: 'MailWaits' }, 'A caixa de Zuleica Quaresma está cheia');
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
  await desk.close();
});

describe('erasing a person whose data is in every subsystem', () => {
  it('a subject access report lists everything that a dry-run erasure finds, and the dry run changes nothing', async () => {
    const before = await desk.placesWith(marks);
    const dry = await desk.erase(zuleica, '--dry-run');
    const plainHash = hash('sha256', JSON.stringify({ clientId: zuleica })).slice(0, 16);
    expect(await desk.placesWith([...marks, plainHash])).toEqual(before);
    const body = await desk.subjectReport(zuleica);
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
    expect(body.lake.find(({ table }) => table === 'gold.rendas')?.records).toEqual([
      { id: expect.any(String), titular: expect.any(String), renda: expect.any(String) },
    ]);
    expect(JSON.stringify(body)).not.toContain(osvaldo);
  });

  it("erasure lists orders that contain the person's CPF only in evidence, or with punctuation in metadata", async () => {
    expect(await desk.erase(zenaide)).toMatchObject({ exitCode: 0, desk: { kept: [{ orderId: orderKey }] } });
    const other = await desk.orderFor(cnpj, { metadata: { contato: '930.003.444-89' } });
    expect((await desk.erase('93000344489')).desk.kept).toMatchObject([{ orderId: other.orderKey }]);
  });

  it("an erased person's data remains only in the locations that `lastro erase` reports, and nowhere once those copies expire", async () => {
    await desk.db.query(`UPDATE envelopes SET excluir_em = now() - interval '1 day'`);
    const untouched = (await loadTable(pipelines.lake, 'credito.clientes')).metadata.snapshots.at(
      -1,
    )?.summary;
    const answer = await desk.erase(zuleica);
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
    // The erasure reports the person's data in gold.envelopes as due to expire, although the orders exported
    // to that table never contained any.
    expect(await desk.placesWith(marks)).toEqual(
      listed(answer).filter((place) => !['lake gold.envelopes', 'lake gold.ordens'].includes(place)),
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
    expect(await desk.placesWith(marks)).toEqual([]);
  });

  it("a rebuild or rollback does not bring back an erased person, and keeps everyone else's rows", async () => {
    await pipelines.run(clientes, { rebuild: true });
    await pipelines.run(limites, { rebuild: true });
    expect(await pipelines.rows('silver.limites', 'conta')).toEqual([{ conta: 'c2' }]);
    await desk.run(load, 'load', 'rollback', firstLoad).catch(() => {});
    expect(await desk.placesWith(marks)).toEqual([]);
    expect(await pipelines.rows('gold.rendas', 'titular')).toEqual([{ titular: osvaldo }]);
    expect(await pipelines.rows('app.eventos', 'document')).toEqual([{ document: `{"cpf":"${osvaldo}"}` }]);
    expect(await desk.erase(zuleica)).toMatchObject({ exitCode: 0, remaining: [], lake: { erased: [] } });
  });
});

it("`access explain` shows why a SQL model's column is masked", async () => {
  expect(await desk.run(access, 'access', 'explain', '--table', 'gold.rendas')).toContain(
    'titular masked: a copy of silver.clientes.cpf',
  );
});

it("with no option but `cpf:delete`, she stays out of tomorrow's changed extracts, until she signs a new contract", async () => {
  const her = cpfNumber(61);
  const extracts = (day: number): Record<string, string> => ({
    'dia.clientes': `cpf,nome,email,limite\n${her},Iracema Tavares,iracema@t.example,${day}00\n${osvaldo},Osvaldo,o@t.example,${day}\n`,
    'dia.saldos': `cpf,dia,saldo\n${dotted(her)},2027-01-0${day},${day}\n${osvaldo},2027-01-0${day},1\n`,
    'dia.contratos': `contrato,cpf,saldo\nC1,${her},${day}\nC2,${osvaldo},${day}\n`,
  });
  const keys: Record<string, string[]> = {
    'dia.clientes': ['--key', 'cpf'],
    'dia.contratos': ['--key', 'contrato'],
  };
  const deliver = async (day: number): Promise<void> => {
    for (const [table, text] of Object.entries(extracts(day))) {
      await desk.loadCsv(
        table,
        text,
        ...(keys[table] ?? []),
        ...(day === 1 ? ['--personal', 'cpf:delete'] : []),
      );
    }
  };
  const receipt = async () => JSON.parse(await desk.lastro('report', 'erasure', 'LGPD-1', '--cpf', her));

  await deliver(1);
  expect(await desk.erase(her)).toMatchObject({ exitCode: 0, remaining: [] });
  await deliver(2);

  const { rows } = await desk.db.query<{ key: string }>(
    'SELECT folder || name AS key FROM lake_unreferenced_files',
  );
  for (const { key } of rows) await desk.parts.store.store.remove(key);
  expect(await desk.placesWith([her, dotted(her), 'Iracema', 'iracema@'])).toEqual([]);
  expect(await pipelines.rows('dia.clientes', 'nome, limite::INT AS limite')).toEqual([
    { nome: 'Osvaldo', limite: 2 },
  ]);
  expect(await receipt()).toMatchObject({ isComplete: true, leftOut: 3 });

  const { notices } = await desk.loadCsv(
    'dia.contratos',
    `contrato,cpf,saldo\nC3,${her},9\n`,
    '--key',
    'contrato',
  );
  expect(notices.join()).toContain('accepted as new');
  expect(await pipelines.rows('dia.contratos', 'contrato')).toEqual([{ contrato: 'C2' }, { contrato: 'C3' }]);
});
