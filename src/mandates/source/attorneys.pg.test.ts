// @module-tag slow
import { hash } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { cpfOfPerson } from '../../../sandbox/natural-persons.ts';
import {
  type ChangingDesk,
  cpfOfLetter,
  openChangingDesk,
  reasonsOf,
  representative,
} from '../../../test/services/builders/changing-desk.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { isDecided } from '../../../test/services/builders/desk.ts';
import { combinationsOf } from '../../../test/services/builders/mandates.ts';
import { contractPdf, signPdf } from '../../../test/services/builders/signed-pdfs.ts';
import { testAuthority } from '../../../test/services/builders/signing-authority.ts';
import { register } from '../../privacy/cli.ts';
import { eraseFromMandates } from '../erasure/erasure.ts';
import { checkEntry } from '../model/check.ts';
import { guardUnconfirmed } from '../restore/guard.ts';
import { withMandates } from './sources.ts';

const authority = testAuthority();
let folder: string;
let desk: ChangingDesk;
let cnpj: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'lastro-attorneys-'));
  desk = await openChangingDesk({
    PARTNERS_URL: undefined,
    MANDATES_FIRST: 'true',
    SIGNATURE_TRUST: await authority.writeTrust(folder),
  });
  ({ cnpj } = await desk.company(
    [representative('D', 'diretor')],
    [{ power: '*', allow: [{ diretor: 1 }] }],
  ));
});
afterAll(async () => {
  await desk.close();
  await rm(folder, { recursive: true });
});

const [loan, guarantee] = ['sign_credit_contract', 'sign_guarantee'];
const adult = (name: string, more: object = {}) => ({
  cpf: cpfOfLetter(name),
  name,
  born: '1970-01-01',
  maritalStatus: 'unmarried',
  ...more,
});
const married = (name: string, spouse: string, more: object = {}) =>
  adult(name, { maritalStatus: 'married', spouse: cpfOfLetter(spouse), ...more });
const granting = (holders: string, power: string, more: object = {}) => ({
  instruments: [
    { id: 'p', kind: 'procuracao', issued: '2020-01-01', powers: [power], upTo: '100000.00', ...more },
  ],
  people: [...holders].map((name) => representative(name, 'procurador', { instrument: 'p' })),
});

const store = async (...people: object[]): Promise<void> => {
  await desk.tick();
  await desk.apply({ people });
  await desk.settle();
};
const orderOf = (document: string, more: object = {}) =>
  desk.orderFor('', { requester: { type: 'person', document }, ...more });
const guaranteedBy = (document: string, more: object = {}) =>
  desk.orderFor(cnpj, { guarantors: [{ type: 'person', document }], ...more });

it('an attorney signs for a requester, only for the acts and amounts of the procuração', async () => {
  const { cpf } = adult('A');
  await store(adult('A', granting('P', loan)));

  const order = await orderOf(cpf);
  expect(combinationsOf(order)).toEqual(['A', 'P']);
  expect(order.parties[0]?.presentation?.people[1]).toMatchObject({
    capacity: 'procurador(a) de A',
    standing: 'signs',
  });
  expect((await desk.sign(order, 'P')).signingState).toBe('signed');

  for (const more of [{ amountCents: 10_000_001 }, { amountCents: null }, { power: 'issue_credit_note' }])
    expect(combinationsOf(await orderOf(cpf, more))).toEqual(['A']);
  expect(combinationsOf(await guaranteedBy(cpf), 1)).toEqual(['A']);
});

it("a guarantor's attorney still needs the spouse, or the spouse's attorney", async () => {
  await store(married('G', 'S', granting('P', guarantee)), married('S', 'G', granting('Q', guarantee)));

  const order = await guaranteedBy(cpfOfLetter('G'));
  expect(combinationsOf(order, 1)).toEqual(['G + Q', 'G + S', 'P + Q', 'P + S']);
  expect((await desk.sign(order, 'DP')).signingState).toBe('awaiting_signatures');
  expect((await desk.sign(order, 'Q')).signingState).toBe('signed');
});

it("a guarantor who consents as the spouse's attorney goes to review", async () => {
  await store(married('H', 'W'), married('W', 'H', granting('H', guarantee)));
  const both = await guaranteedBy(cpfOfLetter('H'));
  expect(combinationsOf(both, 1)).toEqual(['H + W']);
  expect((await desk.sign(both, 'DH')).signingState).toBe('awaiting_signatures');

  const alone = await guaranteedBy(cpfOfLetter('H'), { signers: [...'DH'].map(cpfOfLetter) });
  expect(alone.waiting?.reason).toBe('needs_review');
  await desk.answerAll(alone, 'does_not_apply');
  await desk.until(alone.orderKey, isDecided, { as: await desk.own() });
  expect((await desk.sign(alone, 'DH')).signingState).toBe('signed');
});

it("an attorney does not spare the question about a guarantor's marital status", async () => {
  const cpf = cpfOfPerson('marriage_unknown');
  await store({ cpf, name: 'M', ...granting('P', guarantee) });
  expect((await guaranteedBy(cpf)).waiting?.reason).toBe('needs_review');
});

