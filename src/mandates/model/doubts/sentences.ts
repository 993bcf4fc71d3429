import { orConfirm } from '../../../shared/wording/doubts.ts';
import { dayWords } from '../../../shared/wording/formats.ts';
import { and, reais } from '../../../shared/wording/mandates.ts';
import type { DoubtCode } from '../finding-classes.ts';
import { withBuiltIn } from '../reference-data.ts';

/** The one sentence of each doubt: what is doubtful, and the edit that settles it. */

export type Sentence = { en: string; pt: string };

const { powers } = withBuiltIn({ powers: [], platforms: [], signatureMethods: [] });

const actWords = (acts: readonly string[]): string =>
  and.format(acts.map((act) => `“${powers.find(({ key }) => key === act)?.name ?? act}”`));

/** Rules are numbered from 1 for people, and from 0 in a field's path. */
const ruleFields = (rules: readonly number[]): string => rules.map((rule) => `rules[${rule}]`).join(', ');

const ruleWords = (rules: readonly number[]): string =>
  `${rules.length > 1 ? 'regras' : 'regra'} ${and.format(rules.map((rule) => String(rule + 1)))}`;

export const sentences = {
  acts_unnamed: (acts: readonly string[]) => ({
    en: `only a rule for "*" covers ${acts.join(', ')}, which general powers usually exclude; name each in a "require" or a "forbid", or in an "allow" if the by-laws permit it`,
    pt: `Só uma regra geral cobre ${actWords(acts)}, que poderes gerais não costumam incluir; cadastre o que o contrato social ou o estatuto diz a respeito`,
  }),
  attorney_unlinked: () => ({
    en: 'this attorney cites no procuração, so none limits or ends their powers; add its id as "instrument"',
    pt: 'Este procurador não cita procuração, e nenhuma limita ou encerra os seus poderes; indique qual é a dele',
  }),
  delegation_unlinked: () => ({
    en: 'this substabelecimento names no delegator, whose limits and revocation therefore do not bind it; add "delegatedBy"',
    pt: 'O substabelecimento não diz quem substabelece, cujos limites e revogação por isso não o alcançam; preencha “Substabelecido por”',
  }),
  grant_unbounded: (acts: readonly string[]) => ({
    en: `this procuração does not name ${acts.join(', ')}, which general terms do not confer (Código Civil, art. 661); list its acts in "powers"`,
    pt: `A procuração não cita ${actWords(acts)}, que poderes gerais não conferem (Código Civil, art. 661); informe os atos que ela outorga`,
  }),
  older_rule_remains: (older: readonly number[], day: string) => ({
    en: `the amendment of ${day} asks for more signers than ${ruleFields(older)}, which it leaves in force; give each replaced rule an "id", and list that in the amendment's "replacesRules"`,
    pt: `A alteração de ${dayWords(day)} pede mais assinaturas do que o texto anterior (${ruleWords(older)}), que continua em vigor; indique na alteração as regras que ela substitui`,
  }),
  partner_left: (role: string, day: string) => ({
    en: `from ${day}, fewer people are all or most of "${role}", because a partner left and nobody holds their quotas; enter the successor, or the instrument that states the new "capital"`,
    pt: `Desde ${dayWords(day)}, menos pessoas bastam para “todos” ou “a maioria” de “${role}”, porque um sócio saiu sem sucessor; cadastre quem ficou com as quotas, ou o documento com o novo total`,
  }),
  partner_removed: () => ({
    en: 'a partner\'s entry was deleted, so those who remain count as the whole company; put it back with "until", and enter the successor or the instrument that states the new "capital"',
    pt: 'Um sócio foi retirado do cadastro, e os demais contam como todo o capital; cadastre quem ficou com as quotas, ou o documento com o novo total',
  }),
  product_misspelt: (written: string, meant: string) => ({
    en: `no area has the product "${written}", so this does not restrict orders for "${meant}"; write "${meant}"`,
    pt: `Nenhuma área tem o produto “${written}”, e a restrição não alcança as ordens de “${meant}”; corrija a grafia do produto`,
  }),
  role_misspelt: (held: string, meant: string) => ({
    en: `no rule names the role "${held}", so its holder does not count towards all or most of "${meant}"; write "${meant}"`,
    pt: `Nenhuma regra cita o cargo “${held}”, e quem o ocupa não conta para “todos” ou “a maioria” de “${meant}”; corrija a grafia do cargo`,
  }),
  seems_replaced: (day: string, by: 'instrument' | 'head office') =>
    by === 'instrument'
      ? {
          en: `a later instrument seems to replace this officer from ${day}; name the earlier instrument in its "replaces", or end this term`,
          pt: `Um documento posterior parece substituir esta pessoa desde ${dayWords(day)}; indique nele o documento substituído, ou encerre este mandato`,
        }
      : {
          en: `the head office replaced this entry from ${day}, and the branch keeps a copy; end it here too`,
          pt: `A matriz substituiu estes poderes desde ${dayWords(day)}, e a filial mantém uma cópia; encerre-os também na filial`,
        },
  stricter_allow: (rule: number, looser: readonly number[], above: string | undefined) => ({
    en: `this "allow" takes nothing from ${ruleFields(looser)}, whose signers also sign ${above ? `above ${above}` : 'its acts'}; if only these people may, ${above ? 'give the other rule an "upTo", or ' : ''}write it as "require"`,
    pt: `A regra ${rule + 1} é só mais uma permissão, e quem assina pelas outras (${ruleWords(looser)}) também assina ${above ? `acima de ${reais(above)}` : 'esses atos'}; se só estas pessoas podem, registre-a como exigência`,
  }),
  term_extended: (lastDay: string) => ({
    en: `this term had ended on ${lastDay}, and was extended without a new paper; put back its "until", or add the renewal to "instruments" and cite it`,
    pt: `Este mandato terminou em ${dayWords(lastDay)}, e foi estendido sem novo documento; volte à data anterior, ou cadastre o documento que o renova`,
  }),
  term_still_in_force: (lastDay: string) => ({
    en: `this term was shortened to ${lastDay}, but "afterTerm" keeps its holder in office; if they left, delete "afterTerm" and any "afterTermUntil"`,
    pt: `Este mandato foi encurtado para ${dayWords(lastDay)}, mas a prorrogação mantém a pessoa no cargo; se ela saiu, retire a prorrogação`,
  }),
  two_readings: (cnpj: string, rule?: number) =>
    rule === undefined
      ? {
          en: `this procuração gives more than its grantors could sign; narrow its rules, or store what \`lastro mandates convert ${cnpj}\` proposes`,
          pt: 'A procuração dá mais poderes do que tinha quem a outorgou; restrinja as regras dela, ou converta o cadastro',
        }
      : {
          en: `this rule can be read as one more way to sign or as a restriction, which admits fewer signers; store what \`lastro mandates convert ${cnpj}\` proposes`,
          pt: `A regra ${rule + 1} pode ser mais uma forma de assinar ou uma restrição, pela qual menos pessoas assinam; edite a cláusula para adotar a leitura mais restrita`,
        },
} satisfies Record<DoubtCode, (...details: never[]) => Sentence>;

export const inEnglish = ({ en }: Pick<Sentence, 'en'>, confirmation: string): string =>
  `${en}. If the record is right, add ${confirmation} to its "confirmedReadings"`;

export const inPortuguese = ({ pt }: Sentence): string => `${pt}${orConfirm}`;
