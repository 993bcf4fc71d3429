import { expect, it } from 'vitest';
import { isWaiting } from '../../../test/services/builders/desk.ts';
import { tab } from './editor.ts';
import { as, button, desk, go, link, newPaper, page, showOnLaptop } from './fixture.ts';
import { send } from './papers.ts';
import { propose } from './records.ts';

// In this bank each code names a platform, a signature method and an act, so a page that looks a code up in the wrong
// list shows the wrong name.

export const numberedDomains = {
  platforms: [
    { key: '1', name: 'Bankline', kind: 'internal' },
    { key: '2', name: 'Portal externo', kind: 'external' },
  ],
  signatureMethods: [
    { key: '1', name: 'Digital' },
    { key: '2', name: 'Eletrônica' },
  ],
  powers: [
    { key: '1', name: 'Contratar crédito' },
    { key: '2', name: 'Contratar câmbio' },
  ],
};

/** An order to contract câmbio, on Bankline, signed electronically. */
export const numberedOrder = { platform: '1', signatureMethod: '2', power: '2', amountCents: 10_000_000 };

/**
 * `cnpj` has a quorum. `conditional` needs a review for any order, and its minutes forbid act 1 on platform 1 above
 * R$ 900.000,00.
 */
type Companies = { readonly cnpj: string; readonly conditional: string };

const textOf = (selector: string): Promise<string> => page.locator(selector).first().innerText();

const shows = (text: RegExp, selector = '#root'): Promise<void> =>
  expect.poll(() => textOf(selector), { timeout: 30_000 }).toMatch(text);

const optionOf = (label: string, selector: string): Promise<string | null> =>
  page.getByLabel(label).locator(`option${selector}`).first().textContent();

const place = async (document: string, more: object = {}): Promise<string> => {
  const order = { ...numberedOrder, areaId: 'CRD01', requester: { type: 'company', document }, ...more };
  return (await desk.place(order)).orderKey;
};

/** Every page that shows the name of a platform, a method or an act. A new one belongs here. */
export const codeTests = ({ cnpj, conditional }: Companies): void => {
  it("names the codes in an order's row, preview and page, the palette, the order form and Indicadores", async () => {
    const orderKey = await place(cnpj, {
      contractId: 'CB-77',
      furtherActs: [{ power: '1' }],
      amountCents: 100,
    });
    await desk.until(orderKey, ({ verdict }) => verdict !== null);

    await as('Ana Moreira', `/ordens?ordem=${orderKey}`);
    await shows(/Contratar câmbio.*Plataforma\s+Bankline/s, '[aria-label="Visão rápida da ordem"]');
    await go('/ordens');
    await shows(/Contratar câmbio\s+CB-77/);
    await go(`/ordens/${orderKey}`);
    await shows(/Contratar câmbio.{1,5}Contratar crédito/);

    await page.keyboard.press('Control+K');
    await page.getByRole('textbox', { name: 'Buscar ou executar' }).fill('CB-77');
    await page.getByRole('button', { name: /CB-77.*Contratar câmbio/ }).waitFor();
    await page.keyboard.press('Escape');

    await go(`/ordens/nova?como=${orderKey}`);
    await shows(/Última ordem .* para contratar câmbio/);
    await shows(/Contratar crédito, em nome d/);
    const chosen = ['O que será assinado', 'Plataforma', 'Meio'].map((label) => optionOf(label, ':checked'));
    expect(await Promise.all(chosen)).toEqual(['Contratar câmbio', 'Bankline', 'Eletrônica']);

    await go('/indicadores');
    for (const [grouping, name] of [
      ['Plataforma', 'Bankline'],
      ['Meio', 'Eletrônica'],
    ] as const) {
      await page.getByLabel('Agrupar por').getByText(grouping).click();
      await page
        .getByRole('table', { name: `Por ${grouping.toLowerCase()}` })
        .getByText(name)
        .waitFor();
    }
  });

  it('names the codes in the form for orders from a spreadsheet', async () => {
    await as('Ana Moreira', '/ordens/nova');
    await link('Trazer de planilha').click();
    await page.getByRole('heading', { name: 'Ordens de uma planilha' }).waitFor();

    await expect.poll(() => optionOf('O que será assinado', '[value="2"]')).toBe('Contratar câmbio');
    await shows(/Bankline.*Portal externo.*Digital.*Eletrônica/s);
  });

  it('names the act of an order in review', async () => {
    const { orderKey } = await desk.until(await place(conditional), isWaiting);

    await as('Bruno Tavares', `/revisao/${orderKey}`);
    await shows(/Contratar câmbio, R\$/);
  });

  it("names the codes in a company's table of signers, and in the forms of a procuração and a revocation", async () => {
    await as('Ana Moreira', `/empresas/${conditional}`);
    await tab('Por ato e valor');
    await page
      .getByRole('row', { name: /Contratar crédito, em Bankline/ })
      .first()
      .waitFor();

    await newPaper('Procuração');
    expect(await optionOf('Poderes outorgados', '[value="2"]')).toBe('Contratar câmbio');

    await go(`/empresas/${conditional}`);
    await tab('Documentos');
    await link(/^Revogar Ata/).click();
    await shows(/Terminam no mesmo instante.*Contratar crédito[^\n]*em Bankline/s);
  });

  it("names the codes in a company's form and in its change", async () => {
    await as('Ana Moreira', `/empresas/${conditional}/editar`);
    await button('Editar Contratar crédito, acima de R$\u00a0900.000,00, em Bankline').click();
    await page.getByRole('textbox', { name: /acima de/i }).fill('800.000');
    await button('Concluir').click();
    await shows(/Contratar crédito[^\n]*em Bankline/);
    await page.getByLabel('É um erro de digitação').selectOption('correction');
    await page.getByLabel('Motivo').fill('Erro de digitação');

    await as('Bruno Tavares', await send());
    await shows(/Contratar crédito[^\n]*800\.000[^\n]*em Bankline/);
    expect(await textOf('#root')).not.toMatch(/Digital|em Contratar/);
  });

  it("names the codes in an area's panel, form and change, and takes no number for a code", async () => {
    await as('Renata Prado', '/cadastros?item=20');
    await shows(
      /Plataformas\s+Bankline\s+Meios de assinatura\s+Eletrônica.*Contratar câmbio/s,
      '[aria-label="Área"]',
    );

    await go('/cadastros/areas?item=20');
    await page.getByRole('checkbox', { name: 'Portal externo' }).check();
    await page.getByRole('checkbox', { name: 'Digital', exact: true }).check();
    await page.getByRole('checkbox', { name: 'Contratar crédito' }).first().check();
    await page.getByLabel('Máximo de garantidores').fill('2');
    await as('Clara Nogueira', await propose('Novos canais.'));

    await shows(/Plataformas\s+de Bankline para Bankline, Portal externo/);
    await shows(/Meios de assinatura\s+de Eletrônica para (Digital, Eletrônica|Eletrônica, Digital)/);
    await shows(/Plataformas Afrouxa\s+Bankline\s+Bankline, Portal externo/);
    await shows(/Atos Afrouxa\s+Contratar câmbio\s+Contratar crédito, Contratar câmbio/);
    await shows(/Máximo de garantidores Afrouxa\s+1\s+2\s/);
    await showOnLaptop('area-change-codes');
  });
};
