// @module-tag slow
// @module-tag extended
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { mintToken } from '../../../sandbox/token.ts';
import { type Installation, type Outcome, openInstallation } from '../../../test/recovery/installation.ts';
import { openSnapshots, type Snapshots } from '../../../test/recovery/snapshots.ts';
import { type AreaClient, applyMandates, areaClient } from '../../../test/recovery/stored-desk.ts';
import { type Desk, openDesk } from '../../../test/services/builders/desk.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { newSecrets } from '../../platform/security/installation-secrets.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import type { Reconciliation } from './reconciliation.ts';

const party = (number: number) => ({ cnpj: cnpjNumber(number), cpf: cpfNumber(number) });
const [reserved, signing, proposed, former] = [party(1), party(2), party(3), party(4)];
const joint = party(10);
const [headOffice, branch] = [
  { cnpj: '11222333000181', cpf: cpfNumber(5) },
  { cnpj: '11222333000262', cpf: cpfNumber(6) },
];
/** The CPFs of two people, erased before and after the rotation of PERSON_ID_KEY respectively. */
const [erasedFirst, erasedLater] = [cpfNumber(7), cpfNumber(8)];

const companyOf = ({ cnpj, cpf }: typeof branch, terms: object = {}, others: object[] = []) => ({
  cnpj,
  name: `Empresa ${cnpj} Ltda`,
  rules: [{ power: '*', signers: [{ diretor: 1 }] }],
  people: [{ cpf, name: 'Helena Prado', role: 'diretor', ...terms }, ...others],
});

const prohibition = {
  power: '*',
  forbid: true,
  review: true,
  text: 'Vedados os atos estranhos ao objeto social.',
};

const daysAgo = (days: number): string => dayInBrazil(new Date(Date.now() - days * 86_400_000));
const [mistypedDay, rightDay] = [daysAgo(5), daysAgo(9)];

const subscription = '/v1/mandates/worklist/subscription';

