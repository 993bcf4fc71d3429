import { describe, expect, it } from 'vitest';
import type { CivilRecord } from '../../partners/partners.ts';
import type { Alternative, Membership, QuorumInput, Reservation, Rule } from '../../quorum/contract.ts';
import { decide, parseInput } from '../../quorum/quorum.ts';
import { type NotificationDeps, notifyNow } from '../assembly/notification.ts';
import type { OpenOrder, OrderDecision, OrderTerms } from '../model.ts';
import type { OrderRequest } from '../request/request.ts';
import { decideOrder, type EngineDeps } from './decision.ts';
import type { PartyFacts, PartyPowers } from './facts.ts';
import type { LimitUse } from './period-limits.ts';
import { aboutFact, aboutRule, aboutTerm, hashOf } from './review/about.ts';
import { relativeDoubts } from './review/relatives.ts';
import type { BoundResolution } from './review/resolution.ts';

const at = new Date('2026-06-15T12:00:00Z');
const [past, future] = ['2020-01-01T03:00:00Z', '2030-01-01T03:00:00Z'];

const engine: EngineDeps = {
  client: 'test',
  decisions: {
    decide: async (_, input: QuorumInput) => {
      const parsed = parseInput(input);
      return parsed.ok ? { input: JSON.stringify(input), output: decide(parsed.input) } : null;
    },
  },
};

type Scenario = {
  request?: Partial<OrderRequest>;
  terms?: Partial<OrderTerms>;
  settlements?: BoundResolution[];
  records?: CivilRecord[];
  uses?: LimitUse[];
};

const decideFor = (party: PartyFacts, { request, terms, records = [], ...rest }: Scenario) => {
  const known = new Map(records.map((one) => [one.document, one]));
  return decideOrder(engine, {
    orderKey: 'ord_1',
    request: { power: 'sign', amountCents: 100, platform: 'bankline', ...request } as OrderRequest,
    terms: {
      product: null,
      consultsPowers: true,
      requiresRegistry: false,
      guarantee: 'fianca',
      ...terms,
    } as OrderTerms,
    facts: { parties: [party], records: known, contacts: known, names: new Map(), missing: [], evidence: [] },
    settlements: [],
    uses: [],
    at,
    idOf: (document) => document,
    ...rest,
  });
};

const director: Alternative = { id: 'one', requires: [{ group: 'diretor', min: 1 }] };
const rule = (...alternatives: Alternative[]): Rule => ({
  id: 'rule',
  version: 1,
  power: 'sign',
  coverage: 'complete',
  alternatives,
});
const anaWith = (...reservations: Reservation[]) => ({
  representatives: [{ document: 'ana', name: 'Ana', reservations }],
});
const directors = (...members: Membership[]) => ({ groups: [{ id: 'diretor', members }] });

/** Decides for a company whose only director, Ana, signs alone, unless `powers` says otherwise. */
const company = (
  powers: Partial<PartyPowers>,
  scenario: Scenario = {},
  operators: PartyFacts['operators'] = null,
): Promise<OrderDecision> =>
  decideFor(
    {
      party: { type: 'company', document: 'company', index: 0, role: 'requester' },
      powers: {
        ...anaWith(),
        ...directors({ person: 'ana' }),
        rules: [rule(director)],
        unavailable: [],
        ...powers,
      },
      operators,
    },
    scenario,
  );

const record = (document: string, change: Partial<CivilRecord> = {}): CivilRecord => ({
  document,
  name: document,
  email: `${document}@example.com`,
  phone: null,
  alive: true,
  birthdays: { sixteenth: past, eighteenth: past },
  emancipated: false,
  capacity: 'full',
  assistants: [],
  marriage: { married: false },
  ...change,
});
const seventeen = { birthdays: { sixteenth: past, eighteenth: future } };

