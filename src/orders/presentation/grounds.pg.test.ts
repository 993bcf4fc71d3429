// @module-tag slow
// @module-tag extended

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  type ChangingDesk,
  cpfOfLetter,
  openChangingDesk,
  representative as p,
  reasonsOf,
} from '../../../test/services/builders/changing-desk.ts';
import { confirmed } from '../../../test/services/builders/confirmed.ts';
import { combinationsOf, pdfOf } from '../../../test/services/builders/mandates.ts';
import { hasPoppler, pagesOf } from '../../../test/services/builders/presented.ts';
import type { ChangeView } from '../../mandates/changes/schema.ts';
import { eraseFromMandates } from '../../mandates/mandates.ts';
import type { OrderView } from '../view/view.ts';

let desk: ChangingDesk;
beforeAll(async () => {
  desk = await openChangingDesk();
});
afterAll(() => desk.close());

const scopes = 'orders:read orders:review mandates:read mandates:write mandates:approve';
const rule = (...signers: object[]) => ({ power: '*', signers });
const upload = async (cnpj: string, name: string): Promise<string> => {
  const path = `/v1/mandates/companies/${cnpj}/documents?name=${name}`;
  return (await desk.upload<{ sha256: string }>(path, await desk.own(scopes), pdfOf(name))).body.sha256;
};
const propose = async (record: object) =>
  desk.call<ChangeView>('POST', '/v1/mandates/changes', {
    as: await desk.own(scopes),
    body: { records: { companies: [record] }, reason: 'Conforme os documentos.' },
  });
const approve = async ({ id, digest }: ChangeView): Promise<void> => {
  await desk.call('POST', `/v1/mandates/changes/${id}/approve`, {
    as: await desk.token('CRD01', scopes),
    body: { digest },
  });
  await desk.settle();
};
const pdfText = async ({ orderKey }: OrderView): Promise<string[]> => {
  const headers = { authorization: `Bearer ${await desk.own()}` };
  const response = await fetch(`${desk.url}/v1/orders/${orderKey}/document`, { headers });
  return pagesOf(Buffer.from(await response.arrayBuffer()));
};
const citedBy = ({ parties }: OrderView) =>
  parties[0]?.presentation.grounds?.map(({ citations }) =>
    citations.map(({ subject, source }) => `${subject}: ${source}`),
  );