describe('two successive restores that undo the same later operations', () => {
  let site: Installation;
  let snapshots: Snapshots;
  let desk: Desk;
  let area: AreaClient;
  let staff: string;
  let reconciliation: Reconciliation;
  let early: Record<'statement' | 'unconfirmed', Outcome>;
  const ids = { change: '', silence: '', signed: '', open: '', corrected: '', completed: '' };

  const tokenOf = async (scope: string): Promise<string> =>
    (await mintToken({ issuer: desk.sandbox.issuer, area: 'JUR01', isStored: true, scope })).token;

  const start = async (): Promise<void> => {
    const database = { pool: site.pool(), url: snapshots.url(), drop: async () => {} };
    const env = { ...site.env, PARTNERS_URL: '', SMTP_URL: 'smtp://127.0.0.1:1' };
    desk = await openDesk({ env, database });
    area = await areaClient(desk);
    staff = await tokenOf(
      'orders:read orders:write orders:review mandates:read mandates:write ops:read ops:write',
    );
  };

  const call = async <Body>(method: string, path: string, body?: object): Promise<Body> => {
    const response = await desk.call<Body>(method, path, { as: staff, body });
    expect(response.status, response.text).toBeLessThan(300);
    return response.body;
  };

  /**
   * Answers the manual review of whether a mandate's prohibition rule applies to an order of this amount, and
   * saves the answer for reuse.
   */
  const review = async (amountCents: number, outcome: string): Promise<void> => {
    const { orderKey } = await area.order(reserved, amountCents);
    const path = `/v1/orders/${orderKey}/review`;
    const { questions } = await call<{ questions: { rule: string }[] }>('GET', path);
    await call('POST', path, {
      reason: 'Conferido com a ata do conselho.',
      evidence: 'Ata 12',
      settlements: [{ kind: 'rule', party: 0, rule: questions[0]?.rule, outcome }],
      keep: {
        until: new Date(Date.now() + 30 * 86_400_000).toISOString().slice(0, 10),
        upToCents: amountCents,
      },
    });
    await desk.until(orderKey, ({ waiting }) => waiting === null, { as: staff });
  };

  const signOnPaper = (orderKey: string, signedOn: string, document = joint.cpf) =>
    call('POST', `/v1/orders/${orderKey}/signatures`, { signatures: [{ document, signedOn }] });

  const prepare = async (): Promise<void> => {
    const ended = { name: 'Caio Antigo', role: 'diretor', until: '2020-01-01' };
    await applyMandates(site, {
      areas: [{ id: 'JUR01', name: 'Jurídico', notify: false }],
      companies: [
        ...[signing, proposed, headOffice, branch].map((each) => companyOf(each)),
        {
          ...companyOf(joint, {}, [{ cpf: cpfNumber(11), name: 'Rui Lima', role: 'diretor' }]),
          rules: [{ power: '*', signers: [{ diretor: 2 }] }],
        },
        { ...companyOf(reserved), rules: [...companyOf(reserved).rules, prohibition] },
        companyOf(
          former,
          {},
          [erasedFirst, erasedLater].map((cpf) => ({ cpf, ...ended })),
        ),
      ],
    });
    await start();
    await review(100, 'does_not_apply');
    ids.signed = (await area.order(signing)).orderKey;
    ids.open = (await area.order(joint, undefined, 'CCB-6')).orderKey;
    for (const name of ['corrected', 'completed'] as const) {
      ids[name] = (await area.order(joint)).orderKey;
      await signOnPaper(ids[name], mistypedDay);
    }
    await site.pool().query(
      `INSERT INTO acessos_dados (acesso_id, cliente_id, solicitante, tabela, finalidade, motivo, ate, pedido_em)
       VALUES ('acs_1', 'portal', 'ana', 'gold.envelopes', 'auditoria', 'Conferência', now() + interval '1 day', now())`,
    );
    await call('PUT', subscription, { email: 'ana@banco.example', days: 30 });
    const records = { companies: [companyOf({ ...proposed, cpf: cpfNumber(9) })] };
    ({ id: ids.change } = await call<{ id: string }>('POST', '/v1/mandates/changes', {
      records,
      reason: 'Novo diretor eleito.',
    }));
    const silence = { match: { name: 'WorkerGone' }, hours: 24, reason: 'Manutenção' };
    const made = await call<{ id: string }>('POST', '/v1/silences', silence);
    ids.silence = made.id;
    await desk.close();
  };

  const takeAway = async (): Promise<void> => {
    await start();
    await review(200, 'applies');
    expect((await area.order(reserved)).verdict).toBe('no_quorum');
    await call('DELETE', subscription);
    await call('POST', `/v1/mandates/changes/${ids.change}/reject`, { reason: 'A ata é falsa.' });
    await call('DELETE', `/v1/silences/${ids.silence}`);
    const upload = await fetch(`${desk.url}/v1/orders/${ids.signed}/papers?name=contrato.pdf`, {
      method: 'POST',
      headers: { authorization: `Bearer ${staff}`, 'content-type': 'application/octet-stream' },
      body: '%PDF-1.7\n%%EOF\n',
    });
    expect(upload.status, await upload.text()).toBe(201);
    await area.sign(ids.signed, signing);
    await area.sign(ids.open, joint);
    for (const orderKey of [ids.corrected, ids.completed]) await signOnPaper(orderKey, rightDay);
    await signOnPaper(ids.completed, rightDay, cpfNumber(11));
    await site.pool().query(`UPDATE acessos_dados SET situacao = 'recusado', decidido_por = 'rui'`);
    await desk.close();
    await applyMandates(site, { companies: [{ ...companyOf(headOffice), active: false }] });
    await site.lastro('erase', erasedFirst, '--reference', 'LGPD-1');
    const { PERSON_ID_KEY, LINK_SECRET } = await newSecrets();
    Object.assign(site.env, {
      PERSON_ID_KEY,
      LINK_SECRET,
      PREVIOUS_PERSON_ID_KEYS: site.env['PERSON_ID_KEY'],
    });
    for (const name of ['PERSON_ID_KEY', 'LINK_SECRET'])
      expect((await site.attempt('secrets', 'accept', name)).exitCode).toBe(0);
    await site.lastro('erase', erasedLater, '--reference', 'LGPD-2');
  };

  beforeAll(async () => {
    site = await openInstallation();
    snapshots = await openSnapshots(site);
    await prepare();
    const [restoreFirst, restore] = [await snapshots.take(), await snapshots.take()];
    await takeAway();
    await restoreFirst();
    await site.lastro('database', 'restored', '--reason', 'first');
    await restore();
    early = {
      statement: await site.attempt(
        'mandates',
        'statement',
        headOffice.cnpj,
        '--out',
        join(site.folder, 'a.xlsx'),
      ),
      unconfirmed: await site.attempt('mandates', 'unconfirmed'),
    };
    const result = await site.lastro<{ reconciliation: Reconciliation }>(
      'database',
      'restored',
      '--reason',
      'test',
    );
    reconciliation = result.reconciliation;
    await start();
  }, 240_000);

  afterAll(async () => {
    await desk?.close();
    await snapshots?.close();
    await site?.close();
  });

  it('`mandates statement` and `mandates unconfirmed` refuse to run on a restored database before reconciliation', () => {
    const refused = { exitCode: 1, error: expect.stringContaining('lastro database restored') };
    expect(early).toMatchObject({ statement: refused, unconfirmed: refused });
  });

  it("after a restore that lost the closure of a company's head office, an order of its branch waits instead of getting quorum", async () => {
    expect((await area.order(branch)).waiting?.reason).toBe('waiting_partner');
  });

  it("after a restore, an order needs a new review if the reviewer's answer saved for reuse was contradicted after the restore point", async () => {
    expect((await area.order(reserved)).waiting?.reason).toBe('needs_review');
  });

  it('a rejected mandate change stays rejected after a restore', async () => {
    expect(await call('GET', `/v1/mandates/changes/${ids.change}`)).toMatchObject({ status: 'rejected' });
  });

  it('a cancelled e-mail subscription stays cancelled after a restore', async () => {
    expect(await call('GET', subscription)).toMatchObject({ subscription: null });
  });

  it('an ended alert silence stays ended after a restore', async () => {
    expect(JSON.stringify(await call('GET', '/v1/silences'))).not.toContain(ids.silence);
  });

  it('after a restore, reconciliation lists a signed order whose uploaded file was lost, and asks for the file to be uploaded again', () => {
    expect(reconciliation.undone.filter(({ id }) => id === ids.signed)).toMatchObject([
      { reapplied: true, text: 'signed' },
      { area: 'JUR01', reapplied: false, text: expect.stringContaining('upload it again') },
    ]);
  });

  it('reconciliation lists an open order that lost a signature', () => {
    expect(reconciliation.undone.filter(({ id }) => id === ids.open)).toMatchObject([
      {
        area: 'JUR01',
        contractId: 'CCB-6',
        reapplied: false,
        text: 'received signatures; report them again',
      },
    ]);
  });

  it('a day on paper that was corrected does not come back, so it cannot complete the order', async () => {
    expect(reconciliation.undone.filter(({ id }) => id === ids.corrected)).toMatchObject([
      { reapplied: true, text: expect.stringContaining('day was corrected') },
      { reapplied: false, text: 'received signatures; report them again' },
    ]);

    expect(await signOnPaper(ids.corrected, rightDay, cpfNumber(11))).toMatchObject({
      signing: { state: 'awaiting_signatures', signatures: [{ document: cpfNumber(11) }] },
    });
  });

  it('an order that was signed after a correction has only the corrected day', async () => {
    expect((await area.read(ids.completed)).body.signing).toMatchObject({
      state: 'signed',
      signatures: [{ signedOn: rightDay }, { signedOn: rightDay }],
    });
  });

  it('a denied request for personal columns stays denied after a restore', async () => {
    expect((await site.pool().query('SELECT situacao FROM acessos_dados')).rows).toEqual([
      { situacao: 'recusado' },
    ]);
  });

  it('reapplies erasures from before and after a rotation of PERSON_ID_KEY', async () => {
    expect(reconciliation.erasures.references).toEqual(['LGPD-1', 'LGPD-2']);
    const { rows } = await site.pool().query('SELECT conteudo FROM versoes_mandato');
    expect(JSON.stringify(rows)).not.toMatch(new RegExp(`${erasedFirst}|${erasedLater}|Caio`));
  });

  it('reconciliation does not list a mandate change as lost in a restore if reapplying an erasure has made the same change again', async () => {
    expect(reconciliation.undone.filter(({ id }) => id === former.cnpj)).toEqual([]);
    expect((await area.order(former)).verdict).toBe('quorum');
  });
});
