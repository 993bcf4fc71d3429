import { analyse } from '../analysis/analyse.ts';
import type { Examined } from '../analysis/dead-entries.ts';
import { awaitsFirstAttorney } from '../analysis/lint.ts';
import { fieldOf } from '../file/read.ts';
import { isOfHeadOffice } from '../model/branches.ts';
import { exceptionalActs } from '../model/doubts/unnamed-acts.ts';
import type { NoteCode } from '../model/finding-classes.ts';
import { type Term, termOf } from '../model/instruments.ts';
import { boundsOf, grantTermOf, validityOf } from '../model/members.ts';
import { grantingAct, hasAllow } from '../model/papers/attorneys.ts';
import type { Mandate } from '../model/powers.ts';
import { caseOf, openIds } from '../model/quorum-case.ts';
import { type Company, documentOf, isExplicit, type Path } from '../model/schema.ts';
import { spanOf } from '../model/terms.ts';
import { findingKey } from '../model/warnings.ts';
import type { Preview } from './schema.ts';

/** The preview's advice on a record with `allow` or `require`: what has no effect, and what to write instead. */

type Advice = { code: NoteCode; path: Path; message: string; power?: string };
type Version = { company: Company; mandate: Mandate };
type Candidate = { examined: Examined; advice: Advice };

/** Returns the first instant from `now` on at which a term is running, if there is one. */
const nextInForce = (term: Term, now: Date): string | undefined => {
  const { start, end } = spanOf(validityOf(term));
  const first = Math.max(start, now.getTime());
  return first < end ? new Date(first).toISOString() : undefined;
};

const ruleCandidates = ({ company, mandate }: Version, now: Date): Candidate[] =>
  (mandate.parts[0]?.compiled.explicit ?? []).flatMap(({ written, path, rule: { power }, made }) => {
    const at = nextInForce(termOf(company, written), now);
    if (!at || written.for || isOfHeadOffice(written)) return [];
    if (written.allow && made.some((rule) => awaitsFirstAttorney(mandate, rule))) return [];
    // Such an `allow` says that the general powers include this act.
    if (written.allow && exceptionalActs.includes(power)) return [];

    const act = power === '*' ? '' : ` for "${power}"`;
    const advice: Omit<Advice, 'path'> = written.allow
      ? {
          code: 'allow_adds_nobody',
          message: `this "allow" adds nobody${act}; if only these people may sign, write it as "require"; if it is an easier way, list its acts in the "exceptPowers" of each "require" that covers them`,
        }
      : {
          code: 'require_unmet',
          message: `nobody can sign under this "require"${act}; enter the people that it counts, with the same role or title, and an "allow" that covers the act`,
        };
    return {
      examined: { kind: written.allow ? 'allow' : 'require', ruleIds: made.map(({ id }) => id), power, at },
      advice: { ...advice, path },
    };
  });

const grantCandidates = (
  { company }: Version,
  now: Date,
  idOf: (document: string) => string,
): Candidate[] => {
  const attorneys = (company.people ?? []).flatMap((entry) => {
    const at = entry.cpf && nextInForce(grantTermOf(company, entry), now);
    return at ? [{ id: idOf(documentOf(entry)), at, instruments: boundsOf(company, entry) }] : [];
  });

  return (company.instruments ?? []).flatMap((instrument, index) => {
    const holders = attorneys.filter(({ instruments }) => instruments.includes(instrument));
    const [{ at } = {}] = holders;
    if (!at) return [];

    // In a procuração, the act of granting only says that it may be sub-delegated.
    const acts = (instrument.powers ?? []).filter((power) => power !== grantingAct);
    return acts.map((power) => ({
      examined: { kind: 'grant', holders: holders.map(({ id }) => id), power, at },
      advice: {
        code: 'grant_act_unusable',
        path: ['instruments', index],
        power,
        message: `the procuração "${instrument.id}" grants "${power}", but its holders cannot sign that; name "procurador" in the rules for it if the by-laws do, or add "delegable: true" to them if the by-laws are silent and its grantors meet them; if it exceeds the by-laws, leave it`,
      },
    }));
  });
};

const unchecked: Advice = {
  code: 'not_fully_checked',
  path: [],
  message: 'the rules are too large to check for entries without effect',
};

const adviceOn = async (version: Version, caller: string, now: Date): Promise<Advice[]> => {
  const record = version.mandate.parts[0]?.content;
  if (!record?.rules?.some(isExplicit)) return [];

  const idOf = openIds();
  const input = caseOf(version.mandate, now.toISOString(), idOf);
  const candidates = [
    ...ruleCandidates(version, now),
    ...(hasAllow(record) ? grantCandidates(version, now, idOf) : []),
  ];
  const found = await analyse(caller, 'deadEntries', {
    input,
    entries: candidates.map(({ examined }) => examined),
  });

  return [
    ...candidates.filter((_, index) => found?.dead.includes(index)).map(({ advice }) => advice),
    ...(found?.isWhole ? [] : [unchecked]),
  ];
};

/** Returns the advice that a change introduces. */
export const ruleAdvice = async (
  { before, after }: { before: Version | null; after: Version },
  caller: string,
  now: Date,
): Promise<Preview['findings']> => {
  const keyOf = ({ company }: Version, { code, path, message }: Advice): string =>
    `${findingKey(company, code, path)} ${message}`;

  const advice = await adviceOn(after, caller, now);
  const known =
    before && advice.length > 0 ? (await adviceOn(before, caller, now)).map((one) => keyOf(before, one)) : [];
  return advice
    .filter((one) => one === unchecked || !known.includes(keyOf(after, one)))
    .map(({ path, ...finding }) => ({ severity: 'warning', field: fieldOf(path), ...finding }));
};
