import { expect, it } from 'vitest';
import { plansSchema, quotaSchema, simulationSchema } from '../../../src/consorcio/http-schema.ts';
import { demo, orderOf } from '../../../test/services/builders/desk.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { approve } from '../chromium/companies.ts';
import { actOn } from '../chromium/editor.ts';
import { as, button, desk, go, link, page, wrongInEveryLook } from '../chromium/fixture.ts';
import { openLoaded } from '../chromium/layout.ts';
import { send } from '../chromium/papers.ts';
import {
  directors,
  field,
  inDialog,
  lastro,
  loadCsv,
  openAlert,
  openAreaReport,
  openOrder,
  storeCompany,
} from './scene.ts';

const text = (words: string | RegExp) => page.getByText(words).first().waitFor();

/** Returns those of the CPFs that the page shows or links to in full, with or without punctuation. */
const wholeCpfs = async (cpfs: readonly string[]): Promise<string[]> => {
  const shown = (await page.locator('#root').innerHTML()).replaceAll(/[.-]/g, '');
  return cpfs.filter((cpf) => shown.includes(cpf));
};

export const deskTests = (): void => {
  it('the privacy officer follows an erasure under a legal hold to its receipt', async () => {
    const cpf = cpfNumber(920);
    await loadCsv('credito.cobrados', `contrato,cpf\n1,${cpf}\n`, '--personal', 'cpf:delete');
    await lastro('hold', cpf, '--reason', 'Ação de cobrança 4711');
    await lastro('erase', cpf, '--reference', 'LGPD-920');

    await as('Elisa Fontes', '/eliminacoes?aba=guardas');
    await text('Ação de cobrança 4711');
    expect([...(await wrongInEveryLook('holds')), ...(await wholeCpfs([cpf]))]).toEqual([]);
    await link('Pedidos').click();
    await button('LGPD-920').click();
    await text('Há dados que o banco precisa manter');
    await text(/Exercício regular de direitos em processo.*Até: Fim da guarda legal/);
    expect(await wrongInEveryLook('erasure-kept')).toEqual([]);

    await lastro('hold', cpf, '--release');
    await page.goto(`${desk.url}/portal/`);
    await text('A guarda legal terminou');
    expect(await wrongInEveryLook('officer-today')).toEqual([]);

    await lastro('erase', cpf, '--reference', 'LGPD-920');
    await link('LGPD-920').click();
    await text('Nada desta pessoa precisou ser mantido');
    const download = page.waitForEvent('download');
    await button('Baixar o comprovante').click();
    expect((await download).suggestedFilename()).toMatch(/\.pdf$/);

    await go('/eliminacoes?aba=acesso');
    await field('CPF do titular').fill(cpf);
    await field('Pedido a que responde').fill('Pedido de acesso 921');
    await button('Buscar os dados').click();
    await button('Baixar a resposta').waitFor();
    expect(await wrongInEveryLook('access-answer')).toEqual([]);
  });

  it("the person on call takes over a colleague's alert, silences it and ends the silence", async () => {
    const alert = await openAlert('O disco 3 enche');
    await alert.getByRole('button', { name: 'Assumir', exact: true }).click();
    await alert.getByText('com Renata Prado').waitFor();

    await as('Iara Campos', '/operacao');
    await alert.getByRole('button', { name: 'Assumir no lugar' }).click();
    await alert.getByText('com Iara Campos').waitFor();

    await alert.getByRole('button', { name: 'Silenciar' }).click();
    await field('Por quanto tempo').selectOption('4 horas');
    await field('Motivo').fill('Compra de disco');
    expect(await wrongInEveryLook('silencing')).toEqual([]);
    await inDialog('Silenciar').click();
    await alert.getByText(/^Silenciado até/).waitFor();
    expect(await wrongInEveryLook('silenced')).toEqual([]);

    const silence = page.getByRole('listitem').filter({ hasText: 'Compra de disco' });
    await silence.getByRole('button', { name: 'Encerrar o silêncio' }).click();
    await alert.getByRole('button', { name: 'Silenciar' }).waitFor();
  });

  it('the back office sees what each version of one day changed, and opens it and its change', async () => {
    const company = await storeCompany(905);
    await as('Ana Moreira', company);
    await actOn('Olga Brito', 'Revogar');
    await field('Motivo').fill('Renunciou ao cargo.');
    await approve(await send());

    await go(`${company}?aba=historico`);
    const second = page.getByRole('listitem').filter({ hasText: /^Versão 2, .* às \d/ });
    await second.getByText('Olga Brito').waitFor();
    await second.getByText('Proposta por Ana Moreira, aprovada por Bruno Tavares').waitFor();
    expect(await wrongInEveryLook('history')).toEqual([]);

    await link(/^Versão 1,/).click();
    await text('Cadastro inicial da empresa');
    await page
      .getByRole('complementary', { name: 'Quem pode assinar' })
      .getByText('Olga Brito')
      .first()
      .waitFor();
    expect(await wrongInEveryLook('version')).toEqual([]);

    await page.goBack();
    await link('Alteração aprovada da versão 2').click();
    await text('Aprovada por Bruno Tavares');
  });

  it('asks before it records a paper that is far older than its order', async () => {
    await openOrder();
    await button('Registrar assinaturas').click();
    await field('Assinado em').fill('10/03/2025');

    await text('O papel foi mesmo assinado em 10/03/2025?');
    expect(await wrongInEveryLook('early-paper')).toEqual([]);
    await inDialog('Voltar').click();
  });

  it('tells two monthly schedules apart by their format', async () => {
    for (const format of ['csv', 'pdf']) {
      await openAreaReport();
      await field('Formato').selectOption(format);
      await field('Repetir').selectOption('month');
      if (format === 'pdf') expect(await wrongInEveryLook('monthly-request')).toEqual([]);
      await button('Agendar relatório').click();
      await page
        .getByRole('table', { name: 'Agendados' })
        .getByText(new RegExp(format.toUpperCase()))
        .waitFor();
    }

    expect(await wrongInEveryLook('monthly-schedules')).toEqual([]);
  });

  it("keeps a client's guarantees apart from its own loans", async () => {
    const guarantors = [{ type: 'company', document: demo('joint').company.cnpj }];
    await desk.decide(orderOf('alone', { contractId: 'CCB-2026-0732', amountCents: 4_000_000, guarantors }));
    await as('Davi Pacheco', '/minhas-ordens');

    await text('Como garantidor');
    expect(await wrongInEveryLook('guarantor')).toEqual([]);
  });

  it('tells a hidden value from an empty one, and draws a table whose first load failed', async () => {
    const flags = ['--readers', 'lake', '--personal', 'renda:hidden'];
    await loadCsv('loja.clientes', 'renda,uf\n1000,SP\n2000,\n', ...flags);
    await loadCsv('loja.falha', 'n\nx\n', '--type', 'n=long').catch(() => {});
    await as('Iara Campos', '/lake');
    await field('Consulta em SQL').press('Control+a');
    await page.keyboard.insertText('SELECT renda, uf FROM loja.clientes');
    await page.keyboard.press('Control+Enter');

    await page.getByRole('row', { name: 'oculto sem valor' }).waitFor();
    expect(await wrongInEveryLook('hidden-values')).toEqual([]);

    await go('/dados?tipo=diagrama&tabela=falha');
    await text('Falhou');
    expect(await wrongInEveryLook('failed-load')).toEqual([]);
  });

  it("projects a consórcio with its bid, and keeps the mask of a member's CPF", async () => {
    const answers = { planos: plansSchema, simulacoes: simulationSchema, 'cotas/*/*': quotaSchema };
    for (const [path, schema] of Object.entries(answers)) {
      const [json] = schema.meta()?.examples ?? [];
      await page.route(`**/v1/consorcios/${path}*`, (route) => route.fulfill({ json }));
    }

    await as('Ana Moreira', '/consorcios');
    await page.locator('#campo-valor').fill('30.000');
    await text('Com o reajuste e o lance');
    expect(await wrongInEveryLook('consorcio')).toEqual([]);

    await go('/consorcios/A00060/1');
    await text(/^•••\.\d{3}\.\d{3}-••$/);
  });

  it('shows no whole CPF outside the editor, a proposal and a review', async () => {
    const guarantor = cpfNumber(930);
    const cpfs = [guarantor, ...directors.map(({ cpf }) => cpf)];
    const requester = { type: 'company', document: cnpjNumber(905) };
    const company = await storeCompany(905);
    const own = await desk.decide(orderOf('joint', { requester, platform: 'web_portal' }));
    const guaranteed = await desk.decide(
      orderOf('joint', { guarantors: [{ type: 'person', document: guarantor }] }),
    );

    const pages = {
      'Clara Nogueira': [
        ...[
          '/hoje',
          '/ordens',
          '/indicadores',
          '/relatorios',
          '/empresas?busca=Olga',
          '/empresas/pendencias',
        ],
        ...[own, guaranteed].flatMap(({ orderKey }) => [`/ordens/${orderKey}`, `/ordens?ordem=${orderKey}`]),
        ...['', '?aba=atos', '?aba=regras', '?aba=historico', '?versao=2'].map((tab) => company + tab),
        '/cadastros?aba=pessoas&busca=Olga',
        `/laboratorio?cnpj=${cnpjNumber(905)}`,
      ],
      'Renata Prado': ['/administracao?aba=trilha', '/operacao'],
    };
    const found: string[] = [];
    for (const [user, addresses] of Object.entries(pages)) {
      await as(user, '/nada');
      for (const address of addresses) {
        await openLoaded(address);
        found.push(...(await wholeCpfs(cpfs)).map((cpf) => `${address}: ${cpf}`));
      }
    }

    expect(found).toEqual([]);
  });
};
