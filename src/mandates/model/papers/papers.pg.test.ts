// @module-tag slow

import { afterAll, beforeAll, expect, it } from 'vitest';
import { confirmed, withActsConfirmed } from '../../../../test/services/builders/confirmed.ts';
import { isDecided } from '../../../../test/services/builders/desk.ts';
import { cnpjNumber, cpfNumber } from '../../../../test/services/builders/document-numbers.ts';
import {
  combinationsOf,
  type MandatesDesk,
  openMandatesDesk,
} from '../../../../test/services/builders/mandates.ts';
import { eraseFromMandates } from '../../erasure/erasure.ts';
import { analyseCompanies } from '../../worklist/analyse-companies.ts';
import { operator, withWorkList } from '../../worklist/work-list.ts';

let desk: MandatesDesk;
beforeAll(async () => {
  desk = await openMandatesDesk();
  await desk.parts.jobs.unschedule('mandate-work-list', '');
  await desk.apply({ areas: [{ id: 'JUR01', name: 'Jurídico', notify: false }] });
});
afterAll(() => desk.close());

const person = (n: number, name: string, role: string, more = {}) => ({
  cpf: cpfNumber(n),
  name,
  role,
  ...more,
});
const anyAdministrator = { power: '*', signers: [{ administrador: 1 }] };
const cariri = {
  cnpj: cnpjNumber(1),
  name: 'Cariri',
  instruments: [
    { id: 'conta-rita', kind: 'procuracao', grantedBy: [cpfNumber(9)] },
    { id: 'credito', kind: 'procuracao' },
  ],
  people: [
    person(1, 'Antônio', 'administrador'),
    person(2, 'Rita', 'procurador', { instrument: 'conta-rita' }),
    person(3, 'Tiago', 'procurador', { instrument: 'credito' }),
  ],
  rules: [
    anyAdministrator,
    { power: 'open_account', signers: [{ procurador: 1 }], instrument: 'conta-rita' },
    { power: 'sign_credit_contract', signers: [{ procurador: 1 }], instrument: 'credito' },
  ],
};
const bakery = {
  cnpj: cnpjNumber(2),
  name: 'Pão & Cia',
  people: [person(4, 'Helena', 'administrador'), person(5, 'Otávio', 'administrador')],
  rules: [anyAdministrator, { power: 'sign_guarantee', signers: [{ administrador: 'all' }] }],
};
const aracati = {
  cnpj: cnpjNumber(3),
  name: 'Aracati',
  people: [
    person(6, 'Marcos', 'diretor', { title: 'Diretor-Presidente' }),
    person(7, 'Lúcia', 'diretor'),
    person(8, 'Caio', 'diretor'),
  ],
  rules: [{ power: '*', signers: [{ diretor: 2 }] }],
};
const signers = async ({ cnpj }: { cnpj: string }, power: string) =>
  combinationsOf(await desk.orderFor(cnpj, { power }));

const waiting = async (now = new Date()): Promise<string[]> => {
  await analyseCompanies({
    db: desk.db,
    clock: () => now,
    onFailure: (_, error) => expect.unreachable(String(error)),
  });
  const { items } = await withWorkList(desk.db, { now, days: 30, reader: operator }, (list) =>
    list.page('waiting', undefined, 10),
  );
  return items.map(
    ({ company, kind, what }) =>
      `${company?.name}: ${kind === 'clause' ? /regra \d/i.exec(what)?.[0].toLowerCase() : kind}`,
  );
};

