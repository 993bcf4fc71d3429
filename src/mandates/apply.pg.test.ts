// @module-tag slow
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { cnpjNumber, cpfNumber } from '../../test/services/builders/document-numbers.ts';
import {
  combinationsOf,
  type MandatesDesk,
  openMandatesDesk,
  pdfOf,
} from '../../test/services/builders/mandates.ts';
import type { ExpectedError } from '../platform/errors.ts';

let desk: MandatesDesk;
beforeAll(async () => {
  desk = await openMandatesDesk();
});
afterAll(() => desk.close());

const example = new URL('../../examples/mandates/aurora.yaml', import.meta.url).pathname;
const aurora = '11222333000181';

const refusal = (file: object | string, ...flags: string[]): Promise<ExpectedError> =>
  desk.apply(file, ...flags).then(
    ({ stdout }) => expect.fail(`expected a refusal, found ${stdout}`),
    (error) => error,
  );

const count = async (table: string): Promise<number> =>
  (await desk.db.query(`SELECT count(*)::int AS n FROM ${table}`)).rows[0].n;

const company = (n: number, more: object = {}) => ({
  cnpj: cnpjNumber(n),
  name: `Empresa ${n}`,
  people: [{ cpf: cpfNumber(n), name: `Pessoa ${n}`, role: 'diretor' }],
  rules: [{ power: '*', signers: [{ diretor: 1 }] }],
  ...more,
});

describe('the example file, without any partner system', () => {
  it('stores the example mandates file only once if applied twice, and audits the change under the operating-system user', async () => {
    expect((await desk.mandates(['apply', example])).stdout).toContain(
      'companies: 1 new, 0 changed, 0 unchanged',
    );
    const versions = await count('versoes_mandato');
    expect(JSON.parse((await desk.mandates(['apply', example, '--json'])).stdout)).toMatchObject({
      areas: { created: 0, changed: 0, unchanged: 1 },
      companies: { created: 0, changed: 0, unchanged: 1 },
    });
    expect(await count('versoes_mandato')).toBe(versions);
    const { rows } = await desk.db.query('SELECT quem, acao FROM trilha_auditoria WHERE recurso = $1', [
      aurora,
    ]);
    expect(rows).toEqual([{ quem: userInfo().username, acao: 'mandate.apply' }]);
  });

  it('the example mandates file yields two signer combinations up to R$ 50.000,00 and three above that amount', async () => {
    const small = await desk.orderFor(aurora, { amountCents: 5_000_000 });
    expect(combinationsOf(small)).toEqual(['Helena Prado', 'Otávio Lins']);
    expect(small.evidence.map(({ partner }) => partner)).toEqual(
      expect.arrayContaining(['powers', 'registry']),
    );
    expect(small.certificate).not.toBeNull();
    expect(combinationsOf(await desk.orderFor(aurora, { amountCents: 5_000_001 }))).toEqual([
      'Helena Prado + Otávio Lins',
      'Helena Prado + Rita Sales',
      'Otávio Lins + Rita Sales',
    ]);
  });

  it('refuses to look up powers for an order that was accepted through a partner system if PARTNERS_URL is not set', async () => {
    const call = { requestId: 'r', account: { areaId: 'CRD01', flow: 'assembly' as const } };
    await expect(
      desk.parts.partners.powers({ company: cnpjNumber(999), power: 'open_account' }, call),
    ).rejects.toThrow('PARTNERS_URL is not set');
  });

  it('finds no representatives for a company that is not stored', async () => {
    expect((await desk.orderFor(cnpjNumber(999))).failureReason).toBe('no_representatives');
  });
});

describe('an invalid file', () => {
  it('rejects an invalid mandates file as a whole, and reports the line and reason of every error', async () => {
    const before = await count('versoes_mandato');
    const error = await refusal(`companies:
  - { cnpj: "${cnpjNumber(1)}", name: Boa }
  - cnpj: 11.222.333/0001-80
    name: Ruim
    people:
      - { cpf: 900.000.301-64, name: A, role: diretor }
      - { cpf: 900.000.302-44, name: B, role: diretor, untill: 2030-01-01 }
      - { cpf: 900.000.303-25, name: C, role: diretor, until: 2030-02-30 }
    rules:
      - { power: "*", upTo: 50.000, signers: [{ diretor: 0 }] }
      - { power: sign_credit, forbid: true }
  - { cnpj: "${cnpjNumber(1)}", name: Repetida }
empresas: []
`);
    expect(error.exitCode).toBe(2);
    expect(
      error.message
        .split('\n')
        .slice(1)
        .map((line) => line.replace('standard input, ', '')),
    ).toEqual([
      expect.stringMatching(/^line 3: cnpj: expected a CNPJ/),
      expect.stringMatching(/^line 6: people\[0\].cpf: expected a CPF/),
      'line 7: people[1].untill: unknown field',
      expect.stringMatching(/^line 8: people\[2\].until: expected a date/),
      expect.stringMatching(/^line 10: rules\[0\].upTo: expected an amount/),
      expect.stringMatching(/^line 10: rules\[0\].signers\[0\].diretor: expected/),
      expect.stringMatching(/^line 11: rules\[1\].power: "sign_credit" is not one of the powers/),
      'line 12: this record is already listed at line 2',
      expect.stringMatching(/^line 13: empresas: expected one of/),
    ]);
    expect(await count('versoes_mandato')).toBe(before);
  });

  const ana = { cpf: cpfNumber(1), name: 'Ana', role: 'diretor' };
  const bia = { cpf: cpfNumber(2), name: 'Bia', role: 'diretor' };
  it.each([
    ['overlaps', { people: [ana, { ...ana, role: 'DIRETOR', from: '2020-01-01' }] }],
    ['on or after "from"', { people: [{ ...ana, from: '2021-01-01', until: '2020-01-01' }] }],
    ['a different name', { people: [ana, { ...ana, name: 'Bia', role: 'procurador' }] }],
    ['expected a string', { people: [{ ...ana, until: null }] }],
    ['exactly one of', { rules: [{ power: '*' }] }],
    ['a weight for everyone', { rules: [{ power: '*', signers: [{ diretor: { weight: 'majority' } }] }] }],
    [
      'with.limite',
      {
        rules: [{ power: '*', template: 'isoladamente-ate-o-limite', with: { administradores: 'diretor' } }],
      },
    ],
    ['a fact that a rule depends on', { approvals: [{ fact: 'conselho' }] }],
    [
      'depend on themselves',
      {
        people: [
          { ...ana, delegatedBy: { cpf: bia.cpf } },
          { ...bia, delegatedBy: { cpf: ana.cpf } },
        ],
      },
    ],
    ['no such file', { documents: ['missing.pdf'] }],
    ['no document with this hash', { documents: [`sha256:${'a'.repeat(64)}`] }],
  ])('the error for an invalid mandates file names the cause: %s', async (words, change) => {
    expect((await refusal({ companies: [company(1, change)] })).message).toContain(words);
  });

  it.each(['', 'companies: [', 'companies:\n  - rules: [{ power: * }]', 'companies: 3'])(
    'rejects the malformed file %j with a line number',
    async (text) => {
      expect((await refusal(text)).message).toMatch(/line \d/);
    },
  );
});

