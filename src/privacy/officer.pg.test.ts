// @module-tag slow
// @module-tag extended
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { dotted, type ErasureDesk, listed, openErasureDesk } from '../../test/erasure/erasure-desk.ts';
import { eventually } from '../../test/services/builders/desk.ts';
import { cnpjNumber, cpfNumber } from '../../test/services/builders/document-numbers.ts';
import { pdfText } from '../../test/services/suites/report-files.ts';
import { commandGroups } from '../entry/commands/groups.ts';
import { openConfiguredLake } from '../lake/lake.ts';
import { removeExpiredMandates } from '../mandates/jobs.ts';
import { notifyParticipants } from '../orders/assembly/notification.ts';
import { removeExpired } from '../orders/housekeeping.ts';
import type { AuditPage } from '../orders/orders.ts';
import { openJournal, readSegment, subjectHasher } from '../platform/journal/journal.ts';
import { upsertRows } from '../platform/journal/replay.ts';
import { dayInBrazil } from '../shared/brazil-time.ts';
import { checkIssuedPdf } from '../signed-pdf/signed-pdf.ts';
import { allRecipients } from './recipients.ts';
import { replayErasures, replayLakeErasures } from './replay.ts';

/** A mail server that is down: it drops every connection. */
const mailServer = createServer((socket) => socket.destroy());
let desk: ErasureDesk;
let officer: string;

beforeAll(async () => {
  await once(mailServer.listen(0, '127.0.0.1'), 'listening');
  const { port } = mailServer.address() as AddressInfo;
  desk = await openErasureDesk({ SMTP_URL: `smtp://127.0.0.1:${port}`, BANK_NAME: 'Banco Exemplo' });
  officer = await desk.token('*', 'privacy:read');
});
afterAll(async () => {
  await desk.close();
  mailServer.close();
});

const lastro: ErasureDesk['lastro'] = (...args) => desk.lastro(...args);

/** A company with two directors who each sign alone. `her` is the data subject. */
const companyOf = (n: number) => {
  const her = {
    cpf: cpfNumber(100 + n),
    name: `Zuleica Amarante ${'ABCDEFGHIJ'[n]}`,
    email: `zuleica${n}@serra.example`,
    role: 'diretor',
  };
  const him = {
    cpf: cpfNumber(200 + n),
    name: 'Gaspar Noronha',
    email: `gaspar${n}@serra.example`,
    role: 'diretor',
  };
  const cnpj = cnpjNumber(100 + n);
  const store = (...people: object[]) =>
    desk.apply({
      companies: [
        { cnpj, name: `Laticínios ${n} Ltda`, people, rules: [{ power: '*', signers: [{ diretor: 1 }] }] },
      ],
    });
  return { her, him, cnpj, store };
};

const withdraw = async (orderKey: string): Promise<void> => {
  const body = { reason: 'Desistência do cliente' };
  expect(
    (await desk.call('POST', `/v1/orders/${orderKey}/withdraw`, { as: await desk.own(), body })).status,
  ).toBe(200);
};

/** Places and withdraws an order, and moves its dates `days` back. */
const oldOrder = async (cnpj: string, days: number): Promise<string> => {
  const { orderKey } = await desk.orderFor(cnpj);
  await withdraw(orderKey);
  await desk.db.query(
    `UPDATE envelopes SET decidido_em = decidido_em - make_interval(days => $2),
       excluir_em = excluir_em - make_interval(days => $2) WHERE envelope_id = $1`,
    [orderKey, days],
  );
  return orderKey;
};

const exists = async (orderKey: string): Promise<boolean> =>
  (await desk.db.query('SELECT FROM envelopes WHERE envelope_id = $1', [orderKey])).rowCount === 1;

const expire = () =>
  removeExpired({ ...desk.parts.orders, store: desk.parts.store.store, log: desk.parts.log });

const mailsTo = async (address: string): Promise<{ subject: string; text: string }[]> =>
  (
    await desk.db.query(
      'SELECT assunto AS subject, corpo AS text FROM emails WHERE destinatario = $1 ORDER BY criado_em',
      [address],
    )
  ).rows;

