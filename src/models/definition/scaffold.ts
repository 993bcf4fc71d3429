import { quoteName } from '../../platform/duckdb/session.ts';
import type { ProposedContracts } from './contracts.ts';
import type { Proposal } from './propose.ts';

/** Quotes text as a JavaScript string literal. */
const literal = (text: string): string => `'${text.replaceAll(/['\\]/g, '\\$&').replaceAll('\n', '\\n')}'`;

const templateText = (text: string): string => text.replaceAll(/[`\\]|\$(?=\{)/g, '\\$&');

/**
 * Returns the definition that `lastro model new` writes without a table. It can be trained unchanged, on
 * generated rows.
 */
export const exampleDefinition = (
  name: string,
  area: string,
): string => `import { defineModel } from 'lastro';

// docs/reference/models.md describes every field. Replace the two queries, which generate rows, with queries over your tables.
export default defineModel({
  name: '${name}',
  about: 'Modelo de exemplo, com propostas geradas',
  // Tokens need this area to request or read decisions.
  area: ${literal(area)},
  // One row per application, as known on its day: proposta_id, data_proposta, the variables and the groups.
  // Optional: valor, aprovada, propensao (the probability with which it was approved).
  applications: \`SELECT i AS proposta_id, current_date - CAST(i % 730 AS INTEGER) AS data_proposta,
      1000 + 100 * (i % 97) AS renda, CASE WHEN i % 3 = 0 THEN 'comercio' ELSE 'servicos' END AS setor
    FROM range(20000) AS generated (i)\`,
  // One row per contract: proposta_id, data_contrato, data_inadimplencia (null if it has not defaulted).
  contracts: \`SELECT i AS proposta_id, current_date - CAST(i % 730 AS INTEGER) AS data_contrato,
      CASE WHEN i * 37 % 101 < 25 - i % 97 / 5 + 8 * CAST(i % 3 = 0 AS INTEGER) THEN data_contrato END AS data_inadimplencia
    FROM range(20000) AS generated (i)\`,
  // The outcome window: a contract is good if it has not defaulted after this many months.
  months: 12,
  variables: {
    // reason: the reason code shown to customers. source: where the data come from.
    renda: { kind: 'number', trend: 'falling', reason: 'Renda informada', source: 'cadastro' },
    setor: { kind: 'category', reason: 'Setor de atividade', source: 'cadastro' },
  },
  // Columns by which approval and default rates are compared. They are never trained on.
  groups: [],
  // Words that no variable's name may contain, besides the built-in ones.
  barred: ['sexo', 'estado_civil'],
  // The cut-off, and the share of applications below it that is approved anyway, to observe their outcomes.
  approve: { from: 530, explore: 0.02 },
});
`;

export const exampleVariables = { renda: 8_500, setor: 'servicos' };

/** The label that a proposed definition gives a column, until the modeller writes one. */
export const labelOf = (name: string): string =>
  name.charAt(0).toUpperCase() + name.slice(1).replaceAll('_', ' ');

/** A suggested query is a comment, because it would replace the target that the user named. */
const contractsField = (table: string, { selected, where, benefit }: ProposedContracts): string => {
  const sql = `SELECT ${selected.join(', ')}\n  FROM ${table} WHERE ${where}`;
  if (benefit === undefined) {
    return `\n  contracts: \`${templateText(sql.replace('\n  FROM', '\n    FROM'))}\`,`;
  }

  const text = `Uncomment \`contracts\` to ${benefit}.
A default is then a data_inadimplencia within \`months\` of the contract, instead of \`inadimplente\`.
contracts: \`${templateText(sql)}\`,`;

  return `\n${text.replaceAll(/^/gm, '  // ')}`;
};

/** The definition that `lastro model new --from` writes. */
export const proposedDefinition = (
  { name, area, table, months }: { name: string; area: string; table: string; months: number },
  { selected, contracts, weight, variables, gaps, skipped, proxies, defaultRate }: Proposal,
): string => {
  const columns = [...selected, ...variables.map((each) => quoteName(each.name))];
  const gapField = (variable: string): string => {
    const share = gaps.get(variable);
    return share === undefined
      ? ''
      : `, missing: 'Não informado em ${Math.round(100 * share)}% das propostas'`;
  };
  const lines = variables.map(
    (each) =>
      `    ${each.name}: { kind: '${each.kind}', reason: '${labelOf(each.name)}', source: ${literal(table)}${gapField(each.name)}${each.isProtected ? ', protected: true' : ''} },${proxies.includes(each.name) ? ' // Can stand in for a protected attribute.' : ''}\n`,
  );
  const notes = Object.entries(skipped).map(
    ([column, reason]) => `    // Left out: ${JSON.stringify(column)}, because ${reason}.\n`,
  );
  return `import { defineModel } from 'lastro';

// Proposed from the table's columns; docs/reference/models.md describes every field. Before production use:
// - remove variables that were not known on the day of the application;
// - mark protected attributes with \`protected: true\` (they are compared, never trained on);
// - delete \`missing\` where an applicant could leave the value out to get more points;
// - write each \`reason\` for customers, and name its real \`source\`.
export default defineModel({
  name: '${name}',
  about: ${literal(`Probabilidade de inadimplência, a partir de ${table}`)},
  area: ${literal(area)},
  applications: \`SELECT
      ${templateText(columns.join(',\n      '))}
    FROM ${templateText(table)}\`,${contracts ? contractsField(table, contracts) : ''}${weight ? `\n  weight: '${weight}',` : ''}
  // The outcome window that the label stands for.
  months: ${months},
  variables: {
${[...lines, ...notes].join('')}  },
  // Approves applicants who are safer than the average. \`lastro model show\` compares cut-offs.
  approve: { maxProbability: ${Number(defaultRate.toPrecision(3))} },
});
`;
};
