import { groupBy } from '../../../shared/group-by.ts';
import { withOneRenewal } from '../../../shared/wording/renewals.ts';
import { withFullStop } from '../../../shared/written/sentence.ts';
import type { Rule } from '../../contract.ts';
import { isDelegatedId } from '../../ids.ts';
import { printable, sentence } from '../facts.ts';
import type { Remedy } from '../remedies.ts';
import { signerTexts } from '../rule-sentence.ts';
import type { Scene } from '../scene.ts';
import type { Shortfall } from './shortfall.ts';

// Builds the sentences that explain missing signers, such as:
// "A cláusula 9ª exige 1 presidente, e os poderes de Helena Pires foram revogados em 30/12/2026."

/** Word limit of a refusal's first sentence, excluding any prefix that names a guarantor and an act (35 with it). */
const maxWords = 28;

/** A rule or a restriction. */
export type Cited = Pick<Rule, 'id' | 'for' | 'under' | 'band'>;

const clauseOf = ({ input, party }: Scene, id: string): string | undefined => {
  // If the rule states how to meet a restriction, its legal clause is stored under that restriction's id.
  const restriction = input.restrictions?.find(({ metBy }) => metBy?.[0]?.rule === id);
  const recorded = [id, restriction?.id ?? id].map(
    (key): unknown => Object(input.context?.sources)[key]?.clause,
  );

  return [party.clauses?.[id], ...recorded].find((clause) => typeof clause === 'string');
};

/** Names a rule's source, such as "a cláusula 9ª". `unnumbered` is the fallback text if no clause is recorded. */
export const sourceWords = (scene: Scene, rule: Cited, unnumbered = scene.say.refusal.rule): string => {
  const { refusal } = scene.say;
  const clause = clauseOf(scene, rule.id);
  const cited = clause && refusal.clause(printable(clause));

  if (rule.for !== undefined) return refusal.of(cited || refusal.rule, scene.person(rule.for));
  if (rule.under === undefined || isDelegatedId(rule.id)) return cited || unnumbered;
  return cited ? refusal.ofGrant(cited) : refusal.grant;
};

/** Adds the amount above which a rule applies, if it has one. */
export const withThreshold = ({ say, words }: Scene, { band }: Cited, text: string): string =>
  band?.minCents ? `${text} ${say.refusal.above(words.money(band.minCents - 1))}` : text;

const demandWords = (scene: Scene, { demand }: Shortfall): string => {
  const { say, names } = scene;
  const byName = demand.mandatory?.length ? [say.refusal.signatureOf(names(demand.mandatory))] : [];

  return say.all([...byName, ...signerTexts(scene, { ...demand, mandatory: [] })]);
};

/** Says why the signers are missing, naming at most `maxNamed` people. People with the same cause share a phrase. */
const causeWords = (
  scene: Scene,
  { absent, available, count, demand }: Shortfall,
  maxNamed: number,
): string[] => {
  const {
    say: { refusal },
    names,
    words,
  } = scene;

  if (absent.length === 0) {
    if (available.length === 0) return [refusal.vacant];

    const unnamed = available.length - maxNamed;
    const listed = [
      ...names(available).slice(0, maxNamed),
      ...(unnamed > 0 ? [refusal.others(unnamed)] : []),
    ];
    return [signerTexts(scene, demand).length > 1 ? refusal.countedOnce(listed) : refusal.only(listed)];
  }

  const named = absent.slice(0, Math.min(count, maxNamed));
  const byCause = groupBy(named, ({ cause }) => refusal.absence(words, cause, []));
  const phrases = [...byCause.values()].flatMap((same) =>
    same[0] ? refusal.absence(words, same[0].cause, names(same.map(({ person }) => person))) : [],
  );
  return count > named.length ? [...phrases, refusal.moreMissing(count - named.length)] : phrases;
};

/** Says what a rule requires and who is missing, dropping details to fit in `maxWords`. */
export const shortfallSentence = (scene: Scene, shortfall: Shortfall): string => {
  const { refusal } = scene.say;
  const source = sourceWords(scene, shortfall.rule);
  const demand = demandWords(scene, shortfall);
  const worded = (what: string, maxNamed: number): string =>
    sentence(refusal.requires(source, what, causeWords(scene, shortfall, maxNamed)));

  const versions = [3, 2, 1].flatMap((maxNamed) => [
    worded(withThreshold(scene, shortfall.rule, demand), maxNamed),
    worded(demand, maxNamed),
  ]);
  return (
    versions.find((text) => text.split(' ').length <= maxWords) ??
    worded(refusal.signatures(shortfall.count), 1)
  );
};

/**
 * Says what to do about missing signers. Prefers the one of `remedies` that would let all the `absent` people sign.
 * With no remedies, gives general advice, such as appointing somebody.
 */
export const cureSentence = (
  { say: { refusal } }: Scene,
  { absent = [], demand }: Partial<Shortfall>,
  remedies: readonly Remedy[],
): string => {
  const isForAbsent = ({ signers }: Remedy): boolean =>
    absent.every(({ person }) => signers.includes(person));
  const remedy = remedies.find(isForAbsent) ?? remedies[0];
  const steps = remedy?.steps.map(({ text }) => text.charAt(0).toLowerCase() + text.slice(1));

  const code = absent[0]?.cause.code;
  if (code === 'deceased') return withFullStop(refusal.cure([refusal.replace]));
  if (!steps?.length)
    return withFullStop(refusal.cure([code === 'not_granted' ? refusal.grantAct : refusal.appoint]));

  const mayHaveSuccessor = (code === 'revoked' || code === 'term_ended') && !demand?.mandatory?.length;
  return withFullStop(refusal.cure(withOneRenewal(steps)) + (mayHaveSuccessor ? refusal.orSuccessor : ''));
};