const mailCount = (address: string, count: number) =>
  eventually('the worker to finish', async () => (await mailsTo(address)).length >= count || undefined);

/** Downloads a PDF as the officer, checks its signature, and returns its text without white space. Null without `pdftotext`. */
const download = async (path: string, body?: object): Promise<string | null> => {
  const response = await fetch(`${desk.url}${path}`, {
    headers: { authorization: `Bearer ${officer}`, ...(body && { 'content-type': 'application/json' }) },
    ...(body && { method: 'POST', body: JSON.stringify(body) }),
  });
  expect(response.status).toBe(200);
  const pdf = Buffer.from(await response.arrayBuffer());
  expect(await checkIssuedPdf(pdf)).toHaveProperty('signer');
  return await pdfText(await desk.file('download.pdf', pdf));
};

describe('retention', () => {
  const { her, him, cnpj, store } = companyOf(0);
  const setEvidenceDays = (evidenceRetentionDays?: number) =>
    desk.apply({ areas: [{ id: 'JUR01', name: 'Jurídico', notify: true, evidenceRetentionDays }] });
  const retainedUntil = async (): Promise<number> =>
    new Date((await desk.subjectReport(her.cpf)).currentOrders[0]?.retainedUntil ?? 0).getFullYear();
  beforeAll(() => store(her, him));
  afterEach(async () => {
    await desk.db.query('DELETE FROM envelopes WHERE requisitante_id = $1', [cnpj]);
    await lastro('retention', 'JUR01', '--period', 'none', '--confirm', '0');
    await setEvidenceDays();
  });

  it('does not take a lake table for an area', async () => {
    await desk.loadCsv('credito.antigos', 'n\n1\n');
    await expect(lastro('retention', 'credito.antigos', '--period', '5y')).rejects.toThrow(
      'needs the column',
    );
  });

  it('a longer evidenceRetentionDays reaches stored orders, and a shorter one says that it does not', async () => {
    const [past, within] = [await oldOrder(cnpj, 3_651), await oldOrder(cnpj, 2_000)];
    await setEvidenceDays(7_300);
    await expire();
    expect(await exists(past)).toBe(true);

    expect((await setEvidenceDays(1_825)).stderr).toMatch(/a shorter one only to new ones.*lastro retention/);
    await expire();
    expect([await exists(past), await exists(within)]).toEqual([false, true]);
  });

  it('`archive area --retention-months` lengthens desk orders', async () => {
    await oldOrder(cnpj, 2_000);
    const stored = await retainedUntil();
    await lastro('archive', 'area', 'JUR01', '--retention-months', '240');
    expect((await retainedUntil()) - stored).toBeGreaterThanOrEqual(10);

    await expect(lastro('archive', 'area', 'JUR01', '--retention-months', '60')).rejects.toThrow(
      'lastro retention JUR01',
    );
    expect((await retainedUntil()) - stored).toBeGreaterThanOrEqual(10);
  });

  it('a shorter period deletes nothing until its count is confirmed, and gives way to a later, longer setting', async () => {
    await oldOrder(cnpj, 2_000);
    const { register } = await commandGroups.retention.load();
    const asked = await desk.runCommand(register, 'retention', 'JUR01', '--period', '5y');
    expect([asked.stdout, asked.exitCode]).toEqual([
      expect.stringMatching(/1 would be deleted.*--confirm 1/s),
      1,
    ]);
    expect(await lastro('retention', 'JUR01', '--period', '5y', '--confirm', '0')).toContain(
      'Nothing was changed',
    );
    expect(await expire()).toMatchObject({ orders: 0 });

    expect(await lastro('retention', 'JUR01', '--period', '5y', '--confirm', '1')).toMatch(
      /desk orders +5 years after/,
    );
    expect(await expire()).toMatchObject({ orders: 1 });

    const later = await oldOrder(cnpj, 2_000);
    for (const days of [7_300, undefined]) {
      await setEvidenceDays(days);
      await expire();
    }
    expect(await exists(later)).toBe(true);
  });

  it("follows a partner's longer period, and deletes nothing of an area whose partner does not answer", async () => {
    const past = await oldOrder(cnpj, 3_651);
    const { partners, ...parts } = desk.parts.orders;
    const deps = { ...parts, store: desk.parts.store.store, log: desk.parts.log };
    await removeExpired({ ...deps, partners: { parameters: () => Promise.reject(new Error('503')) } });
    expect(await exists(past)).toBe(true);

    // Without its record, the area's parameters are a partner's.
    const answer = await partners.parameters('JUR01', { requestId: 'req_1' });
    const longer = { ...answer, value: answer.value && { ...answer.value, evidenceRetentionDays: 7_300 } };
    await desk.db.query(`UPDATE mandatos SET chave = 'away' WHERE tipo = 'areas'`);
    await removeExpired({ ...deps, partners: { parameters: async () => longer } });
    await desk.db.query(`UPDATE mandatos SET chave = 'JUR01' WHERE tipo = 'areas'`);
    expect(await exists(past)).toBe(true);
  });
});

