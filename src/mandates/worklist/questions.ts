import { describeDoubt } from '../doubts/open-doubts.ts';
import { loweredBoards, type OpenReading } from '../doubts/open-readings.ts';
import { ownDoubtsOf } from '../model/doubts/find-doubts.ts';
import type { Versioned } from '../model/holdings.ts';
import { countsWholeRole } from '../model/papers/holders.ts';
import type { Company } from '../model/schema.ts';
import { companyWarnings } from '../model/warnings.ts';
import { shortStaffedRules } from '../view/short-staffed.ts';

/** By warning code, the question that a user must answer by editing the company's record. */
const questions: Record<string, string> = {
  group_too_small: 'com uma saída, há menos pessoas no cargo do que ela pede. Cadastre quem sucede.',
  clause_binds: 'o texto restringe as outras regras, ou só acrescenta quem pode assinar?',
  prohibition_binds_all: 'a proibição vale só para os procuradores, ou para toda a empresa?',
  quotas_unassigned:
    'quem fica com as quotas do sócio que sai? Até que o cadastro o diga, ele conta, e um revisor decide.',
};

/** Returns one work list `ref` for each rule that raises one of these questions: its position and its warning. */
export const questionsOf = (company: Company, now: Date): string[] => {
  const short = shortStaffedRules(company, now).map((position) => `${position}-group_too_small`);
  if ((company.rules?.length ?? 0) < 2 && !company.rules?.some(countsWholeRole)) return short;

  const open = companyWarnings(company, now).filter(({ code }) => code in questions);
  return [
    ...short,
    ...new Map(
      open.map(({ code, path }) => [path.slice(0, 2).join(), `${String(path[1])}-${code}`]),
    ).values(),
  ];
};

/** Returns the work list `ref` of a finding that can be confirmed, such as `0-seems_replaced-c1a2b3c4`. */
export const readingRef = ({ code, field, confirmation }: OpenReading): string =>
  `${field.replaceAll(/\D/g, '')}-${code}-${confirmation}`;

/** @param record the company's current record, which may have changed since the list was made */
export const questionWords = (ref: string, record: Versioned | undefined, now: Date): string => {
  const [index, code = ''] = ref.split('-');
  const rule = `Regra ${Number(index) + 1}`;
  if (code in questions) return `${rule}: ${questions[code]}`;

  const changed = 'O cadastro mudou, e será analisado de novo.';
  if (!record) return changed;

  const readings =
    code === 'fewer_signers'
      ? loweredBoards(record, now)
      : ownDoubtsOf(record).map((doubt) => describeDoubt(record.content, doubt, now));
  return readings.find((reading) => readingRef(reading) === ref)?.text ?? changed;
};
