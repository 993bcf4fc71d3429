import { withSingleStops } from '../../shared/written/sentence.ts';
import type { QuorumInput, QuorumOutput, Rule, VerdictReason } from '../contract.ts';
import { rulesInPlay, withGroups } from '../engine/eligibility/in-play.ts';
import { decideUnhashed } from '../engine/engine.ts';
import { toVersion2 } from '../engine/upgrade-input.ts';
import { membershipsOf } from '../engine/verdict.ts';
import type { Facts, Section } from './facts.ts';
import {
  amountText,
  bullet,
  endOf,
  isImpeded,
  liftingFacts,
  missingFacts,
  nested,
  printable,
  returnOf,
  revokedText,
  sentence,
} from './facts.ts';
import { type ExplainedPerson, explainedPeople, peopleSections } from './people.ts';
import { presentScene } from './presentation.ts';
import { presentationEnglish } from './presentation-en.ts';
import { presentationPtBr } from './presentation-pt-br.ts';
import type { Presentation } from './presentation-schema.ts';
import { recordNotes } from './record-notes.ts';
import { canBeFixed, nearestOf, type Remedy, remediesOf, stepsOf } from './remedies.ts';
import { rowWordings } from './row-wording.ts';
import { requirementSentences, ruleText } from './rule-sentence.ts';
import { type PartyContext, type Scene, sceneOf } from './scene.ts';
import { presentPeople } from './standing.ts';
import type { RuleName } from './wording.ts';
import { english } from './wording-en.ts';
import { ptBr } from './wording-pt-br.ts';

export const languages = ['pt-BR', 'en'] as const;
export type Language = (typeof languages)[number];

export type ExplainOptions = {
  language: Language;
  /** Display names by opaque id. The text prints the id of a person without a name. */
  names?: Readonly<Record<string, string>> | undefined;
  party?: PartyContext | undefined;
};

export type Explained = {
  text: string;
  presentation: Presentation;
  people: Record<string, ExplainedPerson>;
  /** The ways to reach a quorum. Empty if there already is one, or if no fix leads to one. */
  remedies: Remedy[];
};

const factsOf = (input: QuorumInput, output: QuorumOutput, { language, names }: ExplainOptions): Facts => ({
  input,
  output,
  full: inVersion2(input, output),
  words: language === 'pt-BR' ? ptBr : english,
  person: labels(names),
  group: printable,
  fact: (id) => {
    const text = input.facts?.find((fact) => fact.id === id)?.text;
    return text === undefined ? printable(id) : `${printable(text)} (${printable(id)})`;
  },
});

const entryOf = (names: unknown, id: string): string => {
  const name: unknown =
    typeof names === 'object' && names !== null && Object.hasOwn(names, id) ? Reflect.get(names, id) : '';
  return typeof name === 'string' ? printable(name) : '';
};

/** Turns an id into words: `conselho_fiscal` becomes "Conselho fiscal". */
const asWords = (id: string): string => sentence(printable(id).replace(/(?<=\p{L})[_-](?=\p{L}{2})/gu, ' '));

/** Display names in place of ids. Group names come from the input's `context.groupNames`. */
const displayNames = (
  input: QuorumInput,
  { language, names, party }: ExplainOptions,
): Pick<Scene, 'say' | 'person' | 'group' | 'fact'> => {
  const say = language === 'pt-BR' ? presentationPtBr : presentationEnglish;
  // In an order, person ids mean nothing to a reader, so they are hidden. In a manually written case, the ids
  // are the author's labels and are shown.
  const unnamed = (id: string): string => {
    if (!party) return printable(id);
    return input.people.some((one) => one.id === id && one.company) ? say.unnamedCompany : say.unnamed;
  };
  return {
    say,
    person: (id) => entryOf(names, id) || unnamed(id),
    group: (id) => entryOf(input.context?.groupNames, id) || asWords(id),
    fact: (id) => printable(input.facts?.find((fact) => fact.id === id)?.text ?? '') || asWords(id),
  };
};

