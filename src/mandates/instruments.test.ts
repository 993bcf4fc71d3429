import { describe, expect, it } from 'vitest';
import { cnpjNumber, cpfNumber } from '../../test/services/builders/document-numbers.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { decideUnhashed, parseInput } from '../quorum/quorum.ts';
import { checkEntry } from './model/check.ts';
import { mandateAsWritten } from './model/powers.ts';
import { caseFor, caseOf } from './model/quorum-case.ts';
import { type Company, companySchema, type Instrument, type Representative } from './model/schema.ts';
import { readSheet } from './sheet/sheet.ts';
import { companyAsKnown } from './store/known-at.ts';

const revokedAt = '2026-06-15T17:00:00.000Z';
const justBefore = '2026-06-15T16:59:59.999Z';
const cpfOf = (name: string): string => cpfNumber(name.charCodeAt(0));
const person = (name: string, role: string, more: Partial<Representative> = {}): Representative => ({
  cpf: cpfOf(name),
  name,
  role,
  ...more,
});
const paper = (id: string, more: Partial<Instrument> = {}): Instrument => ({
  id,
  kind: 'procuracao',
  ...more,
});
const company = (people: Representative[], more: Partial<Company> = {}): Company => ({
  cnpj: cnpjNumber(1),
  name: 'Aurora',
  people,
  rules: [{ power: '*', signers: [{ procurador: 1 }] }],
  ...more,
});
const attorney = (name: string, more: Partial<Representative> = {}) => person(name, 'procurador', more);
const issuesOf = (record: Company): string[] =>
  checkEntry('companies', record).issues.map(({ path }) => path.join('.'));

/** Returns the sets of people who may sign at an instant, formatted like "A B+C". */
const signersAt = (content: Company, at: string, ...holdings: Company[]): string => {
  expect(issuesOf(content)).toEqual([]);
  const stored = new Map(holdings.map((one) => [one.cnpj, { content: one, version: 1 }]));
  const mandate = mandateAsWritten({ content, version: 1 }, stored);
  const nameOf = (id: string): string =>
    mandate.representatives.find((one) => one.document === id)?.name ?? id;
  const input = caseFor(caseOf(mandate, at, nameOf), { power: 'any', amountCents: 100, channel: 'any' });
  expect(parseInput(input)).toMatchObject({ ok: true });
  const { verdict, coalitions } = decideUnhashed(input);
  return verdict === 'quorum' ? coalitions.minimal.map((set) => set.join('+')).join(' ') : verdict;
};
const around = (content: Company, ...holdings: Company[]): string[] =>
  [justBefore, revokedAt].map((at) => signersAt(content, at, ...holdings));

describe('a record with instruments', () => {
  it('validation rejects a duplicate instrument id, an unknown instrument reference and a delegation cycle', () => {
    const instruments = [
      paper('a', { delegatedFrom: 'a' }),
      paper('b', { delegatedFrom: 'x' }),
      paper('c'),
      paper('c'),
    ];
    expect(issuesOf(company([attorney('A', { instrument: 'y' })], { instruments }))).toEqual([
      'instruments.0.delegatedFrom',
      'instruments.1.delegatedFrom',
      'instruments.3.id',
      'people.0.instrument',
    ]);
  });

  it('`revokedAt` is normalised to UTC, and is rejected without a time zone offset', () => {
    const revokedOn = (given: string) => company([attorney('A', { revokedAt: given })]);
    expect(companySchema.parse(revokedOn('2026-06-15T14:00:00-03:00')).people?.[0]?.revokedAt).toBe(
      revokedAt,
    );
    for (const given of ['2026-06-15', '2026-06-15T14:00:00'])
      expect(issuesOf(revokedOn(given))).toEqual(['people.0.revokedAt']);
  });

  it("a representative can sign only within their instrument's dates, even if they are recorded as staying in office after their term", () => {
    const instruments = [paper('p', { from: '2026-01-01', until: '2026-06-14' })];
    const stays = { instrument: 'p', until: '2026-03-01', afterTerm: 'stays' } as const;
    const record = company([attorney('A', stays), attorney('B')], { instruments });
    const days = ['2025-12-31', '2026-06-14', '2026-06-15'];
    expect(days.map((day) => signersAt(record, `${day}T12:00:00Z`))).toEqual(['B', 'A B', 'B']);
  });
});

