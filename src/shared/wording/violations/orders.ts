import { momentWords, money } from '../formats.ts';
import { withParams } from './entry.ts';

/** Mistakes in an order, its review or its signatures. */
export const orderViolations = {
  area_unknown: { en: 'unknown area', pt: 'Esta área não existe.' },
  area_inactive: { en: 'the area is inactive', pt: 'Esta área está encerrada.' },
  callbacks_disabled: {
    en: 'not allowed: callbacks are disabled for this area',
    pt: 'A área não aceita endereço de retorno.',
  },
  contract_required: {
    en: 'required: the signing URL contains {contractId}',
    pt: 'Informe o contrato: ele faz parte do endereço para assinar.',
  },
  amount_required: {
    en: 'required: this area does not accept orders without an amount',
    pt: 'A área exige o valor da ordem.',
  },
  open_amount_not_allowed: {
    en: 'allowed only without amountCents, and only in an area with no maximum amount',
    pt: 'Valor em aberto só vale sem um valor, e em área sem valor máximo.',
  },
  deadline: {
    en: 'expected a date like 2026-12-31, or an RFC 3339 timestamp',
    pt: 'Informe o último dia para assinar.',
  },
  deadline_not_tracked: {
    en: 'expected no signing deadline, because the area has tracksSignatures: false',
    pt: 'Uma área que não acompanha as assinaturas não tem prazo para assinar. Apague o prazo.',
  },
  deadline_too_late: withParams<{ latest: string }>({
    en: ({ latest }) =>
      `expected a deadline up to ${latest}; to allow a later one, raise the area's maxSigningDeadlineDays`,
    pt: ({ latest }) =>
      `O limite é ${momentWords(latest)}. Para ir além, aumente “Máximo de dias para assinar” na área.`,
  }),
  deadline_too_early: withParams<{ earliest: string }>({
    en: ({ earliest }) => `expected a deadline after ${earliest}`,
    pt: ({ earliest }) => `Informe um prazo depois de ${momentWords(earliest)}.`,
  }),
  party_repeated: { en: 'this party is already in the order', pt: 'Esta parte já está na ordem.' },
  party_not_in_order: {
    en: 'expected the requester or a guarantor of this order',
    pt: 'Informe o requisitante ou um garantidor desta ordem.',
  },
  act_repeated: {
    en: 'the order already has this act for this party',
    pt: 'A ordem já tem este ato para esta parte.',
  },
  guarantor_repeated: {
    en: 'expected one entry for a guarantor of this order',
    pt: 'Este garantidor já está na ordem.',
  },
  spouse_is_guarantor: {
    en: 'expected another person than the guarantor',
    pt: 'Informe o CPF do cônjuge, não o do garantidor.',
  },
  guarantor_unmarried: {
    en: 'expected a married guarantor, since the entry has spouse or spouseSigns',
    pt: 'Só quem é casado tem cônjuge. Corrija o estado civil, ou apague o cônjuge.',
  },
  signers_not_declarable: {
    en: 'not allowed: the area looks up signing powers for this act',
    pt: 'A área consulta os poderes: não declare quem assina.',
  },
  representatives_required: {
    en: 'representatives are required: the area does not look up signing powers for this act',
    pt: 'Declare os representantes: a área não consulta os poderes deste ato.',
  },
  signing_required: {
    en: 'groups and rules are required: the area does not look up signing powers for this act',
    pt: 'Declare quem assina: a área não consulta os poderes deste ato.',
  },
  rule_required: { en: 'expected at least one rule', pt: 'Escolha a cláusula e preencha o que ela pede.' },
  company_not_in_order: { en: 'expected a company of this order', pt: 'Escolha uma empresa desta ordem.' },
  signing_entry: {
    en: 'expected one entry for a company of this order',
    pt: 'Declare quem assina uma só vez, para cada empresa desta ordem.',
  },
  representative_repeated: {
    en: 'expected each representative of a company once',
    pt: 'Este representante já está na lista.',
  },
  fact_not_in_doubt: {
    en: 'expected a fact that is not on record',
    pt: 'Este fato não está mais em dúvida.',
  },
  term_not_in_doubt: {
    en: 'expected a person and a group whose term is unconfirmed',
    pt: 'Este mandato não está mais em dúvida.',
  },
  reservation_not_in_doubt: {
    en: 'expected a person and a reservation that are uncertain',
    pt: 'Esta ressalva não está mais em dúvida.',
  },
  rule_not_in_doubt: {
    en: 'expected a rule that could not be read',
    pt: 'Esta regra não está mais em dúvida.',
  },
  alternatives_required: {
    en: 'required: the rule applies, so give the alternatives that its text states',
    pt: 'Diga quem assina segundo a regra.',
  },
  alternatives_not_allowed: {
    en: 'not allowed: only an applicable permitting rule has alternatives',
    pt: 'Só diga quem assina se a regra se aplica e autoriza o ato.',
  },
  spouse_required: { en: 'expected the CPF of the spouse or assistant', pt: 'Informe o CPF do cônjuge.' },
  answer_expiry: {
    en: 'expected a day from today to five years ahead',
    pt: 'Informe uma data de hoje a cinco anos.',
  },
  evidence_required: {
    en: 'expected outside evidence of who signed: the authority is unknown, so the identity was not verified',
    pt: 'Diga como a identidade foi comprovada.',
  },
  person_not_in_order: {
    en: 'expected somebody whom the order lists for one of its parties',
    pt: 'Escolha uma pessoa desta ordem.',
  },
  paper_not_uploaded: {
    en: 'expected a paper that was uploaded for this order',
    pt: 'Anexe o documento assinado a esta ordem.',
  },
  signing_day_repeated: { en: 'expected one day for each signer', pt: 'Informe um só dia para cada pessoa.' },
  representative_entry: {
    en: 'expected a representative of this company, listed once',
    pt: 'Informe um representante desta empresa, uma só vez.',
  },
  document_not_of_party: {
    en: 'expected the sha256 of a document of one of the parties',
    pt: 'Escolha um documento de uma das partes.',
  },
  order_without_contract: {
    en: 'allowed only for an order with a contractId',
    pt: 'Esta ordem não tem número de contrato.',
  },
  act_not_in_order: { en: 'expected a further act of this party', pt: 'Escolha um ato desta parte.' },
  relative_required: {
    en: 'expected "relative" with a name and an e-mail address: this person must be asked to sign',
    pt: 'Informe o nome e o e-mail de quem assina junto.',
  },
  answer_repeated: {
    en: 'this question is answered more than once',
    pt: 'Responda a cada pergunta uma só vez.',
  },
  pdf_required: { en: 'expected the bytes of a PDF file', pt: 'Envie um arquivo PDF.' },
  signed_pdf_required: {
    en: 'expected a signed PDF, or a .p7s with the PDF inside',
    pt: 'Envie um PDF assinado, ou um .p7s com o PDF dentro.',
  },
  other_contract: {
    en: "expected the order's contract, signed",
    pt: 'Envie o contrato desta ordem, assinado.',
  },
  audit_period: { en: 'expected a period of at most 31 days', pt: 'Escolha um período de até 31 dias.' },
  timestamp: { en: 'expected an RFC 3339 timestamp', pt: 'Informe a data e a hora.' },
  signing_time_required: {
    en: 'expected either signedAt, or signedOn for a signature on paper',
    pt: 'Informe quando a pessoa assinou.',
  },
  signed_in_future: {
    en: 'expected an instant that has passed',
    pt: 'A assinatura não pode ter data ou hora futura.',
  },
  signed_before_order: {
    en: "expected an instant after the order's creation",
    pt: 'A assinatura é anterior à ordem. Se foi feita em papel, informe só o dia.',
  },
  not_accepted: withParams<{ reason: string }>({
    en: ({ reason }) => reason,
    pt: ({ reason }) => `Valor não aceito (${reason}).`,
  }),
  not_allowed_in_area: withParams<{ allowed: readonly string[]; found: string }>({
    en: ({ allowed, found }) =>
      `expected a value that the area allows (${allowed.join(', ')}), found ${found}`,
    pt: () => 'A área não permite esta opção.',
  }),
  signing_host: withParams<{ allowed: readonly string[]; found: string }>({
    en: ({ allowed, found }) =>
      `expected one of the area's signingHosts (${allowed.join(', ') || 'it lists none'}), found ${found}`,
    pt: ({ found }) => `A área não aceita assinaturas em ${found}.`,
  }),
  amount_required_by_limit: withParams<{ maxCents: number }>({
    en: ({ maxCents }) => `required: this act has an amount, and the area's limit is ${money(maxCents)}`,
    pt: ({ maxCents }) => `Informe o valor: o máximo da área é ${money(maxCents)}.`,
  }),
  amount_below_limit: withParams<{ minCents: number; amountCents: number }>({
    en: ({ minCents, amountCents }) =>
      `expected at least ${money(minCents)}, the area's limit, found ${money(amountCents)}`,
    pt: ({ minCents }) => `O mínimo da área é ${money(minCents)}.`,
  }),
  amount_above_limit: withParams<{ maxCents: number; amountCents: number }>({
    en: ({ maxCents, amountCents }) =>
      `expected at most ${money(maxCents)}, the area's limit, found ${money(amountCents)}`,
    pt: ({ maxCents }) => `O máximo da área é ${money(maxCents)}.`,
  }),
  guarantor_count: withParams<{ min: number; max: number; found: number }>({
    en: ({ min, max, found }) => `expected ${min} to ${max} guarantors, found ${found}`,
    pt: ({ min, max, found }) => `A área pede de ${min} a ${max} garantidores; há ${found}.`,
  }),
  representative_count: withParams<{ max: number; found: number }>({
    en: ({ max, found }) => `expected at most ${max}, found ${found}`,
    pt: ({ max, found }) => `São no máximo ${max}; há ${found}.`,
  }),
  signing_day: withParams<{ maxYears: number; found: string }>({
    en: ({ maxYears, found }) => `expected a day within the last ${maxYears} years, found ${found}`,
    pt: ({ maxYears }) => `Informe um dia dos últimos ${maxYears} anos, até hoje.`,
  }),
};