describe('a company', () => {
  it('the chosen signers may sign for a company that represents the party', async () => {
    const powers: Partial<PartyPowers> = {
      version: 2,
      representatives: [
        { document: 'ana', name: 'Ana', reservations: [] },
        { document: 'holding', name: 'Holding', reservations: [], company: true },
      ],
      ...directors({ person: 'holding' }),
      rules: [rule(director), { ...rule({ id: 'ana', mandatory: ['ana'] }), id: 'own', for: 'holding' }],
    };
    expect((await company(powers, { request: { signers: ['ana'] } })).verdict).toBe('quorum');
  });

  it("an order waits for the powers partner if the quorum engine rejects the company's signing powers as invalid", async () => {
    expect(await company(directors({ person: 'somebody else' }))).toMatchObject({
      verdict: 'undetermined',
      wait: { reason: 'waiting_partner', partner: 'powers' },
      parties: [{ participants: [] }],
    });
  });

  it.each<[string, Partial<CivilRecord>, string]>([
    ['is 17', seventeen, 'undetermined'],
    ['is 17 and emancipated', { ...seventeen, emancipated: true }, 'quorum'],
    ['needs assistance', { capacity: 'assisted' }, 'undetermined'],
    ['has no capacity on record', { capacity: null }, 'quorum'],
  ])(
    'a company is undetermined if its director is a minor or needs legal assistance, and otherwise has quorum: she %s',
    async (_, change, verdict) => {
      expect((await company({}, { records: [record('ana', change)] })).verdict).toBe(verdict);
    },
  );

  it('a company has no quorum if the platform requires account access and the operator registry does not list its director', async () => {
    const terms = { requiresRegistry: true };
    const operator = { active: true, accountAccess: true };
    expect((await company({}, { terms }, [{ document: 'ana', ...operator }])).verdict).toBe('quorum');
    expect(await company({}, { terms }, [{ document: 'bia', ...operator }])).toMatchObject({
      verdict: 'no_quorum',
      failureReason: 'no_channel_access',
    });
  });

  it.each([
    [1, 'quorum'],
    [2, 'undetermined'],
  ])(
    'if a rule bars whoever asked for the order and that person is unknown, only another alternative gives a quorum (needs %i directors: %s)',
    async (min, verdict) => {
      const other = { id: 'other', requires: [{ group: 'diretor', min }] };
      expect(
        (await company({ rules: [rule({ ...director, excludesRequester: true }, other)] })).verdict,
      ).toBe(verdict);
    },
  );

  it.each([
    [900, 'quorum'],
    [901, 'no_quorum'],
  ])(
    'a monthly limit of 1000 also binds a mandatory signer who has no role in the company (already used: %i, verdict: %s)',
    async (month, verdict) => {
      const limit = { kind: 'period_limit', period: 'month', maxCents: 1_000, usedCents: null } as const;
      const powers = { ...anaWith(limit), groups: [], rules: [rule({ id: 'ana', mandatory: ['ana'] })] };
      const uses = [{ company: 'company', person: 'ana', powers: ['borrow'], month } as LimitUse];
      expect((await company(powers, { uses })).verdict).toBe(verdict);
    },
  );

  it("no request to sign is sent if the director's term of office ends between the decision and the notification", async () => {
    const decision = await company(directors({ person: 'ana', to: future }), { records: [record('ana')] });
    const order = { areaId: 'CRD01', terms: { notifyParticipants: true } } as OpenOrder;
    // These dependencies have no partner client and no database, so any attempt to send a notification would
    // throw.
    const deps = { clock: () => new Date(future) } as NotificationDeps;
    const call = { requestId: 'req', signal: new AbortController().signal };
    expect(await notifyNow(deps, { order, decision, failureReason: null, at }, call)).toBe(false);
  });
});

describe("a reviewer's answer", () => {
  const verdictOf = async (powers: Partial<PartyPowers>, settlement: BoundResolution, request = {}) =>
    (await company(powers, { settlements: [settlement], request })).verdict;

  it.each([
    ['stated', {}],
    ['open', { amountCents: null, openAmount: true }],
  ])(
    "a reviewer's answer lifts or confirms a free-text restriction on a signer if the order's amount is %s",
    async (_, request) => {
      const doubt = { kind: 'other', text: 'Depende do conselho.' } as const;
      const answer = {
        kind: 'reservation',
        party: 0,
        person: 'ana',
        reservation: 0,
        about: hashOf(doubt),
      } as const;
      const inRole = directors({ person: 'ana', reservations: [doubt] });
      for (const [powers, given] of [
        [anaWith(doubt), answer],
        [inRole, { ...answer, group: 'diretor' }],
      ] as const) {
        expect(await verdictOf(powers, { ...given, outcome: 'does_not_apply' }, request)).toBe('quorum');
        expect(await verdictOf(powers, { ...given, outcome: 'applies' }, request)).toBe('no_quorum');
      }
    },
  );

  it.each([
    ['renewed', past, 'quorum'],
    ['ended', past, 'no_quorum'],
    ['renewed', '2019-01-01T03:00:00Z', 'undetermined'],
  ] as const)(
    "a reviewer's answer that a term of office was renewed or ended applies only to the term reviewed (answer: %s, term end: %s, verdict: %s)",
    async (outcome, to, verdict) => {
      const member = { person: 'ana', to: past, extension: { status: 'unconfirmed' } } as const;
      const about = aboutTerm('diretor', { ...member, to });
      const answer = { kind: 'term', party: 0, person: 'ana', group: 'diretor', outcome, about } as const;
      expect(await verdictOf(directors(member), answer)).toBe(verdict);
    },
  );

  it("a reviewer's answer settles a fact that a rule depends on only while the fact's text is unchanged", async () => {
    const fact = { id: 'ata', holds: null };
    const rules = [rule({ ...director, needs: ['ata'] })];
    const answer = { kind: 'fact', party: 0, fact: 'ata', outcome: 'holds', about: aboutFact(fact) } as const;
    expect(await verdictOf({ rules, facts: [fact] }, answer)).toBe('quorum');
    expect(await verdictOf({ rules, facts: [{ ...fact, text: 'Ata de 2026' }] }, answer)).toBe(
      'undetermined',
    );
  });

  it.each([
    ['ana', 'quorum'],
    ['a person who has left', 'undetermined'],
  ])(
    "a reviewer's reading of a clause gives a quorum only if the signer it requires is still a representative (signer: %s, verdict: %s)",
    async (person, verdict) => {
      const clause: Rule = { id: 'clause', version: 1, power: 'sign', coverage: 'unknown' };
      const alternatives = [{ id: 'a', mandatory: [person] }];
      const answer = { kind: 'rule', party: 0, rule: 'clause', outcome: 'applies' } as const;
      expect(
        await verdictOf({ rules: [clause] }, { ...answer, alternatives, about: aboutRule(clause) }),
      ).toBe(verdict);
    },
  );
});

