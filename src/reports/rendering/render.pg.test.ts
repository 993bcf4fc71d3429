// @module-tag slow
import { mkdtemp, readdir, readFile, readlink } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openReportLake, type ReportLake } from '../../../test/services/builders/report-lake.ts';
import { busiest, columnsOf, difference } from '../../../test/services/suites/report-cases.ts';
import { readReport } from '../../../test/services/suites/report-files.ts';
import { expectedRows, type SourceRow } from '../../../test/services/suites/report-oracle.ts';
import { reportPdfSuite } from '../../../test/services/suites/report-pdf-suite.ts';
import { everyType, reportSuite } from '../../../test/services/suites/report-suite.ts';
import { writeCsv, writeJson, writeNdjson } from '../../platform/io/writers/copy-formats.ts';
import type { OutputFile } from '../../platform/io/writers/report-file.ts';
import { writeXlsx, xlsxRowLimit } from '../../platform/io/writers/xlsx.ts';
import type { ReportRequest, ReportViewer } from '../contract.ts';
import { type ReportHead, writePdf } from '../formats/pdf.ts';
import { produceReport } from '../reports.ts';

let fixture: ReportLake;
const asOf = new Date('2026-11-25T12:00:00Z');
const everyone: ReportViewer = { areas: 'all', clients: 'all', unmasked: false, scopes: ['reports:read'] };

beforeAll(async () => {
  fixture = await openReportLake();
});
afterAll(() => fixture.close());

const suiteFixture = () => ({ deps: fixture.deps, folder: fixture.folder, rows: fixture.orders });

// render.crash.test.ts covers every kind and format, with and without masks. engines.s3.test.ts covers
// unmasked NDJSON.
reportSuite('files of the lake', async () => suiteFixture(), [
  { formats: ['ndjson'], unmasked: [false] },
  { formats: ['csv', 'parquet'], ...everyType },
  // The JSON format has the same objects as NDJSON, so testing one report kind is enough.
  { formats: ['json'], kinds: ['participant-events'], unmasked: [true] },
]);
reportPdfSuite(suiteFixture, ['area-orders', 'participant-events']);

const produce = async (
  request: Partial<ReportRequest> & Pick<ReportRequest, 'kind' | 'format'>,
  viewer: ReportViewer = everyone,
) => {
  const folder = await mkdtemp(join(fixture.folder, 'file-'));
  const produced = await produceReport(
    fixture.deps,
    { request: { parameters: {}, options: {}, ...request }, viewer, asOf },
    { folder, signal: new AbortController().signal },
  );
  return { ...produced, folder };
};

it.each(['csv', 'pdf'] as const)(
  'the order-trends report in %s format counts the orders of each month, area and status',
  async (format) => {
    const produced = await produce({ kind: 'order-trends', format }, { ...everyone, areas: ['ARE01'] });
    const month = new Intl.DateTimeFormat('sv-SE', {
      timeZone: 'America/Sao_Paulo',
      year: 'numeric',
      month: '2-digit',
    });
    const own = fixture.orders.filter(({ area_id }) => area_id === 'ARE01');
    const groups = Map.groupBy(
      own,
      (row) => `${month.format(new Date(Number(row.data_criacao)))} ${row.status_ordem}`,
    );
    expect(produced.rows).toBe(groups.size);
    if (format === 'pdf') return;
    const found = await readReport(produced.path, format, columnsOf('order-trends'));
    const counts = found.map((row) => [`${row['mes']} ${row['status_ordem']}`, Number(row['ordens'])]);
    expect(Object.fromEntries(counts)).toEqual(
      Object.fromEntries([...groups].map(([key, { length }]) => [key, length])),
    );
  },
);

/** Lists the files under a folder that this process has open, including deleted ones. Works only on Linux. */
const openFiles = async (folder: string): Promise<string[]> => {
  const all = await readdir('/proc/self/fd').catch(() => []);
  const paths = await Promise.all(all.map((fd) => readlink(`/proc/self/fd/${fd}`).catch(() => '')));
  return paths.filter((path) => path.startsWith(folder));
};

const unwritten = {
  columns: [],
  rows: '',
  path: '',
  expectedRows: 0,
  progress: () => {},
  signal: new AbortController().signal,
};

