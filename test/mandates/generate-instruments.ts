/**
 * Generates seeded random legal instruments (such as powers of attorney) and revocations, both for a
 * company's initial record and as later changes.
 */
import { type Dice, people } from './dice.ts';
import type { Version } from './model-history.ts';
import { plain } from './model-rules.ts';
import {
  type Change,
  type Company,
  type Entry,
  type Grant,
  type Instrument,
  instantOf,
  isCompany,
} from './story.ts';

/**
 * Sample revocation instants: midnights and noons, some on the first day of a grant, and an instant earlier
 * today.
 */
const otherInstants = [-89.5, -20, -4.5, -0.5, 0, instantOf(-1), 1, 30.5];

const instrumentOf = ({ key, odds, pick, maybe }: Dice, parent?: Instrument): Instrument => ({
  key: key(),
  ...(odds(0.35)
    ? pick({ until: -1 }, { until: 0 }, { from: 0 }, { from: 1 }, { from: -60 }, { from: -90, until: 90 })
    : {}),
  ...maybe(0.12, { revokedAt: pick(...otherInstants) }),
  ...(parent ? { delegatedFrom: parent.key } : {}),
});

/**
 * Generates a grant that replaces a revoked grant from the day of revocation, for the same person or another.
 * Some replacements are themselves revoked at the same instant.
 */
const successorOf = (dice: Dice, grant: Grant, revokedAt: number): Grant => {
  const { who, role, weight, delegatedBy } = grant;
  return {
    key: dice.key(),
    who: isCompany(who) || delegatedBy || dice.odds(0.6) ? who : dice.pick(...people),
    role,
    from: Math.floor(revokedAt),
    ...(weight ? { weight } : {}),
    ...(delegatedBy ? { delegatedBy } : {}),
    ...dice.maybe(0.25, { upTo: dice.pick(50, 100) }),
    ...dice.maybe(0.12, { revokedAt }),
  };
};

/** Attaches most entries of a company's record to legal instruments, and revokes and replaces some grants. */
export const withInstruments = (dice: Dice, record: Company): Company => {
  const { odds, pick, maybe } = dice;
  const [articles, power] = [instrumentOf(dice), instrumentOf(dice)];
  const second = instrumentOf(dice, power);
  const instruments = [articles, power, second, instrumentOf(dice, second)];
  const filed = <T extends Entry>(entry: T, usual: Instrument): T => ({
    ...entry,
    ...maybe(0.65, { instrument: (odds(0.5) ? usual : pick(...instruments)).key }),
  });
  const grants = record.people.flatMap((one) => {
    const grant = filed(one, one.delegatedBy ? second : one.role === 'procurador' ? power : articles);
    if (!odds(0.15)) return [grant];
    const revokedAt = pick(...otherInstants);
    return [{ ...grant, revokedAt }, ...(odds(0.6) ? [successorOf(dice, grant, revokedAt)] : [])];
  });
  return {
    ...record,
    instruments,
    people: grants,
    rules: record.rules.map((rule) => filed(rule, articles)),
    approvals: record.approvals.map((approval) => filed(approval, second)),
  };
};

/** Whether any version of a company's record has listed this person in this role. */
export const wasListed = (versions: Version[], company: string, { who, role }: Grant): boolean =>
  versions.some(({ world }) =>
    world[company]?.people.some(
      (one) => one.who === who && plain(one.role).slice(0, 4) === plain(role).slice(0, 4),
    ),
  );

type Target = { company: string; record: Company; grant: Grant; step: number; versions: Version[] };

/**
 * Returns a change that revokes a shareholder's grant at a scenario step, and transfers their share of the
 * capital to a person who has never held that role.
 */
export const transferOf = (dice: Dice, { company, grant, step, versions }: Target): Change => {
  const base = { do: 'change', company, section: 'people' } as const;
  const revokedAt = instantOf(step);
  const successor = successorOf(dice, grant, revokedAt);
  const add = dice.pick(
    ...people.map((who) => ({ ...successor, who })).filter((one) => !wasListed(versions, company, one)),
  );
  return { ...base, edit: grant.key, set: { revokedAt }, ...(add ? { and: { ...base, add } } : {}) };
};

/**
 * Generates a change to the revocations or legal instruments in a company's record, usually those of the
 * given representative's grant.
 */
export const instrumentChangeOf = (
  dice: Dice,
  { company, record, grant, step, versions }: Target,
): Change => {
  const { pick, odds } = dice;
  const base = { do: 'change', company } as const;
  const revokedAt = odds(0.75)
    ? instantOf(pick(step, step, step, step - 1, Math.max(0, step - 2)))
    : pick(...otherInstants);
  const revoke = { ...base, section: 'people', edit: grant.key, set: { revokedAt } } as const;
  const own = record.instruments.find(({ key }) => key === grant.instrument);
  const edit =
    (odds(0.7) && pick(own?.key, own?.key, own?.delegatedFrom)) || pick(...record.instruments)?.key;
  const kind = pick(
    'revoke',
    'revoke',
    'replace',
    'replace',
    'replace',
    'issue',
    ...(edit ? (['end', 'end', 'end', 'date', 'date', 'file', 'restore'] as const) : []),
  );
  if (kind === 'replace') {
    const add = successorOf(dice, grant, revokedAt);
    const isAmbiguous = add.who !== grant.who && wasListed(versions, company, add);
    return isAmbiguous ? revoke : { ...revoke, and: { ...base, section: 'people', add } };
  }
  if (kind === 'issue') {
    const instrument = { key: dice.key(), ...dice.maybe(0.7, { from: pick(0, -5) }) };
    const add = {
      key: dice.key(),
      who: pick(...people),
      role: grant.role,
      instrument: instrument.key,
      ...(grant.weight ? { weight: 10 } : {}),
    };
    if (wasListed(versions, company, add)) return revoke;
    return { ...base, section: 'instruments', add: instrument, and: { ...base, section: 'people', add } };
  }
  if (kind === 'revoke' || !edit) return revoke;
  if (kind === 'file') {
    const section = pick('people', 'people', 'rules', 'approvals');
    const entry = section === 'people' ? grant : pick<Entry>(...record[section]);
    return { ...base, section, edit: entry?.key ?? 0, set: { instrument: pick(...record.instruments).key } };
  }
  if (kind === 'restore') {
    const section = pick('people', 'instruments');
    const entry = pick(...record[section].filter((one) => one.revokedAt !== undefined));
    return { ...base, section, edit: entry?.key ?? 0, set: { revokedAt: null } };
  }
  const dates = pick(
    { until: -1 },
    { until: -1 },
    { until: null },
    { from: 1 },
    { from: -5 },
    { from: null },
    { delegatedFrom: null },
  );
  return { ...base, section: 'instruments', edit, set: kind === 'end' ? { revokedAt } : dates };
};
