import { describe, expect, it } from 'vitest';
import { attorney, company, cpfOf, director, now, paper, rule } from '../../../../test/mandates/records.ts';
import { decideUnhashed, parseInput } from '../../../quorum/quorum.ts';
import { lintMandate } from '../../analysis/lint.ts';
import { companyAsKnown } from '../../store/known-at.ts';
import { checkEntry } from '../check.ts';
import { doubtsOf } from '../doubts/find-doubts.ts';
import { isSameOffice } from '../groups.ts';
import { mandateAsWritten } from '../powers.ts';
import { caseFor, caseOf } from '../quorum-case.ts';
import type { Company, MandateRule, Representative } from '../schema.ts';
import { changeWarnings, companyWarnings } from '../warnings.ts';

const [account, loan, guarantee] = ['open_account', 'sign_credit_contract', 'sign_guarantee'] as const;
const alone = (power: string, instrument: string, more: Partial<MandateRule> = {}) =>
  rule(power, { procurador: 1 }, { instrument, ...more });

const [A, B, C] = [director('A'), director('B'), director('C')];
const anyDirector = rule('*', { diretor: 1 });
const jointly = rule('*', { diretor: 1, procurador: 1 });

const inputOf = (content: Company, at = now) => {
  expect(checkEntry('companies', content).issues).toEqual([]);
  return caseOf(
    mandateAsWritten({ content, version: 1 }),
    at,
    (id) => content.people?.find(({ cpf }) => cpf === id)?.name ?? id,
  );
};

/** Returns who may sign, formatted like "A B+C", or the verdict if nobody may. */
const signers = (content: Company, power: string, reais = 10, at = now): string => {
  const input = caseFor(inputOf(content, at), { power, amountCents: reais * 100, channel: 'any' });
  expect(parseInput(input)).toMatchObject({ ok: true });
  const { verdict, coalitions } = decideUnhashed(input);
  return verdict === 'quorum' ? coalitions.minimal.map((set) => set.join('+')).join(' ') : verdict;
};
const byAct = (content: Company): string[] =>
  [account, loan, guarantee].map((power) => signers(content, power));
const byAmount = (content: Company, power: string): string[] =>
  [100, 101].map((reais) => signers(content, power, reais));
const warnings = (content: Company): string[] =>
  [...companyWarnings(content, new Date(now)), ...lintMandate(inputOf(content), 90)].map(({ code }) => code);

it('by-laws that name the same signers in two ways draw no warning', () => {
  const record = company([A, B], [anyDirector, rule('*', { diretor: 2 })]);

  expect(lintMandate(inputOf(record), 90)).toEqual([]);
});

describe('a procuração', () => {
  it('gives each attorney only the acts of their own paper', () => {
    const record = company(
      [A, attorney('R', 'p'), attorney('T', 'q')],
      [anyDirector, alone(account, 'p'), alone(loan, 'q', { upTo: '100.00' })],
      paper('p'),
      paper('q'),
    );
    expect(byAct(record)).toEqual(['A R', 'A T', 'A']);
    expect(warnings(record)).toEqual([]);
  });

  it('bounds its holder under by-laws that ask for a director and an attorney', () => {
    const under = (own: MandateRule) => company([A, B, attorney('R', 'p')], [jointly, own], paper('p'));
    expect(byAct(under(rule(loan, { diretor: 2, procurador: 1 }, { instrument: 'p' })))).toEqual([
      'no_quorum',
      'A+B+R',
      'no_quorum',
    ]);
    expect(signers({ ...under(alone(loan, 'p', { needs: ['ata'] })), facts: { ata: 'Ata' } }, loan)).toBe(
      'undetermined',
    );
    expect(signers(under({ power: guarantee, forbid: true, instrument: 'p' }), loan)).toBe('A+R B+R');
  });

  it('with `powers` and `upTo` lets its holder sign those acts as the by-laws say', () => {
    const record = company(
      [A, attorney('R', 'p')],
      [jointly],
      paper('p', { powers: [loan], upTo: '100.00' }),
    );
    expect(byAct(record)).toEqual(['no_quorum', 'A+R', 'no_quorum']);
    expect(byAmount(record, loan)).toEqual(['A+R', 'no_quorum']);
  });

  it('bounds a holder whom it names, even if they have another role', () => {
    const record = company(
      [director('R'), attorney('R', 'p')],
      [rule('*', { mandatory: [cpfOf('R')] }, { instrument: 'p' })],
      paper('p', { powers: [loan] }),
    );
    expect(byAct(record)).toEqual(['no_quorum', 'R', 'no_quorum']);
  });

  it('with a prohibition that does not say whom it binds still binds the directors, and warns', () => {
    const prohibition = { power: guarantee, forbid: true, instrument: 'p' };
    const record = company([A, attorney('R', 'p')], [anyDirector, alone(loan, 'p'), prohibition], paper('p'));

    expect(signers(record, guarantee)).toBe('no_quorum');
    expect(warnings(record)).toEqual(['prohibition_binds_all']);
  });

  it('with a prohibition on its holders bars them and their sub-delegates, and nobody else', () => {
    const under = (more: Partial<MandateRule>) =>
      company(
        [A, attorney('R', 'p'), attorney('S', 's', { delegatedBy: { cpf: cpfOf('R') } }), attorney('T', 'q')],
        [
          anyDirector,
          rule('*', { procurador: 1 }),
          { power: guarantee, forbid: true, binds: 'holders', instrument: 'p', ...more },
        ],
        paper('p'),
        paper('q'),
        paper('s', { kind: 'substabelecimento', delegatedFrom: 'p' }),
      );

    expect(byAct(under({}))).toEqual(['A R S T', 'A R S T', 'A T']);
    expect(byAmount(under({ above: '100.00' }), guarantee)).toEqual(['A R S T', 'A T']);
    expect(warnings(under({}))).toEqual([]);
    expect(signers(under({ binds: 'company' }), guarantee)).toBe('no_quorum');
  });

  it('without a holder makes an attorney who cites none uncertain, and says what to link', () => {
    const record = company([director('R', { role: 'procurador' })], [alone('*', 'p')], paper('p'));
    expect(signers(record, loan)).toBe('undetermined');
    expect(warnings(record)).toEqual(['holder_missing']);
    expect(doubtsOf({ content: record, version: 1 }).map(({ code }) => code)).toContain('attorney_unlinked');
  });
});

