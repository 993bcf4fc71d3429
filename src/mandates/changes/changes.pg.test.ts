// @module-tag slow

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { mintToken } from '../../../sandbox/token.ts';
import { withActsConfirmed } from '../../../test/services/builders/confirmed.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import {
  combinationsOf,
  type MandatesDesk,
  openMandatesDesk,
  pdfOf,
} from '../../../test/services/builders/mandates.ts';
import { ana, bia, caio, company, person, rules } from '../../../test/services/builders/sample-company.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { eraseFromMandates } from '../erasure/erasure.ts';
import { removeExpiredMandates } from '../jobs.ts';
import { objectKey } from '../store/documents.ts';
import type { CompanyView } from '../view/schema.ts';
import type { ChangeView } from './schema.ts';

let desk: MandatesDesk;
let author: string;
let approver: string;
const all = 'orders:read mandates:read mandates:write mandates:approve';
beforeAll(async () => {
  desk = await openMandatesDesk();
  author = await desk.own(all);
  approver = await desk.token('*', all);
});
afterAll(() => desk.close());

const inDays = (days: number): string => dayInBrazil(new Date(Date.now() + days * 86_400_000));
const stored = async (n: number, more: object = {}) => {
  await desk.apply({ companies: [withActsConfirmed(company(n, more))] });
  return cnpjNumber(n);
};
const propose = (records: object, more: object = {}, as = author) =>
  desk.call<ChangeView & { violations: object[] }>('POST', '/v1/mandates/changes', {
    as,
    body: { records, reason: 'Ata de eleição.', ...more },
  });
const approve = ({ id, digest }: Pick<ChangeView, 'id' | 'digest'>, as = approver) =>
  desk.call<{ type: string }>('POST', `/v1/mandates/changes/${id}/approve`, { as, body: { digest } });
const page = (cnpj: string, query = '', as = author) =>
  desk.call<CompanyView>('GET', `/v1/mandates/companies/${cnpj}${query}`, { as });
const search = async (q: string, as = author) =>
  (
    await desk.call<{ companies: { cnpj: string }[]; people: { name: string }[] }>(
      'POST',
      '/v1/mandates/search',
      { as, body: { q } },
    )
  ).body;

