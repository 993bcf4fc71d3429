import { dayInBrazil } from '../../shared/brazil-time.ts';
import { roleStem } from '../../shared/wording/roles.ts';
import { liftKey } from './incoming.ts';
import { grantsIn, withGrants } from './individuals/attorneys.ts';
import { chainOf, startOf, termOf } from './instruments.ts';
import {
  type Company,
  documentOf,
  type Entry,
  type Instrument,
  type Person,
  type Representative,
} from './schema.ts';

// A record replaces the stored one whole, except for what takes a power away: a revocation, a suspension, a death, an
// incapacity or a company's closure. An older file lacks those, so only an explicit value lifts one.

/** Matches the JSON text of every record that has something to keep. */
export const restrictedPattern = '"(revokedAt|suspended|deceased|capacity|active)":';

/** Says which restriction was kept, and how to lift it. */
export type KeptNotice = { readonly code: 'restriction_kept'; readonly message: string };

type Keeping = {
  lifted: readonly string[];
  kept: (what: string, lift: string) => void;
};

type Start = string | undefined;

/** Whether something that was revoked has been granted anew: it has another first day, not before the revocation. */
const startsAnew = (revokedAt: string, before: Start, after: Start): boolean =>
  after !== before && after !== undefined && after >= dayInBrazil(new Date(revokedAt));

const keptInstrument = (
  paper: Instrument,
  versions: readonly Company[],
  { lifted, kept }: Keeping,
): Instrument => {
  if (paper.revokedAt || lifted.includes(liftKey(paper))) return paper;

  const old = versions.flatMap(({ instruments = [] }) => instruments).find(({ id }) => id === paper.id);
  if (!old?.revokedAt || startsAnew(old.revokedAt, startOf(old), startOf(paper))) return paper;

  kept(`the revocation of "${paper.id}"`, 'revokedAt: false');
  return { ...paper, revokedAt: old.revokedAt };
};

const isSameOffice = (one: Representative, other: Representative): boolean => {
  const stemsOf = ({ role, title }: Representative): string[] => [role, title ?? role].map(roleStem);
  return stemsOf(one).some((stem) => stemsOf(other).includes(stem));
};

const lists = ({ people = [] }: Company, entry: Representative): boolean =>
  people.some((other) => liftKey(other) === liftKey(entry));

/**
 * Returns the entries that an incoming one stands for, in the last version that lists its person: those with the same
 * role, instrument and first day, or else those that it replaces in the same office. An entry that comes back from an
 * older version stands for those that it replaces in any office.
 */
const predecessorsOf = (entry: Representative, after: Company, versions: readonly Company[]) => {
  const isOwn = (other: Representative): boolean => documentOf(other) === documentOf(entry);
  const before = versions.find(({ people = [] }) => people.some(isOwn));
  if (!before) return undefined;

  const own = before.people?.filter(isOwn) ?? [];
  const same = own.filter((old) => liftKey(old) === liftKey(entry));
  const comesBack = versions.some((version) => lists(version, entry));
  const replaced = own.filter((old) => !lists(after, old) && (comesBack || isSameOffice(old, entry)));
  return { before, olds: same.length > 0 ? same : replaced, comesBack };
};

const keptRepresentative = (
  entry: Representative,
  after: Company,
  versions: readonly Company[],
  { lifted, kept }: Keeping,
): Representative => {
  const found = predecessorsOf(entry, after, versions);
  if (!found) return entry;
  const { before, olds, comesBack } = found;
  const term = termOf(after, entry);

  const revocationOf = (old: Representative): string | undefined => {
    const papers = chainOf(before, old.instrument).filter(({ revokedAt }) => revokedAt);
    const citesThem = chainOf(after, entry.instrument).some(({ id }) =>
      papers.some((paper) => paper.id === id),
    );
    // An instrument's revocation follows its holder only into an entry that shows no other paper, or into an old one.
    const follows = !citesThem && (entry.instrument === undefined || comesBack);

    const oldTerm = termOf(before, old);
    const revokedAt = follows ? oldTerm.revokedAt : old.revokedAt;
    return revokedAt && !startsAnew(revokedAt, oldTerm.from, term.from) ? revokedAt : undefined;
  };
  // Of a person's several terms in one office, a revoked one does not end the others.
  const revocations = olds.map(revocationOf);
  const isRevoked = revocations.every(Boolean) && !entry.revokedAt && !lifted.includes(liftKey(entry));
  const revokedAt = isRevoked ? revocations.at(-1) : undefined;
  const suspended = entry.suspended === undefined && olds.findLast((old) => old.suspended)?.suspended;

  if (revokedAt) kept(`the revocation of ${entry.name}`, 'revokedAt: false');
  if (suspended) kept(`the suspension of ${entry.name}`, 'suspended: false');
  return { ...entry, ...(revokedAt && { revokedAt }), ...(suspended && { suspended }) };
};

const keptGrants = (given: Company, versions: readonly Company[], keeping: Keeping): Company => {
  const instruments = given.instruments?.map((paper) => keptInstrument(paper, versions, keeping));
  const after = { ...given, ...(instruments && { instruments }) };
  const people = given.people?.map((entry) => keptRepresentative(entry, after, versions, keeping));
  return { ...after, ...(people && { people }) };
};

const keptCivilStatus = (person: Person, before: Person, { lifted, kept }: Keeping): Person => {
  const result = { ...person };

  if (before.deceased && person.deceased === undefined) {
    kept('the death', 'deceased: false');
    result.deceased = true;
  }
  if (before.diedOn && result.deceased && !person.diedOn && !lifted.includes('diedOn')) {
    if (person.deceased) kept('the day of death', 'diedOn: false');
    result.diedOn = before.diedOn;
  }
  if (before.capacity && before.capacity !== 'full' && person.capacity === undefined) {
    kept('the incapacity', 'capacity: full');
    result.capacity = before.capacity;
    if (before.assistants) result.assistants ??= before.assistants;
  }
  return result;
};

/**
 * Returns an incoming record with the stored restrictions that it omits.
 * @param versions the record's stored versions, newest first. Somebody who was revoked and then deleted is found there.
 * @param lifted see `Instructions`
 */
export const withKeptRestrictions = (
  given: Entry,
  versions: readonly Entry[],
  lifted: readonly string[],
): { entry: Entry; notices: KeptNotice[] } => {
  const [current] = versions;
  const grants = grantsIn(given);
  if (!current || !grants) return { entry: given, notices: [] };

  const notices: KeptNotice[] = [];
  const kept = (what: string, lift: string): void => {
    const message = `${given.content.name}: ${what} stays on record; to lift it, write "${lift}"`;
    notices.push({ code: 'restriction_kept', message });
  };
  const keeping = { lifted, kept };

  const earlier = versions.flatMap((version) => grantsIn(version) ?? []);
  let entry = withGrants(given, keptGrants(grants, earlier, keeping));

  if (entry.kind === 'people' && current.kind === 'people') {
    entry = { kind: 'people', content: keptCivilStatus(entry.content, current.content, keeping) };
  }
  if (entry.kind === 'companies' && current.kind === 'companies') {
    const staysClosed = current.content.active === false && entry.content.active === undefined;
    if (staysClosed) {
      kept('the closure', 'active: true');
      entry = { kind: 'companies', content: { ...entry.content, active: false } };
    }
  }
  return { entry: notices.length > 0 ? entry : given, notices };
};
