// @module-tag slow
import { expect, it } from 'vitest';
import { openLakeProject, salesProject } from '../../test/services/builders/lake-project.ts';

it("traces a SQL file's columns through gold and a domain to the sources' fields", async () => {
  await using project = await openLakeProject(salesProject);

  const { stdout } = await project.lastro('pipeline', 'lineage', 'gold.painel');

  for (const step of [
    'saldo ← gold.receita.total (computed), loja.estornos.valor (aggregated)',
    'total ← silver.vendas.valor (aggregated)',
    'corpo.bruto ← source.vendas.bruto',
    'dia   ← loja.eventos.document.estorno.dia (computed)',
    'document.estorno.valor ← source.loja.eventos.estorno.valor',
  ])
    expect(stdout).toContain(step);
});

it("traces a pipeline's own table although other definitions cannot be read", async () => {
  await using project = await openLakeProject({ ...salesProject, 'consolidations.yml': 'b: 1' });

  expect(await project.lastro('pipeline', 'lineage', 'silver.vendas')).toMatchObject({
    stdout: expect.stringContaining('source.vendas.bruto'),
    stderr: expect.stringContaining('Only pipelines were traced'),
    exitCode: 0,
  });
});

it.each([
  [{ 'files/domains/estornos.sql': '-- key: id\nSELEC id FROM events' }, 'estornos.sql:2: syntax error'],
  [{ 'consolidations.yml': 'a.b: { source: x, cron: often }' }, 'a.b.cron: expected five fields'],
  [{ 'consolidations.yml': 'b: { source: x, cron: "* * * * *" }' }, 'expected namespace.name'],
])('`doctor --config-only` fails the declared consolidation in %j', async (files, message) => {
  await using project = await openLakeProject({ ...salesProject, ...files });

  const result = await project.lastro('doctor', '--config-only');

  expect(result).toMatchObject({ stdout: expect.stringContaining(message), exitCode: 1 });
});

const routesTo = (receiver: string) => ({
  'alert-routes.yml': `receivers: { dados: { name: Dados, addresses: [{ slack: SLACK_DADOS }] } }\nroutes: [{ tell: ${receiver} }]`,
});

it.each([
  [[], routesTo('dados'), 1, 'required settings are missing: SLACK_DADOS'],
  [['--no-secrets'], routesTo('dados'), 0, 'gold.painel'],
  [
    ['--no-secrets'],
    {
      'connections.yml': 'sources: { crm: { url: "https://crm.test", headers: { key: { env: CRM_KEY } } } }',
    },
    0,
    'connections.yml',
  ],
  [['--no-secrets'], routesTo('dadso'), 1, 'unknown receiver dadso'],
  [['--no-secrets'], { 'transforms/gold/painel.sql': 'SELEC 1' }, 1, 'painel.sql'],
])('without secrets, `doctor --config-only` %j checks folder %#', async (options, files, exitCode, text) => {
  await using project = await openLakeProject({ ...salesProject, ...files });

  const result = await project.lastro('doctor', '--config-only', ...options);

  expect(result).toMatchObject({ stdout: expect.stringContaining(text), exitCode });
});