const noHead: ReportHead = {
  title: '',
  lines: [],
  asOf,
  names: new Map(),
  coverage: { until: asOf.toISOString(), sources: ['archive'] },
};

describe('produceReport', () => {
  const area = { kind: 'area-orders', parameters: { areaId: 'ARE01' } } as const;

  it('rejects unauthorized viewers, and includes only the rows that a viewer may see', async () => {
    const areas = { ...everyone, areas: ['ARE02'] };
    await expect(produce({ ...area, format: 'csv' }, areas)).rejects.toThrow('no access to area');
    const client = busiest(
      fixture.orders.map((row) => row.cliente_requisitante_id).filter((id) => id.startsWith('cli_')),
    );
    const own = { ...everyone, clients: [client] };
    await expect(produce({ ...area, format: 'csv' }, own)).rejects.toThrow(
      'clients can request client-orders',
    );
    const others = { kind: 'client-orders', parameters: { clientId: 'cli_another' }, format: 'csv' } as const;
    await expect(produce(others, own)).rejects.toThrow("no access to this client's orders");
    // The viewer's bank departments (areas) always restrict the query, even if the request names no area.
    const limited = await produce(
      { kind: 'requester-orders', parameters: { requesterId: client }, format: 'ndjson' },
      { ...everyone, areas: ['ARE01'] },
    );
    const expected = fixture.orders.filter(
      (row) => row.cliente_requisitante_id === client && row.area_id === 'ARE01',
    );
    expect(limited.rows).toBe(expected.length);
  });

  it('a report filters orders by period and status, and uses the requested separator and byte order mark', async () => {
    const from = '2026-09-05T00:00:00.000Z';
    const to = '2026-10-02T00:00:00.000Z';
    const options = { separator: ';', bom: true } as const;
    const produced = await produce({ ...area, from, to, status: 'concluida', format: 'csv', options });
    const expected = expectedRows('area-orders', fixture.orders, {
      filter: (row) =>
        row.area_id === 'ARE01' &&
        row.status_ordem === 'concluida' &&
        row.data_criacao >= Date.parse(from) &&
        row.data_criacao < Date.parse(to),
      unmasked: false,
    });
    expect(expected.length).toBeGreaterThan(0);
    const found = await readReport(produced.path, 'csv', columnsOf('area-orders'), options);
    expect(difference(found, expected)).toEqual({ missing: [], foreign: [] });
    const bytes = await readFile(produced.path);
    expect([...bytes.subarray(0, 3)]).toEqual([0xef, 0xbb, 0xbf]);
    expect(bytes.toString()).toMatch(/^\ufeffordem_id;area_id;[^\n]*\r\n/);
  });

  it('writes a valid file for a report without rows', async () => {
    const none = await produce({
      kind: 'order-events',
      parameters: { orderId: 'ord_none' },
      format: 'parquet',
    });
    expect(none).toMatchObject({ rows: 0, expectedRows: 0 });
    const columns = columnsOf('order-events');
    expect(await readReport(none.path, 'parquet', columns)).toEqual([]);
    const { connection } = fixture.session;
    const sqlTypes = { timestamp: 'TIMESTAMPTZ', integer: 'BIGINT' };
    const nulls = columns.map(({ name, type }) => `NULL::${sqlTypes[type] ?? 'VARCHAR'} AS ${name}`);
    await connection.run(`CREATE OR REPLACE TEMP VIEW no_rows AS SELECT ${nulls} WHERE false`);
    for (const [format, write] of Object.entries({
      csv: (file: OutputFile) => writeCsv(file, {}),
      json: writeJson,
      ndjson: writeNdjson,
      xlsx: writeXlsx,
    })) {
      const path = join(fixture.folder, `none.${format}`);
      expect(await write({ ...unwritten, connection, columns, rows: 'no_rows', path })).toBe(0);
      expect(await readReport(path, format, columns)).toEqual([]);
    }
  });

  it('a report with flattened JSON has one column per JSON field, and keeps all digits of long numbers', async () => {
    const produced = await produce(
      { kind: 'order-rules', parameters: { areaId: 'ARE01' }, format: 'ndjson', options: { json: 'flat' } },
      { ...everyone, unmasked: true },
    );
    const found = (await readFile(produced.path, 'utf8'))
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    expect(Object.keys(found[0])).toEqual([
      'ordem_id',
      'area_id',
      'data_criacao',
      'status_ordem',
      'posicao',
      'regra.regra',
      'regra.minimo',
      'regra.grupos',
      'regra.valor',
    ]);
    const values = new Set(found.map((row) => row['regra.valor']));
    expect(values).toContain('9876543210.1234567890123456789012345678');
    expect(found.find((row) => row['regra.regra'] === 'conjunta')).toMatchObject({
      'regra.grupos': '["A","B"]',
      'regra.minimo': '2',
    });
  });

  it('an Excel file keeps hostile text as it is', async () => {
    const produced = await produce({ ...area, format: 'xlsx' }, { ...everyone, unmasked: true });
    const titles = ['Ordem', 'Contrato'].map((name) => ({ name, type: 'text' as const }));
    const orders = fixture.orders.filter((row) => row.area_id === 'ARE01');

    const found = await readReport(produced.path, 'xlsx', titles);
    expect(found).toHaveLength(orders.length);
    expect(found).toEqual(
      expect.arrayContaining(orders.map((row) => ({ Ordem: row.ordem_id, Contrato: row.contrato_id }))),
    );
  });

  it('includes an order once even if it is both current and archived', async () => {
    const [first, second, third] = fixture.orders.filter((row) => row.area_id === 'ARE01');
    if (!first || !second || !third) throw new Error('expected three orders');
    const current = ({ arquivado_em: _, ...row }: SourceRow, change: object) => ({
      ...row,
      hash_versao: 'of the current one',
      data_criacao: new Date(row.data_criacao).toISOString(),
      ...change,
    });
    const staged = [
      // Orders from the operational store: a copy of an archived row (the archived row wins), a later write with a
      // lower version counter (it wins), and new ones.
      current(first, { status_ordem: 'pendente', hash_versao: first.hash_versao }),
      current(second, { status_ordem: 'pendente', versao: '0' }),
      current(third, { ordem_id: 'ord_new', status_ordem: 'em_assinatura' }),
      current(third, { ordem_id: 'ord_elsewhere', area_id: 'ARE02' }),
    ];
    const folder = await mkdtemp(join(fixture.folder, 'file-'));
    const currentOrders = async function* () {
      yield* staged;
    };
    const request = { ...area, format: 'ndjson', options: {} } as const;
    const produced = await produceReport(
      { ...fixture.deps, currentOrders },
      { request, viewer: everyone, asOf },
      { folder, signal: new AbortController().signal },
    );
    const found = await readReport(produced.path, 'ndjson', columnsOf('area-orders'));
    expect(found).toHaveLength(fixture.orders.filter((row) => row.area_id === 'ARE01').length + 1);
    const statusOf = (id: string) =>
      found.filter((row) => row.ordem_id === id).map((row) => row.status_ordem);
    expect(statusOf(first.ordem_id)).toEqual([first.status_ordem]);
    expect(statusOf(second.ordem_id)).toEqual(['pendente']);
    expect(statusOf('ord_new')).toEqual(['em_assinatura']);
  });

  it("a report prefers an archived order to its copy in the desk's database, even if the archived order has no version", async () => {
    const desk = fixture.database.pool;
    await desk.query(
      `INSERT INTO envelopes (envelope_id, area_id, status_envelope, plataforma_id, meio_assinatura_id, poder,
         requisitante_id, tipo_requisitante, numero_participantes, coro_completo, pedido, parametros, prazo_decisao,
         data_criacao, criado_por, data_atualizacao, atualizado_por)
       SELECT id, 'ARE09', 'concluido', 'x', 'x', 'x', 'cli_old', 'pessoa_juridica', 1, true, '{}', '{}', now(), now(), 'x', now(), 'x'
       FROM unnest('{ord_old,ord_today}'::text[]) id`,
    );
    await fixture.write(
      'ordens.ordens_arquivadas',
      `(SELECT 'ord_old' AS ordem_id, 'ARE09' AS area_id, NULL::VARCHAR AS contrato_id, 'cli_old' AS cliente_requisitante_id,
         ['cli_old'] AS cliente_participante_id, now() AS data_criacao, 'recusada' AS status_ordem, '[]' AS regras_ordem,
         '{}' AS metadados_ordem, '[]' AS notificacoes_ordem, '[]' AS logs_eventos_ordem, '[]' AS metadados_participante,
         '[]' AS logs_eventos_participante, NULL::BIGINT AS versao, 'h' AS hash_versao, now() AS arquivado_em)`,
    );
    const request = {
      kind: 'area-orders',
      parameters: { areaId: 'ARE09' },
      format: 'ndjson',
      options: {},
    } as const;
    const folder = await mkdtemp(join(fixture.folder, 'file-'));
    const { path } = await produceReport(
      { ...fixture.deps, desk },
      { request, viewer: everyone, asOf },
      { folder, signal: new AbortController().signal },
    );
    const found = await readReport(path, 'ndjson', columnsOf('area-orders'));
    expect(found.map((row) => [row.ordem_id, row.status_ordem]).sort()).toEqual([
      ['ord_old', 'recusada'],
      ['ord_today', 'concluido'],
    ]);
  });

  it("rejects a report that exceeds its format's limits instead of truncating it", async () => {
    const tooMany = { ...unwritten, connection: fixture.session.connection, expectedRows: xlsxRowLimit + 1 };
    await expect(writeXlsx(tooMany)).rejects.toThrow(/1048576 rows.*request CSV/);
    await expect(writePdf(tooMany, noHead)).rejects.toThrow(/request CSV/);
    const long = async function* () {
      const { arquivado_em: _, ...row } = fixture.orders[0] as SourceRow;
      const metadados_ordem = JSON.stringify({ text: 'é'.repeat(40_000) });
      yield {
        ...row,
        ordem_id: 'ord_long',
        data_criacao: new Date().toISOString(),
        hash_versao: 'h',
        metadados_ordem,
      };
    };
    const request = { kind: 'order-metadata', parameters: { orderId: 'ord_long' }, options: {} } as const;
    const folder = await mkdtemp(join(fixture.folder, 'file-'));
    const make = (format: 'xlsx' | 'csv') =>
      produceReport(
        { ...fixture.deps, currentOrders: long },
        { request: { ...request, format }, viewer: everyone, asOf },
        { folder, signal: unwritten.signal },
      );
    await expect(make('xlsx')).rejects.toThrow(/Metadados has 40006 characters/);
    expect(await openFiles(folder)).toEqual([]);
    expect(await make('csv')).toMatchObject({ rows: 1 });
    expect(await readdir(folder)).toEqual(['order-metadata.csv']);
  });

  it('a report fails without crashing the process if its file cannot be written', async () => {
    const { connection } = fixture.session;
    await connection.run("CREATE OR REPLACE TEMP VIEW one_text AS SELECT 'x' AS texto");
    const file = {
      ...unwritten,
      connection,
      rows: 'one_text',
      columns: [{ name: 'texto', title: 'Texto', type: 'text' }],
      expectedRows: 1,
      path: join(fixture.folder, 'no-such-folder', 'file'),
    } as const;
    await expect(writePdf(file, noHead)).rejects.toThrow('ENOENT');
    await expect(writeXlsx(file)).rejects.toThrow('ENOENT');
  });

  it('a failed or cancelled report leaves no file', async () => {
    const folder = await mkdtemp(join(fixture.folder, 'file-'));
    const request = { ...area, format: 'csv', options: {} } as const;
    const input = { request, viewer: everyone, asOf };
    const failing = async function* () {
      yield* [];
      throw new Error('DynamoDB is away');
    };
    const signal = new AbortController().signal;
    await expect(
      produceReport({ ...fixture.deps, currentOrders: failing }, input, { folder, signal }),
    ).rejects.toThrow('DynamoDB is away');
    // Parquet is omitted because it is written the same way as CSV.
    for (const format of ['csv', 'xlsx', 'pdf'] as const) {
      const stop = new AbortController();
      const progress = () => stop.abort(new Error('cancelled'));
      const stopped = produceReport(
        fixture.deps,
        { ...input, request: { ...request, format } },
        { folder, signal: stop.signal, progress },
      );
      await expect(stopped).rejects.toThrow('cancelled');
    }
    expect(await readdir(folder)).toEqual([]);
  });
});
