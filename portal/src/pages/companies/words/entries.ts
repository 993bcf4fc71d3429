// Describes a mandate's instruments, representatives, rules and approvals in Portuguese, covering every
// field, because an approver must see the whole change.

import type {
  MandateApproval,
  MandateInstrument,
  MandateRepresentative,
  MandateRule,
} from '../../../../../src/client/openapi.ts';
import { count, date, document } from '../../../format.ts';
import { upperFirst } from '../../../words/words.ts';
import {
  citationWords,
  cited,
  citedTermWords,
  given,
  instrumentName,
  instrumentOf,
  type Names,
  named,
  reais,
  revocationWords,
  scopeWords,
  who,
} from './phrases.ts';
import { ruleWords } from './rules.ts';

export const periods = {
  act: 'ato',
  day: 'dia',
  week: 'semana',
  month: 'mês',
  quarter: 'trimestre',
  half_year: 'semestre',
  year: 'ano',
};

/** Describes a representative's limits and restrictions, other than role and term. */
export const limitWords = (entry: MandateRepresentative, names: Names): string[] => {
  const {
    upTo,
    limits = [],
    suspended,
    reservations = [],
    afterTerm,
    afterTermUntil,
    delegatedBy,
    weight,
    access,
  } = entry;
  const extension = afterTerm === 'stays' ? 'segue no cargo após o mandato' : 'renovação a confirmar';
  return given([
    upTo && `alçada de ${reais(upTo)}`,
    ...limits.map((limit) =>
      [`até ${reais(limit.upTo)} por ${periods[limit.per]}`, ...scopeWords(limit, names)].join(' '),
    ),
    suspended === true && 'poderes suspensos',
    Array.isArray(suspended) && `suspensão para ${named(suspended, names)}`,
    ...reservations.map((text) => `ressalva: “${text}”`),
    afterTerm && `${extension}${afterTermUntil ? `, até ${date(afterTermUntil)}` : ''}`,
    delegatedBy &&
      `substabelecimento de ${who([delegatedBy.cpf], names)}${delegatedBy.role ? ` (${delegatedBy.role})` : ''}`,
    weight !== undefined && `${count(weight)} quotas`,
    access === false && 'sem acesso ao canal',
  ]);
};

export const roleWords = ({ role, title }: MandateRepresentative): string =>
  title ? `${title} (cargo: ${role})` : role;

export const personWords = (entry: MandateRepresentative, names: Names): string =>
  given([
    `${entry.name} (${document(entry.cpf ?? entry.cnpj ?? '')})`,
    roleWords(entry),
    citedTermWords(entry, entry.instrument, names),
    ...limitWords(entry, names),
    entry.email,
    entry.phone,
    revocationWords(entry.revokedAt),
    citationWords(entry, names),
    entry.text && `“${entry.text}”`,
    cited(entry.document),
  ]).join(' · ');

export const approvalWords = (approval: MandateApproval, names: Names): string =>
  given([
    `${upperFirst(names[approval.fact] ?? approval.fact)}${approval.holds === false ? ': negada' : ''}`,
    approval.upTo ? `até ${reais(approval.upTo)} por ordem` : 'qualquer valor',
    citedTermWords(approval, approval.instrument, names),
    ...scopeWords(approval, names),
    approval.contract && `contrato ${approval.contract}`,
    approval.text,
    citationWords(approval, names),
    cited(approval.document),
  ]).join(' · ');

/** Describes the acts and the ceiling of a power of attorney, and who granted it. */
export const grantWords = ({ powers, upTo, grantedBy }: MandateInstrument, names: Names): string[] =>
  given([
    powers && `só para ${named(powers, names)}`,
    upTo && `até ${reais(upTo)} por ato`,
    grantedBy && `outorgada por ${who(grantedBy, names)}`,
  ]);

export const instrumentWords = (one: MandateInstrument, names: Names): string =>
  given([
    `${instrumentName({ ...one, title: undefined })} (${one.id})`,
    one.title,
    citedTermWords(one, one.delegatedFrom, names),
    ...grantWords(one, names),
    one.registry,
    one.delegatedFrom && `deriva de ${instrumentOf(one.delegatedFrom, names)}`,
    revocationWords(one.revokedAt),
    cited(one.document),
  ]).join(' · ');

const fieldNames: Names = {
  cnpj: 'CNPJ',
  cpf: 'CPF',
  name: 'nome',
  active: 'ativa',
  facts: 'condições',
  documents: 'documentos',
  born: 'nascimento',
  spouse: 'cônjuge',
};

const valueWords = (value: unknown): string => {
  if (typeof value === 'boolean') return value ? 'sim' : 'não';
  if (typeof value !== 'object' || value === null) return String(value).replace(/^sha256:(.{8}).*/, '$1');
  const parts = Array.isArray(value)
    ? value.map(valueWords)
    : Object.entries(value).map(([id, text]) => `${id} = “${valueWords(text)}”`);
  return parts.join(', ');
};

/**
 * Describes one version (before or after a change) of an instrument, representative, rule, approval or other
 * part of a mandate.
 */
export const itemWords = (section: string | null, item: Record<string, unknown>, names: Names): string => {
  if (section === 'instruments') return instrumentWords(item as MandateInstrument, names);
  if (section === 'people') return personWords(item as MandateRepresentative, names);
  if (section === 'rules') return ruleWords(item as MandateRule, names);
  if (section === 'approvals') return approvalWords(item as MandateApproval, names);
  return Object.entries(item)
    .map(([field, value]) => `${fieldNames[field] ?? field}: ${valueWords(value)}`)
    .join(' · ');
};
