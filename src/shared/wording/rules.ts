import {
  type Alternative,
  alternativeWords,
  type Count,
  everyActWords,
  given,
  holdersOnlyWords,
  type Names,
  named,
  prohibitionWords,
  reais,
  scopeWords,
  sentence,
} from './mandates.ts';

/** Says a rule of a mandate in Portuguese, for the portal, statements and the company's page. */

type Lists = 'exceptPowers' | 'channels' | 'products' | 'needs' | 'unless';

export type WordedRule = { power: string | string[]; binds?: 'holders' | 'company' } & Partial<
  Record<Lists, string[]> &
    Record<'allow' | 'require' | 'signers', object[]> &
    Record<'above' | 'upTo' | 'for' | 'instrument' | 'template', string> &
    Record<'forbid' | 'delegable' | 'holdersOnly', boolean>
>;

const isCount = (value: unknown): boolean =>
  typeof value === 'number' || value === 'all' || value === 'majority';

const longMembers = [
  'roles',
  'mandatory',
  'mandatoryCounts',
  'notTogether',
  'excludesRequester',
  'counting',
  'needs',
];

/** Returns an alternative in its long form: `{ diretor: 2 }` becomes `{ roles: { diretor: 2 } }`. */
export const longForm = (alternative: object): Alternative =>
  Object.entries(alternative).some(([member, value]) => longMembers.includes(member) && !isCount(value))
    ? alternative
    : { roles: alternative as Record<string, Count> };

/** The acts, amounts, channels and products that a rule covers. */
export const ruleScopeWords = (rule: WordedRule, names: Names): string =>
  sentence([
    rule.for && `por ${named([rule.for], names)}`,
    rule.power === '*' ? everyActWords(rule, names) : named([rule.power].flat(), names),
    rule.exceptPowers && `exceto ${named(rule.exceptPowers, names)}`,
    rule.above && `acima de ${reais(rule.above)}`,
    rule.upTo && `até ${reais(rule.upTo)}`,
    ...scopeWords(rule, names),
  ]);

/** What a rule with `allow`, `require`, `forbid` or `signers` does. It follows the rule's scope and a colon. */
export const ruleDemandWords = (rule: WordedRule, names: Names): string => {
  const { allow, require, signers, needs, unless } = rule;
  const anyOf = (alternatives: readonly object[]): string =>
    alternatives.map((one) => alternativeWords(longForm(one), names)).join('; ou ');

  return given([
    allow && `permite a assinatura por ${anyOf(allow)}`.replace('por a maioria', 'pela maioria'),
    require && `exige, entre os signatários, ${anyOf(require)}`,
    signers && anyOf(signers),
    rule.forbid && prohibitionWords(rule, names),
    rule.delegable && 'ou procurador para o ato, nomeado por quem cumpre esta regra',
    rule.holdersOnly && holdersOnlyWords,
    needs && `sempre com ${named(needs, names)}`,
    require && unless && `salvo com ${named(unless, names)}`,
  ]).join('; ');
};
