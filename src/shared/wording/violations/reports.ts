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
  schedule_end: withParams<{ latest: string }>({
    en: ({ latest }) => `expected a future time no later than ${latest}`,
    pt: () => 'Informe um dia entre hoje e daqui a um ano.',
  }),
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
  parameter_type_in_dashboard: withParams<{ name: string; dashboard: string }>({
    en: ({ name, dashboard }) =>
      `expected $${name} to have one type in all queries of the dashboard "${dashboard}"; rename the parameter, or remove the panel first`,
    pt: ({ name, dashboard }) =>
      `No painel “${dashboard}”, outro quadro usa $${name} com outro tipo. Mantenha o tipo, dê outro nome ao parâmetro ou retire antes o quadro.`,
  }),
};

/** Mistakes that Lastro finds in a query's SQL. The portal shows them as titles. */
export const queryViolations = {
  pivot_values_required: {
    en: 'this PIVOT needs its values listed, as in PIVOT t ON ano IN (2025, 2026) USING sum(valor)',
    pt: 'Liste os valores do PIVOT, como em PIVOT t ON ano IN (2025, 2026) USING sum(valor)',
  },
  masked_key: withParams<{ table: string; column: string; pseudonym: string }>({
    en: ({ table, column, pseudonym }) =>
      `${table}.${column} is masked for you, and different people have the same mask; group, count or join by ${pseudonym} of that table instead`,
    pt: ({ table, column, pseudonym }) =>
      `Pessoas diferentes têm a mesma máscara em ${column}. Para agrupar, contar ou juntar, use ${pseudonym}, de ${table}`,
  }),
  not_a_query: {
    en: 'expected a query (SELECT, WITH, VALUES, DESCRIBE or SUMMARIZE), found another statement; the lake is read-only here',
    pt: 'Aqui os dados só são lidos. Comece com SELECT ou WITH',
  },
  statement_count: withParams<{ found: number }>({
    en: ({ found }) => `expected one statement, found ${found}`,
    pt: () => 'Execute uma consulta de cada vez',
  }),
  function_not_allowed: withParams<{ name: string }>({
    en: ({ name }) => `the function ${name} is not allowed in lake queries`,
    pt: ({ name }) => `A função “${name}” não é permitida aqui`,
  }),
  table_ambiguous: withParams<{ name: string; matches: readonly string[] }>({
    en: ({ name, matches }) => `table ${name} is ambiguous: use one of ${matches.join(', ')}`,
    pt: ({ name, matches }) => `Há mais de uma tabela “${name}”: ${matches.join(', ')}`,
  }),
  table_unknown: withParams<{ name: string; similar: readonly string[] }>({
    en: ({ name, similar }) => {
      const hint =
        similar.length > 0 ? `did you mean ${similar.join(', ')}?` : '`lastro tables` lists the tables';
      return `table ${name} not found; ${hint}`;
    },
    pt: ({ name }) => `A tabela “${name}” não existe`,
  }),
};
