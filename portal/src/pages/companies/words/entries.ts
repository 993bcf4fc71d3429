// Describes a mandate's instruments, representatives, rules and approvals in Portuguese, covering every
// field, because an approver must see the whole change.

import type {
  CompanyMandate,
  MandateApproval,
  MandateInstrument,
  MandateRepresentative,
  MandateRule,
} from '../../../../../src/client/openapi.ts';
import {
  and,
  given,
  grantLimitWords,
  instrumentName,
  type Names,
  reais,
  restrictionWords,
  scopeWords,
} from '../../../../../src/shared/wording/mandates.ts';
import { count, date, document, wholeDocument } from '../../../format.ts';
import { upperFirst } from '../../../words/words.ts';
import {
  citationWords,
  cited,
  citedTermWords,
  documentName,
  instrumentOf,
  isGeneratedId,
  revocationWords,
  who,
} from './phrases.ts';
import { ruleWords } from './rules.ts';

/** Describes a representative's limits and restrictions, other than role and term. */
export const limitWords = (entry: MandateRepresentative, names: Names): string[] => {
  const { afterTerm, afterTermUntil, delegatedBy, weight, access } = entry;
  const extension = afterTerm === 'stays' ? 'segue no cargo após o mandato' : 'renovação a confirmar';
  return given([
    ...restrictionWords(entry, names),
    afterTerm && `${extension}${afterTermUntil ? `, até ${date(afterTermUntil)}` : ''}`,
    delegatedBy &&
      `substabelecimento de ${who([delegatedBy.cpf], names)}${delegatedBy.role ? ` (${delegatedBy.role})` : ''}`,
    weight !== undefined && `${count(weight)} quotas`,
    entry.onlyConsents !== undefined &&
      (entry.onlyConsents ? 'como sócia, apenas anui' : 'como sócia, precisa poder praticar o mesmo ato'),
    access === false && 'sem acesso ao canal',
  ]);
};

export const roleWords = ({ role, title }: MandateRepresentative): string =>
  title ? `${title} (cargo: ${role})` : role;

/** Tells one of a person's entries from the others. */
export const postWords = (
  { record, states }: Pick<CompanyMandate, 'record' | 'states'>,
  index: number,
): string => {
  const entry = record.people?.[index];
  const paper = record.instruments?.find(({ id }) => id === entry?.instrument);
  const until = states.people[index]?.until;
  return given([entry?.role, paper && instrumentName(paper), until && `até ${date(until)}`]).join(', ');
};

export const personWords = (entry: MandateRepresentative, names: Names): string =>
  given([
    `${entry.name} (${wholeDocument(entry.cpf ?? entry.cnpj ?? '')})`,
    roleWords(entry),
    citedTermWords(entry, entry.instrument, names),
    ...limitWords(entry, names),
    entry.email,
    entry.phone,
    revocationWords(entry.revokedAt),
    citationWords(entry, names),
    entry.text && `“${entry.text}”`,
    cited(entry.document, names),
  ]).join(' · ');

export const approvalWords = (approval: MandateApproval, names: Names): string =>
  given([
    `${upperFirst(names[approval.fact] ?? approval.fact)}${approval.holds === false ? ': negada' : ''}`,
    approval.upTo
      ? `até ${reais(approval.upTo)} ${approval.perOrder || approval.holds === false ? 'por ordem' : 'no total'}`
      : 'qualquer valor',
    citedTermWords(approval, approval.instrument, names),
    ...scopeWords(approval, names),
    approval.contract && `contrato ${approval.contract}`,
    approval.text,
    citationWords(approval, names),
    cited(approval.document, names),
  ]).join(' · ');

/** Describes the acts and the ceiling of a power of attorney, and who granted it. */
export const grantWords = (paper: MandateInstrument, names: Names): string[] =>
  given([
    ...grantLimitWords(paper, names),
    paper.grantedBy && `outorgada por ${who(paper.grantedBy, names)}`,
    paper.grantorsConfirmed && 'poderes de quem outorgou já conferidos',
    paper.capital !== undefined && `capital de ${count(paper.capital)} quotas`,
    paper.adJudicia && 'ad judicia',
    paper.withoutReserve && 'sem reserva de poderes',
    paper.formerHolders &&
      `outorgados retirados que ainda contam: ${paper.formerHolders.map(({ role, title = role }) => title).join(', ') || 'nenhum'}`,
    paper.maxAttorneyMonths !== undefined &&
      `procurações por até ${paper.maxAttorneyMonths} ${paper.maxAttorneyMonths === 1 ? 'mês' : 'meses'}`,
  ]);

export const instrumentWords = (one: MandateInstrument, names: Names): string =>
  given([
    `${instrumentName({ ...one, title: undefined })}${isGeneratedId(one.id) ? '' : ` (${one.id})`}`,
    one.title,
    citedTermWords(one, one.delegatedFrom, names),
    ...grantWords(one, names),
    one.registry,
    one.delegatedFrom && `deriva de ${instrumentOf(one.delegatedFrom, names)}`,
    one.replaces && `substitui ${and.format(one.replaces.map((id) => instrumentOf(id, names)))}`,
    one.replacesRules && `substitui as regras ${and.format(one.replacesRules)}`,
    revocationWords(one.revokedAt),
    cited(one.document, names),
  ]).join(' · ');

const fieldNames: Names = {
  cnpj: 'CNPJ',
  cpf: 'CPF',
  name: 'nome',
  active: 'ativa',
  facts: 'condições',
  documents: 'documentos',
  confirmedReadings: 'avisos conferidos com os documentos',
  born: 'nascimento',
  spouse: 'cônjuge',
};

const valueWords = (value: unknown, names: Names): string => {
  if (typeof value === 'string' && value.startsWith('sha256:')) return documentName(value, names);
  if (typeof value === 'boolean') return value ? 'sim' : 'não';
  if (typeof value !== 'object' || value === null) return String(value);
  const parts = Array.isArray(value)
    ? value.map((one) => valueWords(one, names))
    : Object.entries(value).map(([id, text]) => `${id} = “${valueWords(text, names)}”`);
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
    .map(
      ([field, value]) =>
        `${fieldNames[field] ?? field}: ${field === 'cnpj' ? document(String(value)) : valueWords(value, names)}`,
    )
    .join(' · ');
};