describe('a revocation', () => {
  const instruments = [paper('p', { revokedAt }), paper('s', { delegatedFrom: 'p' })];
  const delegatedBy = { cpf: cpfOf('A') };

  it.each<[string, Representative[]]>([
    ['a grant', [attorney('A', { revokedAt })]],
    ['a grant that stays in office', [attorney('A', { revokedAt, until: '2020-01-01', afterTerm: 'stays' })]],
    ['the grants of an instrument', [attorney('A', { instrument: 'p' })]],
    ['the grants of a delegated instrument', [attorney('A', { instrument: 's' })]],
  ])('a revocation ends %s and its sub-delegations at the exact instant of revocation', (_, people) => {
    const record = company([...people, attorney('B'), attorney('S', { delegatedBy })], { instruments });
    expect(around(record)).toEqual(['A B S', 'B']);
  });

  it('revoking an instrument ends its rules and approvals', () => {
    const rules = [{ power: '*', instrument: 'p', signers: [{ procurador: 1 }] }];
    const minutes = [paper('p', { kind: 'ata', revokedAt })];
    expect(around(company([attorney('A')], { instruments: minutes, rules }))).toEqual(['A', 'no_quorum']);
    const content = { ...company([]), instruments, approvals: [{ fact: 'conselho', instrument: 's' }] };
    expect(mandateAsWritten({ content, version: 1 }).approvals).toMatchObject([{ to: revokedAt }]);
  });

  it('a mandatory signer can sign until their last role is revoked', () => {
    const rules = [{ power: '*', signers: [{ mandatory: [cpfOf('A')] }] }];
    const roles = (more: Partial<Representative>) => [
      attorney('A', { revokedAt }),
      person('A', 'sócio', more),
    ];
    expect(around(company(roles({ revokedAt }), { rules }))).toEqual(['A', 'no_quorum']);
    expect(around(company(roles({}), { rules }))).toEqual(['A', 'A']);
  });

  it('a revocation in a holding also applies to the companies that the holding represents', () => {
    const holding = company([attorney('A', { instrument: 'p' }), attorney('B')], {
      cnpj: cnpjNumber(2),
      instruments,
    });
    expect(around(company([{ cnpj: holding.cnpj, name: 'H', role: 'procurador' }]), holding)).toEqual([
      'A B',
      'B',
    ]);
  });

  it('a grant or rule that is revoked before its first day never takes effect', () => {
    const future = { from: '2027-01-01', instrument: 'p' };
    const rules = [
      { power: '*', template: 'procurador-com-alcada', with: { porAto: '10.00', porMes: '10.00' } },
      { power: '*', signers: [{ mandatory: [cpfOf('M')] }] },
      { power: '*', forbid: true, ...future },
    ];
    const people = [
      attorney('A', future),
      attorney('B'),
      attorney('S', { delegatedBy }),
      person('M', 'sócio', future),
    ];
    expect(signersAt(company(people, { instruments, rules }), '2027-06-01T12:00:00Z')).toBe('B');
  });

  it('a new term may start on the day of a revocation, and does not revive earlier sub-delegations', () => {
    const people = [
      attorney('A', { from: '2026-06-15', instrument: 'p' }),
      attorney('A', { from: '2026-06-15' }),
      attorney('S', { delegatedBy }),
      attorney('T', { delegatedBy, from: '2026-06-15', instrument: 's' }),
      attorney('U', { delegatedBy, from: '2026-06-15' }),
    ];
    expect(around(company(people, { instruments }))).toEqual(['A S T U', 'A U']);
    expect(issuesOf(company([attorney('A', { revokedAt }), attorney('A', { from: '2026-06-14' })]))).toEqual([
      'people.1',
    ]);
  });

  it("a revoked shareholder's shares still count in the total capital, and are not counted twice when a successor takes them", () => {
    const rules = [{ power: '*', signers: [{ sócio: { weight: 'majority' as const } }] }];
    const partners = [person('A', 'sócio', { weight: 60, revokedAt }), person('B', 'sócio', { weight: 40 })];
    expect(signersAt(company(partners, { rules }), revokedAt)).toBe('no_quorum');
    const successor = person('C', 'sócio', { weight: 60, from: '2026-06-15' });
    expect(signersAt(company([...partners, successor], { rules }), revokedAt)).toBe('C');
  });

  it('shares pass to the buyer at the instant the seller is revoked, so the total capital never counts both holdings', () => {
    const record = company(
      [
        person('A', 'sócio', { weight: 45, revokedAt }),
        person('B', 'sócio', { weight: 55 }),
        person('C', 'sócio', { weight: 45, from: '2026-06-15' }),
      ],
      { rules: [{ power: '*', signers: [{ sócio: { weight: 'majority' } }] }] },
    );
    expect([signersAt(record, justBefore), signersAt(record, revokedAt)]).toEqual(['B', 'B']);
  });

  it("nobody can sign if an attorney's new term is revoked at the same instant as the term that it replaces", () => {
    const record = company([attorney('A', { revokedAt }), attorney('A', { from: '2026-06-15', revokedAt })]);
    expect([signersAt(record, justBefore), signersAt(record, revokedAt)]).toEqual(['A', 'no_quorum']);
  });
});