describe('a change over HTTP', () => {
  it('shows who gains and loses signing power, and applies a change only when a second person approves', async () => {
    const cnpj = await stored(1);
    const { body: document } = await desk.upload<{ sha256: string }>(
      `/v1/mandates/companies/${cnpj}/documents?name=ata.pdf`,
      author,
      pdfOf('ata'),
    );
    const records = { companies: [company(1, { people: [ana, caio] })] };
    const { status, body: change } = await propose(records, { document: `sha256:${document.sha256}` });
    expect(status).toBe(201);
    expect(change.records[0]).toMatchObject({ gains: ['Caio Sales'], loses: ['Bia Lins'], isWhole: true });
    expect(change.records[0]?.acts).toContainEqual(
      expect.objectContaining({
        amount: { from: 5_000_001, upTo: null },
        gained: [['Ana Prado', 'Caio Sales']],
        lost: [['Ana Prado', 'Bia Lins']],
      }),
    );
    expect((await propose(records, { document: `sha256:${document.sha256}` })).body.id).toBe(change.id);
    expect(combinationsOf(await desk.orderFor(cnpj))).toEqual(['Ana Prado + Bia Lins']);

    expect((await approve(change, author)).body.type).toBe('/problems/second-person-required');
    const system = await mintToken({ issuer: desk.sandbox.issuer, area: '*', scope: all, system: true });
    expect((await approve(change, system.token)).status).toBe(403);
    expect((await approve(change, await desk.token('*', 'mandates:read mandates:write'))).status).toBe(403);
    expect((await approve({ ...change, digest: 'unseen' })).status).toBe(409);
    expect(
      (await Promise.all([approve(change), approve(change)])).map((answer) => answer.status).sort(),
    ).toEqual([200, 409]);

    expect(combinationsOf(await desk.orderFor(cnpj))).toEqual(['Ana Prado + Caio Sales']);
    expect((await page(cnpj)).body.history).toMatchObject([
      {
        version: 2,
        author: { id: 'staff-JUR01' },
        approver: { id: 'staff-bank' },
        document: document.sha256,
      },
      { version: 1, approver: null },
    ]);
  });

  it('a change preview shows signers who gain power at a future date or only with a board approval, and warns of a role with no holder', async () => {
    await stored(2);
    const later = { ...caio, from: inDays(400) };
    const next = company(2, {
      people: [ana, bia, later],
      rules: [...rules, { power: '*', needs: ['conselho'], signers: [{ diretor: 1 }, { gerente: 1 }] }],
    });
    const [preview] = (await propose({ companies: [next] })).body.records;
    expect(preview?.acts).toContainEqual(
      expect.objectContaining({ from: inDays(400), gained: [['Caio Sales']] }),
    );
    expect(preview?.acts).toContainEqual(
      expect.objectContaining({ ifApproved: true, gained: [['Ana Prado'], ['Bia Lins']] }),
    );
    expect(preview?.findings.map(({ code }) => code)).toContain('empty_group');
    expect(preview?.names['people[2]']).toBe('Caio Sales');
  });

  it('counts the signer combinations and previews a mandate change for a company with 30 representatives', async () => {
    const people = Array.from({ length: 30 }, (_, n) => person(100 + n, `Pessoa ${n}`));
    const cnpj = await stored(3, { people });
    expect((await page(cnpj)).body.signing.map(({ total }) => total)).toEqual([30, 435, 435]);
    expect(
      (await propose({ companies: [company(3, { people: people.slice(1) })] })).body.records[0]?.loses,
    ).toEqual(['Pessoa 0']);
  });

  it('rejects a change based on an outdated version, and lets its author withdraw it', async () => {
    const cnpj = await stored(4);
    const { body: change } = await propose({ companies: [company(4, { name: 'Nova' })] });
    await stored(4, { name: 'Outra' });
    expect((await approve(change)).status).toBe(409);
    expect((await propose({ companies: [company(4)] }, { basedOn: { [cnpj]: 1 } })).status).toBe(409);
    const reject = (as: string) =>
      desk.call('POST', `/v1/mandates/changes/${change.id}/reject`, { as, body: { reason: 'Superada.' } });
    expect((await reject(await desk.token('*', 'mandates:read'))).status).toBe(403);
    expect((await reject(await desk.own('mandates:read'))).body).toMatchObject({ status: 'rejected' });
  });

  it("validates a change proposed over HTTP by the same rules as a mandates file, and limits the change to the caller's areas", async () => {
    const bad = company(5, { people: [{ ...ana, cpf: '1' }], documents: ['../key.pem'] });
    expect((await propose({ companies: [bad] })).body.violations).toMatchObject([
      { pointer: '/records/companies/0/people/0/cpf' },
      { pointer: '/records/companies/0/documents/0' },
    ]);
    expect((await propose({ areas: [{ id: 'OUT01', name: 'Outra' }] })).status).toBe(403);
    expect((await propose({ powers: [{ key: 'x', name: 'X' }] })).status).toBe(403);
    const { body: foreign } = await propose({ areas: [{ id: 'OUT01', name: 'Outra' }] }, {}, approver);
    expect((await approve(foreign, author)).status).toBe(404);
    expect((await desk.call('GET', '/v1/mandates/changes', { as: author })).text).not.toContain(foreign.id);
    expect((await page(cnpjNumber(1), '', await desk.own())).status).toBe(403);
  });
});

