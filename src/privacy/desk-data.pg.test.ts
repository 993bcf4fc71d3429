// @module-tag slow
// @module-tag extended
import { hash } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  cnpj,
  dotted,
  type ErasureDesk,
  listed,
  openErasureDesk,
  osvaldo,
} from '../../test/erasure/erasure-desk.ts';
import { contractPdf, signPdf } from '../../test/services/builders/signed-pdfs.ts';
import { testAuthority } from '../../test/services/builders/signing-authority.ts';
import { removeExpiredMandates } from '../mandates/jobs.ts';
import { openZip } from '../platform/io/zip.ts';

const authority = testAuthority();

let trustFolder: string;
let desk: ErasureDesk;

beforeAll(async () => {
  trustFolder = await mkdtemp(join(tmpdir(), 'lastro-trust-'));
  desk = await openErasureDesk({ SIGNATURE_TRUST: await authority.writeTrust(trustFolder) });
  const people = [{ cpf: osvaldo, name: 'Osvaldo Outro', role: 'diretor' }];
  await desk.apply({
    companies: [{ cnpj, name: 'Comercio Ltda', people, rules: [{ power: '*', signers: [{ diretor: 1 }] }] }],
  });
});
afterAll(async () => {
  await desk.close();
  await rm(trustFolder, { recursive: true });
});

/**
 * Places an order that awaits signatures, and uploads a contract PDF that names the given person and bears
 * their signature.
 */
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

describe('personal data in signed PDFs', () => {
  const removeFiles = () =>
    removeExpiredMandates({
      db: desk.db,
      store: desk.parts.store.store,
      clock: () => new Date(Date.now() + 2 * 86_400_000),
      retentionDays: 3_650,
    });

  it('a signed PDF appears in the subject access report, and an erasure reports the PDF until its file is removed', async () => {
    const cpf = '77100333342';
    const { key, signed } = await orderSignedBy('Zeca Testemunha', cpf);
    const sha256 = hash('sha256', signed);
    expect((await desk.subjectReport(cpf)).currentOrders).toMatchObject([
      { orderKey: key, signatures: [{ paper: sha256 }], signedDocuments: [{ sha256 }] },
    ]);
    const answer = await desk.erase(cpf);
    expect(answer).toMatchObject({ exitCode: 0, desk: { erased: [key] } });
    expect(await desk.placesWith([cpf, dotted(cpf), 'Zeca'])).toEqual(['store mandates/documents/']);
    expect(listed(answer)).toContain('store mandates/documents/');
    expect(listed(await desk.erase(cpf))).toEqual(['store mandates/documents/']);
    await removeFiles();
    expect([listed(await desk.erase(cpf)), await desk.placesWith(['Zeca'])]).toEqual([[], []]);
  });

  it('erasure keeps a signed PDF if another order has the same file', async () => {
    const cpf = '77100666660';
    const { signed } = await orderSignedBy('Hugo Testemunha', cpf);
    await desk.upload(
      `/v1/orders/${(await desk.orderFor(cnpj)).orderKey}/papers?name=a.pdf`,
      await desk.own(),
      signed,
    );
    const [answer, again] = [await desk.erase(cpf), await desk.erase(cpf)];
    expect([again.exitCode, again.remaining]).toEqual([0, answer.remaining]);
    await removeFiles();
    expect(await desk.erase(cpf)).toMatchObject({ exitCode: 0, remaining: answer.remaining });
    expect((await desk.subjectReport(cpf)).store).toMatchObject([
      { folder: 'mandates/documents/', objects: 1 },
    ]);
    expect([answer.exitCode, ...answer.remaining.map(({ why }) => why)]).toEqual([
      0,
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

  it("the spreadsheet that `mandates statement` writes for a company masks the CPFs in its mandate's free text", async () => {
    await apply('Ata de 2020', `Administra a sócia de CPF ${dotted(cpf)}.`);
    const path = join(desk.home, 'poderes.xlsx');
    await desk.mandates(['statement', company, '--out', path]);
    using zip = await openZip({ path, name: 'poderes.xlsx' });
    let text = '';
    for (const entry of zip.entries) text += await buffer(entry.chunks());
    expect(text).toContain('a sócia de CPF ***.002.222-**');
  });

  it("erasure keeps a person named in a mandate's current text, and removes them from past versions once the current text omits them", async () => {
    const kept = { exitCode: 0, mandates: { kept: [{ record: company, ground: 'named_by_others' }] } };
    expect(await desk.erase(cpf, '--dry-run')).toMatchObject(kept);
    await apply('Eleição de RITA MARCADA', 'Administra a sócia.');
    expect(await desk.erase(cpf)).toMatchObject(kept);
    expect((await desk.subjectReport(cpf)).mandates.companies[0]?.instruments).toMatchObject([{ id: 'ata' }]);
    await apply('Ata de 2020', 'Administra Rita Marcada Filha.');
    await desk.mandates(['worklist']);
    expect(await desk.erase(cpf)).toMatchObject({ exitCode: 0 });
    expect(await desk.placesWith([cpf, dotted(cpf), 'RITA', 'Marcada"'])).toEqual([]);
  });
});

it("erasure replaces a legal instrument's id that contains the person's name, but keeps and reports it while another person's entry cites it", async () => {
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
  expect(await desk.erase(cpf)).toMatchObject({ exitCode: 0, mandates: { kept: [{ record: company }] } });
  await apply('ata-2021');
  expect(await desk.erase(cpf)).toMatchObject({ exitCode: 0 });
  expect(await desk.placesWith([cpf, 'iolanda', 'Iolanda'])).toEqual([]);
  const { text } = await desk.call('GET', `/v1/mandates/companies/${company}`, {
    as: await desk.own('mandates:read'),
  });
  expect(text).toContain('ata-brandao');
});

it("erasure reports, but does not remove, a person's CPF in an alert silence's matcher and in the table of consórcio members", async () => {
  const cpf = '77100444411';
  await desk.silence('sil_2', { table: `export_${cpf}` }, `Carga de ${dotted(cpf)}`);
  await desk.db.query(`CREATE SCHEMA consorcio; CREATE TABLE consorcio.consorciado (id int, documento char(14));
    INSERT INTO consorcio.consorciado VALUES (1, '${cpf}'), (2, '${osvaldo}')`);
  const answer = await desk.erase(cpf);
  expect([answer.exitCode, listed(answer)]).toEqual([
    0,
    ['database alert_silences.match', 'database consorcio.consorciado.documento'],
  ]);
  expect(await desk.placesWith([cpf, dotted(cpf)])).toEqual(listed(answer));
  expect((await desk.subjectReport(cpf)).database).toEqual(answer.database);
  await desk.db.query('ALTER TABLE consorcio.consorciado DROP COLUMN documento');
  expect((await desk.erase(cpf)).remaining.at(-1)?.why).toContain('could not be searched');
  await desk.db.query('DROP SCHEMA consorcio CASCADE');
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
