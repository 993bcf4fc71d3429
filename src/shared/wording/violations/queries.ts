import { withParams } from './entry.ts';

/** Mistakes that Lastro finds in a query's SQL. The portal shows them as titles. */
export const queryViolations = {
  pivot_values_required: {
    en: 'this PIVOT needs its values listed, as in PIVOT t ON ano IN (2025, 2026) USING sum(valor)',
    pt: 'Liste os valores do PIVOT, como em PIVOT t ON ano IN (2025, 2026) USING sum(valor)',
  },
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