describe("a company's page", () => {
  it("a company's page shows who can sign what, and what expires in the next 90 days", async () => {
    const people = [
      ana,
      { ...bia, until: inDays(30) },
      person(3, 'Caio Sales', 'gerente', { until: inDays(91) }),
    ];
    const { signing, lapses } = (
      await page(await stored(10, { people, rules: [...rules, { power: 'sign_guarantee', forbid: true }] }))
    ).body;
    expect(
      signing.map(({ power, amount, outcome, combinations }) => [power, amount, outcome, combinations]),
    ).toEqual([
      // A mortgage is a guarantee too, unless a reviewer confirms that it secures the company's own debt.
      ['encumber_real_estate', { from: 0, upTo: 5_000_000 }, 'needs_approval', []],
      ['encumber_real_estate', { from: 5_000_001, upTo: null }, 'needs_approval', []],
      ['encumber_real_estate', null, 'needs_approval', []],
      ['sign_guarantee', { from: 0, upTo: null }, 'forbidden', []],
      ['sign_guarantee', null, 'forbidden', []],
      [null, { from: 0, upTo: 5_000_000 }, 'quorum', [['Ana Prado'], ['Bia Lins']]],
      [null, { from: 5_000_001, upTo: null }, 'quorum', [['Ana Prado', 'Bia Lins']]],
      [null, null, 'quorum', [['Ana Prado', 'Bia Lins']]],
    ]);
    expect(lapses).toEqual([
      { kind: 'term', day: inDays(30), name: 'Bia Lins', role: 'diretor', losesQuorum: true },
    ]);
    expect((await desk.mandates(['show', cnpjNumber(10)])).stdout).toContain(
      'other powers, above R$ 50.000,00 or without an amount:\n  Ana Prado + Bia Lins',
    );
  });

  it("a company's page shows the mandate as of a past day", async () => {
    const cnpj = await stored(11);
    await desk.db.query(
      `UPDATE versoes_mandato SET vigente_desde = now() - interval '10 days' WHERE chave = $1`,
      [cnpj],
    );
    await stored(11, { people: [ana, caio] });
    expect((await page(cnpj, `?day=${inDays(-5)}`)).body).toMatchObject({
      version: 1,
      record: { people: [ana, bia] },
    });
    expect((await page(cnpj, `?day=${inDays(-20)}`)).status).toBe(404);
  });

  it('finds a company by its name or CNPJ, and a person by name or CPF', async () => {
    const cnpj = await stored(12, { name: 'Padaria São João S.A.', people: [person(12, "Zuleide d'Ávila")] });
    expect((await search('sao padar')).companies).toMatchObject([{ cnpj }]);
    expect((await search(`${cnpj.slice(0, 2)}.${cnpj.slice(2, 8)}`)).companies).toMatchObject([{ cnpj }]);
    expect((await search("zule d'avila")).people).toMatchObject([{ company: { cnpj }, roles: ['diretor'] }]);
    expect((await search(cpfNumber(12))).people).toMatchObject([{ name: "Zuleide d'Ávila" }]);
    expect(await search("x':* | '")).toEqual({ companies: [], people: [], pending: [] });
  });

  it("staff can preview who could sign under an unsaved draft of a company's mandate, and a client gets a 403", async () => {
    const cnpj = cnpjNumber(4_300);
    const people = [{ cpf: cpfNumber(4_300), name: 'Ana', role: 'diretor' }];
    const signing = (rule: object, as = author) =>
      desk.call('POST', '/v1/mandates/changes/signing', {
        as,
        body: {
          company: withActsConfirmed({ cnpj, name: 'Rascunho', people, rules: [{ power: '*', ...rule }] }),
        },
      });
    const rule = { template: 'isoladamente', with: { administradores: 'diretor' } };
    expect((await signing(rule)).body).toMatchObject({ mergedSigning: [{ combinations: [['Ana']] }] });
    expect((await signing({})).body).toMatchObject({ violations: [{ pointer: '/company/rules/0' }] });
    const { token } = await mintToken({ issuer: desk.sandbox.issuer, client: cnpj, scope: 'mandates:write' });
    expect((await signing(rule, token)).status).toBe(403);
    expect((await page(cnpj)).status).toBe(404);
  });

  it('tells a client who signs an act only for its own company, and refuses an unknown act', async () => {
    const [cnpj, other] = [await stored(113), await stored(114)];
    const { token: as } = await mintToken({
      issuer: desk.sandbox.issuer,
      client: cnpj,
      scope: 'mandates:read',
    });
    const ask = (of: string, power: string) =>
      desk.call('GET', `/v1/mandates/companies/${of}/signers?power=${power}`, { as });

    expect((await ask(cnpj, 'sign_credit_contract')).body).toMatchObject({
      outcome: 'quorum',
      isOpenAmount: true,
    });
    expect((await ask(other, 'sign_credit_contract')).status).toBe(404);
    expect((await ask(cnpj, 'sign_garantee')).status).toBe(422);
  });

  it("lets a company's representative view the company's page and upload documents, but nothing else", async () => {
    const cnpj = await stored(13);
    const { token } = await mintToken({
      issuer: desk.sandbox.issuer,
      client: cnpj,
      scope: 'mandates:read mandates:write',
    });
    const documents = `/v1/mandates/companies/${cnpj}/documents`;
    const { body: internal } = await desk.upload<{ sha256: string }>(
      `${documents}?name=parecer.pdf`,
      author,
      pdfOf('parecer'),
    );
    const { body: sent } = await desk.upload<{ sha256: string }>(
      `${documents}?name=procura%C3%A7%C3%A3o.pdf`,
      token,
      pdfOf('procuração'),
    );
    expect((await page(cnpj, '', token)).body).toMatchObject({
      documents: [{ name: 'procuração.pdf', byClient: true }],
      history: [{ author: null }],
    });
    const download = await desk.call('GET', `${documents}/${sent.sha256}`, { as: token });
    expect([download.text, download.headers.get('content-disposition')]).toEqual([
      pdfOf('procuração').toString(),
      "attachment; filename*=UTF-8''procura%C3%A7%C3%A3o.pdf",
    ]);
    expect((await desk.call('GET', '/v1/mandates/changes', { as: author })).body).toMatchObject({
      received: [{ cnpj }],
    });

    expect((await desk.call('GET', `${documents}/${internal.sha256}`, { as: token })).status).toBe(404);
    expect((await page(cnpjNumber(1), '', token)).status).toBe(404);
    expect(await search('Ana', token)).toMatchObject({ companies: [{ cnpj }], people: [] });
    expect((await propose({ companies: [company(13, { name: 'Minha' })] }, {}, token)).status).toBe(403);
    expect((await desk.call('GET', '/v1/mandates/changes', { as: token })).status).toBe(403);
    expect(
      (await desk.upload(`/v1/mandates/companies/${cnpjNumber(1)}/documents?name=a.pdf`, token, pdfOf('a')))
        .status,
    ).toBe(404);
    expect((await desk.upload(`${documents}?name=a.pdf`, token, '<html>')).status).toBe(422);
    expect((await desk.upload(`${documents}?name=a.pdf`, token, '')).status).toBe(422);
  });
});

