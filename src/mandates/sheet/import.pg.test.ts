// @module-tag slow
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { cnpjNumber } from '../../../test/services/builders/document-numbers.ts';
import { type MandatesDesk, openMandatesDesk } from '../../../test/services/builders/mandates.ts';
import { ana, bia, caio, company } from '../../../test/services/builders/sample-company.ts';
import type { ChangeView } from '../changes/schema.ts';
import type { CompanyView } from '../view/schema.ts';

let desk: MandatesDesk;
let author: string;
beforeAll(async () => {
  desk = await openMandatesDesk();
  author = await desk.own('orders:read mandates:read mandates:write');
});
afterAll(() => desk.close());

const stored = async (n: number, more: object = {}) => {
  await desk.apply({ companies: [company(n, more)] });
  return cnpjNumber(n);
};
const propose = (records: object, more: object = {}) =>
  desk.call<ChangeView>('POST', '/v1/mandates/changes', {
    as: author,
    body: { records, reason: 'Ata de eleição.', ...more },
  });
const page = (cnpj: string) =>
  desk.call<CompanyView>('GET', `/v1/mandates/companies/${cnpj}`, { as: author });

describe('a spreadsheet of representatives', () => {
  const csv = (...rows: string[]) =>
    Buffer.from(['CNPJ;CPF;Nome;Função;Até;Alçada;Agência', ...rows].join('\r\n'), 'latin1');

  it('a spreadsheet import updates the representatives that it lists, and keeps all others', async () => {
    const cnpj = await stored(20, { people: [{ ...ana, email: 'ana@example.com' }, bia] });
    const file = join(desk.home, 'diretores.csv');
    await writeFile(
      file,
      csv(
        `${cnpj};1234567890;José;Diretor;31/12/2099;R$ 1.000,00;7`,
        `${cnpj};${ana.cpf};Ana Prado;diretor;01/02/2098;;7`,
      ),
    );
    const { stdout } = await desk.mandates(['import', file, '--dry-run']);
    expect(stdout).toContain('gain signing power: José');
    expect(stdout).toContain('A loan without one exceeds every limit.');
    expect(stdout).toContain('line 2: José, "Diretor", until 2099-12-31, up to R$ 1000.00');
    expect(stdout).toContain('line 3: Ana Prado, "diretor", until 2098-02-01\n');
    expect((await desk.mandates(['import', file])).stderr).toContain('ignored columns: Agência');
    expect((await page(cnpj)).body.record).toEqual(
      company(20, {
        people: [
          { ...ana, email: 'ana@example.com', until: '2098-02-01' },
          bia,
          { cpf: '01234567890', name: 'José', role: 'Diretor', until: '2099-12-31', upTo: '1000.00' },
        ],
      }),
    );
    expect((await desk.mandates(['import', file])).stdout).toContain('1 unchanged');
    await desk.mandates(['import', file, '--replace']);
    expect((await page(cnpj)).body.record.people).toHaveLength(2);
  });

  it('converts a spreadsheet to records to propose, or reports the line of each error', async () => {
    const cnpj = await stored(21);
    const read = (...rows: string[]) =>
      desk.upload<{ records: object; basedOn: object; errors: object[] }>(
        '/v1/mandates/sheets?name=a.csv',
        author,
        csv(...rows),
      );
    const good = `${cnpj};${caio.cpf};Caio Sales;diretor;;;1`;
    const { records, basedOn } = (await read(good)).body;
    expect((await propose(records, { basedOn })).body.records[0]?.gains).toEqual(['Caio Sales']);
    expect((await read(good, `${cnpj};123;Duda;diretor;amanhã;;1`)).body.errors).toMatchObject([
      { line: 3, field: 'cpf' },
      { line: 3, field: 'until' },
    ]);
  });

  it('accepts the same spreadsheet options in the CLI and the HTTP route', async () => {
    const cnpj = await stored(22);
    const bytes = Buffer.from(`CNPJ;CPF;Nome;Cargo;Teto;Obs\n${cnpj};${caio.cpf};Caio Sales;diretor;100;x`);
    const read = async (query: string) =>
      (await desk.upload(`/v1/mandates/sheets?name=a.csv${query}`, author, bytes)).body;
    expect(await read('')).toMatchObject({ records: {}, questions: [{ title: 'Teto' }, { title: 'Obs' }] });
    const settled = await read('&map=Teto%3Dlimite&ignore=Obs');
    expect(settled.records.companies[0].people.at(-1).upTo).toBe('100.00');

    const file = join(desk.home, 'teto.csv');
    await writeFile(file, bytes);
    await expect(desk.mandates(['import', file])).rejects.toThrow('--map "Teto=alçada"');
    const { stderr } = await desk.mandates(['import', file, '--map', 'Teto=alçada', '--ignore', 'Obs']);
    expect(stderr).toContain('separator ";", header on line 1');
    expect((await page(cnpj)).body.record).toEqual(settled.records.companies[0]);
  });

  it("the audit trail records a read of a company's mandate when a spreadsheet upload, a change preview or a proposed change shows it", async () => {
    const cnpj = await stored(23);
    const reads = async () =>
      (
        await desk.db.query("SELECT FROM trilha_auditoria WHERE acao = 'mandate.read' AND recurso = $1", [
          cnpj,
        ])
      ).rowCount;
    const row = csv(`${cnpj};${caio.cpf};Caio Sales;diretor;;;1`);
    const { records } = (await desk.upload('/v1/mandates/sheets?name=a.csv', author, row)).body;
    expect(await reads()).toBe(1);
    await desk.call('POST', '/v1/mandates/changes/preview', { as: author, body: { records } });
    expect(await reads()).toBe(2);
    const { id } = (await propose(records)).body;
    await desk.call('GET', `/v1/mandates/changes/${id}`, { as: author });
    expect(await reads()).toBe(4);
  });
});