it('joint attorneys sign together, and neither signs alone after the other is removed', async () => {
  const rules = [{ instrument: 'p', power: '*', require: [{ procurador: 'all' }] }];
  await store(adult('J', { ...granting('PQ', loan), rules }));
  expect(combinationsOf(await orderOf(cpfOfLetter('J')))).toEqual(['J', 'P + Q']);

  await store(adult('J', { ...granting('P', loan), rules }));
  expect(combinationsOf(await orderOf(cpfOfLetter('J')))).toEqual(['J']);
});

it.each([
  ['a revocation', 'K', () => adult('K', granting('P', loan, { revokedAt: new Date().toISOString() }))],
  ["the grantor's death", 'L', () => adult('L', { ...granting('P', loan), deceased: true })],
  [
    "the grantor's incapacity",
    'I',
    () => adult('I', { ...granting('P', loan), capacity: 'assisted', assistants: [cpfOfLetter('A')] }),
  ],
])('%s ends the procuração for an open order, and leaves a signed one as it is', async (_, name, changed) => {
  await store(adult(name, granting('P', loan)));
  const [signed, open] = [
    await desk.sign(await orderOf(cpfOfLetter(name)), 'P'),
    await orderOf(cpfOfLetter(name)),
  ];

  await store(changed());
  expect((await desk.sign(open, 'P')).signingState).not.toBe('signed');
  expect(reasonsOf(await desk.read(signed))).toEqual([null]);
});

it('a revocation that is entered late reaches the signatures made since', async () => {
  await store(adult('R', granting('P', loan)));
  const signed = await desk.sign(await orderOf(cpfOfLetter('R')), 'P');
  const open = await desk.sign(
    await orderOf(cpfOfLetter('R'), { guarantors: [{ type: 'company', document: cnpj }] }),
    'P',
  );

  await store(adult('R', granting('P', loan, { revokedAt: '2021-01-01T00:00:00Z' })));
  expect((await desk.sign(open, 'D')).signingState).not.toBe('signed');
  expect(await desk.read(signed)).toMatchObject({ state: 'signed', contradicted: true });
});

it("an attorney's own death ends their power", async () => {
  await store(adult('B', granting('X', loan)), adult('X', { deceased: true }));
  expect(combinationsOf(await orderOf(cpfOfLetter('B')))).toEqual(['B']);
});

it('the partner system is still asked about a grantor, who waits while it is down', async () => {
  const keys = ['deceased', 'represented', 'wife', 'somebody'] as const;
  await store(...keys.map((key) => ({ cpf: cpfOfPerson(key), name: key, ...granting('P', guarantee) })));

  for (const key of keys.slice(0, 2))
    expect((await guaranteedBy(cpfOfPerson(key))).verdict).toBe('no_quorum');
  expect(combinationsOf(await guaranteedBy(cpfOfPerson('husband')), 1)).toHaveLength(2);

  desk.sandbox.faults.add({ partner: 'people', kind: 'wrong_shape' });
  const waiting = await guaranteedBy(cpfOfPerson('somebody'));
  desk.sandbox.faults.remove();
  expect(waiting.waiting?.reason).toBe('waiting_partner');
});

it('a procuração is not used while a restore has undone a change to its grantor or holder', async () => {
  await store(adult('U', granting('V', loan)));

  for (const name of 'UV') {
    await desk.db.query(
      "INSERT INTO unconfirmed_mandates (tipo, chave, hash_sha256, changed_at) VALUES ('people', $1, '', now())",
      [cpfOfLetter(name)],
    );
    const { attorneys } = guardUnconfirmed(
      desk.db,
      withMandates(
        { ...desk.deps, config: { MANDATES_FIRST: true, MANDATES_ADD_APPROVALS: false } },
        undefined,
      ),
    );
    await expect(
      attorneys?.({ grantor: cpfOfLetter('U'), power: loan }, { requestId: 'test' }),
    ).rejects.toThrow('a restore undid');
    await desk.db.query('DELETE FROM unconfirmed_mandates');
  }
});

it("an attorney is erased from every version of the grantor's record once the procuração has ended", async () => {
  const erase = () =>
    eraseFromMandates(desk.db, cpfOfLetter('Z'), {
      by: 'dpo',
      at: new Date(),
      reference: 'r',
      dryRun: false,
      isHeld: false,
    });
  await store(adult('E', granting('Z', loan)));
  expect((await erase()).kept).toEqual([{ record: 'a person', ground: 'in_office' }]);

  await store(adult('E', granting('Z', loan, { until: '2020-12-31' })));
  expect((await erase()).kept).toEqual([]);
  const { rows } = await desk.db.query(
    'SELECT v::text FROM versoes_mandato v UNION ALL SELECT p::text FROM pessoas_mandato p',
  );
  expect(JSON.stringify(rows)).not.toMatch(new RegExp(`${cpfOfLetter('Z')}|z@empresa`));
  expect(combinationsOf(await orderOf(cpfOfLetter('E')))).toEqual(['E']);
});