describe("the legal basis (grounds) of an order's decision", () => {
  it('an order cites the legal instrument, clause, mandate version and approver used in its decision, even after a later mandate change', async () => {
    const holding = await desk.company(
      [p('H', 'diretor', { instrument: 'e', clause: 'Art. 12' })],
      [rule({ diretor: 1 })],
      {
        name: 'Horizonte Participações S.A.',
        instruments: [{ id: 'e', kind: 'estatuto' }],
      },
    );
    const first = await desk.company([], []);
    const sha256 = await upload(first.cnpj, 'contrato.pdf');
    const text = 'A sociedade é representada pela sócia ou por um substabelecido.';
    const record = {
      ...first,
      instruments: [
        {
          id: 'c',
          kind: 'contrato_social',
          title: '5ª alteração',
          issued: '2020-02-01',
          registry: 'JUCESP 123',
          document: `sha256:${sha256}`,
        },
        { id: 'p', kind: 'procuracao' },
        { id: 's', kind: 'substabelecimento', delegatedFrom: 'p' },
      ],
      people: [
        { cnpj: holding.cnpj, name: holding.name, role: 'sócia', instrument: 'c', clause: '2ª' },
        p('P', 'procurador', { instrument: 'p' }),
        p('S', 'substabelecido', { instrument: 's', delegatedBy: { cpf: cpfOfLetter('P') } }),
        p('S', 'contador', { instrument: 'c' }),
      ],
      rules: [
        {
          ...rule({ sócia: 1 }, { substabelecido: 1 }, { procurador: 2 }),
          needs: ['conselho'],
          instrument: 'c',
          clause: '7ª',
          text,
        },
        { ...rule({ sócia: 1 }), upTo: '1.00', instrument: 'c', clause: '8ª' },
      ],
      approvals: [{ fact: 'conselho', clause: 'Item 3' }],
    };
    await approve((await propose(confirmed(record))).body);
    const order = await desk.sign(await desk.orderFor(first.cnpj), 'S');
    await desk.store(confirmed(JSON.parse(JSON.stringify(record).replaceAll('7ª', '9ª'))));
    const signed = await desk.read(order);
    const contract = 'do contrato social (5ª alteração; de 01/02/2020; registro JUCESP 123)';
    expect(citedBy(signed)).toEqual([
      [
        `Horizonte Participações S.A., sócia: Cláusula 2ª ${contract}`,
        'P, procurador: Procuração',
        'S, substabelecido: Substabelecimento',
        `Regra de assinatura de Horizonte Participações S.A. e S: Cláusula 7ª ${contract}`,
        'Condição: conselho: Item 3',
      ],
      ['H, diretor: Art. 12 do estatuto'],
    ]);
    const [own, held] = signed.parties[0]?.presentation.grounds ?? [];
    expect(own).toMatchObject({ version: 2, approver: expect.any(String) });
    expect(own?.citations[3]).toMatchObject({ text, documents: [{ sha256, name: 'contrato.pdf' }] });
    expect(held).toMatchObject({ company: holding.cnpj, version: 1, approver: null });
    expect(JSON.stringify([signed.presentation, signed.parties[0]?.presentation])).not.toContain('S.A..');
    if (!hasPoppler) return;
    const printed = (await pdfText(signed)).join(' ').replace(/\s+/g, ' ');
    const cnpj = holding.cnpj.replace(/^(..)(...)(...)(....)/, '$1.$2.$3/$4-');
    for (const part of [
      'Cláusula 7ª do contrato social',
      text,
      sha256,
      `versão 2, aprovada por ${own?.approver}`,
      cnpj,
    ])
      expect(printed).toContain(part);
    expect(printed).not.toContain('S.A..');
  });
});

describe('a revoked legal instrument', () => {
  const attorney = (letter: string, more: object = {}) =>
    desk.company(
      [p('A', 'diretor'), p(letter, 'procurador', { instrument: 'p' })],
      [rule({ diretor: 1 }, { procurador: 1 })],
      {
        instruments: [{ id: 'p', kind: 'procuracao', powers: ['sign_credit_contract'], ...more }],
      },
    );
  const revoked = <Record extends { instruments?: object[] }>(record: Record, at: Date) => ({
    ...record,
    instruments: record.instruments?.map((one) => ({ ...one, revokedAt: at.toISOString() })),
  });

  it("a legal instrument's revocation is shown to the approver, updates open orders, and ends the signing power at the exact time of revocation", async () => {
    const company = await attorney('P');
    const [early, late] = [await desk.orderFor(company.cnpj), await desk.orderFor(company.cnpj)];
    const at = await desk.instant();
    const { body: change } = await propose(revoked(company, at));
    expect(change.openOrders).toMatchObject({ total: 2 });
    expect(change.records).toMatchObject([
      { loses: ['P'], differences: [{ section: 'instruments', after: { revokedAt: at.toISOString() } }] },
    ]);
    await approve(change);
    expect(combinationsOf(await desk.read(late))).toEqual(['A']);
    const notes = (await desk.read(late)).parties[0]?.people.flatMap(({ impediments }) => impediments);
    expect(notes).toEqual([expect.stringMatching(/^Poderes revogados em \d/)]);
    expect(reasonsOf(await desk.sign(late, 'P', at))).toEqual(['no_power']);
    expect((await desk.sign(early, 'P', new Date(at.getTime() - 1))).signingState).toBe('signed');
    const instruments = company.instruments?.map((one) => ({ ...one, revokedAt: false }));
    expect((await propose({ ...company, instruments })).body.records).toMatchObject([
      { gains: ['P'], differences: [{ before: { revokedAt: at.toISOString() } }] },
    ]);
  });

  it('a legal instrument can cite only an uploaded file, and is erased together with the only person it empowers', async () => {
    const plain = await attorney('E');
    const filed = (sha256: string) => ({
      ...plain,
      instruments: [
        { id: 'p', kind: 'procuracao', title: 'Procuração de Elisa', document: `sha256:${sha256}` },
      ],
    });
    expect((await propose(filed('0'.repeat(64)))).status).toBe(422);
    const company = filed(await upload(plain.cnpj, 'procuracao.pdf'));
    await desk.store(company);
    const erase = () =>
      eraseFromMandates(desk.db, cpfOfLetter('E'), {
        at: new Date(),
        by: 'dpo',
        reference: 'R-1',
        isHeld: false,
        dryRun: false,
      });
    expect((await erase()).kept).toMatchObject([{ ground: 'in_office' }]);
    await desk.store(revoked(company, new Date()));
    expect(await erase()).toMatchObject({ kept: [], documents: { removed: 1, kept: [] } });
    expect((await desk.db.query(`SELECT FROM versoes_mandato WHERE conteudo LIKE '%Elisa%'`)).rowCount).toBe(
      0,
    );
  });
});

