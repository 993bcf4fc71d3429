import { listTemplates } from '../../quorum/quorum.ts';
import { timeInBrazil } from '../../shared/brazil-time.ts';
import { dayWords } from '../../shared/wording/formats.ts';
import {
  combinationWords,
  conditionWords,
  type Names,
  named,
  outcomeWords,
  reais,
  restrictionWords,
  scopeWords,
  sentence,
} from '../../shared/wording/mandates.ts';
import { ruleDemandWords } from '../../shared/wording/rules.ts';
import { amount as amountField } from '../model/fields.ts';
import type { Company, MandateRule, Representative } from '../model/schema.ts';
import type { CompanyView, EntryState } from '../view/schema.ts';

/** Builds the Portuguese sentences of a statement of powers. */

type Row = CompanyView['mergedSigning'][number];

export const instantWords = (at: Date | string): string => timeInBrazil(new Date(at));

const stateWords = {
  not_started: 'ainda não começou',
  in_force: 'em vigor',
  extended: 'prorrogado',
  unconfirmed: 'renovação a confirmar',
  expired: 'vencido',
  revoked: 'sem efeito',
};

export const termWords = ({ state, from, until, revokedAt, isDeceased }: EntryState): string =>
  sentence([
    isDeceased ? 'encerrado por falecimento' : stateWords[state],
    from && (until ? `de ${dayWords(from)} a ${dayWords(until)}` : `início em ${dayWords(from)}`),
    !from && until && `até ${dayWords(until)}`,
    revokedAt && `revogação em ${instantWords(revokedAt)}`,
  ]);

export const signersWords = ({ outcome, combinations, total, subjectTo }: Row): string =>
  outcome === 'quorum' || outcome === 'needs_approval' || subjectTo.length > 0
    ? sentence(
        [
          ...combinations.map(combinationWords),
          total > combinations.length &&
            `mais ${total - combinations.length} combinações, conforme as regras`,
          ...subjectTo.flatMap(({ conditions, combinations: sets }) =>
            sets.map((people) => `${combinationWords(people)}, só com ${conditionWords(conditions)}`),
          ),
        ],
        '; ou ',
      )
    : outcomeWords[outcome];

export const limitWords = (entry: Representative, names: Names): string =>
  sentence(
    [
      ...restrictionWords(entry, names),
      entry.delegatedBy && `substabelecimento de ${named([entry.delegatedBy.cpf], names)}`,
      entry.weight !== undefined && `${entry.weight.toLocaleString('pt-BR')} quotas`,
      entry.access === false && 'sem acesso aos canais que o exigem',
    ],
    '; ',
  );

const templateWords = ({ template, with: given = {} }: MandateRule, names: Names): string[] => {
  const found = listTemplates().find(({ id }) => id === template);
  if (!found) return [];
  const parameters = found.parameters.flatMap(({ name, kind, label }) => {
    const value = given[name];
    if (value === undefined) return [];
    if (kind === 'cents') return `${label}: ${reais(amountField.parse(String(value)))}`;
    if (kind === 'people') return `${label}: cargo ${value}`;
    return `${label}: ${Array.isArray(value) ? named(value, names) : value}`;
  });
  return [`“${found.clause.replace(/\.$/, '')}”`, ...parameters];
};

export const ruleEffectWords = (rule: MandateRule, names: Names): string =>
  sentence(
    [ruleDemandWords(rule, names), ...templateWords(rule, names), rule.review && 'um revisor lê a cláusula'],
    '; ',
  );

export const approvalScopeWords = (
  approval: NonNullable<Company['approvals']>[number],
  names: Names,
): string =>
  sentence([
    approval.holds === false ? 'negada' : 'concedida',
    approval.upTo
      ? `até ${reais(approval.upTo)} ${approval.perOrder || approval.holds === false ? 'por ordem' : 'no total'}`
      : 'qualquer valor',
    ...scopeWords(approval, names),
    approval.contract && `contrato ${approval.contract}`,
  ]);
