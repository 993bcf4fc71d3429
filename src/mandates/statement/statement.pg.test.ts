// @module-tag slow
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { mintToken } from '../../../sandbox/token.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { type MandatesDesk, openMandatesDesk } from '../../../test/services/builders/mandates.ts';
import { hasPoppler, pagesOf } from '../../../test/services/builders/presented.ts';
import { openZip } from '../../platform/io/zip.ts';
import { loadCommands } from '../../quorum/cli.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import type { ChangeView } from '../changes/schema.ts';
import type { CompanyView } from '../view/schema.ts';
import { ruleEffectWords } from './words.ts';

let desk: MandatesDesk;
let staff: string;
const scopes = 'mandates:read mandates:write mandates:approve';
const inDays = (days: number): string => dayInBrazil(new Date(Date.now() + days * 86_400_000));
const past = inDays(-60);
const cnpj = cnpjNumber(1);
const director = (n: number, name: string, more = {}) => ({
  cpf: cpfNumber(n),
  name,
  role: 'diretor',
  from: inDays(-400),
  ...more,
});
const alone = [{ power: '*', signers: [{ diretor: 1 }] }];

beforeAll(async () => {
  desk = await openMandatesDesk({ BANK_NAME: 'Banco Araçá' });
  staff = await desk.own(scopes);
  const company = {
    cnpj,
    name: 'Padaria Aurora',
    instruments: [
      { id: 'cs', kind: 'contrato_social', issued: '2024-03-01', registry: 'JUCESP 123' },
      { id: 'pr', kind: 'procuracao', from: inDays(-100), revokedAt: `${inDays(-10)}T15:00:00Z` },
    ],
    people: [
      director(1, 'Ana Prado', { instrument: 'cs', clause: '6ª' }),
      director(2, '=Bia Lins', { from: undefined, instrument: 'pr' }),
      director(3, 'Caio Sales', { from: undefined }),
    ],
    rules: [{ ...alone[0], instrument: 'cs', clause: '7ª', text: 'Um diretor assina.' }],
  };
  const body = { records: { companies: [company] }, reason: 'Cadastro inicial.' };
  const change = (await desk.call<ChangeView>('POST', '/v1/mandates/changes', { as: staff, body })).body;
  const approval = { as: await desk.token('*', scopes), body: { digest: change.digest } };
  expect((await desk.call('POST', `/v1/mandates/changes/${change.id}/approve`, approval)).status).toBe(200);
  await writeFile(
    join(desk.home, 'jwks.json'),
    (await desk.call('GET', '/.well-known/jwks.json', { as: null })).text,
  );
});
afterAll(() => desk.close());

const page = (company: string, query = '') =>
  desk.call<CompanyView>('GET', `/v1/mandates/companies/${company}${query}`, { as: staff });
const signers = async (company: string, query = '') =>
  (await page(company, query)).body.signing
    .find(({ power }) => power === null)
    ?.combinations.flat()
    .sort();

const download = async (query: string, as = staff, company = cnpj) => {
  const response = await fetch(`${desk.url}/v1/mandates/companies/${company}/statement?${query}`, {
    headers: { authorization: `Bearer ${as}` },
  });
  return { status: response.status, file: Buffer.from(await response.arrayBuffer()) };
};

const verify = async (file: Buffer): Promise<string> => {
  const path = join(desk.home, 'statement');
  await writeFile(path, file);
  const args = ['quorum', 'verify', path, '--jwks', join(desk.home, 'jwks.json')];
  const { stdout } = await runCommand((await loadCommands()).register, args, { env: {} });
  return stdout;
};

