import { randomBytes } from 'node:crypto';
import type { Pool } from 'pg';
import { readPowersAsKnown } from '../../mandates/mandates.ts';
import { withoutAlias } from '../../partners/partners.ts';
import { type PersonIds, personIds } from '../../platform/privacy/person-ids.ts';
import type { Decisions } from '../../quorum/quorum.ts';
import type { CheckedSignature, Outcome as FileOutcome } from '../../signed-pdf/contract.ts';
import { type ApprovalUse, approvalsOfParty, isShared } from '../decide/approval-ceilings.ts';
import { type Reading, statusOf } from '../decide/powers.ts';
import { checkParty, restrictedTo } from '../decide/sufficiency.ts';
import { readApprovalUses } from '../store/approval-uses.ts';
import {
  type AskedAct,
  type Decide,
  type KnownPowers,
  readingOf,
  type Setting,
  settingsOf,
  withPeriodLimitsInDoubt,
} from './readings.ts';
import { type Authority, type Doubt, doubtWords, type Standing, standingWords } from './schema.ts';

export type AuthorityDeps = {
  db: Pool;
  decisions: Pick<Decisions, 'decide'>;
  /**
   * False if orders take signing powers from a partner system. The mandates stored in Lastro are then not
   * authoritative.
   */
  usesStoredPowers: boolean;
};

/** A signature as the PDF check reports it. */
export type Signer = Pick<
  CheckedSignature,
  'status' | 'cpf' | 'holder' | 'signedAt' | 'timeSource' | 'claimedAt' | 'ignored'
>;

export type AuthorityQuestion = AskedAct & {
  signers: readonly Signer[];
  /** The result of the whole file's check, which tells an unsigned file from one whose signatures were not read. */
  file?: FileOutcome;
  receivedAt: Date;
  /** Identifies the caller for scheduling on the quorum engine's threads. */
  client: string;
};

/** Returns why a signature cannot be attributed to a person, or null if it can. */
export const exclusionOf = ({ status, holder, cpf, ignored }: Signer) => {
  if (holder === 'company') return 'company_certificate';
  if (holder === 'seal' || ignored) return 'seal';
  if (status !== 'valid') return 'not_valid';
  return cpf === null ? 'no_cpf' : null;
};

/**
 * Maximum number of platform and product combinations to evaluate. Above it the authority is undetermined.
 */
const maxSettings = 24;

type Timed = { index: number; person: string; at: Date };
type Outcome = Pick<Authority, 'authority'> & { standings: Map<number, Standing>; completions: string[][] };
type Judging = {
  decide: Decide;
  idOf: PersonIds;
  question: AuthorityQuestion;
  /** The powers at each evaluated instant, keyed by epoch milliseconds. */
  known: ReadonlyMap<number, KnownPowers>;
  /** What orders have taken from the ceilings of the company's approvals. */
  approvalUses: readonly ApprovalUse[];
};

/**
 * Determines whether signatures made at the given instants could bind the company, by the same rules as the
 * signatures of an order.
 */