describe('companyAsKnown', () => {
  const B = attorney('B');
  const plain = company([attorney('A'), B]);
  const filed = (more: Partial<Instrument>) =>
    company([attorney('A', { instrument: 'p' }), B], { instruments: [paper('p', more)] });
  const revoked = company([attorney('A', { revokedAt }), B]);

  it.each<[string, Company, ...Company[]]>([
    ['of a grant', plain, revoked],
    ['of an instrument', filed({}), filed({ revokedAt })],
    ['of an instrument that was entered since', plain, filed({ revokedAt })],
    ['whose entry was removed since', plain, revoked, company([B])],
    ['that was on record and was undone since', revoked, plain],
    ['of an instrument that was on record and was undone since', filed({ revokedAt }), filed({})],
  ])(
    'a mandate reconstructed for a past instant excludes an attorney from the time of a revocation %s',
    (_, base, ...later) => {
      expect(around(companyAsKnown(base, later))).toEqual(['A B', 'B']);
    },
  );

  it('a mandate reconstructed for a past instant ignores a revocation that was later entered and then undone', () => {
    expect(around(companyAsKnown(filed({}), [filed({ revokedAt }), filed({})]))).toEqual(['A B', 'A B']);
  });

  it("a mandate reconstructed for a past instant keeps both an attorney's revoked term and the new term that follows it", () => {
    const renewed = company([attorney('A', { revokedAt }), B, attorney('A', { from: '2026-06-17' })]);
    const known = companyAsKnown(plain, [renewed]);
    expect([revokedAt, '2026-06-18T00:00:00Z'].map((at) => signersAt(known, at))).toEqual(['B', 'A B']);
  });

  it("a representative added in a later mandate version can sign from their instrument's past date only if that version adds the instrument too", () => {
    const dated = filed({ from: '2020-01-01' });
    expect(signersAt(companyAsKnown(company([B]), [dated]), revokedAt)).toBe('A B');
    expect(signersAt(companyAsKnown({ ...dated, people: [B] }, [dated]), revokedAt)).toBe('B');
  });
});

describe('a spreadsheet', () => {
  const A = attorney('A', { from: '2026-01-01', instrument: 'p', clause: '1ª', upTo: '5.00' });
  const stored = company([A], { instruments: [paper('p', { revokedAt })] });
  const imported = async (name: string, from: string) => {
    const db = { query: async () => ({ rows: [{ n: 1, versao: 1, conteudo: JSON.stringify(stored) }] }) };
    const bytes = Buffer.from(
      `cnpj,cpf,nome,cargo,desde\n${stored.cnpj},${cpfOf(name)},${name},procurador,${from}`,
    );
    const { entries, notices } = await readSheet(
      db as unknown as Db,
      { name: 'a.csv', bytes },
      { replace: true },
    );
    return [entries[0]?.value, notices.map(({ code }) => code)];
  };

  it('a spreadsheet import neither revives nor drops a revoked term', async () => {
    expect(await imported('A', '2026-01-01')).toEqual([stored, ['revoked']]);
    expect(await imported('B', '')).toEqual([{ ...stored, people: [A, attorney('B')] }, []]);
  });

  it('a spreadsheet import adds a term that begins after a revocation, with a warning', async () => {
    const people = [A, attorney('A', { from: '2026-07-01', upTo: '5.00' })];
    expect(await imported('A', '2026-07-01')).toEqual([{ ...stored, people }, ['revoked']]);
  });
});

describe('companyAsKnown with a reused instrument id', () => {
  const first = company([attorney('A', { instrument: 'p' })], {
    instruments: [paper('p', { from: '2026-01-01', until: '2026-03-31' })],
  });
  const reused = (dates: Partial<Instrument>) =>
    company([attorney('B', { instrument: 'p' })], { instruments: [paper('p', dates)] });
  const signers = (later: Company[]): string[] =>
    ['02', '05', '09'].map((month) => signersAt(companyAsKnown(first, later), `2026-${month}-15T12:00:00Z`));

  it("if a removed power of attorney's id is reused for another attorney, each attorney can sign only within their own instrument's dates", () => {
    expect(signers([company([]), reused({ from: '2026-08-01' })])).toEqual(['A', 'no_quorum', 'B']);
  });

  it('reusing an instrument id does not extend the term of an attorney who is replaced in the same version', () => {
    expect(signers([reused({ until: '2027-12-31' })])).toEqual(['A', 'no_quorum', 'no_quorum']);
  });

  it("a past day's signers exclude an attorney whose instrument was removed, entered again and revoked before that day", () => {
    const restored = reused({
      from: '2026-01-01',
      until: '2026-03-31',
      revokedAt: '2026-02-01T12:00:00.000Z',
    });
    expect(signers([company([]), restored])[0]).toBe('no_quorum');
  });
});
