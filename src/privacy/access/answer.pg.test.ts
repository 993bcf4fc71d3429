// @module-tag slow
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { readdir } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { cpfOf } from '../../../sandbox/documents.ts';
import { auditRows } from '../../../test/services/builders/audit.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { type Desk, eventually, openDesk, orderOf } from '../../../test/services/builders/desk.ts';
import { archivedOrdersDefinition, archivedOrdersTable } from '../../archive/archive.ts';
import { register } from '../../entry/commands/report.ts';
import { jdbcCatalog } from '../../lake/catalog/jdbc.ts';
import { append, createTable, openLake } from '../../lake/iceberg/tables.ts';
import { writeDataFiles } from '../../lake/parquet/writer.ts';
import { openDuckDb, quoteText } from '../../platform/duckdb/session.ts';
import { reportsEverOn } from '../../reports/reports.ts';
import type { SubjectReport } from './answer.ts';
import { answerDocument } from './document.ts';

const person = cpfOf(123_450_001);
const other = cpfOf(123_450_002);
const purpose = 'Pedido do titular, protocolo 2026/118';

let desk: Desk;
let admin: string;

/** Archives two orders: one with the person and someone else, and one without the person. */
const fillArchive = async (): Promise<void> => {
  const { store } = desk.parts.store;
  const lake = openLake({ store, catalog: jdbcCatalog({ db: desk.db }), clock: () => new Date() });
  const table = await createTable(lake, archivedOrdersTable, archivedOrdersDefinition);
  const session = await openDuckDb();
  try {
    const row = (id: string, requester: string, people: string[]) =>
      `SELECT ${quoteText(id)} AS ordem_id, 'CRD01' AS area_id, NULL::VARCHAR AS contrato_id,
        ${quoteText(requester)} AS cliente_requisitante_id, [${people.map(quoteText).join(', ')}] AS cliente_participante_id,
        TIMESTAMPTZ '2026-01-15 12:00:00+00' AS data_criacao, 'concluida' AS status_ordem, '[]' AS regras_ordem,
        '{"_atributos":{"nome_requisitante":"Ana Lima","data_atualizacao":"2026-02-01T12:00:00Z"}}' AS metadados_ordem, '[]' AS notificacoes_ordem, '[]' AS logs_eventos_ordem,
        ${quoteText(JSON.stringify(people.map((cpf) => ({ email: `${cpf}@mail.example` }))))} AS metadados_participante,
        ${quoteText(JSON.stringify(people.map((cpf) => [{ evento: `assinou ${cpf}` }])))} AS logs_eventos_participante,
        1::BIGINT AS versao, 'h' AS hash_versao, TIMESTAMPTZ '2026-06-01 00:00:00+00' AS arquivado_em`;
    const rows = `(${row('ord-a', '12ABC34501DE35', [other, person])} UNION ALL ${row('ord-b', other, [other])})`;
    const add = await writeDataFiles({ lake, session }, table, rows);
    await append(lake, archivedOrdersTable, { add });
  } finally {
    await session.close();
  }
};

beforeAll(async () => {
  desk = await openDesk();
  admin = await desk.token('*', 'admin');
  await fillArchive();
});
afterAll(() => desk.close());

const asked = (body: object, as = admin) =>
  desk.call<SubjectReport>('POST', '/v1/reports/subject', { as, body });

