import { withParams } from './entry.ts';

/** Mistakes in the record of a company, person or area. */
export const mandateViolations = {
  document_not_uploaded: {
    en: 'expected a document that was uploaded for this company or person',
    pt: 'Anexe o arquivo de novo, para este CNPJ ou CPF.',
  },
  record_repeated: {
    en: 'expected each record once',
    pt: 'Este cadastro aparece mais de uma vez na proposta.',
  },
  same_person: { en: 'expected another person', pt: 'Informe o CPF de outra pessoa.' },
  death_before_birth: {
    en: 'expected a day on or after `born`',
    pt: 'O falecimento não pode ser anterior ao nascimento.',
  },
  death_denied: {
    en: 'expected true with diedOn; if the person is alive, remove diedOn',
    pt: 'Há uma data de falecimento. Se a pessoa está viva, apague a data.',
  },
  not_married: {
    en: 'expected "married" with spouse or separateProperty',
    pt: 'Só quem é casado tem cônjuge ou separação de bens. Apague-os, ou escolha “Casado(a)”.',
  },
  maximum_below_minimum: {
    en: 'expected at least minAmount',
    pt: 'O máximo não pode ser menor que o mínimo.',
  },
  cpf_or_cnpj_required: { en: 'expected either "cpf" or "cnpj"', pt: 'Informe o CPF ou o CNPJ.' },
  represents_itself: {
    en: 'a company cannot represent itself',
    pt: 'A empresa não pode representar a si mesma.',
  },
  end_before_issue: {
    en: 'expected a day on or after "issued"',
    pt: 'O documento não pode vencer antes da própria data. Confira as duas datas.',
  },
  term_end_required: { en: 'allowed only with "until"', pt: 'Informe também o fim do mandato.' },
  extension_before_term_end: {
    en: 'expected a day after "until", together with "afterTerm"',
    pt: 'Informe um dia depois do fim do mandato.',
  },
  name_differs: {
    en: 'this CPF or CNPJ is listed above under a different name',
    pt: 'Este CPF ou CNPJ já aparece com outro nome.',
  },
  terms_overlap: {
    en: 'this person is listed above in the same role, with a term that overlaps',
    pt: 'Esta pessoa já tem este cargo no mesmo período.',
  },
  person_not_listed: {
    en: 'expected a person and a role from this list of people',
    pt: 'Uma regra ou um substabelecimento cita quem não está na lista.',
  },
  company_not_listed: {
    en: 'expected a CNPJ from this list of people',
    pt: 'Escolha uma pessoa jurídica que esteja entre os representantes.',
  },
  delegator_role_required: {
    en: 'the delegator has several roles: add "role"',
    pt: 'Em “Mais campos”, informe o cargo de quem substabelece.',
  },
  delegator_required: {
    en: 'expected "delegatedBy" in each of its holders, to say whose grant moves',
    pt: 'Sem reserva de poderes, informe quem substabelece a cada outorgado.',
  },
  mandatory_person_restricted: {
    en: 'a person in "mandatory" cannot be a sub-delegate, have an unconfirmed term, or have terms or limits in one of several entries; give the person a role of their own and require that role',
    pt: 'Uma regra exige esta pessoa pelo nome. Dê a ela um cargo próprio e exija esse cargo.',
  },
  instrument_unknown: {
    en: 'expected the id of one of the company\'s "instruments"',
    pt: 'Este instrumento não está mais no cadastro.',
  },
  instrument_id_repeated: {
    en: 'another instrument has this id',
    pt: 'Outro instrumento tem este identificador.',
  },
  instrument_start_required: {
    en: 'expected "issued" or "from": what is replaced ends the day before',
    pt: 'Informe a data do instrumento: o que ele substitui termina na véspera.',
  },
  replaced_not_older: {
    en: 'expected an instrument that starts before this one',
    pt: 'Só se substitui o que começou antes deste instrumento.',
  },
  replaces_source: {
    en: 'an instrument cannot replace one that it is delegated from',
    pt: 'Um substabelecimento não substitui a procuração de que deriva.',
  },
  delegation_cycle: {
    en: 'an instrument cannot be delegated from itself, directly or through others',
    pt: 'Um instrumento não pode derivar de si mesmo.',
  },
  capital_start_required: {
    en: 'expected "issued" or "from", the day from which "capital" holds',
    pt: 'Informe a data do documento, a partir da qual vale o novo capital.',
  },
  only_for_holding: {
    en: 'allowed only for a company ("cnpj") that is a partner',
    pt: 'Só vale para uma empresa que é sócia.',
  },
  grant_kind_required: {
    en: "expected a procuracao or substabelecimento; a person's record has no other instruments",
    pt: 'O cadastro de uma pessoa só aceita procuração ou substabelecimento.',
  },
  grant_acts_required: {
    en: 'expected the acts that the procuração names, such as [sign_guarantee]; "*" is not accepted',
    pt: 'Marque os atos que a procuração nomeia.',
  },
  grant_citation_required: {
    en: 'expected the id of the procuração that this entry comes from',
    pt: 'Indique a procuração.',
  },
  only_for_companies: {
    en: "allowed only in a company's record",
    pt: 'Só vale no cadastro de uma empresa. Apague.',
  },
  only_in_grant: {
    en: 'allowed only in a procuracao or substabelecimento',
    pt: 'Só vale em procuração ou substabelecimento. Apague, ou mude o tipo.',
  },
  only_in_bylaws: {
    en: 'allowed only in by-laws, not in a procuracao or substabelecimento',
    pt: 'Só vale em contrato social ou estatuto. Apague, ou mude o tipo.',
  },
  rule_id_repeated: { en: 'another rule has this id', pt: 'Outra regra tem este identificador.' },
  rule_kind_required: {
    en: 'expected exactly one of "allow", "require", "signers", "template", and "forbid: true" or "review: true"',
    pt: 'Escolha o que a cláusula diz.',
  },
  power_required: { en: 'expected a power, a list of powers or "*"', pt: 'Escolha pelo menos um ato.' },
  amount_range: { en: 'expected more than "above"', pt: 'O valor final precisa ser maior que o inicial.' },
  exceptions_need_all_powers: {
    en: 'allowed only with power "*"',
    pt: 'Só uma regra para todos os atos pode ter exceções.',
  },
  only_in_grant_rule: {
    en: 'allowed only with "forbid: true" in a procuracao or substabelecimento, and without "for"',
    pt: 'Só vale para uma regra de procuração.',
  },
  restriction_is_reservation: {
    en: 'a restriction in words on the holders belongs in their "reservations"',
    pt: 'Para limitar só os outorgados, escreva o texto como ressalva deles.',
  },
  clause_text_required: {
    en: 'expected the clause that the reviewer must read',
    pt: 'Escreva a cláusula que o revisor deve ler.',
  },
  template_amounts: {
    en: 'a template sets its own amounts: use "with" instead of "above" and "upTo"',
    pt: 'Este modelo de cláusula tem os próprios valores. Apague a faixa de valor.',
  },
  template_needs_all_powers: {
    en: 'this template needs power "*" without exceptPowers',
    pt: 'Esta cláusula vale para todos os atos, sem outras exceções.',
  },
  template_unknown: {
    en: 'expected the name of a template; `lastro quorum new` lists them',
    pt: 'Este modelo de cláusula não existe.',
  },
  role_required: { en: 'expected a role for this parameter', pt: 'Escolha o cargo.' },
  role_repeated: { en: 'expected each role once', pt: 'Cite cada cargo uma só vez nesta alternativa.' },
  signer_count: {
    en: 'expected a number from 1, "all", "majority" or { weight: … }',
    pt: 'Informe um número a partir de 1, e cada cargo uma só vez.',
  },
  signers_required: {
    en: 'expected at least one role or mandatory person',
    pt: 'Diga qual cargo ou pessoa assina.',
  },
  counting_with_company: {
    en: 'expected "distinct" in a case with a company',
    pt: 'Com uma pessoa jurídica entre os representantes, cada pessoa vale por um só cargo.',
  },
  delegator_cycle: {
    en: 'expected grants that do not depend on themselves',
    pt: 'Quem substabelece não pode ter recebido os poderes do próprio substabelecido.',
  },
  individual_required: { en: 'expected a natural person', pt: 'Esta condição só vale para pessoas físicas.' },
  weights_required: {
    en: 'expected a weight for every member of the group',
    pt: 'Para contar pelo capital, faltam as quotas de alguém deste cargo.',
  },
  requester_required: {
    en: 'expected a requester',
    pt: 'A regra exclui quem solicita, e a ordem não diz quem solicitou.',
  },
  pair_of_people: {
    en: 'expected two different people from this list of people',
    pt: 'Escolha duas pessoas diferentes.',
  },
  allow_in_grant: {
    en: 'only the by-laws allow: list the acts in the procuração\'s "powers", and write "require" if its holders must sign jointly',
    pt: 'Só o contrato social ou o estatuto diz quem pode assinar. Na procuração, liste os atos; se os procuradores assinam em conjunto, lance uma exigência.',
  },
  delegable_in_grant: {
    en: 'not allowed in a procuração: put it on the rule of the by-laws that its grantors meet',
    pt: 'Marque que cabe procurador na regra do contrato social ou estatuto, e não na procuração.',
  },
  delegable_for_company: {
    en: 'not allowed with "for": enter that company\'s rules and procurações in its own record',
    pt: 'Lance as regras e procurações dessa pessoa jurídica no cadastro dela.',
  },
  prevails_not_allowed: {
    en: 'remove it: an "allow" only adds signers, and a "require" binds whoever signs',
    pt: 'Esta regra não prevalece sobre outras: uma permissão só acrescenta quem assina, e uma exigência vale para todos.',
  },
  allow_with_unless: {
    en: 'an "allow" cannot be lifted: write "needs" for its condition, or a separate rule with "forbid: true" and "unless"',
    pt: 'Uma permissão não tem dispensa. Informe a aprovação de que ela depende, ou lance uma proibição salvo aprovação.',
  },
  require_with_needs: {
    en: 'not allowed on a whole "require": put it in one alternative, or write a separate rule with "forbid: true" and "unless"',
    pt: 'Ponha a aprovação em uma das alternativas, ou lance uma proibição salvo aprovação.',
  },
  mixed_spellings: withParams<{ rule: number }>({
    en: ({ rule }) =>
      `cannot be in force beside "signers" or "template" (rules[${rule}]): end those rules, or rewrite the record with \`lastro mandates convert\``,
    pt: ({ rule }) =>
      `A regra ${rule + 1} está no formato anterior e vale no mesmo período. Encerre-a, ou converta as regras da empresa.`,
  }),
  only_with: withParams<{ fields: readonly string[] }>({
    en: ({ fields }) => `allowed only with ${fields.map((field) => `"${field}"`).join(' or ')}`,
    pt: () => 'Este campo não vale para este tipo de regra. Apague-o.',
  }),
  only_in_review_rule: {
    en: 'allowed only with "review: true" and without "forbid"',
    pt: 'Só vale para uma cláusula que um revisor lê e que não proíbe o ato.',
  },
  only_in_kind: withParams<{ kind: string }>({
    en: ({ kind }) => `allowed only in a ${kind}`,
    pt: () => 'Não vale para este tipo de instrumento. Apague, ou mude o tipo.',
  }),
  replaced_unknown: withParams<{ list: string }>({
    en: ({ list }) => `expected the id of one of the company's "${list}"; keep the replaced one in that list`,
    pt: () => 'O que é substituído precisa continuar no cadastro.',
  }),
  weight_required: withParams<{ role: string }>({
    en: ({ role }) => `expected a weight for everyone with the role "${role}"`,
    pt: ({ role }) => `Informe as quotas de cada ${role}.`,
  }),
  approval_unused: withParams<{ facts: readonly string[] }>({
    en: ({ facts }) => `expected a fact that a rule depends on (${facts.join(', ') || 'there is none'})`,
    pt: () => 'Nenhuma regra depende desta aprovação.',
  }),
};
