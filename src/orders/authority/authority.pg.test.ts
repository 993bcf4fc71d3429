// @module-tag slow
import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { register } from '../../mandates/cli.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { openDecisions } from '../../quorum/quorum.ts';
import { setApprovalUses } from '../store/approval-uses.ts';
import { checkAuthority, type Signer } from './authority.ts';

let database: TestDatabase;
const decisions = openDecisions();
const apply = async (stdin: string): Promise<void> => {
  await runCommand(register, ['mandates', 'apply', '-'], { pool: database.pool, stdin });
};

beforeAll(async () => {
  database = await testDatabase();
  await apply(await readFile(new URL('../../../examples/mandates/aurora.yaml', import.meta.url), 'utf8'));
});
afterAll(async () => {
  await decisions.close();
  await database.drop();
});

const aurora = '11222333000181';
const [helena, otavio, rita] = ['90000030163', '90000030244', '90000030325'];

const by = (cpf: string | null, change: Partial<Signer> = {}): Signer => ({
  status: 'valid',
  cpf,
  holder: 'person',
  signedAt: '2025-06-10T13:00:00Z',
  timeSource: 'claimed',
  ...change,
});
const stamped = { timeSource: 'timestamp' } as const;

const ask = (company: string, reais: number, signers: Signer[], usesStoredPowers = true) =>
  checkAuthority(
    { db: database.pool, decisions, usesStoredPowers },
    {
      company,
      power: 'sign_credit_contract',
      amountCents: Math.round(reais * 100),
      signers,
      receivedAt: new Date(),
      client: 'test',
    },
  );

const [ana, bia] = [cpfNumber(1), cpfNumber(2)];
let companies = 0;
/**
 * Stores a company in which either of two directors may sign. The arguments override fields of the director
 * Ana and of the company's record.
 */
const companyWith = async (anaEntry: object, record: object = {}): Promise<string> => {
  const cnpj = cnpjNumber(++companies);
  const people = [
    { cpf: ana, name: 'Ana Reis', role: 'diretor', from: '2024-01-01', ...anaEntry },
    { cpf: bia, name: 'Bia Luz', role: 'diretor', from: '2024-01-01' },
  ];
  const rules = [{ power: '*', signers: [{ diretor: 1 }] }];
  await apply(JSON.stringify({ companies: [{ cnpj, name: 'Empresa Ltda', people, rules, ...record }] }));
  return cnpj;
};

describe('a company whose mandate was stored after the signatures were made', () => {
  it('one director has authority up to the amount limit, and for a larger amount the result names the missing signers', async () => {
    expect(await ask(aurora, 50_000, [by(helena)])).toMatchObject({
      authority: 'sufficient',
      authorityText: expect.stringContaining('on an assumption'),
      beforeRecord: true,
    });
    const above = await ask(aurora, 50_000.01, [by(helena)]);
    expect(above.authority).toBe('insufficient');
    expect(above.missing.map((set) => set.map(({ cpf }) => cpf)).sort()).toEqual([[otavio], [rita]]);
    expect(above.authorityText).toContain('Otávio Lins');
  });

  it('two signers together have authority, but two signatures with one CPF count once', async () => {
    expect((await ask(aurora, 100_000, [by(rita), by(helena)])).authority).toBe('sufficient');
    expect(await ask(aurora, 100_000, [by(helena), by(helena)])).toMatchObject({
      authority: 'insufficient',
      signers: [{ standing: 'counts' }, { standing: 'repeated' }],
    });
  });

  it('signatures give no quorum if they are invalid, lack a CPF, or come from a non-representative, a company certificate or an electronic seal', async () => {
    const result = await ask(aurora, 100, [
      by(helena, { holder: 'company' }),
      by(null, { holder: 'seal' }),
      by(ana),
      by(otavio, { status: 'invalid' }),
      by(null),
    ]);
    expect(result.authority).toBe('insufficient');
    expect(result.signers.map(({ standing }) => standing)).toEqual([
      'company_certificate',
      'seal',
      'not_a_representative',
      'not_valid',
      'no_cpf',
    ]);
  });
});

