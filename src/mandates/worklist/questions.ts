import { instrumentName } from '../../shared/wording/mandates.ts';
import { presumedInstrumentOf } from '../model/papers/holders.ts';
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

const unlinked = 'attorney_unlinked';

const linkOf = (company: Company, index: number): { name: string; instrument: string } | undefined => {
  const entry = company.people?.[index];
  const presumed = entry && presumedInstrumentOf(company, entry);
  return presumed && { name: entry.name, instrument: `“${instrumentName(presumed)}”` };
};

/**
 * Returns one work list `ref` for each rule that can be read in two ways, and for each attorney who may hold the
 * company's only procuração: the entry's position and its warning.
 */
export const questionsOf = (company: Company, now: Date): string[] => {
  const mayBeUnlinked = company.people?.some((entry) => presumedInstrumentOf(company, entry));
  if ((company.rules?.length ?? 0) < 2 && !mayBeUnlinked) return [];

  const open = companyWarnings(company, now).filter(
    ({ code, path: [, index] }) => code in questions || (code === unlinked && linkOf(company, Number(index))),
  );
  return [
    ...new Map(
      open.map(({ code, path }) => [path.slice(0, 2).join(), `${String(path[1])}-${code}`]),
    ).values(),
  ];
};

export const questionWords = (ref: string, company: Company | undefined): string => {
  const [index, code = ''] = ref.split('-');
  if (code !== unlinked) return `Regra ${Number(index) + 1}: ${questions[code]}`;

  const { name = 'Um procurador', instrument = 'a única da empresa' } =
    (company && linkOf(company, Number(index))) ?? {};
  return `${name} não cita procuração e só assina por ela com revisão. Se for ${instrument}, indique-a no cadastro da pessoa.`;
};
