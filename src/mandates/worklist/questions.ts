import type { Company } from '../model/schema.ts';
import { companyWarnings } from '../model/warnings.ts';

const prevails = 'ela prevalece sobre a regra geral, ou só acrescenta quem pode assinar?';

/** The question for each warning that a rule's `prevails`, `addsSigners` or `binds` settles. */
const questions: Record<string, string> = {
  needs_binds: 'a aprovação que ela pede vale também para quem assina por outra regra?',
  clause_binds: 'o texto restringe as outras regras, ou só acrescenta quem pode assinar?',
  rule_without_effect: prevails,
  rule_bypassed: prevails,
  prohibition_binds_all: 'a proibição vale só para os procuradores, ou para toda a empresa?',
};

/** Returns one work list `ref` for each rule that can be read in two ways: its position and its warning. */
export const questionsOf = (company: Company, now: Date): string[] => {
  if (!company.rules || company.rules.length < 2) return [];

  const open = companyWarnings(company, now).filter(({ code }) => code in questions);
  return [...new Map(open.map(({ code, path: [, index] }) => [index, `${String(index)}-${code}`])).values()];
};

export const questionWords = (ref: string): string => {
  const [index, code = ''] = ref.split('-');
  return `Regra ${Number(index) + 1}: ${questions[code]}`;
};