describe('the time of a signature', () => {
  it.each([
    ['has ended since', { until: '2025-12-31' }, 'sufficient'],
    ['began later', { from: '2025-07-01' }, 'insufficient'],
  ])(
    "authority is decided with a trusted timestamp, but undetermined with only a claimed signing time, if the signer's term of office %s",
    async (_, term, proven) => {
      const company = await companyWith(term);
      expect((await ask(company, 100, [by(ana, stamped)])).authority).toBe(proven);
      expect(await ask(company, 100, [by(ana)])).toMatchObject({
        authority: 'undetermined',
        authorityReason: 'claimed_time',
        signers: [{ standing: 'unconfirmed' }],
      });
    },
  );

  it("a signature that claims a time before the signer's term of office is not proof of authority, even if timestamped during the term", async () => {
    const late = [by(ana, { ...stamped, claimedAt: '2025-05-01T13:00:00Z' })];
    expect((await ask(await companyWith({ from: '2025-06-01' }), 100, late)).authorityReason).toBe(
      'claimed_time',
    );
    expect((await ask(await companyWith({}), 100, late)).authority).toBe('sufficient');
    expect((await ask(await companyWith({ until: '2025-06-01' }), 100, late)).authority).toBe('insufficient');
  });

  it('a signer whose term of office has not begun has no authority, even if the signature is dated in the future, within that term', async () => {
    const company = await companyWith({ from: '2098-01-01' });
    expect((await ask(company, 100, [by(ana, { signedAt: '2098-06-01T00:00:00Z' })])).authority).toBe(
      'insufficient',
    );
  });
});

describe('undetermined authority', () => {
  it.each([
    ['needs_review', { reservations: ['Só com o aval do conselho.'] }],
    ['period_limit', { limits: [{ upTo: '1000.00', per: 'month' }] }],
  ])(
    "a signer's unreviewed restriction or period limit leaves authority undetermined (%s), unless another signer is sufficient",
    async (authorityReason, entry) => {
      const company = await companyWith(entry);
      expect(await ask(company, 100, [by(ana)])).toMatchObject({
        authority: 'undetermined',
        authorityReason,
      });
      expect((await ask(company, 100, [by(ana), by(bia)])).authority).toBe('sufficient');
    },
  );

  it("an act beyond what orders have left of an approval's ceiling needs a review", async () => {
    const company = await companyWith(
      {},
      {
        rules: [{ power: '*', needs: ['conselho'], signers: [{ diretor: 1 }] }],
        facts: { conselho: 'aprovação do conselho' },
        approvals: [{ fact: 'conselho', upTo: '5000.00', from: '2024-01-01', until: '2099-12-31' }],
      },
    );
    expect((await ask(company, 4_000, [by(ana)])).authority).toBe('sufficient');

    const use = {
      orderKey: 'first',
      company,
      fact: 'conselho',
      power: 'sign_credit_contract',
      contractId: null,
    };
    await transaction(database.pool, (tx) =>
      setApprovalUses(tx, 'first', [{ ...use, amountCents: 400_000, at: new Date() }]),
    );

    expect((await ask(company, 4_000, [by(ana)])).authorityReason).toBe('needs_review');
    expect((await ask(company, 1_000, [by(ana)])).authority).toBe('sufficient');
  });

  it("signers' authority is undetermined if a rule forbids the act on one platform only and the check names no platform", async () => {
    const rules = [
      { power: '*', signers: [{ diretor: 1 }] },
      { power: 'sign_credit_contract', forbid: true, channels: ['bankline'] },
    ];
    expect((await ask(await companyWith({}, { rules }), 100, [by(ana)])).authorityReason).toBe(
      'platform_or_product',
    );
  });

  it('authority is undetermined if a mandate names too many products to evaluate them all', async () => {
    const products = Array.from({ length: 24 }, (_, n) => `produto-${n}`);
    const limits = [{ upTo: '1000.00', per: 'act', products }];
    expect((await ask(await companyWith({ limits }), 100, [by(ana)])).authorityReason).toBe(
      'platform_or_product',
    );
  });

  it('authority is undetermined if it depends on an indeterminate signature', async () => {
    const result = await ask(aurora, 100_000, [by(helena), by(otavio, { status: 'indeterminate' })]);
    expect(result).toMatchObject({ authority: 'undetermined', authorityReason: 'indeterminate_signature' });
  });

  it("signers' authority is undetermined if the company's mandate is unknown, is kept in a partner system or awaits confirmation", async () => {
    expect((await ask(cnpjNumber(99), 100, [by(ana)])).authorityReason).toBe('unknown_company');
    expect((await ask(aurora, 100, [by(helena)], false)).authorityReason).toBe('partner_source');
    const company = await companyWith({});
    await database.pool.query(
      `INSERT INTO unconfirmed_mandates (tipo, chave, hash_sha256, changed_at) VALUES ('companies', $1, '', now())`,
      [company],
    );
    expect(await ask(company, 100, [by(ana)])).toMatchObject({
      authority: 'undetermined',
      authorityReason: 'unconfirmed_mandate',
    });
  });
});