it('everyday papers draw no lasting warning, and orders get the signers that they name', async () => {
  const { stdout, stderr } = await desk.apply(
    { companies: [cariri, bakery, aracati].map(withActsConfirmed) },
    '--json',
  );
  expect(JSON.parse(stdout).warnings).toEqual([]);
  expect(stderr.trimEnd().split('\n')).toEqual([
    'Cariri: warning: instruments[0]: the procuração "conta-rita" was granted by people who, by the rules on record, may not grant one on their own',
    'Cariri: warning: instruments[1]: the procuração "credito" does not say who granted it; add "grantedBy" to have that checked',
  ]);

  expect(await signers(cariri, 'open_account')).toEqual(['Antônio', 'Rita']);
  expect(await signers(cariri, 'sign_credit_contract')).toEqual(['Antônio', 'Tiago']);
  expect(await signers(bakery, 'sign_guarantee')).toEqual(['Helena + Otávio']);
  expect(await signers(aracati, 'sign_guarantee')).toEqual([
    'Caio + Lúcia',
    'Caio + Marcos',
    'Lúcia + Marcos',
  ]);
  expect((await desk.db.query("SELECT FROM partes WHERE entrada LIKE '%conta-rita%'")).rowCount).toBe(0);
});

it.each([
  [{ power: 'sign_guarantee', signers: [{ administrador: 2 }] }, { prevails: false }],
  [{ review: true, text: 'Ou por procurador.' }, { addsSigners: false }],
])('the work list asks about %j until the record has the answer', async (clause, answer) => {
  const store = (more: object) =>
    desk.apply({
      companies: [
        withActsConfirmed({
          ...bakery,
          rules: [
            { ...anyAdministrator, upTo: '100.00' },
            { power: '*', ...clause, ...more },
          ],
        }),
      ],
    });

  await store({});
  expect(await waiting()).toEqual(['Pão & Cia: regra 2']);
  await store(answer);
  expect(await waiting()).toEqual([]);
});

it('overlapping procurações share one monthly limit', async () => {
  const limits = [{ per: 'month', upTo: '150000.00' }];
  const people = cariri.instruments.map(({ id }) =>
    person(2, 'Rita', 'procurador', { instrument: id, limits }),
  );
  const record = {
    ...cariri,
    cnpj: cnpjNumber(4),
    people,
    rules: [{ power: '*', signers: [{ procurador: 1 }] }],
  };
  await desk.apply({ companies: [confirmed(record)] });

  const place = async () => (await desk.orderFor(record.cnpj, { amountCents: 7_500_000 })).verdict;
  expect([await place(), await place(), await place()]).toEqual(['quorum', 'quorum', 'no_quorum']);
});

it('erasing the person who granted a procuração leaves it in force', async () => {
  await desk.apply({ companies: [cariri] });
  const request = { by: 'dpo', reference: 'LGPD-1', at: new Date(), isHeld: false, dryRun: false };

  expect((await eraseFromMandates(desk.db, cpfNumber(9), request)).kept).toEqual([]);
  expect(
    (await desk.db.query('SELECT FROM versoes_mandato WHERE strpos(conteudo, $1) > 0', [cpfNumber(9)]))
      .rowCount,
  ).toBe(0);
  expect(await signers(cariri, 'open_account')).toEqual(['Antônio', 'Rita']);
});

const questions = async ({ cnpj }: { cnpj: string }, power: string): Promise<(string | null)[]> => {
  const { orderKey } = await desk.orderFor(cnpj, { power });
  const as = await desk.token('*', 'orders:review orders:read');
  const { body } = await desk.call<{ questions?: { text: string | null }[] }>(
    'GET',
    `/v1/orders/${orderKey}/review`,
    { as },
  );
  return (body.questions ?? []).map(({ text }) => text);
};

it("shows a reviewer the condition of an attorney's grant, also while its renewal overlaps it", async () => {
  const reservations = ['Só a conta 123-4.'];
  const papers = ['antiga', 'nova'];
  const company = {
    cnpj: cnpjNumber(20),
    name: 'Sertão',
    instruments: papers.map((id) => ({ id, kind: 'procuracao', powers: ['operate_account'] })),
    people: papers.map((instrument) => person(20, 'Rita', 'procurador', { instrument, reservations })),
    rules: papers.map((instrument) => ({
      power: 'operate_account',
      signers: [{ procurador: 1 }],
      instrument,
    })),
  };
  await desk.apply({ companies: [company] });

  expect([...new Set(await questions(company, 'operate_account'))]).toEqual(reservations);
});

