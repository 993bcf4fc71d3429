// Describes what needs attention in a mandate: terms of office, rules and approvals that are about to expire,
// and warnings such as an amount range that no rule covers.

import type { CompanyMandate, MandatePreview } from '../../../../../src/client/openapi.ts';
import { quantity } from '../../../../../src/shared/wording/formats.ts';
import { and, given, type Names, named } from '../../../../../src/shared/wording/mandates.ts';
import { entryOf, shownFindings } from '../../../../../src/shared/wording/shown-findings.ts';
import { date } from '../../../format.ts';
import { upperFirst } from '../../../words/words.ts';
import { parameterNames } from './parameter-names.ts';

export const lapseWords = ({ kind, name, role, what = name }: CompanyMandate['lapses'][number]): string =>
  ({ term: `Mandato de ${name} (${role})`, rule: what, approval: upperFirst(name) })[kind];

type Finding = MandatePreview['findings'][number];

/** Each warning says what is wrong, and then what to do. */
const warnings: Names = {
  attorney_term_kept:
    'Continua podendo assinar depois do novo último dia, porque o cadastro prorroga o mandato. Se deixou o cargo, retire a prorrogação.',
  restriction_kept:
    'Uma revogação, suspensão, falecimento, incapacidade ou encerramento que a proposta omite continua no cadastro. Para retirar, apague o dado no registro em que ele consta.',
  death_recorded:
    'Deixa de assinar, mas ainda conta para “todos” e “a maioria”. Encerre seus mandatos em cada empresa e cadastre quem fica com o cargo ou as quotas. Se há data do óbito, as ordens que dependem de assinatura posterior a ela ficam marcadas com divergência.',
  band_gap: 'Há uma faixa de valor que nenhuma regra cobre. Corrija os limites ou inclua a regra que falta.',
  band_open_top:
    'Nenhuma regra cobre os valores mais altos. Inclua a regra que vale acima do limite, se o documento a tem.',
  empty_group: 'Uma regra pede um cargo que ninguém ocupa. Cadastre quem falta ou corrija a regra.',
  group_too_small: 'Uma regra pede mais pessoas do que há no cargo. Cadastre quem falta ou corrija a regra.',
  unsatisfiable_rule: 'Ninguém consegue cumprir esta regra. Cadastre quem falta ou corrija a regra.',
  unsatisfiable_alternative:
    'Ninguém consegue cumprir uma das alternativas desta regra. Cadastre quem falta ou corrija a regra.',
  nobody_eligible:
    'Todas as pessoas que poderiam assinar têm impedimento. Reveja os limites e as suspensões delas.',
  allow_adds_nobody:
    'Esta permissão não acrescenta ninguém. Se só estas pessoas podem assinar, registre-a como exigência. Se é uma forma mais fácil, excetue estes atos das exigências que os cobrem.',
  require_unmet:
    'Ninguém consegue assinar com esta exigência. Cadastre as pessoas que ela pede, com o mesmo cargo ou título, e uma permissão para o ato.',
  grant_act_unusable:
    'A procuração outorga este ato, mas os outorgados não podem assiná-lo. Inclua procuradores nas regras, se o contrato social ou o estatuto os cita, ou marque-as como delegáveis, se ele é omisso. Se a procuração vai além dele, deixe como está.',
  fewer_signers:
    'Com uma saída, menos pessoas bastam para “todos” ou “a maioria”. Se o documento fixa o número, escreva-o na cláusula. Senão, cadastre quem sucede ou confirme o cadastro.',
  quotas_unassigned:
    'Há quotas sem titular. O sócio que saiu continua contando, e um revisor decide se os demais bastam. Cadastre quem ficou com as quotas, ou informe no documento o total de quotas após a redução do capital. Se as quotas dos demais já incluem as dele, informe esse total no documento da saída.',
  board_gap:
    'A diretoria anterior sai antes da posse da nova, e nesses dias nenhuma assina. Se ela fica até a posse, informe o dia da posse em “Vale desde”, no documento.',
  branch_not_amended:
    'O cadastro de uma filial mantém uma regra ou pessoa que a matriz substituiu. Altere-o também.',
  attorney_uncertain:
    'Os outorgados só assinam parte dos atos com revisão. Informe a data e quem outorgou a procuração, ou confirme que podia outorgá-la.',
  delegation_forbidden:
    'A procuração veda o substabelecimento. Esta pessoa só assina se um revisor confirmar que a empresa o ratificou. Se houve ratificação, lance-a como nova procuração.',
  term_limited:
    'O contrato social ou o estatuto limita o prazo das procurações, e esta só vale até esse limite. Sem data, ela depende de revisão. Informe a data e um prazo dentro do limite.',
  holder_missing:
    'Nenhum representante cita a procuração desta regra, e ela não se aplica a ninguém. Inclua os outorgados.',
  prohibition_binds_all:
    'Esta proibição vale para toda a empresa, inclusive os administradores. Diga, na regra, se ela vale só para os outorgados.',
  title_unconfirmed: 'Este cargo parece um título. Informe o cargo e o título em separado.',
  grant_act_uncovered:
    'A procuração outorga mais atos do que as regras dela cobrem, e nesses os outorgados não assinam. Inclua-os numa regra da procuração, ou retire-os dos poderes outorgados.',
  grant_amount_uncovered:
    'A procuração admite valores que as regras dela não cobrem, e nesses os outorgados não assinam. Corrija o valor na regra ou na procuração.',
  grant_revoked:
    'Um outorgado teve os poderes revogados depois desta procuração, e volta a assinar por ela. Se a revogação a alcança, peça uma nova procuração.',
  grantors_missing: 'Não consta quem outorgou a procuração. Confira no documento se podia outorgá-la.',
  grantors_insufficient:
    'Pelas regras do cadastro, quem outorgou a procuração não basta para outorgá-la. Os outorgados só assinam com revisão. Inclua os outorgantes que faltam ou peça outra procuração.',
  erased_left_out:
    'Uma pessoa deste cadastro teve os dados eliminados a pedido. Ela continua como “Pessoa apagada”.',
  erased_returns:
    'Uma pessoa deste cadastro teve os dados eliminados a pedido. Confira se há um novo vínculo.',
  grant_remains:
    'Esta pessoa continua com poderes por outra procuração. Revogue-a também, se a pessoa deve sair.',
  role_not_named: 'Nenhuma regra cita este cargo. Confira a grafia.',
  delegation_undated:
    'Quem substabelece tem mais de um mandato. Sem “Desde”, vale o mais antigo. Informe a data.',
  capital_incomplete:
    'Parte do capital está sem titular vigente, e continua contando para a maioria. Cadastre quem detém essas quotas.',
  rule_ended: 'Esta regra já venceu. Confira o prazo dela.',
  quorum_ends: 'Falta quórum. Lance a renovação ou os sucessores até essa data.',
  replaces_source:
    'Este cadastro substitui, em todas as áreas, os dados do sistema parceiro ou da matriz. Confira se ele está completo.',
  source_unavailable:
    'Este cadastro substitui os dados do sistema parceiro, que não respondeu para a comparação. Abra a proposta de novo quando ele voltar.',
  not_in_force:
    'As ordens consultam o sistema parceiro e não vão ler este cadastro. Faça a alteração no sistema parceiro.',
  area_id_similar:
    'Já existe uma área com este código, com outras maiúsculas e minúsculas. Esta alteração cria uma segunda área. Para alterar a que existe, use o código dela.',
  deadline_above_maximum:
    'O prazo para assinar passa do máximo, que só limita o prazo pedido numa ordem ou prorrogação. Reduza o prazo ou aumente o máximo.',
  term_ended:
    'O mandato terminou nessa data. Lance a ata que o renova, ou indique que os eleitos seguem no cargo.',
};

