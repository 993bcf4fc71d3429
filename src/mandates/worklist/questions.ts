import { instrumentName } from '../../shared/wording/mandates.ts';
import { presumedInstrumentOf } from '../model/papers/holders.ts';
import type { Company } from '../model/schema.ts';
import type { Warning } from '../model/warning.ts';
import { companyWarnings } from '../model/warnings.ts';
import { subjectOf } from '../view/ends.ts';

/** The question for each warning that a rule's `addsSigners` or `binds` settles. */
const questions: Record<string, string> = {
  clause_binds: 'o texto restringe as outras regras, ou só acrescenta quem pode assinar?',
  prohibition_binds_all: 'a proibição vale só para os procuradores, ou para toda a empresa?',
};

const unlinked = 'attorney_unlinked';

const linkOf = (company: Company, index: number): { name: string; instrument: string } | undefined => {
  const entry = company.people?.[index];
  const presumed = entry && presumedInstrumentOf(company, entry);
  return presumed && { name: entry.name, instrument: `“${instrumentName(presumed)}”` };
};

/**
 * Returns one work list `ref` for each rule that does not say whom it binds, and for each attorney who may hold the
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

/** Returns the work list `ref` of an open reading: its entry's position, its warning and the entry's list. */
export const readingRef = ({ code, path: [list, index] }: Warning): string =>
  `${String(index)}-${code}-${String(list)}`;

const readingWords = (company: Company, code: string, list: string, index: number): string => {
  const kind = list === 'people' ? 'term' : 'instrument';
  const subject = list === 'rules' ? `Regra ${index + 1}` : subjectOf(company, { kind, index }).name;
  if (code === 'seems_replaced')
    return `${subject}: um documento posterior parece encerrar seus poderes, que o cadastro mantém. Encerre-os ou confirme o cadastro.`;

  return `${subject}: tem duas leituras, e pela mais restrita menos pessoas assinam. Converta o cadastro ou confirme-o como está.`;
};

export const questionWords = (ref: string, company: Company | undefined): string => {
  const [index, code = '', list] = ref.split('-');
  if (list && company) return readingWords(company, code, list, Number(index));
  if (code !== unlinked) return `Regra ${Number(index) + 1}: ${questions[code] ?? 'tem duas leituras.'}`;

  const { name = 'Um procurador', instrument = 'a única da empresa' } =
    (company && linkOf(company, Number(index))) ?? {};
  return `${name} não cita procuração e só assina por ela com revisão. Se for ${instrument}, indique-a no cadastro da pessoa.`;
};
