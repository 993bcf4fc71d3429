import { and, clauseWords } from '../../../shared/wording/mandates.ts';
import type { Wording } from '../wording-pt-br.ts';
import type { Cause } from './cause.ts';

/** Says why one or more people cannot sign. Gender is not recorded, so the Portuguese wording is gender-neutral. */
const absence = ({ day, lastDay, money }: Wording, cause: Cause, names: readonly string[]): string => {
  const who = and.format(names);
  const verb = (singular: string, plural: string): string => (names.length > 1 ? plural : singular);

  switch (cause.code) {
    case 'revoked':
      return `os poderes de ${who} foram revogados em ${day(cause.at)}`;
    case 'term_ended':
      return `o mandato de ${who} terminou em ${lastDay(cause.at)}`;
    case 'grant_ended':
      return `a procuração de ${who} venceu em ${lastDay(cause.at)}`;
    case 'not_begun':
      return `os poderes de ${who} só começam em ${day(cause.at)}`;
    case 'on_leave':
      return `${who} ${verb('está', 'estão')} fora do cargo até ${lastDay(cause.at)}`;
    case 'value_limit':
      return `a alçada de ${who} vai só até ${money(cause.maxCents)}`;
    case 'period_limit':
      return `este ato excede o saldo da alçada de ${who} no período`;
    case 'suspended':
      return `os poderes de ${who} estão suspensos`;
    case 'upheld':
      return `uma ressalva impede ${who} de assinar este ato`;
    case 'deceased':
      return `consta o falecimento de ${who}`;
    case 'not_granted':
      return `a procuração de ${who} não abrange este ato ou valor`;
    case 'source':
      return `quem substabeleceu a ${who} não tem esse poder`;
    case 'operator_inactive':
      return `${who} não ${verb('tem', 'têm')} cadastro ativo de operador no canal`;
    case 'no_account_access':
      return `${who} não ${verb('tem', 'têm')} acesso à conta no canal`;
    case 'company_no_quorum':
      return `ninguém pode assinar este ato por ${who}`;
    case 'requester':
      return `${who} não pode assinar o ato que pediu`;
    case 'declined':
      return `${who} ${verb('avisou que não vai', 'avisaram que não vão')} assinar`;
    case 'not_chosen':
      return `a ordem não inclui ${who} entre os signatários`;
  }
};

/** The parts of a refusal's first sentence, and of the sentence that says what would resolve it. */
export const refusalPtBr = {
  clause: (clause: string): string => {
    const cited = clauseWords(clause).replace(/^\p{Lu}(?=\p{Ll})/u, (letter) => letter.toLowerCase());
    return `${/^cl/i.test(cited) ? 'a' : 'o'} ${cited}`;
  },
  rule: 'a regra',
  grant: 'a procuração',
  company: 'a empresa',
  of: (source: string, company: string) => `${source} de ${company}`,
  ofGrant: (source: string) => `${source} da procuração`,
  above: (amount: string) => `acima de ${amount}`,
  signatureOf: (names: readonly string[]) => `a assinatura de ${and.format(names)}`,
  signatures: (count: number) => `mais ${count} ${count === 1 ? 'assinatura' : 'assinaturas'}`,
  requires: (source: string, demand: string, causes: readonly string[]) =>
    `${source} exige ${demand}, e ${causes.join('; ')}`,
  forbids: (source: string) => `${source} proíbe este ato`,
  onlyUpTo: (source: string, signers: string, limit: string, amount: string) =>
    `${source} autoriza ${signers} só até ${limit}, e nenhuma regra cobre o valor deste ato (${amount})`,

  absence,
  others: (count: number) => `mais ${count}`,
  moreMissing: (count: number) => `${count === 1 ? 'falta' : 'faltam'} mais ${count}`,
  vacant: 'o cadastro não tem ninguém nessa função',
  only: (names: readonly string[]) => `o cadastro só tem ${and.format(names)} nessa função`,
  countedOnce: (names: readonly string[]) => `só há ${and.format(names)}, e cada pessoa conta uma só vez`,
  noCombination: 'quem pode assinar não forma essa combinação',
  refused: 'consta que isso foi negado',

  cure: (steps: readonly string[]) => `Para resolver, é preciso ${and.format(steps)}`,
  orSuccessor: ', ou cadastrar quem assumiu a função',
  appoint: 'cadastrar quem falta, com a ata ou a procuração que lhe dá poderes',
  replace: 'registrar o documento que diz quem assume o seu lugar',
  grantAct: 'registrar uma procuração que abranja este ato e valor',
  approve: 'registrar um documento que substitua a negativa',
};

export type RefusalWording = typeof refusalPtBr;