it.each([
  [granting('P', '*'), '"*" is not accepted'],
  [granting('P', loan, { powers: undefined }), 'the acts that the procuração names'],
  [granting('P', loan, { kind: 'ata' }), 'expected a procuracao'],
  [{ ...granting('P', loan), people: [representative('P', 'procurador')] }, 'the id of the procuração'],
  [
    { ...granting('P', loan), rules: [{ instrument: 'p', power: '*', allow: [{ procurador: 1 }] }] },
    "only in a company's record",
  ],
])('refuses a procuração that does not bound its holder (%#)', (grants, message) => {
  expect(checkEntry('people', adult('A', grants)).issues[0]?.message).toContain(message);
});

it("a record and an order each accept the other's words for a marital status", async () => {
  await store(married('N', 'O', { maritalStatus: 'married_separate_property' }), adult('O'));
  expect(combinationsOf(await guaranteedBy(cpfOfLetter('N')), 1)).toEqual(['N']);

  const document = cpfOfLetter('O');
  expect(
    combinationsOf(
      await guaranteedBy(document, { guarantorDetails: [{ document, maritalStatus: 'widowed' }] }),
      1,
    ),
  ).toEqual(['O']);
});

it.each([{ delegatedFrom: 'p' }, {}, { withoutReserve: true }])(
  'a substabelecimento without powers has only the acts and amounts of its delegator (%j)',
  async (more) => {
    const { instruments, people } = granting('P', loan);
    const grantor = adult('C', {
      instruments: [...instruments, { id: 's', kind: 'substabelecimento', issued: '2021-01-01', ...more }],
      people: [
        ...people,
        representative('Q', 'procurador', { instrument: 's', delegatedBy: { cpf: cpfOfLetter('P') } }),
      ],
    });
    await store(grantor);

    expect(combinationsOf(await orderOf(grantor.cpf))).toContain('Q');
    for (const beyond of [{ amountCents: 10_000_001 }, { power: 'issue_cheque' }])
      expect(combinationsOf(await orderOf(grantor.cpf, beyond))).toEqual(['C']);
  },
);

it.each([
  [{ deceased: true }, { deceased: false }],
  [{ capacity: 'represented' }, { capacity: 'full' }],
])('after %j, the person and the attorney sign again only with %j', async (ended, lift) => {
  const old = adult('F', granting('P', loan));
  const previewOf = async (person: object) =>
    JSON.parse((await desk.apply({ people: [person] }, '--dry-run', '--json')).stdout).preview;
  await store({ ...old, ...lift, ...ended });

  expect(await previewOf(old)).toEqual([]);
  expect(await previewOf({ ...old, ...lift })).toMatchObject([{ gains: ['F', 'P'] }]);
  await store({ ...old, ...lift });
});

it("a PDF that the attorney signed completes the grantor's order, only within the procuração", async () => {
  await store(adult('T', granting('P', loan)));
  const attorney = authority.person('P', cpfOfLetter('P'));
  const signedOrder = async (amountCents: number) => {
    const pdf = contractPdf([`CONTRATO ${amountCents}`]);
    const contract = { sha256: hash('sha256', pdf), length: pdf.length };
    const order = await orderOf(cpfOfLetter('T'), { amountCents, contract });
    await desk.upload(
      `/v1/orders/${order.orderKey}/signed-document`,
      await desk.own(),
      signPdf(pdf, attorney),
    );
    return desk.read(order);
  };

  expect((await signedOrder(10_000_000)).signingState).toBe('signed');
  expect((await signedOrder(10_000_001)).signingState).toBe('awaiting_signatures');
});

it('`lastro erase` leaves a former attorney in no table, but keeps an order that one signed', async () => {
  const tablesWithAttorney = async (): Promise<string[]> => {
    const { rows } = await desk.db.query<{ name: string }>(
      `SELECT tablename AS name FROM pg_tables WHERE CASE WHEN schemaname = current_schema()
       THEN query_to_xml(format('SELECT t::text FROM %I t', tablename), false, false, '')::text ~ $1 END`,
      [`${cpfOfLetter('Y')}|y@empresa`],
    );
    return rows.map(({ name }) => name);
  };
  const erase = async (name: string): Promise<unknown> => {
    const env = { DATABASE_URL: desk.databaseUrl, LASTRO_HOME: desk.home };
    const args = ['erase', cpfOfLetter(name), '--reference', `LGPD-${name}`, '--json'];
    return JSON.parse((await runCommand(register, args, { pool: desk.db, env })).stdout);
  };

  await store(adult('M', granting('V', loan)));
  const signed = await desk.sign(await orderOf(cpfOfLetter('M')), 'V');
  // Use a grantor with no orders. Rechecking an order would copy attorney Y into evidence that erasure must keep.
  await store(adult('e', granting('Y', loan, { until: '2020-12-31' })));
  expect(await tablesWithAttorney()).toContain('versoes_mandato');

  await erase('Y');
  expect(await tablesWithAttorney()).toEqual([]);
  expect(combinationsOf(await orderOf(cpfOfLetter('e')))).toEqual(['e']);

  expect(await erase('V')).toMatchObject({
    desk: { erased: [], kept: [{ orderId: signed.orderKey, kept: { ground: 'retention' } }] },
  });
});
