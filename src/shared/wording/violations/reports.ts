import { withParams } from './entry.ts';

/** Mistakes in a report request, saved query or dashboard. */
export const reportViolations = {
  purpose_required: {
    en: 'expected the reason for the request, in 5 to 500 characters',
    pt: 'Diga para que os dados são necessários, em 5 a 500 caracteres.',
  },
  email_not_configured: {
    en: 'e-mail is not configured (SMTP_URL is not set)',
    pt: 'Esta instalação não envia e-mail.',
  },
  order_status: { en: 'expected an order status, such as concluida', pt: 'Escolha uma situação da lista.' },
  schedule_names_person: {
    en: 'a schedule cannot name a person',
    pt: 'Um agendamento não pode ter CPF, e-mail ou telefone nos filtros.',
  },
  area_id: { en: 'expected an area id such as CRD01, or *', pt: 'Informe o código da área.' },
  parameter_unknown: { en: 'unknown parameter', pt: 'A consulta não tem este parâmetro.' },
  one_of_required: withParams<{ names: readonly string[] }>({
    en: ({ names }) => `expected one of ${names.join(', ')}, found none`,
    pt: () => 'Preencha pelo menos um dos campos abaixo.',
  }),
  query_unavailable: withParams<{ id: string }>({
    en: ({ id }) => `expected a saved query that you can open, found ${id}`,
    pt: () => 'Um quadro tem uma consulta excluída ou não compartilhada. Retire-o.',
  }),
  parameter_type_differs: withParams<{ name: string; type: string }>({
    en: ({ name, type }) => `expected $${name} to be of type ${type}, as in an earlier panel`,
    pt: ({ name }) => `O parâmetro $${name} tem outro tipo em um quadro anterior.`,
  }),
};