describe('a review', () => {
  const reviewer = () => desk.token('*', 'orders:review orders:read');

  it('a review asks only questions that can change the result, but accepts answers to others too', async () => {
    const reservations = ['Só capital de giro.'];
    const company = await desk.company(
      [
        p('A', 'diretor'),
        p('X', 'diretor', { reservations, revokedAt: new Date().toISOString() }),
        p('C', 'contador', { reservations }),
        p('P', 'procurador', { reservations, upTo: '1.00' }),
      ],
      [{ ...rule({ diretor: 1 }, { procurador: 1 }), needs: ['conselho'] }],
    );
    const order = await desk.orderFor(company.cnpj);
    const as = await reviewer();
    const { body } = await desk.call<{ questions: object[]; digest: string }>(
      'GET',
      `/v1/orders/${order.orderKey}/review`,
      { as },
    );
    expect(body.questions).toMatchObject([{ kind: 'fact', fact: 'conselho' }]);
    const person = order.parties[0]?.people.find(({ name }) => name === 'C')?.id;
    const settlements = [
      { kind: 'fact', party: 0, fact: 'conselho', outcome: 'holds' },
      { kind: 'reservation', party: 0, person, reservation: 0, outcome: 'does_not_apply' },
    ];
    await desk.post(
      order,
      'review',
      { reason: 'O conselho aprovou.', evidence: 'Ata 1', settlements, digest: body.digest },
      as,
    );
    expect(
      combinationsOf(await desk.until(order.orderKey, ({ verdict }) => verdict === 'quorum', { as })),
    ).toEqual(['A']);
  });

  it("a review lists the unreviewed rules that apply to each party's own act", async () => {
    const clause = (power: string, more: object = {}) => ({
      power,
      review: true,
      text: 'Conforme o acordo de sócios.',
      ...more,
    });
    const requester = await desk.company([p('A', 'diretor')], [clause('*')]);
    const guarantor = await desk.company(
      [p('B', 'diretor')],
      [clause('sign_guarantee'), clause('sign_guarantee', { until: '2020-01-01' })],
    );
    const order = await desk.orderFor(requester.cnpj, {
      guarantors: [{ type: 'company', document: guarantor.cnpj }],
    });
    expect(order.parties.map(({ doubts }) => doubts)).toMatchObject([
      [{ rule: 'regra-1' }],
      [{ rule: 'regra-1' }],
    ]);
    const alone = await desk.orderFor(
      (await desk.company([p('A', 'diretor')], [rule({ diretor: 1 })])).cnpj,
      { guarantors: [{ type: 'company', document: guarantor.cnpj }] },
    );
    const { body } = await desk.call<{ items: OrderView[] }>('GET', '/v1/reviews', { as: await reviewer() });
    expect(body.items.find(({ orderKey }) => orderKey === alone.orderKey)).toMatchObject({
      doubts: { rules: 1 },
    });
  });
});