describe('legal holds', () => {
  it('a hold on an area does not keep a person who has no order there', async () => {
    const { her, him, store } = companyOf(1);
    await store(her, him);
    await store(him);
    await desk.loadCsv('credito.clientes', `cpf,n\n${her.cpf},1\n`, '--personal', 'cpf:delete');

    await lastro('hold', 'JUR01', '--reason', 'Processo 1');
    const answer = await desk.erase(her.cpf);
    await lastro('hold', 'JUR01', '--release');
    expect(answer).toMatchObject({
      exitCode: 0,
      holds: [],
      mandates: { kept: [] },
      lake: { erased: [{ rows: 1 }] },
    });
  });

  it('a broad hold keeps her mandates and rows, also in a replay, until it is narrowed', async () => {
    const { her, him, cnpj, store } = companyOf(7);
    await store(her, him);
    await store(him);
    await desk.loadCsv('credito.parcelas', `cpf,n\n${her.cpf},1\n`, '--personal', 'cpf:delete');
    const before = await desk.placesWith([her.cpf]);

    // The journal entries of release 0.5.0 for a hold, and for an erasure under it.
    const { config } = desk.parts;
    const { lake, close } = await openConfiguredLake({ config, pool: desk.db });
    const journal = openJournal(config, desk.db, lake.store);
    const [at, subject] = [new Date().toISOString(), (await subjectHasher(journal))(her.cpf)];
    const erasure = { subject, at, reference: 'L', by: 'dpo', orders: [], reports: [] };
    const entries = [
      { id: '1', at, kind: 'archive.area', body: { area_id: 'JUR01', hold_reason: 'P', hold_since: at } },
      { id: '2', at, kind: 'person.erasure', body: { ...erasure, isHeld: true, heldAreas: ['JUR01'] } },
    ];
    const backlog = { entries, segments: [], unreadable: [], head: undefined };
    await replayErasures(journal, backlog);
    await replayLakeErasures({ journal, config, lake }, backlog).finally(close);

    await expect(lastro('hold', 'JUR01', '--reason', 'Processo 7')).rejects.toThrow('an area takes one hold');
    expect(await desk.erase(her.cpf)).toMatchObject({
      exitCode: 0,
      holds: [{ id: 'JUR01', kept: [{ id: cnpj }, { id: 'credito.parcelas' }] }],
    });
    expect(await desk.placesWith([her.cpf])).toEqual(before);

    expect(await lastro('hold', 'JUR01', '--narrow')).toContain('lastro erase CPF --reference');
    const audited = await desk.db.query(`SELECT recurso FROM trilha_auditoria WHERE detalhe ~ 'narrowsHold'`);
    expect(audited.rows).toEqual([{ recurso: 'JUR01' }]);

    // A restore undoes the narrowing, and its journal entry brings it back.
    await desk.db.query('UPDATE archive_areas SET narrow_hold_since = NULL');
    const { rows: segments } = await desk.db.query(
      'SELECT segment_id AS id FROM journal_segments WHERE NOT checkpoint ORDER BY created_at',
    );
    const published = await Array.fromAsync(
      segments,
      async ({ id }) => (await readSegment(journal, id)) ?? [],
    );
    const narrowings = published
      .flat()
      .map(({ body }) => body)
      .filter((body) => body['narrow_hold_since']);
    await upsertRows(desk.db, { table: 'archive_areas', key: 'area_id' }, narrowings);
    expect(await desk.erase(her.cpf)).toMatchObject({ exitCode: 0, lake: { erased: [{ rows: 1 }] } });
    await lastro('hold', 'JUR01', '--release');
  });

  it('a hold on an order keeps it with the mandate that it cites, and lifting it lists the erasure to repeat', async () => {
    const { her, him, cnpj, store } = companyOf(2);
    await store(her, him);
    const [disputed, other] = [await oldOrder(cnpj, 3_651), await oldOrder(cnpj, 3_651)];
    await store(him);
    await lastro('hold', disputed, '--reason', 'Processo 2');

    const output = await lastro('erase', her.cpf, '--reference', 'LGPD 7');
    for (const record of [`order ${disputed}`, `mandate of ${cnpj}`]) {
      expect(output).toMatch(new RegExp(`${record}.*hold hld_\\w+ \\(order; Processo 2\\)`));
    }
    expect(output.match(/^ {2}database /gm)?.length).toBeLessThanOrEqual(2);
    expect(output).toContain('to do: nothing');
    const clock = () => new Date(Date.now() + 10 * 86_400_000);
    await removeExpiredMandates({ db: desk.db, store: desk.parts.store.store, clock, retentionDays: 1 });
    await expire();
    expect([await exists(disputed), await exists(other)]).toEqual([true, false]);
    expect(await desk.placesWith([her.cpf])).toContain('database versoes_mandato.conteudo');

    expect(await lastro('hold', disputed, '--release')).toContain("lastro erase CPF --reference 'LGPD 7'");
    expect(await desk.erase(her.cpf)).toMatchObject({ exitCode: 0, desk: { erased: [disputed] } });
  });

  it('two lawsuits are two holds, and a lifted hold forgets the CPF', async () => {
    const cpf = cpfNumber(999);
    for (const reason of ['Processo 3', 'Processo 4', 'Processo 4'])
      await lastro('hold', dotted(cpf), '--reason', reason);
    const { holds } = JSON.parse(await lastro('hold', cpf, '--json'));
    expect(holds).toHaveLength(2);
    await expect(lastro('hold', cpf, '--release')).rejects.toThrow('under 2 holds');

    for (const { id } of holds) await lastro('hold', id, '--release');
    expect(await desk.placesWith([cpf])).toEqual([]);
  });

  it('refuses a mistyped CPF, and holds an order that has not arrived only if told to', async () => {
    await expect(lastro('hold', '529.982.247-26', '--reason', 'P')).rejects.toThrow('no valid CPF or CNPJ');
    expect(await lastro('hold', 'PED-1', '--kind', 'order', '--reason', 'P')).toContain('order PED-1');
    expect(await lastro('hold', 'PED-1', '--release')).toMatch(/^lifted/);
  });
});