describe('the subject access report (LGPD, art. 18)', () => {
  it("a subject access report includes the person's desk orders, archived orders and issued reports, with other people masked", async () => {
    const order = await desk.decide(
      orderOf('alone', { requester: { type: 'person', document: person }, requestedBy: person }),
    );
    const { reportId } = (
      await desk.call<{ reportId: string }>('POST', '/v1/reports?wait=10', {
        as: await desk.token('CRD01', 'reports:read reports:write'),
        body: {
          kind: 'participant-orders',
          parameters: { participantId: person },
          format: 'csv',
          purpose: 'Conferência',
        },
      })
    ).body;
    const { status, body, text } = await asked({ document: person, purpose });
    expect(status).toBe(200);
    expect(body.subject).toMatch(/^pes_[0-9a-f]{20}$/);
    expect(body.currentOrders).toMatchObject([
      { orderKey: order.orderKey, roles: expect.arrayContaining(['requisitante', 'solicitante']) },
    ]);
    expect(body.archive.orders).toMatchObject([{ ordem_id: 'ord-a' }]);
    expect(JSON.stringify(body.archive.participantMetadata)).toContain(`${person}@mail.example`);
    expect(JSON.stringify(body.archive.participantEvents)).toContain(`assinou ${person}`);
    expect(body.issuedReports).toMatchObject([
      { reportId, kind: 'participant-orders', askedBy: 'area-CRD01', purpose: 'Conferência', downloads: [] },
    ]);
    expect(text).not.toContain(other);
    const pages = JSON.stringify(answerDocument(body, person, desk.parts.config));
    expect(pages).toContain(`["E-mail","${person}@mail.example"]`);
    expect(pages).toContain('["15/01/2026","ord-a","","Concluída","1 evento","Não definida"]');
    expect(text).not.toContain('"ownName":"Ana');
    expect(pages).not.toContain('Ana Lima');
    expect(pages).toContain('Sistemas parceiros');
    expect(pages).not.toContain(other);
    expect(await readdir(join(desk.home, 'tmp')).then((names) => names.length)).toBeLessThanOrEqual(1);
  });

  it("an archived customer's answer has her name, order ids and retention dates, and no report on another contract", async () => {
    await desk.db.query(`INSERT INTO archive_areas (area_id, retention_months) VALUES ('CRD01', 60)`);
    const report = await desk.call<{ reportId: string }>('POST', '/v1/reports?wait=10', {
      as: await desk.token('CRD01', 'reports:read reports:write'),
      body: {
        kind: 'contract-orders',
        parameters: { contractId: 'CCB-1' },
        format: 'csv',
        purpose: 'Conferência',
      },
    });

    const { body } = await asked({ document: other, purpose });
    const pages = JSON.stringify(answerDocument(body, other, desk.parts.config));
    expect(pages).toContain('["Nome","Ana Lima"]');
    expect(pages).toContain('"ord-b","","Concluída","1 evento","01/02/2031"]');
    expect(body.recipients).toEqual([]);

    const orders = [{ orderId: 'ord-b', areaId: 'CRD01', createdAt: new Date('2026-01-15') }];
    const reportsOn = (contract: string) =>
      reportsEverOn(desk.db, { cpf: other, companies: [], orders, archivedContracts: [contract] });
    expect([await reportsOn('CCB-1'), await reportsOn('CCB-2')]).toEqual([[report.body.reportId], []]);
  });

  it('a guarantor and his spouse each get their own role and the details that the order declares of them', async () => {
    const spouse = { document: cpfOf(123_450_003), name: 'Josefa Viana', email: 'josefa@viana.example' };
    const document = cpfOf(123_450_004);
    const details = {
      name: 'Gil Matos',
      email: 'gil@matos.example',
      birthDate: '1966-07-08',
      maritalStatus: 'married',
    };
    const { orderKey } = await desk.place(
      orderOf('joint', {
        guarantors: [{ type: 'person', document }],
        guarantorDetails: [{ document, ...details, spouse, spouseSigns: true }],
      }),
    );
    await desk.until(orderKey, ({ state }) => state === 'needs_review');

    const his = await asked({ document, purpose });
    const pages = JSON.stringify(answerDocument(his.body, document, desk.parts.config));
    expect(pages).toContain('["Nascimento","08/07/1966"],["Estado civil","Casado(a)"]');
    expect(his.body.currentOrders[0]?.roles).toEqual(['citado no pedido', 'garantidor']);
    expect(his.text).not.toMatch(/josefa/i);

    const hers = await asked({ document: spouse.document, purpose });
    expect(hers.body.currentOrders).toMatchObject([
      { roles: ['citado no pedido', 'cônjuge'], declared: [{ name: spouse.name, email: spouse.email }] },
    ]);
    expect(hers.text).not.toMatch(/Gil Matos|1966-07-08/);
  });

  it('an answer that finds no data does not count itself as a read of that data', async () => {
    const document = cpfOf(123_450_005);
    const { body } = await asked({ document, purpose });

    expect(answerDocument(body, document, desk.parts.config).sections.flatMap(({ rows }) => rows)).toEqual(
      [],
    );
  });

  it("a signer's answer lists the partners that looked her up and notified her", async () => {
    const { orderKey } = await desk.decide(orderOf('alone'));
    const notified = `SELECT p.documento AS document FROM participantes p JOIN notificacoes n USING (envelope_id)
      WHERE envelope_id = $1 AND n.destinatario = p.pessoa_id`;
    const { document } = await eventually(
      'a notice',
      async () => (await desk.db.query<{ document: string }>(notified, [orderKey])).rows[0],
    );

    const { body } = await asked({ document, purpose });
    expect(body.currentOrders[0]?.sentTo).toEqual(expect.arrayContaining(['notifications', 'people']));
    expect(body.recipients[0]).toMatchObject({ kind: 'partners', hosts: ['127.0.0.1'] });
  });

  it('a subject access report requires its scope, a valid CPF and a purpose, and its errors do not echo invalid input', async () => {
    const area = await desk.token('CRD01', 'reports:read reports:write reports:unmasked');
    expect((await asked({ document: person, purpose }, area)).status).toBe(403);
    for (const body of [
      { document: '12345678900', purpose },
      { document: person },
      { document: person, purpose: 'x' },
    ]) {
      const refused = await asked(body);
      // The error must not echo the CPF. Search for eight of its digits, because fewer could appear in the
      // request id by chance.
      expect([refused.status, refused.text.includes('12345678')]).toEqual([422, false]);
    }
  });

  it('refuses a subject access report to an administrator of only some bank departments (areas)', async () => {
    const ofArea = await desk.token('CRD01', 'admin');
    expect((await asked({ document: person, purpose }, ofArea)).status).toBe(403);
  });

  it("a subject access request is audited under the person's opaque id, even if it is made from the CLI", async () => {
    const run = await runCommand(register, ['report', 'subject', '-', '--purpose', purpose], {
      pool: desk.db,
      env: { LASTRO_HOME: desk.home },
      stdin: `${person}\n`,
    });
    const found = JSON.parse(run.stdout) as SubjectReport;
    expect(found.currentOrders).toHaveLength(1);
    const rows = await auditRows(desk.db, `acao = 'report.subject_access' AND recurso = $1`, [found.subject]);
    expect(rows.map(({ quem }) => quem)).toEqual(['staff-bank', expect.stringMatching(/^local:/)]);
    expect(JSON.stringify(rows)).toContain(purpose);
    const { rows: anywhere } = await desk.db.query('SELECT FROM trilha_auditoria t WHERE t::text LIKE $1', [
      `%${person}%`,
    ]);
    expect(anywhere).toEqual([]);
    expect(run.stderr).not.toContain(person);
  });

  it('a subject access request lists a table that cannot be read as to do', async () => {
    const { store } = desk.parts.store;
    const files: string[] = [];
    for await (const { key } of store.list('')) if (key.endsWith('.parquet')) files.push(key);
    expect(files.length).toBeGreaterThan(0);
    for (const key of files) await store.remove(key);
    const answer = await asked({ document: person, purpose });
    expect(answer).toMatchObject({ status: 200, body: { currentOrders: [{}] } });
    expect(answer.body.toDo).toContainEqual({
      place: archivedOrdersTable,
      text: expect.stringContaining('not searched'),
    });
  });
});

it('the connection may stay silent for 15 minutes during a search, and for one minute otherwise', async () => {
  const limits: (number | undefined)[] = [];
  const recordLimit = (message: unknown): void => {
    const { url, socket } = (message as { request: IncomingMessage }).request;
    if (url === '/v1/reports/subject') limits.push(socket.timeout);
  };
  subscribe('http.server.response.finish', recordLimit);
  onTestFinished(() => void unsubscribe('http.server.response.finish', recordLimit));

  await asked({ document: cpfOf(123_450_099), purpose });
  await asked({ purpose });
  expect(limits).toEqual([15 * 60_000, 60_000]);
});