const judge = async (
  { decide, idOf, question, known, approvalUses }: Judging,
  signatures: readonly Timed[],
  setting: Setting,
  adjust = withPeriodLimitsInDoubt,
): Promise<Outcome> => {
  const readings = new Map<number, Reading>();
  for (const time of new Set([question.receivedAt, ...signatures.map(({ at }) => at)].map(Number))) {
    const { powers, contacts } = known.get(time) as KnownPowers;
    const facts = { powers: adjust(powers), contacts, at: new Date(time), approvalUses };
    readings.set(time, await readingOf({ decide, idOf }, { ...question, ...setting }, facts));
  }
  const readingAt = (at: Date): Reading => readings.get(at.getTime()) as Reading;
  const sorted = signatures.toSorted((one, other) => one.at.getTime() - other.at.getTime());
  const everybody = new Set([...readings.values()].flatMap(({ input }) => input.people.map(({ id }) => id)));
  const { completedAt, completions, rejections } = await checkParty(
    decide,
    sorted.map(({ person, at }) => {
      const earlier = readingAt(at);
      const sources = { earlier, later: earlier, current: earlier, listed: earlier };
      return { person, signedAt: at, isForParty: true, readings: sources, answer: undefined };
    }),
    {
      at: question.receivedAt,
      reading: readingAt(question.receivedAt),
      signers: everybody,
      asked: everybody,
      isKnown: (person) => everybody.has(person),
      deadline: null,
    },
  );
  const counted = new Set<string>();
  const standings = new Map(
    sorted.map(({ index, person, at }, n): [number, Standing] => {
      const rejection = rejections[n] as Standing | null;
      if (rejection)
        return [index, statusOf(readingAt(at), person) === 'uncertain' ? 'unconfirmed' : rejection];
      const standing = counted.has(person) ? 'repeated' : 'counts';
      counted.add(person);
      return [index, standing];
    }),
  );
  if (completedAt) return { authority: 'sufficient', standings, completions: [] };
  const signed = new Set(sorted.map(({ person }) => person));
  for (const { input } of new Set(sorted.map(({ at }) => readingAt(at))))
    if ((await decide(restrictedTo(input, signed))).verdict === 'undetermined')
      return { authority: 'undetermined', standings, completions };
  return { authority: 'insufficient', standings, completions };
};

/**
 * How to date a signature. `stated` uses `signedAt`; `proven` uses the timestamp, or else the time of
 * receipt; `earliest` uses the claimed time if it precedes the timestamp.
 */
type Dating = 'stated' | 'proven' | 'earliest';

/** When a signature is taken to have been made; never after its receipt. */
const instantOf = ({ signedAt, claimedAt, timeSource }: Signer, receivedAt: Date, dating: Dating): Date => {
  if (signedAt === null || (dating === 'proven' && timeSource !== 'timestamp')) return receivedAt;
  const at = dating === 'earliest' ? (claimedAt ?? signedAt) : signedAt;
  return new Date(Math.min(Date.parse(at), receivedAt.getTime()));
};

/**
 * Evaluates the signatures for every possible platform, product and signing time. The authority is
 * undetermined unless all results agree.
 */
const judgeAll = async (judging: Judging): Promise<Outcome & { doubt: Doubt | null }> => {
  const { signers, receivedAt } = judging.question;
  const timed = (dating: Dating, statuses: readonly Signer['status'][] = ['valid']): Timed[] =>
    signers.flatMap((signer, index) =>
      statuses.includes(signer.status) && exclusionOf({ ...signer, status: 'valid' }) === null
        ? [
            {
              index,
              person: judging.idOf(signer.cpf as string),
              at: instantOf(signer, receivedAt, dating),
            },
          ]
        : [],
    );
  const settings = settingsOf([...judging.known.values()]);
  const usual = settings[0] as Setting;
  const outcome = await judge(judging, timed('stated'), usual);
  const doubted = (doubt: Doubt) => ({ ...outcome, authority: 'undetermined' as const, doubt });
  if (outcome.authority === 'undetermined') {
    const unlimited = await judge(judging, timed('stated'), usual, (powers) => powers);
    return doubted(unlimited.authority === 'sufficient' ? 'period_limit' : 'needs_review');
  }
  if (settings.length > maxSettings) return doubted('platform_or_product');
  const alternatives = settings.flatMap((setting): [Doubt, Timed[], Setting][] => [
    ['platform_or_product', timed('stated'), setting],
    ['claimed_time', timed('proven'), setting],
  ]);
  if (outcome.authority === 'insufficient')
    alternatives.push(['indeterminate_signature', timed('stated', ['valid', 'indeterminate']), usual]);
  // A timestamp proves only that the signature existed by then: it may have been made before the signer had
  // the power.
  if (outcome.authority === 'sufficient' && signers.some(({ claimedAt }) => claimedAt))
    for (const setting of settings) alternatives.push(['claimed_time', timed('earliest'), setting]);
  // Skip the first combination of platform, product and signing time, which was already evaluated as
  // `outcome`.
  for (const [doubt, signatures, setting] of alternatives.slice(1)) {
    const other = await judge(judging, signatures, setting);
    if (other.authority === outcome.authority) continue;
    const agreed = [...outcome.standings].filter(
      ([index, standing]) => other.standings.get(index) === standing,
    );
    return { ...doubted(doubt), standings: new Map(agreed) };
  }
  return { ...outcome, doubt: null };
};