describe('erasure and retention', () => {
  const request = { by: 'dpo', at: new Date(), reference: 'LGPD-1', dryRun: false, isHeld: false };
  const mentions = async (text: string): Promise<number> => {
    const tables = [
      'mandatos',
      'versoes_mandato',
      'pessoas_mandato',
      'alteracoes_mandato',
      'documentos_mandato',
      'trilha_auditoria',
    ];
    const counts = tables.map((table) => `(SELECT count(*) FROM ${table} t WHERE strpos(t::text, $1) > 0)`);
    return (await desk.db.query(`SELECT (${counts.join(' + ')})::int AS n`, [text])).rows[0].n;
  };

  it('erasure keeps the approved changes of a kept company, but not the person in a rejected one', async () => {
    const director = person(36, 'Davi Único', 'diretor');
    const proposeAs = async (name: string) =>
      (await propose({ companies: [company(36, { name, people: [ana, director] })] })).body;
    await approve(await proposeAs('Aprovada'));
    const { id } = await proposeAs('Rejeitada');
    await desk.call('POST', `/v1/mandates/changes/${id}/reject`, {
      as: approver,
      body: { reason: 'Errada.' },
    });

    await eraseFromMandates(desk.db, director.cpf, request);

    const { rows } = await desk.db.query(
      'SELECT situacao FROM alteracoes_mandato WHERE strpos(registros, $1) > 0 OR strpos(registros, $2) > 0',
      [director.cpf, director.name],
    );
    expect(rows).toEqual([{ situacao: 'approved' }]);
  });

  it('erasure leaves a rejected change to a company under a legal hold whole', async () => {
    const director = person(37, 'Hugo Único', 'diretor');
    const proposeAs = async (name: string) =>
      (await propose({ companies: [company(37, { name, people: [ana, director] })] })).body;
    await approve(await proposeAs('Aprovada'));
    const { id } = await proposeAs('Rejeitada');
    await desk.call('POST', `/v1/mandates/changes/${id}/reject`, {
      as: approver,
      body: { reason: 'Errada.' },
    });
    await desk.db.query(
      "INSERT INTO legal_holds VALUES ('hld_37', 'company', $1, '{}', 'Lawsuit', 'x', now())",
      [cnpjNumber(37)],
    );

    const erasure = await eraseFromMandates(desk.db, director.cpf, request);

    const { rows } = await desk.db.query(
      'SELECT situacao FROM alteracoes_mandato WHERE strpos(registros, $1) > 0 ORDER BY 1',
      [director.name],
    );
    await desk.db.query('DELETE FROM legal_holds');
    expect(erasure).toMatchObject({ versions: 0, kept: [{ ground: 'legal_hold' }] });
    expect(rows).toEqual([{ situacao: 'approved' }, { situacao: 'rejected' }]);
  });

  it('erasure keeps a person who is still in office, and removes every trace of a person who is not', async () => {
    const gone = person(30, 'Dora Única', 'diretor', { email: 'dora@example.com' });
    await desk.apply({
      companies: [company(30, { people: [ana, gone] })],
      people: [{ cpf: gone.cpf, name: gone.name, born: '1980-01-01' }],
    });
    expect((await eraseFromMandates(desk.db, gone.cpf, request)).kept).toEqual([
      { record: cnpjNumber(30), ground: 'in_office' },
    ]);
    await approve(
      (await propose({ companies: [company(30, { people: [ana, { ...gone, until: inDays(-1) }] })] })).body,
    );
    const { body: pending } = await propose({ companies: [company(31, { people: [gone] })] });
    const before = await mentions(gone.cpf);
    expect((await eraseFromMandates(desk.db, gone.cpf, { ...request, isHeld: true })).kept[0]?.ground).toBe(
      'legal_hold',
    );
    expect((await eraseFromMandates(desk.db, gone.cpf, { ...request, dryRun: true })).kept).toEqual([]);
    expect(await mentions(gone.cpf)).toBe(before);

    await eraseFromMandates(desk.db, gone.cpf, request);
    expect([await mentions(gone.cpf), await mentions('Dora'), await mentions('dora@')]).toEqual([0, 0, 0]);
    expect((await page(cnpjNumber(30))).body).toMatchObject({
      record: { people: [ana] },
      history: [{ isErased: false }, { isErased: true }, { isErased: true }],
    });
    expect((await desk.call('GET', `/v1/mandates/changes/${pending.id}`, { as: author })).body).toMatchObject(
      { status: 'rejected' },
    );
    expect(await eraseFromMandates(desk.db, gone.cpf, request)).toEqual({
      versions: 0,
      kept: [],
      documents: { removed: 0, kept: [] },
    });
  });

  it('removes superseded versions, closed companies and unused documents after the retention period', async () => {
    const cnpj = await stored(32);
    const upload = async (text: string) =>
      (
        await desk.upload<{ sha256: string }>(
          `/v1/mandates/companies/${cnpj}/documents?name=a.pdf`,
          author,
          pdfOf(text),
        )
      ).body.sha256;
    const [cited, unused] = [await upload('cited'), await upload('unused')];
    await stored(32, { documents: [`sha256:${cited}`] });
    await stored(33, { active: false });
    const { store } = desk.parts.store;
    const inFuture = (days: number) =>
      removeExpiredMandates({
        db: desk.db,
        store,
        retentionDays: 10,
        clock: () => new Date(Date.now() + days * 86_400_000),
      });
    expect(await inFuture(9)).toEqual({ versions: 0, objects: 0 });
    await inFuture(11);
    expect((await page(cnpj)).body).toMatchObject({
      history: [{ version: 2 }],
      documents: [{ sha256: cited }],
    });
    expect((await page(cnpjNumber(33))).status).toBe(404);
    await store.get(objectKey(cited));
    await expect(store.get(objectKey(unused))).rejects.toThrow('no object');
  });
});