describe('mail', () => {
  it('a director who left, and whose order was decided again, is found by her former address and gets no mail', async () => {
    const { her, him, cnpj, store } = companyOf(3);
    await store(her, him);
    const { orderKey } = await desk.orderFor(cnpj);
    await mailCount(her.email, 1);
    await store(him);
    await eventually(
      'the worker to finish',
      async () =>
        (await desk.db.query('SELECT FROM participantes WHERE documento = $1', [her.cpf])).rowCount === 0 ||
        undefined,
    );
    // As release 0.5.0 stored it, for an order that is gone.
    await desk.db.query(
      `INSERT INTO emails (email_id, destinatario, assunto, corpo, criado_em) VALUES ('old', $1, 'a', 'b', now())`,
      [her.email],
    );

    expect((await desk.subjectReport(her.cpf)).emails.length).toBeGreaterThanOrEqual(2);
    const answer = await desk.erase(her.cpf);
    expect([answer.desk.kept[0]?.orderId, await mailsTo(her.email)]).toEqual([orderKey, []]);
    expect(await mailsTo(him.email)).not.toEqual([]);
    // A row of an order is listed by the column with its CPF.
    const places = await desk.placesWith([her.name, her.email]);
    const listedAs = places.map((place) => place.replace('former_signers.nome', 'former_signers.documento'));
    expect(listed(answer)).toEqual(expect.arrayContaining(listedAs));
  });

  it("drops a withdrawn order's unsent mail and late notices, but not the request for a signature that is still needed", async () => {
    const { her, him, cnpj, store } = companyOf(4);
    await store(her, him);
    const ended = await desk.orderFor(cnpj);
    await desk.orderFor(cnpj, { contractId: 'CCB-ABERTA' });
    await mailCount(her.email, 2);
    await withdraw(ended.orderKey);
    await mailCount(her.email, 3);
    await eventually(
      'the worker to finish',
      async () =>
        (
          await desk.db.query('SELECT FROM notificacoes WHERE envelope_id = $1 AND rodada = -1', [
            ended.orderKey,
          ])
        ).rowCount === 2 || undefined,
    );

    await desk.erase(her.cpf);
    await desk.db.query('DELETE FROM notificacoes WHERE envelope_id = $1 AND rodada = -1', [ended.orderKey]);
    const job = { orderKey: ended.orderKey, requestId: 'req_1', ended: 'order_withdrawn' } as const;
    await notifyParticipants(
      { ...desk.parts.orders, decisions: { present: async () => ({ people: [] }) } },
      job,
      {
        signal: AbortSignal.timeout(30_000),
      },
    );
    expect(await mailsTo(her.email)).toMatchObject([
      { subject: expect.stringMatching(/^Assinatura pendente.*CCB-ABERTA/) },
    ]);
  });

  it('the notice of a withdrawal has the corrected name', async () => {
    const her = {
      cpf: cpfNumber(105),
      name: 'Zuleica Fontoura',
      email: 'fontoura@pessoa.example',
      born: '1980-02-03',
      maritalStatus: 'single',
    };
    await desk.apply({ people: [her] });
    const { orderKey } = await desk.orderFor('', {
      platform: 'branch',
      requester: { type: 'person', document: her.cpf },
    });
    await mailCount(her.email, 1);

    await desk.apply({ people: [{ ...her, name: 'Zuleika Fontoura' }] });
    const order = () => desk.own().then((as) => desk.order(orderKey, { as }));
    await eventually(
      'the new name',
      async () => JSON.stringify(await order()).includes('Zuleika') || undefined,
    );
    await withdraw(orderKey);
    await mailCount(her.email, 2);
    expect((await mailsTo(her.email)).at(-1)?.subject).toBe('Ordem retirada: Zuleika Fontoura');
  });
});