it('sends a mortgage to review if guarantees are forbidden, even if a rule names the act', async () => {
  const rules = [anyAdministrator, { power: 'sign_guarantee', forbid: true }];
  const company = {
    cnpj: cnpjNumber(21),
    name: 'Agreste',
    people: [person(21, 'Ivo', 'administrador')],
    rules,
  };
  await desk.apply({ companies: [withActsConfirmed(company)] });
  expect(await questions(company, 'encumber_real_estate')).toEqual([
    expect.stringContaining('dívida da própria empresa'),
  ]);
  expect(await signers(company, 'sell_real_estate')).toHaveLength(1);

  const mortgage = { ...anyAdministrator, power: 'encumber_real_estate', prevails: false };
  await desk.apply({ companies: [withActsConfirmed({ ...company, rules: [...rules, mortgage] })] });
  expect(await questions(company, 'encumber_real_estate')).toHaveLength(1);
});

it('an order that names conditional attorneys is reviewed, with each question once while a renewal overlaps', async () => {
  const cnpj = cnpjNumber(8);
  const papers = ['antiga', 'nova'];
  const reservations = ['Só a conta 1234-5.'];
  await desk.apply({
    companies: [
      {
        cnpj,
        name: 'Iório',
        instruments: papers.map((id) => ({ id, kind: 'procuracao', powers: ['open_account'] })),
        people: [
          person(80, 'Alice', 'administrador'),
          ...papers.flatMap((instrument) =>
            ['Paulo', 'Queila', 'Rui'].map((name, n) =>
              person(81 + n, name, 'procurador', { instrument, reservations }),
            ),
          ),
        ],
        rules: [
          anyAdministrator,
          ...papers.map((instrument) => ({
            power: 'open_account',
            signers: [{ procurador: 2 }],
            instrument,
          })),
        ],
      },
    ],
  });
  const as = await desk.token('*', 'orders:read orders:review mandates:read');
  const named = (...people: number[]) =>
    desk.orderFor(cnpj, { power: 'open_account', signers: people.map((n) => cpfNumber(n)) });

  const reviewed = async (outcome: string) => {
    const order = await named(81, 82);
    expect(order.waiting).toMatchObject({ reason: 'needs_review' });
    expect(order.parties[0]?.presentation).toMatchObject({
      verdict: 'undetermined',
      rule: 'A regra pede 1 administrador, isoladamente; ou 2 procuradores, em conjunto.',
    });

    const path = `/v1/orders/${order.orderKey}/review`;
    type Asked = { person: { id: string; name: string }; group: { id: string }; reservation: number };
    const { questions, digest } = (
      await desk.call<{ questions: Asked[]; digest: string }>('GET', path, { as })
    ).body;
    expect(questions.map((one) => one.person.name).sort()).toEqual(['Paulo', 'Queila']);

    const settlements = questions.map((one) => ({
      kind: 'reservation',
      party: 0,
      person: one.person.id,
      group: one.group.id,
      reservation: one.reservation,
      outcome,
    }));
    const body = { reason: 'Conferida a conta.', evidence: 'Procuração', settlements, digest };
    expect((await desk.call('POST', path, { as, body })).status).toBe(202);
    return desk.until(order.orderKey, isDecided, { as });
  };

  const { parties } = await reviewed('does_not_apply');
  expect(parties[0]?.people.flatMap(({ name, signer }) => (signer ? name : [])).sort()).toEqual([
    'Paulo',
    'Queila',
  ]);
  expect((await reviewed('applies')).failureReason).toBe('signers_not_enough');
  expect((await named(81)).failureReason).toBe('signers_not_enough');
});