describe('a past day', () => {
  it('a day before a mandate was first stored returns 404 by default, and `reading=known` lists who is now known to have been in office', async () => {
    expect((await page(cnpj, `?day=${past}`)).status).toBe(404);
    expect(await signers(cnpj, `?day=${past}&reading=known`)).toEqual(['=Bia Lins', 'Ana Prado']);
    expect(await signers(cnpj, `?day=${inDays(-5)}&reading=known`)).toEqual(['Ana Prado']);
    expect(await signers(cnpj, `?day=${inDays(-500)}&reading=known`)).toEqual([]);
    expect(await signers(cnpj)).toEqual(['Ana Prado', 'Caio Sales']);
    expect((await desk.mandates(['show', cnpj, '--at', past, '--reading', 'known'])).stdout).toContain(
      'Ana Prado',
    );
  });

  it('shows a revoked grant as revoked, not as expired', async () => {
    const { states, lapses } = (await page(cnpj)).body;
    expect(states.people.map(({ state }) => state)).toEqual(['in_force', 'revoked', 'in_force']);
    expect(states.instruments[1]).toMatchObject({
      state: 'revoked',
      revokedAt: `${inDays(-10)}T15:00:00.000Z`,
    });
    expect(lapses).toEqual([]);
  });

  it("a director's end date entered later changes a past day's signers as known now (`reading=known`), but not as stored on that day", async () => {
    const company = { cnpj: cnpjNumber(2), name: 'Dois', rules: alone };
    await desk.apply({
      companies: [{ ...company, people: [director(1, 'Ana Prado'), director(2, 'Bia Lins')] }],
    });
    await desk.db.query(
      "UPDATE versoes_mandato SET vigente_desde = now() - interval '90 days' WHERE chave = $1",
      [company.cnpj],
    );
    await desk.apply({
      companies: [
        { ...company, people: [director(1, 'Ana Prado'), director(2, 'Bia Lins', { until: inDays(-70) })] },
      ],
    });
    expect(await signers(company.cnpj, `?day=${past}`)).toEqual(['Ana Prado', 'Bia Lins']);
    expect(await signers(company.cnpj, `?day=${past}&reading=known`)).toEqual(['Ana Prado']);
  });

  it('refuses a future birth date, but still returns a stored person record that already has such a date', async () => {
    const person = { cpf: cpfNumber(21), name: 'Eva Dias' };
    const body = { records: { people: [{ ...person, born: inDays(2) }] }, reason: 'Cadastro.' };
    expect((await desk.call('POST', '/v1/mandates/changes', { as: staff, body })).body).toMatchObject({
      violations: [{ pointer: '/records/people/0/born', message: 'expected today or an earlier day' }],
    });
    await desk.apply({ people: [{ ...person, born: '1979-03-14' }] });
    await desk.db.query(
      "UPDATE versoes_mandato SET conteudo = replace(conteudo, '1979', '2979') WHERE chave = $1",
      [person.cpf],
    );
    const stored = await desk.call('POST', '/v1/mandates/people/lookup', {
      as: staff,
      body: { cpf: person.cpf },
    });
    expect(stored.body).toMatchObject({ record: { born: '2979-03-14' } });
  });

  it('does not name a dead person as a signer', async () => {
    const people = [director(1, 'Ana Prado'), director(9, 'Davi Reis')];
    await desk.apply({
      people: [{ cpf: cpfNumber(9), name: 'Davi Reis', deceased: true }],
      companies: [{ cnpj: cnpjNumber(3), name: 'Três', people, rules: alone }],
    });
    expect(await signers(cnpjNumber(3))).toEqual(['Ana Prado']);
  });
});

