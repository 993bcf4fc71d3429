// A change of one field of a definition in Portuguese, for whoever approves a promotion in the portal.

import { money } from '../../shared/wording/formats.ts';
import type { KnockOut } from '../definition/declaration.ts';
import type { Difference } from '../definition/differences.ts';
import { ruleWords, valueWords } from '../knock-outs/wording.ts';
import { axisPercent } from '../wording.ts';

const fieldWords: Readonly<Record<string, string>> = {
  about: 'descrição',
  above: 'limite superior',
  action: 'ação',
  aggregate: 'cálculo',
  applications: 'consulta das propostas',
  approve: 'aprovação',
  area: 'área',
  barred: 'palavras proibidas',
  below: 'limite inferior',
  bins: 'faixas',
  column: 'coluna',
  contracts: 'consulta dos contratos',
  customer: 'chave do cliente',
  days: 'janela em dias',
  defaultsKnownUntil: 'inadimplência conhecida até',
  eventAt: 'data de referência',
  explore: 'parte aprovada abaixo do corte',
  exploreUpToCents: 'valor máximo abaixo do corte',
  features: 'tabela de histórico',
  field: 'campo',
  from: 'corte',
  groups: 'grupos de equidade',
  high: 'valor alto',
  in: 'valores barrados',
  justification: 'justificativa',
  key: 'chave',
  keyType: 'tipo da chave',
  kind: 'tipo',
  knockOuts: 'regra',
  knownAt: 'data em que se soube',
  latest: 'último valor de',
  learnedUntil: 'treinado até',
  low: 'valor baixo',
  maxAgeDays: 'idade máxima em dias',
  maxMissing: 'máximo de valores ausentes',
  maxProbability: 'probabilidade máxima',
  missing: 'ausência',
  months: 'janela em meses',
  notIn: 'valores aceitos',
  onnx: 'modelo externo',
  outOfRange: 'valor fora da faixa',
  outOfTimeMonths: 'meses fora do tempo',
  promote: 'quem promove',
  protected: 'atributo protegido',
  reason: 'motivo',
  reasons: 'frases',
  segments: 'segmentos',
  source: 'fonte',
  special: 'códigos especiais',
  table: 'tabela',
  trend: 'tendência',
  unknown: 'valor desconhecido',
  values: 'valores',
  variables: 'variável',
  weight: 'peso amostral',
  where: 'filtro',
};

/** The fields whose keys are the user's own names. */
const named = ['variables', 'knockOuts', 'features', 'values', 'where'];

/** The words of the fields that have one of a few values. */
const choiceWords: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  action: { refuse: 'recusa', refer: 'encaminha' },
  aggregate: { count: 'contagem', sum: 'soma', avg: 'média', min: 'mínimo', max: 'máximo' },
  kind: { number: 'número', category: 'categoria' },
  outOfRange: { outermost: 'faixa extrema', refer: 'encaminha' },
  promote: { person: 'uma pessoa', two_people: 'duas pessoas', gate: 'automático' },
  trend: { rising: 'crescente', falling: 'decrescente', monotone: 'monótona', any: 'livre' },
  unknown: { refer: 'encaminha', worst: 'pior faixa', average: 'média' },
};

const shares = ['explore', 'maxMissing', 'maxProbability'];

const isName = (path: readonly string[], at: number): boolean =>
  at > 0 && named.includes(path[at - 1] ?? '') && !isName(path, at - 1);

const keyWords = (path: readonly string[], at: number): string => {
  const key = path[at] ?? '';
  if (!isName(path, at)) {
    return fieldWords[key] ?? key;
  }
  return path[at - 1] === 'features' ? String(Number(key) + 1) : key;
};

const contentWords = (path: readonly string[], value: unknown): string => {
  const key = isName(path, path.length - 1) ? '' : (path.at(-1) ?? '');
  if (Array.isArray(value) && key !== 'features') {
    const items = value.map((each) =>
      Array.isArray(each) ? `(${contentWords(path, each)})` : contentWords(path, each),
    );
    return items.join('; ') || 'nenhum';
  }
  if (typeof value === 'object' && value !== null) {
    return objectWords(path, value);
  }

  if (typeof value === 'number' && key === 'exploreUpToCents') {
    return money(value);
  }
  if (typeof value === 'number' && shares.includes(key)) {
    return axisPercent(value);
  }
  return choiceWords[key]?.[String(value)] ?? valueWords(value as string | number | boolean);
};

const objectWords = (path: readonly string[], value: object): string => {
  if (path.length === 2 && path[0] === 'knockOuts') {
    const rule = value as KnockOut;
    return `${ruleWords(rule)}: “${rule.reason}” (fonte: ${rule.source})`;
  }

  const fields = Object.entries(value).map(([key, each]) => {
    const inner = [...path, key];
    const content = contentWords(inner, each);
    const isNested = typeof each === 'object' && !Array.isArray(each);
    return `${keyWords(inner, path.length)}${isNested ? ` (${content})` : `: ${content}`}`;
  });
  return fields.join(', ');
};

export type FieldWords = {
  readonly field: string;
  readonly before: string | null;
  readonly after: string | null;
};

export const differenceWords = ({ field, before, after }: Difference): FieldWords => {
  const path = field.split('.');
  const name = path
    .map((_, at) => `${at === 0 ? '' : isName(path, at) ? ' ' : ', '}${keyWords(path, at)}`)
    .join('');
  const side = (value: unknown): string | null => (value === undefined ? null : contentWords(path, value));

  return { field: name.charAt(0).toUpperCase() + name.slice(1), before: side(before), after: side(after) };
};