describe.each(['procurador', 'substabelecido'])('a substabelecimento to a %s', (role) => {
  const under = (...rules: MandateRule[]) =>
    company(
      [
        A,
        attorney('R', 'p'),
        attorney('T', 'q'),
        attorney('S', 's', { role, delegatedBy: { cpf: cpfOf('R') } }),
      ],
      rules,
      paper('p'),
      paper('q'),
      paper('s', { kind: 'substabelecimento', delegatedFrom: 'p' }),
    );

  it("inherits its parent's rules, and never exceeds them", () => {
    expect(byAct(under(alone(loan, 'p')))).toEqual(['no_quorum', 'R S', 'no_quorum']);
    const wider = under(
      { ...jointly, power: loan, instrument: 'p' },
      rule('*', { [role]: 1 }, { instrument: 's' }),
    );
    expect(byAct(wider)).toEqual(['no_quorum', 'A+R A+S', 'no_quorum']);
  });

  it('keeps its own stricter rule', () => {
    expect(
      signers(under(alone(loan, 'p'), rule('*', { [role]: 1, diretor: 1 }, { instrument: 's' })), loan),
    ).toBe('R A+S');
  });

  it('does not turn one attorney into two', () => {
    expect(signers(under(rule(loan, { procurador: 2 }, { instrument: 'p' })), loan)).toBe('R+T S+T');
  });

  it("has its parent's ceiling, not that of another attorney", () => {
    const limited = (instrument: string, porAto: string) => ({
      power: '*',
      instrument,
      template: 'procurador-com-alcada',
      with: { porAto, porMes: '900.00' },
    });
    expect(byAmount(under(limited('q', '500.00'), limited('p', '100.00')), loan)).toEqual(['R S T', 'T']);
  });
});

describe('overlapping procurações', () => {
  const renewed = (count: number, old: Partial<Representative> = {}) =>
    company(
      [attorney('R', 'p', old), attorney('R', 'q')],
      [rule('*', { procurador: count })],
      paper('p', { until: '2026-06-30' }),
      paper('q', { from: '2026-06-01' }),
    );

  it('neither fill two seats nor escape a suspension', () => {
    expect(signers(renewed(2), loan)).toBe('no_quorum');
    expect(byAct(renewed(1, { suspended: [loan] }))).toEqual(['R', 'no_quorum', 'R']);
  });

  it('name each other when one is revoked', () => {
    expect(changeWarnings(renewed(1), renewed(1, { revokedAt: now }), new Date(now))).toMatchObject([
      { code: 'grant_remains', message: expect.stringContaining('"q"') },
    ]);
  });

  it('are the same office for an earlier signature, unlike a new title', () => {
    expect(isSameOffice('procurador', 'procurador@q')).toBe(true);
    expect(isSameOffice('procurador@p', 'procurador@q')).toBe(true);
    expect(isSameOffice('diretor', 'diretor@(presidente)')).toBe(false);
  });
});

