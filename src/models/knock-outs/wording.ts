// A rule's condition as text: in English for the command line, and in Portuguese for reports and the portal.

import type { KnockOut } from '../definition/declaration.ts';

type Value = NonNullable<KnockOut['in']>[number];

type Words = Readonly<Record<'below' | 'above' | 'in' | 'notIn' | 'or', string>> & {
  readonly value: (value: Value) => string;
};

const condition = (rule: Omit<KnockOut, 'name'>, words: Words): string => {
  const tests = (['below', 'above', 'in', 'notIn'] as const).flatMap((test) => {
    const values = [rule[test] ?? []].flat();
    return values.length === 0 ? [] : `${words[test]} ${values.map(words.value).join(words.or)}`;
  });
  return `${rule.field} ${tests.join(words.or)}`;
};

export const conditionText = (rule: KnockOut): string =>
  condition(rule, {
    below: 'is below',
    above: 'is above',
    in: 'is',
    notIn: 'is other than',
    or: ' or ',
    value: String,
  });

export const valueWords = (value: Value): string => {
  if (typeof value === 'boolean') {
    return value ? 'sim' : 'não';
  }
  return typeof value === 'number' ? value.toLocaleString('pt-BR', { maximumFractionDigits: 10 }) : value;
};

export const actionWords = { refuse: 'Recusa', refer: 'Encaminha' };

/** A whole rule, such as `Recusa se idade é menor que 18`. */
export const ruleWords = (rule: Omit<KnockOut, 'name'>): string => {
  const words = {
    below: 'é menor que',
    above: 'é maior que',
    in: 'é',
    notIn: 'não é',
    or: ' ou ',
    value: valueWords,
  };
  return `${actionWords[rule.action ?? 'refuse']} se ${condition(rule, words)}`;
};