describe('a statement of powers', () => {
  it.each(['pdf', 'xlsx'])(
    'a statement in %s format verifies offline, and fails verification once modified',
    async (format) => {
      const { file } = await download(`day=${past}&format=${format}`);
      expect(await verify(file)).toContain(`VERIFIED: statement of powers of ${cnpj} on ${past}`);
      const changed = Buffer.from(file);
      changed.writeUInt8(changed.readUInt8(600) ^ 1, 600);
      expect(await verify(changed)).toMatch(/^NOT AUTHENTIC/);
      expect(await verify(Buffer.concat([file, Buffer.from('x')]))).toMatch(/^NOT AUTHENTIC/);
    },
  );

  it.skipIf(!hasPoppler)(
    'a statement cites instruments, clauses, the version and its approver (needs pdftotext)',
    async () => {
      const text = (await pagesOf((await download(`day=${past}`)).file)).join(' ');
      for (const part of ['Ana Prado, isoladamente', 'cláusula 7ª', 'JUCESP 123', 'Versão 1', 'staff-bank'])
        expect(text).toContain(part);
      expect(text).not.toContain(cpfNumber(1));
    },
  );

  it.skipIf(!hasPoppler)(
    "gives a branch without a record its head office's powers (needs pdftotext)",
    async () => {
      await desk.apply({
        companies: [
          { cnpj: '11222442000107', name: 'Matriz', people: [director(1, 'Ana Prado')], rules: alone },
        ],
      });
      const { status, file } = await download('', staff, '11222442000280');
      expect(status).toBe(200);
      const text = (await pagesOf(file)).join(' ');
      for (const part of [
        'Matriz, CNPJ 11.222.442/0002-80',
        'matriz, CNPJ 11.222.442/0001-07',
        'Ana Prado, isoladamente',
      ])
        expect(text).toContain(part);
      expect(await verify(file)).toContain('VERIFIED: statement of powers of 11222442000280');
    },
  );

  it.skipIf(!hasPoppler)(
    'does not call an instrument in force before it was issued (needs pdftotext)',
    async () => {
      const company = {
        cnpj: cnpjNumber(20),
        name: 'Recente',
        instruments: [{ id: 'cs', kind: 'contrato_social', issued: inDays(-30) }],
        people: [director(1, 'Ana Prado', { from: undefined, instrument: 'cs' })],
        rules: [{ ...alone[0], instrument: 'cs' }],
      };
      await desk.apply({ companies: [company] });
      const states = async (day: string) =>
        (await pagesOf((await download(`day=${day}`, staff, company.cnpj)).file))
          .join(' ')
          .match(/Em vigor/g);
      expect(await states(inDays(-31))).toBeNull();
      expect(await states(inDays(-30))).toEqual(Array(3).fill('Em vigor'));
    },
  );

  it('the statement command writes a PDF, or a workbook whose cells are text', async () => {
    const path = join(desk.home, 'poderes.xlsx');
    const { stdout } = await desk.mandates(['statement', cnpj, '--at', past, '--out', path, '--json']);
    expect(JSON.parse(stdout)).toEqual({ file: path, bytes: (await readFile(path)).length });
    expect(await verify(await readFile(path))).toMatch(/^VERIFIED/);
    await desk.mandates(['statement', cnpj, '--out', join(desk.home, 'poderes.pdf')]);
    expect(await verify(await readFile(join(desk.home, 'poderes.pdf')))).toMatch(/^VERIFIED/);
    using zip = await openZip({ path, name: 'poderes.xlsx' });
    const [sheet] = zip.entries.filter(({ name }) => name.endsWith('sheet1.xml'));
    const xml = String(sheet && (await buffer(sheet.chunks())));
    // Cell style 3 wraps text. Without it a user might widen a column and save the file, which removes the
    // digital signature.
    expect(xml).toContain('s="3" t="inlineStr"><is><t xml:space="preserve">=Bia Lins</t>');
    expect(xml).toContain('Contrato social de 01/03/2024, cláusula 7ª: “Um diretor assina.”');
  });

  it("statement downloads are audited, and a client can download only its own company's", async () => {
    const { token } = await mintToken({
      issuer: desk.sandbox.issuer,
      client: cnpjNumber(2),
      scope: 'mandates:read',
    });
    expect((await download('', token)).status).toBe(404);
    expect((await download('', token, cnpjNumber(2))).status).toBe(200);
    const { rowCount } = await desk.db.query(
      "SELECT FROM trilha_auditoria WHERE acao = 'mandate.statement' AND recurso = $1",
      [cnpjNumber(2)],
    );
    expect(rowCount).toBe(1);
  });

  it.skipIf(!hasPoppler)("a client's statement does not name the approver (needs pdftotext)", async () => {
    const { token } = await mintToken({ issuer: desk.sandbox.issuer, client: cnpj, scope: 'mandates:read' });
    const text = (await pagesOf((await download('', token)).file)).join(' ');
    expect(text).toContain('Versão 1');
    expect(text).not.toMatch(/staff-bank|Sem aprovador/);
  });

  it('a statement quotes the text of a template clause, with amounts in reais', () => {
    const given = { procuradores: 'gerente', porAto: '1000.00', porMes: 5000 };
    const words = ruleEffectWords({ power: '*', template: 'procurador-com-alcada', with: given }, {});
    expect(words).toMatch(
      /^“Procurador isoladamente, .*cargo gerente; Alçada por ato: R\$\s1\.000,00; .*5\.000,00$/,
    );
  });

  it("a statement of signing powers is refused for a future day, and until someone confirms the company's record after a database restore", async () => {
    expect((await download(`day=${inDays(2)}`)).status).toBe(422);
    await desk.db.query("INSERT INTO unconfirmed_mandates VALUES ('companies', $1, 'lost', now())", [cnpj]);
    expect((await download('')).status).toBe(409);
  });
});
