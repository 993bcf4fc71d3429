// Describes a mandate's rules in Portuguese, covering every field, because an approver must see the whole change.

import type { MandateRule, MandateTemplate } from '../../../../../src/client/openapi.ts';
import { upperFirst } from '../../../words/words.ts';
import {
  and,
  citationWords,
  cited,
  given,
  type Names,
  named,
  reais,
  scopeWords,
  termWords,
  who,
} from './phrases.ts';

type Count = number | string | { weight: number | string };
type Alternative = {
  roles?: Record<string, Count>;
  mandatory?: string[];
  mandatoryCounts?: boolean;
  notTogether?: string[][];
  excludesRequester?: boolean;
  counting?: string;
  needs?: string[];
};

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

/**
 * Returns a signer combination in its long form, `{ roles: { diretor: 2 } }`. The short form, `{ diretor: 2
 * }`, is detected by the same test as in the API.
 */
export const longForm = (alternative: object): Alternative =>
  Object.entries(alternative).some(([member, value]) => longMembers.includes(member) && !isCount(value))
    ? alternative
    : { roles: alternative as Record<string, Count> };

const countWords = (role: string, wanted: Count): string => {
  if (typeof wanted === 'object') {
    const share =
      { all: 'todas as quotas', majority: 'a maioria das quotas' }[wanted.weight] ??
      `${wanted.weight} quotas`;
    return `${share} do cargo ${role}`;
  }
  return `${{ all: 'todos', majority: 'a maioria' }[wanted] ?? wanted} do cargo ${role}`;
};

const alternativeWords = (alternative: object, names: Names): string => {
  const {
    roles = {},
    mandatory = [],
    mandatoryCounts,
    notTogether = [],
    excludesRequester,
    counting,
    needs,
  } = longForm(alternative);
  const people = [
    ...mandatory.map((one) => who([one], names)),
    ...Object.entries(roles).map(([role, wanted]) => countWords(role, wanted)),
  ];
  return given([
    and.format(people),
    mandatoryCounts && 'contando quem é obrigatório',
    counting === 'cumulative' && 'valendo uma pessoa por mais de um cargo',
    ...notTogether.map((pair) => `nunca ${who(pair, names)} juntos`),
    excludesRequester && 'exceto quem solicita',
    needs && `com ${named(needs, names)}`,
  ]).join(', ');
};

/**
 * Returns a template parameter's label without the suffix about command-line syntax: `Sócios e quotas
 * (nome:quotas)` becomes `Sócios`.
 */
export const parameterLabel = (label: string): string => label.replace(/ e quotas.*/, '');

/**
 * Returns the display names of the standard clause templates and their parameters. The keys are prefixed, so
 * that they cannot collide with the key of a power.
 */
export const templateNames = (templates: readonly MandateTemplate[]): Names =>
  Object.fromEntries(
    templates.flatMap(({ id, clause, parameters }) => [
      [`template ${id}`, clause.replace(/\.$/, '')],
      ...parameters.map(({ name, kind, label }) => [
        `${kind === 'cents' ? 'amount' : 'parameter'} ${id} ${name}`,
        parameterLabel(label).toLowerCase(),
      ]),
    ]),
  );

const parameterWords = (
  template: string,
  [name, value]: [string, string | number | string[]],
  names: Names,
): string => {
  const amount = names[`amount ${template} ${name}`];
  if (amount) return `${amount}: ${Number.isNaN(Number(value)) ? `R$ ${value}` : reais(String(value))}`;
  return `${names[`parameter ${template} ${name}`] ?? name}: ${Array.isArray(value) ? named(value, names) : value}`;
};

const effectWords = (
  { signers, template, with: values = {}, forbid, binds, unless, review, addsSigners }: MandateRule,
  names: Names,
): string => {
  if (signers) return signers.map((one) => alternativeWords(one, names)).join('; ou ');
  if (template) {
    const parameters = Object.entries(values).map((parameter) => parameterWords(template, parameter, names));
    const wording = names[`template ${template}`] ?? template.replaceAll('-', ' ');
    return `“${wording}”${parameters.length > 0 ? ` (${parameters.join(', ')})` : ''}`;
  }
  if (addsSigners)
    return 'só soma signatários; um revisor lê a cláusula se as outras regras não derem quórum';
  if (!forbid) return 'um revisor lê a cláusula a cada ordem';
  const bound = binds
    ? { holders: ' aos outorgados desta procuração', company: ' a toda a empresa' }[binds]
    : '';
  return `${review ? 'proibição que um revisor lê' : 'proibido'}${bound}${unless ? `, salvo com ${named(unless, names)}` : ''}`;
};

export const ruleWords = (rule: MandateRule, names: Names): string => {
  const { power, exceptPowers, above, upTo, needs, text } = rule;
  const scope = given([
    rule.for && `Por ${who([rule.for], names)}`,
    power === '*'
      ? `todos os atos${exceptPowers ? `, exceto ${named(exceptPowers, names)}` : ''}`
      : named([power].flat(), names),
    above && `acima de ${reais(above)}`,
    upTo && `até ${reais(upTo)}`,
    ...scopeWords(rule, names),
    termWords(rule),
  ]);
  const effect = given([
    effectWords(rule, names),
    rule.holdersOnly && 'sem procuradores de outras procurações',
    needs && `sempre com ${named(needs, names)}`,
  ]).join('; ');
  return given([
    `${upperFirst(scope.join(', '))}: ${effect}.`,
    rule.prevails === true && 'Prevalece sobre as outras regras do instrumento.',
    rule.prevails === false && 'Só soma signatários: as outras regras valem sem as exigências desta.',
    text && `“${text}”`,
    citationWords(rule, names) && `(${citationWords(rule, names)})`,
    rule.document && `(${cited(rule.document)})`,
  ]).join(' ');
};