/** Prepares a decision for presentation. */
const namedScene = (facts: Facts, options: ExplainOptions): Scene => {
  const { say, ...named } = displayNames(facts.input, options);
  return sceneOf({ ...facts, ...named }, { say, rows: rowWordings[options.language] }, options.party ?? {});
};

/** Returns a sentence for each of the input's rules, in their order. Pure. */
export const describeRules = (input: QuorumInput, options: ExplainOptions): string[] => {
  const named = displayNames(input, options);
  const words = options.language === 'pt-BR' ? ptBr : english;
  const names = (ids: readonly string[]): string[] => ids.map(named.person);
  return withGroups(input, input.rules).map((rule) => ruleText({ ...named, input, words, names }, rule));
};

/**
 * Presents a decision for readers: verdict, rule, who signs with whom, who cannot and why, fixes, and last
 * valid day. Pure.
 */
export const present = (input: QuorumInput, output: QuorumOutput, options: ExplainOptions): Presentation =>
  presentScene(namedScene(factsOf(input, output, options), options));

/**
 * Returns the text of `explain` and the structured presentation behind it, with each person's obstacles to
 * signing and the ways to reach a quorum as separate fields.
 */
export const explainInParts = (
  input: QuorumInput,
  output: QuorumOutput,
  options: ExplainOptions,
): Explained => {
  const facts = factsOf(input, output, options);
  const scene = namedScene(facts, options);
  const presentation = presentScene(scene);
  return {
    text: withSingleStops(textOf(facts, scene, presentation)),
    presentation,
    people: explainedPeople(scene, scene.rows),
    remedies: remediesOf(scene, scene.rows),
  };
};

/**
 * Explains a decision in plain text, for a lawyer: expired terms and their remedies, who may sign, who may
 * not and why, the sufficient combinations, the shortest way to reach one, and how long the decision is
 * valid. It states only facts from the input and the output, with dates in São Paulo time. Pure. A version 1
 * case is also decided as version 2, since only that reports ended terms and the effect of renewing them.
 */
export const explain = (input: QuorumInput, output: QuorumOutput, options: ExplainOptions): string =>
  explainInParts(input, output, options).text;

const textOf = (facts: Facts, scene: Scene, presentation: Presentation): string => {
  const { words } = facts;
  const { verdict, headline, rule, powersEnd, notChecked = null, people, restrictions = [] } = presentation;
  const remaining: Facts = { ...facts, output: { ...facts.output, ...scene.remaining } };

  const sections: Section[] = [
    { lines: [words.headline[verdict]] },
    {
      lines: [`${headline}.`, rule, ...recordNotes(scene), notChecked, powersEnd?.text ?? null].filter(
        (line) => line !== null,
      ),
    },
    { lines: actLines(facts) },
    {
      title: words.why,
      lines: [...lapsedLines(facts), ...reasonLines(facts), ...restrictions.map(({ text }) => bullet(text))],
    },
    ...peopleSections(facts, people.length > 0 ? people : presentPeople(scene)),
    ...coalitionSection(remaining),
    ...signedSection(facts),
    { title: words.rules, lines: [...ruleLines(facts), ...requirementSentences(scene).map(bullet)] },
    ...nearestSection(facts),
    { lines: closingLines(remaining, scene) },
  ];
  return `${sections
    .filter((section) => section.lines.length > 0)
    .map(({ title, lines }) => [...(title ? [title] : []), ...lines].join('\n'))
    .join('\n\n')}\n`;
};

/**
 * Returns the version 2 decision of a case. If version 1 found a quorum, the version 2 search is skipped: it
 * would add nothing, and can take a hundred times as long as the version 1 decision.
 */