/** Findings that correct work also gets, and that have no remedy. */
const remarks: Names = {
  redundant_alternative: 'Uma alternativa desta regra não acrescenta nada.',
  unread_rule: 'Um revisor precisa ler esta regra.',
  clause_binds: 'Esta regra manda as ordens para revisão, mesmo as que outra regra permite.',
  unread_restriction: 'Esta proibição manda as ordens para revisão.',
  not_fully_checked: 'As regras são extensas demais para uma conferência completa.',
};

const parameterWords = (name: string): string => `“${parameterNames[name] ?? name}”`;

/** Words the findings about an area's settings that carry their own details. */
const areaWords = ({ code, field, products, parameters = [], openOrders }: Finding): string | undefined => {
  if (products) {
    return `O produto é “${products.written}”, e outro cadastro cita “${products.alike}”. Regras e limites só valem para o produto com a mesma grafia. Se são o mesmo, corrija-a.`;
  }
  if (code === 'setting_without_effect') {
    return `${parameterWords(field)} não tem efeito com os outros parâmetros desta área. Confira-os.`;
  }
  if (openOrders === undefined) {
    return undefined;
  }

  const orders = quantity(openOrders, 'ordem em aberto', 'ordens em aberto');
  return `A mudança de ${and.format(parameters.map(parameterWords))} não alcança ${orders}. Se uma delas deve seguir a mudança, cancele-a ou retire-a, e crie outra.`;
};

/** Words a finding after the entry, the acts and the day that it is about. */
export const findingWords = (finding: Finding, names: Names): string => {
  const { code, power, powers = power ? [power] : [], day, message } = finding;
  const isEnd = code === 'quorum_ends' || code === 'term_ended';
  const entry = entryOf(finding);

  const about = given([
    !isEnd && (names[entry] ?? names[`name of ${entry}`]),
    powers.length > 0 ? named(powers, names) : day && 'Atos em geral',
    day && `${isEnd ? 'depois de' : 'a partir de'} ${date(day)}`,
  ]).join(' · ');
  const spelling =
    finding.roles &&
    `O cargo é “${finding.roles.held}”, e a regra pede “${finding.roles.named}”. Se são o mesmo, use a grafia da regra.`;
  const specific = spelling ?? areaWords(finding);

  return given([about, specific ?? warnings[code] ?? remarks[code] ?? message]).join(': ');
};

/** Separates the doubts, and the notes that ask for an action, from the other notes. It words each note once. */
export const sortFindings = ({ findings, names }: Pick<MandatePreview, 'findings' | 'names'>) => {
  const shown = shownFindings(findings).filter(({ confirmation }) => !confirmation);
  const worded = (list: Finding[]): string[] => [...new Set(list.map((one) => findingWords(one, names)))];

  return {
    doubts: findings.filter(({ confirmation }) => confirmation),
    warnings: worded(shown.filter(({ code }) => !remarks[code])),
    remarks: worded(shown.filter(({ code }) => remarks[code])),
  };
};