describe('a valid file', () => {
  it('a YAML mandates file may have an unquoted CPF with leading zeros, YAML anchors, and roles that differ in case or accents', async () => {
    await desk.apply(`companies:
  - cnpj: ${cnpjNumber(10)}
    name: Zeros
    people: [{ cpf: 01234567890, name: Zé, role: Sócio }]
    rules: &usual [{ power: "*", upTo: 100000, signers: [{ SOCIO: all }] }]
  - { cnpj: ${cnpjNumber(11)}, name: Outra, rules: *usual }
`);
    expect((await desk.orderFor(cnpjNumber(10))).parties[0]?.people).toMatchObject([
      { document: '01234567890', signer: true },
    ]);
  });

  it('stores nothing in a dry run, and warns of a role that nobody has', async () => {
    const before = await count('versoes_mandato');
    const file = { companies: [company(12, { rules: [{ power: '*', signers: [{ diretr: 1 }] }] })] };
    const { stdout, stderr } = await desk.apply(file, '--dry-run');
    expect(stdout).toContain('companies: 1 new');
    expect(stderr).toMatch(/line \d+: warning: .*nobody has the role "diretr"/);
    expect(await count('versoes_mandato')).toBe(before);
  });

  it('activates a change immediately as one new version, even if it is applied twice concurrently', async () => {
    await desk.apply({ companies: [company(13)] });
    expect((await desk.orderFor(cnpjNumber(13))).verdict).toBe('quorum');
    const denied = { companies: [company(13, { people: [{ ...company(13).people[0], access: false }] })] };
    await Promise.all([desk.apply(denied), desk.apply(denied)]);
    expect((await desk.orderFor(cnpjNumber(13))).failureReason).toBe('no_channel_access');
    expect((await desk.orderFor(cnpjNumber(13), { platform: 'branch' })).verdict).toBe('quorum');
    expect(await count(`versoes_mandato WHERE chave = '${cnpjNumber(13)}'`)).toBe(2);
  });

  it('accepts a file that defines a power after using it', async () => {
    const rules = [{ power: 'sell_real_estate', signers: [{ diretor: 1 }] }];
    await desk.apply({
      companies: [company(14, { rules })],
      powers: [{ key: 'sell_real_estate', name: 'Vender imóvel' }],
    });
    expect((await desk.orderFor(cnpjNumber(14), { power: 'sell_real_estate' })).verdict).toBe('quorum');
  });

  it.each([['yaml'], ['json']])(
    'exports mandates as %s with their documents, and applying the export changes nothing',
    async (format) => {
      const folder = join(desk.home, format);
      await mkdir(folder);
      await writeFile(join(folder, 'estatuto.pdf'), pdfOf('estatuto'));
      await writeFile(
        join(folder, 'in.json'),
        JSON.stringify({ companies: [company(15, { documents: ['estatuto.pdf'] })] }),
      );
      await desk.mandates(['apply', join(folder, 'in.json')]);
      const out = join(folder, `out.${format}`);
      await desk.mandates(['export', '--out', out, '--documents', join(folder, 'documents')]);
      const [path = ''] = /documents\/\w+\/estatuto.pdf/.exec(await readFile(out, 'utf8')) ?? [];
      expect(await readFile(join(folder, path))).toEqual(pdfOf('estatuto'));
      expect((await desk.mandates(['apply', out])).stdout).toMatch(
        /^(\w+: 0 new, 0 changed, \d+ unchanged\n){3}$/,
      );
    },
  );

  it('exports the mandates as they were on a past day', async () => {
    await desk.db.query(
      `UPDATE versoes_mandato SET vigente_desde = '2020-03-01T02:59:00Z' WHERE chave = $1 AND versao = 1`,
      [cnpjNumber(13)],
    );
    const on = async (day: string) =>
      JSON.parse((await desk.mandates(['export', '--json', '--at', day])).stdout);
    expect(await on('2020-02-29')).toEqual({ companies: [{ ...company(13), version: 1 }] });
    expect(await on('2020-02-28')).toEqual({ companies: [] });
  });
});