it("a stored approval does not override a fact that the company's powers record states is false", async () => {
  const terms = { powers: null, maxCents: null, contractId: null, areaId: null, from: null, to: null };
  const approvals = [{ ...terms, id: 'approval', document: null, fact: 'ata', holds: true }];
  const verdictOf = async (holds: boolean | null) =>
    (
      await company({
        rules: [rule({ ...director, needs: ['ata'] })],
        facts: [{ id: 'ata', holds }],
        approvals,
      })
    ).verdict;
  expect([await verdictOf(null), await verdictOf(false)]).toEqual(['quorum', 'no_quorum']);
});

describe("a guarantor after a reviewer's answer about her spouse or legal assistant", () => {
  const guarantor = (records: CivilRecord[], settlement: BoundResolution) =>
    decideFor(
      {
        party: { type: 'person', document: 'ana', index: 0, role: 'guarantor' },
        powers: null,
        operators: null,
      },
      { records, settlements: [settlement] },
    );
  const aboutDoubt = (doubt: keyof typeof relativeDoubts) =>
    hashOf({ kind: 'other', text: relativeDoubts[doubt] });
  const namesBia = (doubt: keyof typeof relativeDoubts): BoundResolution => ({
    kind: 'relative',
    party: 0,
    person: 'ana',
    reservation: 0,
    cpf: 'bia',
    name: 'Bia',
    email: 'bia@example.com',
    about: aboutDoubt(doubt),
  });
  const marriedTo = (spouse: string) => ({ marriage: { married: true, separate: false, spouse } as const });

  it.each<[string, Partial<CivilRecord>, keyof typeof relativeDoubts, string[]]>([
    ['her marital status is unknown', { marriage: null }, 'maritalStatus', ['ana', 'bia']],
    ['her assistant is not listed', { ...seventeen, assistants: ['bia'] }, 'unlisted', ['ana', 'bia']],
    ['the source now says that she is single', {}, 'maritalStatus', ['ana']],
    ['the source now names another spouse', marriedTo('caio'), 'unlisted', []],
  ])(
    "a reviewer's answer naming a guarantor's spouse or legal assistant is used only if it fits her current civil record: %s",
    async (_, change, doubt, signers) => {
      const { verdict, parties } = await guarantor([record('ana', change)], namesBia(doubt));
      expect(verdict).toBe(signers.length > 0 ? 'quorum' : 'undetermined');
      expect(parties[0]?.participants.flatMap(({ id, signer }) => (signer ? [id] : []))).toEqual(signers);
    },
  );

  it("a guarantor's verdict stays undetermined if the spouse named by the reviewer cannot sign according to the civil record", async () => {
    const records = [record('ana', { marriage: null }), record('bia', { capacity: 'represented' })];
    expect((await guarantor(records, namesBia('maritalStatus'))).verdict).toBe('undetermined');
  });

  it('a guarantor has no quorum if the reviewer confirms that her spouse cannot be asked to sign', async () => {
    const answer = {
      kind: 'reservation',
      party: 0,
      person: 'bia',
      reservation: 0,
      outcome: 'applies',
    } as const;
    expect(
      await guarantor([record('ana', marriedTo('bia'))], { ...answer, about: aboutDoubt('unlisted') }),
    ).toMatchObject({ verdict: 'no_quorum', failureReason: 'no_grouping' });
  });
});