describe("the officer's documents", () => {
  const { her, him, cnpj, store } = companyOf(6);
  const purpose = 'Pedido do titular 4711';
  let orderKey: string;

  beforeAll(async () => {
    await store({ ...her, name: 'Zuleica Solteira', email: 'antiga@serra.example' }, him);
    await store({ ...her, from: '2020-01-15', phone: '+5511999990000' }, him);
    ({ orderKey } = await desk.orderFor(cnpj, { contractId: 'CCB-77' }));
    await desk.loadCsv(
      'credito.socios',
      `cpf,limite,socio\n${her.cpf},5000,${him.cpf}\n`,
      '--personal',
      'cpf:delete',
    );
    await desk.call('GET', `/v1/mandates/companies/${cnpj}`, { as: await desk.token('*', 'mandates:read') });
    await fetch(`${desk.url}/v1/orders/${orderKey}/document`, {
      headers: { authorization: `Bearer ${await desk.own()}` },
    });
  });

  it('the search of mandates finds her by her e-mail address', async () => {
    const as = await desk.token('*', 'mandates:read');
    const { body } = await desk.call('POST', '/v1/mandates/search', {
      as,
      body: { q: her.email.toUpperCase() },
    });
    expect(body).toMatchObject({ people: [{ name: her.name }] });
  });

  it('the audit search by CPF or name finds who read her mandate and downloaded her order, and says what it cannot find', async () => {
    const as = await desk.token('*', 'audit:read');
    const search = async (q: string) =>
      (await desk.call<AuditPage>('GET', `/v1/audit?q=${encodeURIComponent(q)}`, { as })).body;
    const own = await desk.call<AuditPage>('POST', '/v1/privacy/audit', {
      as: officer,
      body: { document: dotted(her.cpf) },
    });

    for (const { items } of [await search(dotted(her.cpf)), await search(her.name), own.body]) {
      const found = items.map(({ action, resource }) => `${action} ${resource}`);
      expect(found).toEqual(expect.arrayContaining([`mandate.read ${cnpj}`, `order.download ${orderKey}`]));
      expect(items.filter(({ company }) => company && company.cnpj !== cnpj)).toEqual([]);
    }
    expect(await search(cpfNumber(998))).toMatchObject({
      items: [],
      notRecorded: expect.arrayContaining([expect.stringContaining('reads of orders')]),
    });
  });

  it("the access answer is a signed PDF in Portuguese, with her former name and nobody else's data", async ({
    skip,
  }) => {
    const text = await download('/v1/privacy/access-answer', { document: her.cpf, purpose });
    if (text === null) return skip('pdftotext is not installed');

    for (const part of [
      'Banco Exemplo',
      dotted(her.cpf),
      'Zuleica Solteira',
      'antiga@serra.example',
      'CCB-77',
      'R$ 100.000,00',
      'Download do PDF',
      'limite: 5000',
      '3.650 dias',
    ])
      expect(text).toContain(part.replace(/\s/g, ''));
    expect(text).not.toMatch(
      new RegExp(`Gaspar|gaspar|${him.cpf}|${dotted(him.cpf)}|staff-|_DAYS|envelopes`),
    );

    const out = join(desk.home, 'titular.pdf');
    await lastro('report', 'subject', her.cpf, '--purpose', purpose, '--out', out);
    expect(await checkIssuedPdf(await readFile(out))).toHaveProperty('signer');
  });

  it('the receipt is found by its reference, and has neither name nor CPF', async ({ skip }) => {
    const { her, him, cnpj, store } = companyOf(8);
    await store(her, him);
    const orderKey = await oldOrder(cnpj, 0);
    await store(him);
    await desk.loadCsv('credito.avais', `cpf,n\n${her.cpf},1\n`, '--personal', 'cpf:delete');
    await lastro('erase', her.cpf, '--reference', 'LGPD-120');

    const stored = await lastro('report', 'erasure', 'LGPD-120');
    expect(JSON.parse(stored)).toMatchObject({
      isComplete: false,
      erased: { lakeRows: 1 },
      kept: [{ id: orderKey, ground: 'retention' }],
    });
    expect(stored).not.toMatch(new RegExp(`uleica|${her.cpf}`));
    const audit = await desk.call<AuditPage>('GET', '/v1/audit?q=LGPD-120', {
      as: await desk.token('*', 'audit:read'),
    });
    expect(audit.body.items).toMatchObject([{ action: 'person.erase' }]);
    await expect(lastro('report', 'erasure', 'LGPD-120', '--cpf', him.cpf)).rejects.toThrow(
      'No erasure of that CPF',
    );

    const text = await download('/v1/privacy/erasure-receipt', { reference: 'LGPD-120', document: her.cpf });
    if (text === null) return skip('pdftotext is not installed');
    expect(text).toMatch(new RegExp(`LGPD-120.*${dotted(her.cpf)}.*Oquefoimantido.*${orderKey}`));
  });

  it('a reference that was used for two people needs the CPF', async () => {
    for (const n of [990, 991]) await lastro('erase', cpfNumber(n), '--reference', 'LGPD-121');
    await expect(lastro('report', 'erasure', 'LGPD-121')).rejects.toThrow('several people');
  });

  it('a load that brings her back names the erasure, and other loads do not', async () => {
    const noticesOf = async (cpf: string): Promise<string> =>
      (await desk.loadCsv('credito.socios', `cpf,limite,socio\n${dotted(cpf)},1,${him.cpf}\n`)).notices.join(
        '\n',
      );

    await lastro('erase', cpfNumber(992), '--reference', 'LGPD-122');
    expect(await noticesOf(cpfNumber(992))).toContain('who were erased (LGPD-122)');
    expect(await noticesOf(him.cpf)).not.toContain('who were erased');
  });

  it("the officer lists a month's access requests and erasures, and nothing else of the audit trail", async () => {
    const list = async (query: string) =>
      (await desk.call<AuditPage>('GET', `/v1/privacy/requests${query}`, { as: officer })).body.items;
    await desk.subjectReport(cpfNumber(993));
    await lastro('erase', cpfNumber(993), '--reference', 'LGPD-123');
    const all = await list('');
    const month = dayInBrazil(new Date(all[0]?.at ?? 0)).slice(0, 7);

    expect(new Set(all.map(({ action }) => action))).toEqual(
      new Set(['person.erase', 'report.subject_access']),
    );
    expect((await list(`?month=${month}`))[0]).toMatchObject({ resource: 'LGPD-123' });
    expect(await list('?month=2020-12')).toEqual([]);
  });

  it("the record has the sandbox's recipients without the settings that `lastro up` adds", async () => {
    const unset = {
      DATABASE_URL: undefined,
      OBJECT_STORE: undefined,
      OIDC_ISSUER: undefined,
      PARTNERS_URL: undefined,
      SMTP_URL: undefined,
    };
    const found = await allRecipients(desk.db, { ...desk.parts.config, ...unset });

    expect(found.map(({ kind }) => kind)).toEqual(expect.arrayContaining(['partners', 'mail', 'identity']));
  });

  it('the record of processing has the periods in force and the recipients, and no consórcio without its database', async () => {
    const [english, portuguese] = [
      await lastro('access', 'record'),
      await lastro('access', 'record', '--language', 'pt'),
    ];
    expect(english).toMatch(/JUR01 \| 3,650 days.*superseded versions for 3,650 days/s);
    expect(portuguese).toMatch(/versões substituídas por 3\.650 dias.*JUR01 \| 3\.650 dias após a decisão/s);
    expect(english + portuguese).not.toMatch(/_DAYS|_HOURS|[Cc]onsórcio/);
    expect((await download('/v1/privacy/record')) ?? 'Servidordee-mail').toContain('Servidordee-mail');
  });

  it("the officer's scope opens only these routes, and only for all areas", async () => {
    const [oneArea, auditor] = [
      await desk.token('CRD01', 'privacy:read'),
      await desk.token('*', 'audit:read'),
    ];
    const document = her.cpf;
    const requests = [
      ['/v1/reports/subject', { document, purpose }],
      ['/v1/privacy/access-answer', { document, purpose }],
      ['/v1/privacy/audit', { document }],
      ['/v1/privacy/erasure-receipt', { reference: 'LGPD-120' }],
      ['/v1/privacy/record', undefined],
      ['/v1/privacy/requests', undefined],
    ] as const;
    for (const [path, body] of requests)
      for (const as of [oneArea, auditor])
        expect((await desk.call(body ? 'POST' : 'GET', path, { as, body })).status, path).toBe(403);

    expect(
      (await desk.call('POST', '/v1/reports/subject', { as: officer, body: { document, purpose } })).status,
    ).toBe(200);
    for (const path of ['/v1/orders', '/v1/audit'])
      expect((await desk.call('GET', path, { as: officer })).status).toBe(403);
  });
});
