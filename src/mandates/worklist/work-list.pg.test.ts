// @module-tag slow

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { z } from 'zod';
import { mintToken } from '../../../sandbox/token.ts';
import { confirmed } from '../../../test/services/builders/confirmed.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { type MandatesDesk, openMandatesDesk, pdfOf } from '../../../test/services/builders/mandates.ts';
import type { Principal } from '../../platform/http/auth.ts';
import { withdrawRight } from '../../platform/http/withdrawals.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { eraseFromMandates } from '../erasure/erasure.ts';
import { analyseCompanies } from './analyse-companies.ts';
import type { workListSchema } from './schema.ts';
import { planWeeklyMail, subscribe } from './subscriptions.ts';
import { operator, withWorkList } from './work-list.ts';

let desk: MandatesDesk;
let staff: string;
const later = (days: number): Date => new Date(Date.now() + days * 86_400_000);
const inDays = (days: number): string => dayInBrazil(later(days));
const person = (n: number, name: string, more = {}) => ({
  cpf: cpfNumber(n),
  name,
  role: 'diretor',
  ...more,
});
const company = (n: number, name: string, people: object[], more = {}) =>
  confirmed({
    cnpj: cnpjNumber(n),
    name,
    people,
    rules: [{ power: '*', signers: [{ diretor: 1 }] }],
    ...more,
  });
const holding = (until: string) => company(1, 'Holding', [person(1, 'Ana Prado', { until })]);

const analyse = (now = new Date()) =>
  analyseCompanies({
    db: desk.db,
    clock: () => now,
    onFailure: (_, error) => {
      throw error;
    },
  });

const get = (query: string, as = staff) =>
  desk.call<z.output<typeof workListSchema>>('GET', `/v1/mandates/worklist?${query}`, { as });
const lines = async (query: string) =>
  (await get(query)).body.items.map(({ company: of, what, losesQuorum }) => [of?.name, what, losesQuorum]);
const losers = async (days: number) =>
  (await get(`list=quorum&days=${days}`)).body.items.map(({ company: of }) => of?.name);

beforeAll(async () => {
  desk = await openMandatesDesk();
  // Turns off the scheduled job that updates the work list, so that the tests decide when companies are
  // analysed.
  await desk.parts.jobs.unschedule('mandate-work-list', '');
  staff = await desk.own('orders:read mandates:read mandates:write');
  const attorney = person(4, 'Davi Reis', { role: 'procurador', instrument: 'pr' });
  const delegate = person(5, 'Eva Dias', { role: 'substabelecido', delegatedBy: { cpf: attorney.cpf } });
  const companies = [
    holding(inDays(10)),
    company(2, 'Controlada', [{ cnpj: cnpjNumber(1), name: 'Holding', role: 'diretor' }]),
    company(3, '=Folgada', [
      person(6, 'Ivo Melo', { until: '2020-01-31' }),
      person(2, 'Bia Lins', { until: inDays(20) }),
      person(3, 'Caio Sales'),
    ]),
    company(4, 'Delegada', [attorney, delegate], {
      instruments: [{ id: 'pr', kind: 'procuracao', until: inDays(50) }],
      rules: [{ power: '*', signers: [{ substabelecido: 1 }] }],
    }),
    company(5, 'Distante', [person(7, 'Gil Rocha', { until: inDays(200) })]),
  ];
  expect((await desk.apply({ companies })).stdout).not.toBe('');
});
afterAll(() => desk.close());

