import { describe, expect, it } from 'vitest';
import type { CompanyMandate, MandateCompany, MandatePreview } from '../../src/client/openapi.ts';
import { checkEntry } from '../../src/mandates/model/check.ts';
import type { Company } from '../../src/mandates/model/schema.ts';
import { statesOf } from '../../src/mandates/view/ends.ts';
import { decideUnhashed } from '../../src/quorum/quorum.ts';
import { orderOf } from '../../test/mandates/clauses/cases.ts';
import { director, inputFor } from '../../test/mandates/records.ts';
import { ana, bia, caio, company, person } from '../../test/services/builders/sample-company.ts';
import { entriesToRevoke, personRevoked } from '../src/pages/companies/editor/revocation.ts';
import { type Board, boardOf, withBoard } from '../src/pages/companies/proposal/board.ts';
import { fieldChanges } from '../src/pages/companies/words/changes.ts';
import { headlineOf } from '../src/pages/companies/words/headline.ts';

const now = new Date('2026-06-10T15:00:00.000Z');
const viewOf = (record: object) => ({ record, states: statesOf(record as Company, now) }) as CompanyMandate;
const statesAfter = (record: MandateCompany, day: string) =>
  statesOf(record as Company, new Date(`${day}T20:00:00Z`)).people.map(({ state }) => state);

describe('revoking a person', () => {
  const paulo = (instrument: string) => person(9, 'Paulo', 'procurador', { instrument });
  const view = viewOf(
    company(1, {
      instruments: [
        { id: 'past', kind: 'procuracao', until: '2025-12-31' },
        { id: 'shared', kind: 'procuracao', until: '2026-07-01' },
        { id: 'future', kind: 'procuracao', from: '2026-07-02', until: '2027-07-01' },
      ],
      people: [ana, paulo('past'), paulo('shared'), { ...caio, instrument: 'shared' }, paulo('future')],
    }),
  );

  it('ends all their papers, also one that has not started, and leaves a shared paper to its other holder', () => {
    const record = personRevoked(view, entriesToRevoke(view, 2, now.toISOString()), now.toISOString());

    expect(statesAfter(record, '2026-06-10')).toEqual([
      'in_force',
      'expired',
      'revoked',
      'in_force',
      'revoked',
    ]);
    expect(record.instruments?.map(({ revokedAt }) => Boolean(revokedAt))).toEqual([false, false, true]);
  });

  it('reaches a paper that has expired since, if the revocation is dated before its end', () => {
    expect(entriesToRevoke(view, 2, '2025-11-01T12:00:00.000Z')).toEqual([1, 2, 4]);
  });

  it('the headline says from which day, and what the person keeps', () => {
    const headline = (from: string | null, keeps: { role: string; until: string }[]) =>
      headlineOf({
        gains: [],
        loses: ['Paulo'],
        losesCosigner: [],
        acts: [
          {
            power: null,
            channel: null,
            product: null,
            amount: null,
            ifApproved: false,
            from,
            gained: [],
            lost: [['Paulo']],
          },
        ],
        departures: [{ name: 'Paulo', day: '2026-06-10', keeps }],
      });

    expect(headline(null, [])).toBe('Paulo perde poder de assinar a partir de 10/06/2026');
    expect(headline('2026-07-02', [{ role: 'procurador', until: '2026-07-01' }])).toBe(
      'Paulo perde poder de assinar só a partir de 02/07/2026, mas segue como procurador até 01/07/2026',
    );
  });
});