const textOf = (
  authority: Authority['authority'],
  doubt: Doubt | null,
  missing: Authority['missing'],
  beforeRecord: boolean,
): string => {
  if (doubt) return doubtWords[doubt];
  if (authority === 'sufficient' && beforeRecord)
    return 'The signers could bind the company to this act, on an assumption: the company was stored after a signature, and representatives and rules without a start date are taken to have been in force already. Check that in its documents.';
  if (authority === 'sufficient') return 'The signers could bind the company to this act.';
  const sets = missing.map((people) => people.map(({ name }) => name ?? 'a representative').join(' and '));
  return sets.length > 0
    ? `The signers could not bind the company. Missing: ${sets.join(', or ')}.`
    : 'The signers could not bind the company, and no further signature would be enough today.';
};

/**
 * Whether a document's signers could bind a company to an act, under the stored mandate that was in force when each
 * of them signed, as known today. It writes nothing and reserves no limit.
 */
export const checkAuthority = async (
  deps: AuthorityDeps,
  question: AuthorityQuestion,
): Promise<Authority> => {
  const { signers, file, receivedAt, client } = question;
  const known = new Map<number, KnownPowers>();
  const isBeforeRecord = (): boolean => [...known.values()].some((one) => one.isBeforeRecord);
  const result = (
    { authority, standings }: Pick<Outcome, 'authority' | 'standings'>,
    doubt: Doubt | null,
    missing: Authority['missing'] = [],
  ): Authority => ({
    authority,
    authorityReason: doubt,
    authorityText: textOf(authority, doubt, missing, isBeforeRecord()),
    signers: signers.map((signer, index) => {
      const standing = exclusionOf(signer) ?? standings.get(index) ?? 'unconfirmed';
      return { standing, text: standingWords[standing] };
    }),
    missing,
    beforeRecord: isBeforeRecord(),
  });
  const unknown = (doubt: Doubt): Authority =>
    result({ authority: 'undetermined', standings: new Map() }, doubt);
  if (!deps.usesStoredPowers) return unknown('partner_source');
  const instants = signers.flatMap((one) =>
    one.cpf === null ? [] : [instantOf(one, receivedAt, 'stated'), instantOf(one, receivedAt, 'earliest')],
  );
  for (const time of new Set([receivedAt, ...instants].map(Number))) {
    const powers = await readPowersAsKnown(deps.db, { ...question, at: new Date(time) });
    if (!powers) return unknown('unknown_company');
    if (powers.isUnconfirmed) return unknown('unconfirmed_mandate');
    known.set(time, powers);
  }
  if (signers.length === 0 && file?.status === 'indeterminate') return unknown('indeterminate_signature');

  const decide: Decide = async (input) => {
    const decided = await deps.decisions.decide(client, input);
    if (!decided) throw new Error('the engine rejected an input built from a stored mandate');
    return decided.output;
  };
  // These opaque person ids never leave this function, so a random key can replace the installation's key.
  const idOf = personIds(randomBytes(32));
  const ceilings = [...known.values()].flatMap(({ powers }) => approvalsOfParty({ powers })).filter(isShared);
  const approvalUses = await readApprovalUses(
    deps.db,
    ceilings.map(({ sharedCeiling }) => sharedCeiling.company),
  );
  const { doubt, ...outcome } = await judgeAll({ decide, idOf, question, known, approvalUses });
  const people = new Map(
    known
      .get(receivedAt.getTime())
      ?.powers.representatives.map(({ document, name }) => [
        idOf(document),
        { cpf: withoutAlias(document), name },
      ]),
  );
  const missing = outcome.completions.map((ids) => ids.flatMap((id) => people.get(id) ?? []));
  return result(outcome, doubt, missing);
};