describe('the work list', () => {
  it('the work list reports companies that await analysis instead of appearing empty', async () => {
    await desk.db.query('SELECT request_mandate_analyses(ARRAY(SELECT chave FROM mandatos))');
    expect((await get('')).body).toMatchObject({ items: [], notAnalysed: 5 });
    await analyse();
    expect((await get('')).body).toMatchObject({
      counts: { lapses: 2, quorum: 2, waiting: 0 },
      notAnalysed: 0,
    });
  });

  it('lists expiring powers, and signing quorums lost when a term in a holding company or a sub-delegation ends', async () => {
    expect(await lines('days=60')).toEqual([
      ['Holding', 'Mandato de Ana Prado (diretor)', true],
      ['=Folgada', 'Mandato de Bia Lins (diretor)', false],
      ['Delegada', 'Procuração: Davi Reis', true],
      ['Delegada', 'Mandato de Eva Dias (substabelecido)', true],
    ]);
    expect(await losers(30)).toEqual(['Holding', 'Controlada']);
    expect(await losers(60)).toEqual(['Holding', 'Controlada', 'Delegada']);
  });

  it("the work list paginates without gaps, and rejects a malformed cursor and a client's token", async () => {
    const first = (await get('days=60&limit=3')).body;
    const second = (await get(`days=60&limit=3&cursor=${first.next}`)).body;
    expect([...first.items, ...second.items]).toEqual((await get('days=60')).body.items);
    expect(second.next).toBeNull();
    expect((await get('cursor=2026-02-30..term.')).status).toBe(422);
    const { token } = await mintToken({
      issuer: desk.sandbox.issuer,
      client: cnpjNumber(1),
      scope: 'mandates:read',
    });
    for (const path of ['', '/export', '/subscription'])
      expect((await desk.call('GET', `/v1/mandates/worklist${path}`, { as: token })).status).toBe(403);
  });

  it('the export escapes text that a spreadsheet would run as a formula', async () => {
    const path = join(desk.home, 'list.csv');
    await desk.mandates(['worklist', '--out', path]);
    expect(await readFile(path, 'utf8')).toMatch(
      /;'=Folgada;Mandato de Bia Lins \(diretor\);Nenhum ato perde/,
    );
    const headers = { authorization: `Bearer ${staff}` };
    const file = await (await fetch(`${desk.url}/v1/mandates/worklist/export`, { headers })).text();
    expect(file.slice(0, 2)).toBe('PK');
  });

  it('mails each subscriber once a week, without names of people, until their rights are withdrawn', async () => {
    const subscriber = (subject: string, email: string) => {
      const rights = {
        scopes: new Set(['mandates:read']),
        areas: new Set(['JUR01']),
        clients: new Set<string>(),
      };
      const principal: Principal = {
        clientId: 'portal',
        subject,
        names: [`${subject}@banco.example`],
        ...rights,
      };
      return subscribe(desk.db, principal, { email, days: 30, now: new Date() });
    };
    await subscriber('rui', 'rui@banco.example');
    await subscriber('lia', 'other@elsewhere.example');
    const plan = (days: number) =>
      planWeeklyMail({
        db: desk.db,
        clock: () => later(days),
        jobs: { enqueue: async () => {} },
        publicUrl: '',
      });
    expect([await plan(0), await plan(7), await plan(7)]).toEqual([0, 2, 0]);
    const { rows } = await desk.db.query<{ corpo: string }>('SELECT corpo FROM emails ORDER BY destinatario');
    expect(
      rows.map(({ corpo }) =>
        [/Perdas de quórum: 2/, /Controlada/, /Ana Prado/].map((one) => one.test(corpo)),
      ),
    ).toEqual([
      [true, false, false],
      [true, true, false],
    ]);
    const withdrawal = { clientId: 'portal', subject: 'rui', right: null, reason: 'Left the bank.' };
    await withdrawRight({ db: desk.db, clock: () => new Date() }, 'test', withdrawal);
    expect(await plan(14)).toBe(1);
  });

  it("the work list still names the right person after an erasure has rewritten the company's record", async () => {
    await eraseFromMandates(desk.db, cpfNumber(6), {
      by: 'dpo',
      reference: 'LGPD-1',
      at: new Date(),
      isHeld: false,
      dryRun: false,
    });
    expect((await get('')).body.notAnalysed).toBe(1);
    await analyse();
    expect(await lines('')).toContainEqual(['=Folgada', 'Mandato de Bia Lins (diretor)', false]);
  });

  it('reports a quorum as unknown if it depends on a record whose change a restore undid', async () => {
    await desk.db.query("INSERT INTO unconfirmed_mandates VALUES ('companies', $1, 'lost', now())", [
      cnpjNumber(1),
    ]);
    const { unconfirmed, items } = (await get('list=quorum')).body;
    expect([unconfirmed, ...items.map(({ losesQuorum }) => losesQuorum)]).toEqual([1, null, null]);
    expect((await get('list=waiting')).body.items).toMatchObject([{ kind: 'unconfirmed' }]);
    await desk.db.query('DELETE FROM unconfirmed_mandates');
  });

  it('renewing a term of office in a holding company clears the quorum loss of the company that the holding represents', async () => {
    await desk.apply({ companies: [holding(inDays(900))] });
    await analyse();
    expect(await losers(30)).toEqual([]);
  });

  it("lists pending changes, and lists a client's uploaded document until a mandate version cites it", async () => {
    const cnpj = cnpjNumber(1);
    const { token } = await mintToken({ issuer: desk.sandbox.issuer, client: cnpj, scope: 'mandates:write' });
    const sent = await desk.upload<{ sha256: string }>(
      `/v1/mandates/companies/${cnpj}/documents?name=ata.pdf`,
      token,
      pdfOf('ata'),
    );
    const records = { companies: [{ ...holding(inDays(900)), documents: [`sha256:${sent.body.sha256}`] }] };
    await desk.call('POST', '/v1/mandates/changes', { as: staff, body: { records, reason: 'Nova ata.' } });
    await analyse();
    expect((await get('list=waiting')).body.items.map(({ what }) => what)).toEqual([
      'Alteração à espera de aprovação: Holding, proposta por staff-JUR01',
      'Documento enviado pela empresa: ata.pdf',
    ]);
    await desk.apply(records);
    await analyse();
    expect((await get('list=waiting')).body.items.map(({ kind }) => kind)).toEqual(['change']);
  });

  it('lists a reusable review answer only for users of its bank department (area)', async () => {
    const cnpj = cnpjNumber(6);
    await desk.apply({ companies: [company(6, 'Revisada', [person(8, 'Ugo Paz')])] });
    const { orderKey } = await desk.orderFor(cnpj);
    await desk.db.query(
      `INSERT INTO respostas_revisao (resposta_id, parte, revisao_id, envelope_id, area_id, poder, acerto, revisor, revisada_em, valida_ate)
       VALUES ('apr_1', $1, 'rev_1', $2, 'JUR01', 'open_account', '{}', 'rui', now(), $3)`,
      [cnpj, orderKey, later(5)],
    );
    expect((await get('')).body.items[0]).toMatchObject({
      kind: 'kept_answer',
      day: inDays(5),
      ref: 'apr_1',
    });
    const outsider = await desk.token('CRD01', 'orders:read mandates:read');
    expect((await get('', outsider)).body.items.map(({ kind }) => kind)).toEqual(['term']);
  });

  it('the work list analyses a company again once a distant expiry comes within the period that it looks ahead, and lists the loss of quorum', async () => {
    await analyse();
    const now = later(115);
    const read = () =>
      withWorkList(desk.db, { now, days: 90, reader: operator }, async ({ summary, page }) => [
        (await summary()).notAnalysed,
        (await page('quorum', undefined, 10)).items.map(({ company: of }) => of?.name),
      ]);
    // The other two have a term that has ended by then.
    expect(await read()).toEqual([3, []]);
    await analyse(now);
    expect(await read()).toEqual([0, ['Distante']]);
  });

  it('the work list shows a company that will lose quorum to a future prohibition, and does not list an already revoked power as expiring', async () => {
    const rules = [
      { power: '*', signers: [{ diretor: 1 }] },
      { power: 'sign_guarantee', forbid: true, instrument: 'ata' },
    ];
    const people = [person(8, 'Iara Luz'), person(9, 'Juca Paz', { revokedAt: new Date().toISOString() })];
    const instruments = [{ id: 'ata', kind: 'ata', from: inDays(8) }];
    await desk.apply({ companies: [company(9, 'Vedada', people, { instruments, rules })] });
    await analyse();
    const days = async (list: string) =>
      (await get(`list=${list}`)).body.items.flatMap(({ company: of, day }) =>
        of?.name === 'Vedada' ? day : [],
      );
    expect([await days('quorum'), await days('lapses')]).toEqual([[inDays(7)], []]);
  });

  it('lists a procuração once with its holder, and a term that has expired and left its role vacant', async () => {
    const attorney = person(12, 'Rita Luz', { role: 'procurador', instrument: 'pr' });
    const grant = {
      instruments: [{ id: 'pr', kind: 'procuracao', until: inDays(3) }],
      rules: [
        { power: '*', signers: [{ diretor: 1 }] },
        { power: 'open_account', signers: [{ procurador: 1 }], instrument: 'pr' },
      ],
    };
    const former = person(13, 'Saulo Reis', { until: inDays(-400) });
    await desk.apply({
      companies: [
        company(10, 'Outorgante', [former, person(11, 'Leo Paz'), attorney], grant),
        company(11, 'Condomínio', [former, person(14, 'Tais Melo', { until: inDays(-5) })]),
      ],
    });
    await analyse();

    expect((await lines('')).filter(([name]) => name === 'Outorgante' || name === 'Condomínio')).toEqual([
      ['Condomínio', 'Mandato de Tais Melo (diretor)', true],
      ['Outorgante', 'Procuração: Rita Luz', false],
    ]);
  });

  it("a search gives each company's standing, and marks the roles that a person no longer holds", async () => {
    const search = async (q: string) =>
      (await desk.call<object>('POST', '/v1/mandates/search', { as: staff, body: { q } })).body;

    expect(await search('Outorgante')).toMatchObject({
      companies: [{ standing: 'active', quorumUntil: null }],
    });
    expect(await search('Condomínio')).toMatchObject({ companies: [{ standing: 'unrepresented' }] });
    expect(await search('Vedada')).toMatchObject({ companies: [{ quorumUntil: inDays(7) }] });
    expect(await search('Tais')).toMatchObject({ people: [{ formerRoles: ['diretor'] }] });
    expect(await search('Leo')).toMatchObject({ people: [{ roles: ['diretor'], formerRoles: [] }] });
  });
});

it('an expiry does not promise a quorum if a death has left nobody to sign', async () => {
  const director = person(91, 'Otávio Lins', { until: inDays(3) });
  await desk.apply({
    companies: [company(91, 'Moinho', [director])],
    people: [{ cpf: director.cpf, name: director.name, diedOn: inDays(-1) }],
  });
  await analyse();

  expect(await lines('list=lapses&days=30')).toContainEqual([
    'Moinho',
    'Mandato de Otávio Lins (diretor)',
    true,
  ]);
});

it('lists a company whose only director was revoked some days ago', async () => {
  const director = person(92, 'Nair Brito', { revokedAt: later(-4).toISOString() });
  await desk.apply({ companies: [company(92, 'Olaria', [director])] });
  await analyse();

  expect(await losers(30)).toContain('Olaria');
});