describe('a new board', () => {
  const stored = company(1, {
    people: [{ ...ana, until: '2026-01-31', afterTerm: 'stays', upTo: '900.00' }, bia],
  });
  const typed = {
    ...stored,
    instruments: [{ id: 'new', kind: 'ata', issued: '2026-06-01' }],
    people: [...stored.people, { ...caio, instrument: 'new' }],
  };
  const answered = (kind: Board['kind'], more: Partial<Board>) =>
    withBoard(typed as MandateCompany, { ...boardOf(viewOf(stored), kind, now), ...more });

  it('minutes ask about every officer, and an amendment keeps them unless told', () => {
    const outcomes = (kind: Board['kind']) =>
      boardOf(viewOf(stored), kind, now).officers.map(({ outcome }) => outcome);
    expect([outcomes('ata'), outcomes('alteracao')]).toEqual([
      ['', ''],
      ['stays', 'stays'],
    ]);
  });

  it('the new term replaces an open-ended one, keeps its limits, and leaves the past alone', () => {
    const officers = [
      { index: 0, outcome: 'reelected' },
      { index: 1, outcome: 'leaves' },
    ] as const;
    const record = answered('ata', { officers, until: '2028-05-31' });

    expect(statesAfter(record, '2026-05-31')).toEqual(['extended', 'in_force', 'not_started', 'not_started']);
    expect(statesAfter(record, '2026-06-01')).toEqual(['expired', 'revoked', 'in_force', 'in_force']);
    expect(statesAfter(record, '2028-06-01')).toEqual(['expired', 'revoked', 'expired', 'expired']);
    expect(record.people?.at(-1)).toMatchObject({ name: ana.name, upTo: '900.00' });
  });

  it.each(['2026-06-01', '2026-06-10'])(
    'a managing partner who leaves the office on %s can stay a partner',
    (issued) => {
      const before = {
        ...stored,
        instruments: [{ id: 'new', kind: 'contrato_social', issued }],
        people: ['A', 'B'].map((name) => director(name, { role: 'sócio-administrador', weight: 50 })),
        rules: [
          { power: '*', allow: [{ administrador: 1 }] },
          { power: 'sign_guarantee', require: [{ sócio: { weight: 'majority' } }] },
        ],
      } as MandateCompany;
      const board = boardOf(viewOf(stored), 'alteracao', now);
      const after = withBoard(before, { ...board, officers: [{ index: 1, outcome: 'staysPartner' }] });
      const { entry, issues } = checkEntry('companies', JSON.parse(JSON.stringify(after)));
      const signers = (act: string) =>
        decideUnhashed(inputFor(entry?.content as Company, orderOf(act))).coalitions.minimal;

      expect(issues).toEqual([]);
      expect([signers('loan'), signers('aval')]).toEqual([[['A']], [['A', 'B']]]);
    },
  );

  it('an amendment ends the rules that it replaces on the day before', () => {
    const record = answered('alteracao', { rules: [{ index: 0, ends: true }] });
    expect(record.rules?.map(({ until }) => until)).toEqual(['2026-05-31', undefined]);
    expect(record.instruments?.[0]?.title).toBe('Alteração contratual de 01/06/2026');
  });
});

it('an edited entry shows its changed fields, unless one of them has no wording of its own', () => {
  expect(fieldChanges({ ...ana, name: 'Sousa' }, { ...ana, name: 'Souza' }, {})).toEqual([
    { label: 'Nome', before: 'Sousa', after: 'Souza' },
  ]);
  expect(fieldChanges({ ...ana, suspended: true }, { ...ana, name: 'Souza' }, {})).toBeUndefined();
});

it('the headline tells a loss from joint signing, and names once who both gains and loses', () => {
  const effects = {
    gains: ['Caio', 'Duda'],
    loses: ['Ana', 'Bia', 'Duda'],
    losesCosigner: [],
    departures: [],
    acts: [{ from: null, gained: [['Ana', 'Caio']], lost: [['Ana'], ['Bia']] }] as MandatePreview['acts'],
    signing: [{ combinations: [['Ana', 'Caio']] }] as NonNullable<MandatePreview['signing']>,
  };

  expect(headlineOf(effects).split('; ')).toEqual([
    'Caio ganha poder de assinar',
    'Duda ganha poder de assinar em alguns casos e perde em outros',
    'Ana passa a assinar só em conjunto',
    'Bia perde poder de assinar',
  ]);
});