const inVersion2 = (input: QuorumInput, output: QuorumOutput): Facts['full'] => {
  if (input.version) return output;
  const same = toVersion2(input);
  return output.verdict === 'quorum' && output.coalitions.total > 0
    ? { ...output, memberships: membershipsOf(same) }
    : decideUnhashed(same);
};

const labels =
  (names: Readonly<Record<string, string>> = {}) =>
  (id: string): string => {
    const name = Object.hasOwn(names, id) ? printable(names[id] ?? '') : '';
    return name === '' ? printable(id) : `${name} (${printable(id)})`;
  };

const actLines = (facts: Facts): string[] => {
  const { input, words, person } = facts;
  const { power, channel, product } = input.act;
  return [
    words.act({
      power: printable(power),
      amount: amountText(facts),
      channel: printable(channel),
      product: product === undefined ? null : printable(product),
    }),
    words.at(words.instant(input.at)),
    words.channelAccess[input.requiresChannelAccess ? 'required' : 'ignored'],
    ...(input.requester === undefined ? [] : [words.requester(person(input.requester))]),
  ];
};

const reasonLines = (facts: Facts): string[] => {
  const { input, output, words, fact } = facts;
  const applying = (choose: (rule: Rule) => boolean): RuleName[] =>
    rulesInPlay(input)
      .filter(choose)
      .map(({ id, version }) => ({ id: printable(id), version }));
  const textOfReason = (reason: VerdictReason): string => {
    switch (reason) {
      case 'forbidden':
        return words.forbidden(
          applying(({ effect, coverage }) => effect === 'forbid' && coverage === 'complete'),
        );
      case 'unread_restriction':
        return words.unreadRestriction(
          applying(({ effect, coverage }) => effect === 'forbid' && coverage === 'unknown'),
        );
      case 'unread_rule':
        return words.unreadRule(
          applying(({ effect, coverage }) => effect !== 'forbid' && coverage === 'unknown'),
        );
      case 'uncertain_people':
        return words.uncertainPeople[doubtOf(output)];
      case 'facts_missing':
        return words.factsMissing(missingFacts(facts).map(fact));
      case 'source_unavailable':
        return words.sourceUnavailable(input.unavailable ?? []);
      default:
        return words.plainReason[reason];
    }
  };
  return output.reasons.map((reason) => bullet(textOfReason(reason)));
};

/**
 * Classifies why people are uncertain: a free-text restriction that was not interpreted, an operator registry
 * that did not respond (a technical failure), or both.
 */
const doubtOf = ({ people }: QuorumOutput): 'unread' | 'unanswered' | 'both' => {
  const codes = new Set(
    people
      .filter(({ status }) => status === 'uncertain')
      .flatMap(({ reasons }) => reasons.map(({ code }) => code)),
  );
  if (!codes.has('operator_unknown')) return 'unread';
  return codes.has('other') ? 'both' : 'unanswered';
};

const numbered = ({ words, person }: Facts, sets: readonly string[][]): string[] =>
  sets.map((set, index) => `${index + 1}. ${words.list(set.map(person))}`);

const coalitionSection = (facts: Facts): Section[] => {
  const { output, words, person } = facts;
  const { total, totalExact, minimal } = output.coalitions;
  // Combinations are omitted for a forbidden act, since a reader could mistake them for permission to sign.
  if (output.reasons.includes('forbidden')) return [];
  if (total === 0)
    return [{ title: words.coalitions({ listed: 0, total, exact: totalExact }), lines: [emptyLine(facts)] }];
  const section = {
    title: isImpeded(facts)
      ? words.conditionalCoalitions(liftingFacts(facts).map(facts.fact))
      : words.coalitions({ listed: minimal.length, total, exact: totalExact }),
    lines: [
      ...numbered(facts, minimal),
      ...(total > minimal.length ? [words.moreCoalitions(total - minimal.length)] : []),
      output.indispensable.length > 0
        ? words.indispensable(output.indispensable.map(person))
        : words.noneIndispensable,
      ...(output.toleratedAbsences === null ? [] : [words.absences(output.toleratedAbsences)]),
    ],
  };
  return [section];
};