describe('a past day', () => {
  const base = company([A, attorney('R', 'p')], [jointly, alone(account, 'p')], paper('p'));

  it('lists a procuração that was entered later from its date, beside an earlier one', () => {
    const later = company(
      [A, attorney('R', 'p'), attorney('R', 'q')],
      [jointly, alone(account, 'p'), alone(loan, 'q')],
      paper('p'),
      paper('q', { issued: '2026-01-15' }),
    );
    const known = companyAsKnown(base, [later, later]);
    expect(byAct(known)).toEqual(['R', 'R', 'no_quorum']);
    expect(signers(known, loan, 10, '2026-01-14T15:00:00Z')).toBe('no_quorum');
  });

  it('never lists a backdated attorney without the rules that bound them', () => {
    const later = company(
      [A, attorney('T', 'q', { from: '2026-01-15' })],
      [jointly, alone(account, 'q')],
      paper('q'),
    );
    expect(byAct(companyAsKnown(base, [later]))).toEqual(['R T', 'no_quorum', 'no_quorum']);
  });
});

describe('a special clause', () => {
  const all = rule(guarantee, { diretor: 'all' });
  const small = { ...anyDirector, upTo: '100.00' };
  const partner = director('S', { role: 'sócio' });

  it('prevails if it asks for more people and would otherwise have no effect', () => {
    const record = company([A, B], [anyDirector, all]);
    expect(byAct(record)).toEqual(['A B', 'A B', 'A+B']);
    expect(warnings(record)).toEqual([]);
    expect(signers(company([A, B], [anyDirector, { ...all, prevails: false }]), guarantee)).toBe('A B');
  });

  it('prevails over general rules that cover all amounts between them', () => {
    const record = company([A, B, C], [small, rule('*', { diretor: 2 }, { above: '100.00' }), all]);
    expect(byAmount(record, guarantee)).toEqual(['A+B+C', 'A+B+C']);
    expect(byAmount(record, loan)).toEqual(['A B C', 'A+B A+C B+C']);
  });

  it('must be met together with every other that prevails', () => {
    const record = company(
      [A, B, partner],
      [anyDirector, all, rule('*', { sócio: 1 }, { above: '100.00', prevails: true })],
    );
    expect(byAmount(record, guarantee)).toEqual(['A+B', 'A+B+S']);
    expect(byAmount(record, loan)).toEqual(['A B', 'S']);
  });

  it.each<[MandateRule, string]>([
    [{ ...anyDirector, needs: ['ata'] }, 'undetermined'],
    [{ ...anyDirector, needs: ['ata'], prevails: false }, 'S'],
    [{ power: '*', review: true, text: 'Salvo acordo.' }, 'undetermined'],
    [{ power: '*', forbid: true }, 'no_quorum'],
  ])('beside %j gives %s', (other, expected) => {
    const record = company([A, partner], [other, rule(loan, { sócio: 1 }, { prevails: true })]);
    expect(signers({ ...record, facts: { ata: 'Ata' } }, loan)).toBe(expected);
  });
});

describe('a title', () => {
  const title = 'Diretor-Presidente';
  const rules = [rule('*', { diretor: 2 }), rule(guarantee, { diretor: 'all' })];

  it('gives no power until its role is confirmed, and sends "all" to review', () => {
    const record = company([director('A', { role: title }), B, C], rules);
    expect(byAct(record)).toEqual(['B+C', 'B+C', 'undetermined']);
    expect(companyWarnings(record)).toMatchObject([
      { message: expect.stringContaining(`role: diretor, title: ${title}`) },
    ]);
  });

  it('a reviewer who dismisses that question does not revive the general rule', () => {
    const input = inputOf(company([director('A', { role: title }), B, C], rules));
    const dismissed = { ...input, rules: input.rules.filter(({ coverage }) => coverage === 'complete') };
    expect(
      decideUnhashed(caseFor(dismissed, { power: guarantee, amountCents: 1, channel: 'any' })).verdict,
    ).toBe('no_quorum');
  });

  it('counts in its role, and fills one seat where a rule names both', () => {
    const record = company(
      [director('A', { title }), B, C],
      [...rules, rule(loan, { [title]: 1, diretor: 1 }, { prevails: true })],
    );
    expect(byAct(record)).toEqual(['A+B A+C B+C', 'A+B A+C', 'A+B+C']);
    expect(warnings(record)).toEqual([]);
  });

  it('ordinary S.A. by-laws draw no warning before any attorney exists', () => {
    const board = {
      power: '*',
      above: '1000000.00',
      needs: ['conselho'],
      signers: [{ diretor: 2 }, { diretor: 1, procurador: 1 }],
    } as MandateRule;
    const record = company(
      [director('A', { title }), B],
      [{ power: '*', template: 'dois-diretores-ou-diretor-com-procurador' }, board],
    );
    expect(warnings({ ...record, facts: { conselho: 'Conselho' } })).toEqual([]);
  });
});