const emptyLine = ({ output, words }: Facts): string => {
  if (output.alternatives.length === 0) return words.noAlternative;
  return output.coalitions.totalExact ? words.noCoalition : words.unprovenNoCoalition;
};

const signedSection = (facts: Facts): Section[] => {
  const { input, output, words, person } = facts;
  if (!output.signed) return [];
  const signed = input.signed ?? [];
  const eligible = new Set(output.people.filter(({ status }) => status === 'eligible').map(({ id }) => id));
  const without = signed.filter((id) => !eligible.has(id));
  return [
    {
      lines: [
        words.signed(signed.map(person)),
        ...(without.length > 0 ? [words.signedWithoutEffect(without.map(person))] : []),
        output.signed.sufficient ? words.signedEnough : words.signedShort,
        ...(output.signed.sufficient && isImpeded(facts) ? [words.signedInVain] : []),
        ...(output.signed.completions.length > 0
          ? [words.completions, ...numbered(facts, output.signed.completions)]
          : []),
      ],
    },
  ];
};

const ruleLines = ({ input, output, words, person, group, fact }: Facts): string[] =>
  output.alternatives.flatMap((result) => {
    const alternative = input.rules
      .find((rule) => rule.id === result.rule)
      ?.alternatives?.find((one) => one.id === result.alternative);
    if (!alternative)
      throw new Error(
        `the decision names alternative ${result.alternative} of rule ${result.rule}, which the input lacks`,
      );
    const name = { id: printable(result.rule), version: result.version };
    return [
      bullet(words.alternative(name, printable(result.alternative), result.satisfied)),
      nested(words.requires(alternative, { person, group, fact })),
      ...result.missing.map(({ group: id, have, need }) => nested(words.missing(group(id), have, need))),
      ...result.causes.map((cause) => nested(words.cause[cause])),
    ];
  });

/**
 * Lists the expired terms of office and powers of attorney. They come first because they are the most common
 * cause of a missing quorum, and one document fixes them.
 */
const lapsedLines = (facts: Facts): string[] => {
  const { output, full, words, person, group } = facts;
  if (output.verdict === 'quorum') return [];
  const renewals = full.nearest.flatMap(({ repairs }) =>
    repairs.flatMap((repair) =>
      repair.action === 'renew_membership' &&
      (returnOf(facts, repair.group, repair.person) ?? revokedText(facts, repair.group, repair.person)) ===
        undefined
        ? [
            words.lapsed({
              person: person(repair.person),
              group: group(repair.group),
              end: endOf(facts, repair.group, repair.person),
            }),
          ]
        : [],
    ),
  );
  return [...new Set(renewals)].map(bullet);
};

const nearestSection = (facts: Facts): Section[] => {
  const { output, full, words, person } = facts;
  if (!canBeFixed(facts)) return [];
  const nearest = nearestOf(facts);
  if (nearest.length === 0)
    return [...output.inexact, ...full.inexact].includes('nearest')
      ? []
      : [{ title: words.nearest, lines: [words.noNearest] }];
  return [
    {
      title: words.nearest,
      lines: [
        ...nearest.flatMap((way, index) => [
          `${index + 1}. ${words.list(stepsOf(facts, way).map(({ text }) => text))}.`,
          `   ${words.repaired(way.coalition.map(person))}`,
        ]),
        ...(isImpeded(facts) ? [words.nearestInVain] : []),
      ],
    },
  ];
};

const closingLines = ({ output, words }: Facts, { party }: Scene): string[] => [
  ...(party.isDecidedOnce
    ? []
    : [words.stableUntil(output.stableUntil && words.instant(output.stableUntil))]),
  ...(output.inexact.length > 0 ? [words.inexact(output.inexact)] : []),
  words.record(output.inputHash, output.engineVersion),
];
