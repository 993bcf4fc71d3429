import { expect, it } from 'vitest';
import { cnpjNumber } from '../../../test/services/builders/document-numbers.ts';
import { articles, helena, lucia, otavio, paperFile, paulo, powerOfAttorney } from '../sample-papers.ts';
import { actOn, add, box, fillClause, giveRole, step } from './editor.ts';
import { as, button, inaccessible, link, newPaper, page, verdict } from './fixture.ts';

export const section = (title: string | RegExp) =>
  page
    .locator('section.section')
    .filter({ has: page.getByRole('heading', { level: 2, name: title }) })
    .last();

export const attach = async (name: string, paragraphs: readonly string[], pages?: number) => {
  const file = await paperFile(name, paragraphs, pages);
  await box('Anexar documento').locator('input[type=file]').setInputFiles(file);
  await page.getByRole('img', { name: `${name}, página 1` }).waitFor();
  return file;
};

export const fillFrom = async (name: string, paragraphs: readonly string[]) => {
  const file = await attach(name, paragraphs);
  await button('Preencher com estes dados').click();
  return file;
};

/** Sends the form, and returns the path of the proposal's page. */
export const send = async (): Promise<string> => {
  await button('Enviar para aprovação').click();
  await page.getByText('Outra pessoa precisa aprovar.').waitFor();
  return new URL(page.url()).pathname.replace('/portal', '');
};

/** Enters a three-partner Ltda from its contrato social. Two partners administer, each alone. */
export const enterLtda = async (paragraphs: readonly string[]) => {
  const file = await attach('contrato social.pdf', paragraphs);
  await step('Pessoas');
  for (const { name } of [helena, otavio]) await giveRole(name, 'sócio-administrador');
  await page.getByRole('button', { name: new RegExp(`^${lucia.name}`) }).click();
  await expect.poll(() => tinted('paper-target')).toMatch(/^LÚCIA\s+DOS\s+REIS$/);
  await giveRole(lucia.name, 'sócio');

  await step('Cláusulas');
  await button('Lançar').first().click();
  await fillClause({ does: 'Diz quem assina', who: [{ administrador: '1' }], byAttorney: true });
  await button('O trecho diz mais').click();
  await fillClause({
    does: 'Exige aprovação',
    acts: ['Prestar garantia', 'Alienar ou onerar imóvel'],
    approval: 'autorização de todos os sócios',
  });
  await button('Incluir').click();
  await step('Conferir');
  return file;
};

/** The text that a highlight of the paper covers. */
const tinted = (name: string): Promise<string> =>
  page.evaluate((highlight) => [...(CSS.highlights.get(highlight) ?? [])].map(String).join(' '), name);

/** Returns a function that says in how many fields the user has typed since this call. */
export const countTypedFields = async (): Promise<() => Promise<number>> => {
  const typed = await page.evaluateHandle(() => {
    const fields = new Set<EventTarget | null>();
    window.addEventListener('beforeinput', ({ target }) => fields.add(target));
    return fields;
  });
  return () => typed.evaluate(({ size }) => size);
};

export const paperTests = (): void => {
  const company = { name: 'Confeitaria Três Irmãos Ltda', cnpj: cnpjNumber(82) };

  it('takes a three-partner Ltda from its PDF to approval without a typed field', async () => {
    await as('Ana Moreira', '/empresas/nova');
    const typed = await countTypedFields();

    await enterLtda(articles(company));
    await verdict(`${helena.name} e ${otavio.name} ganham poder de assinar`).waitFor();
    expect(await page.getByText(/Confira antes de aprovar|Não consta do documento/).count()).toBe(0);
    expect((await page.getByRole('complementary', { name: 'Documento' }).boundingBox())?.width).toBe(640);
    expect(await tinted('paper-mark')).toMatch(/^CLÁUSULA 6ª.*um ano\.$/);
    expect(await inaccessible()).toEqual([]);
    const change = await send();
    expect(await typed()).toBe(0);

    await as('Bruno Tavares', change);
    await page.getByText('Cada regra e a sua frase').click();
    await page.getByText('Outras frases do documento').click();
    await page
      .locator('details', { hasText: 'Cada regra e a sua frase' })
      .getByRole('listitem')
      .filter({ hasText: /1 administrador.*“CLÁUSULA 6ª/ })
      .waitFor();
    await expect
      .poll(() =>
        page
          .locator('details', { hasText: 'Outras frases do documento' })
          .getByRole('button')
          .allTextContents(),
      )
      .toEqual(['CLÁUSULA 7ª. As procurações terão prazo de, no máximo, um ano.']);
    expect(await inaccessible()).toEqual([]);
    await button('Aprovar alteração').click();
    await link(`Ver ${company.name}`).click();
    await verdict(/Helena.*isoladamente.*Otávio.*isoladamente/).waitFor();
  });

  it("shows the approver another company's paper and a ceiling that it lacks, which stays marked after a rejection", async () => {
    const ofAnother = () => page.getByText('O CNPJ desta empresa não consta do documento').waitFor();
    await as('Ana Moreira', `/empresas/${company.cnpj}`);
    await newPaper('Procuração');
    await fillFrom('outra.pdf', [...powerOfAttorney('2026-01-15'), 'Válida até 15/01/2099.']);
    await ofAnother();
    expect(await page.getByLabel('Vale até').inputValue()).toBe('15/01/2099');
    await button(`Recebe os poderes: ${paulo.name}`).click();
    await page.getByLabel('Valor máximo').fill('5.000.000');
    await page.getByLabel('Poderes outorgados').selectOption('Contratar empréstimos, inclusive por CCB');
    await page.getByLabel('Como assinam').selectOption('withOfficer');
    await page.getByLabel('Junto com').selectOption('sócio-administrador');
    const change = await send();

    await as('Bruno Tavares', change);
    await ofAnother();
    await page.getByText(/^Não consta do texto do documento\s*R\$\s5\.000\.000,00\s*Se é erro/).waitFor();
    await button('Recusar').click();
    await page.getByRole('dialog').getByRole('button', { name: 'Recusar' }).click();
    await page.getByText('Recusada por Bruno Tavares').waitFor();

    await as('Ana Moreira', change);
    await link('Corrigir e reenviar').click();
    await page.getByText('Não consta do documento', { exact: true }).waitFor();
    await page.getByLabel('Valor máximo').fill('500.000');
    await page.getByText('Não consta do documento', { exact: true }).waitFor({ state: 'detached' });
  });

  it('dates a revocation from its paper', async () => {
    await as('Ana Moreira', `/empresas/${company.cnpj}`);
    await actOn(otavio.name, 'Revogar');
    await fillFrom('revogação.pdf', ['REVOGAÇÃO DE PODERES', 'Curitiba, 10 de março de 2025.']);
    expect(await page.getByLabel('Revogada em').inputValue()).toBe('10/03/2025 00:00');
  });

  it('reopens a rejected revocation in its own form, and has not stored the paper that it replaced', async () => {
    await as('Ana Moreira', `/empresas/${company.cnpj}`);
    await actOn(helena.name, 'Revogar');
    await attach('engano.pdf', powerOfAttorney('2026-02-16'));
    await page.getByText('O CNPJ desta empresa não consta do documento').waitFor();
    await attach('certa.pdf', ['REVOGAÇÃO DE PODERES']);
    await page.getByLabel('Revogada em').fill('11/03/2025 00:00');
    const change = await send();

    await as('Bruno Tavares', change);
    await button('Recusar').click();
    await page.getByLabel('Justificativa').fill('Confira a data');
    await page.getByRole('dialog').getByRole('button', { name: 'Recusar' }).click();
    await page.getByText('Recusada por Bruno Tavares').waitFor();

    await as('Ana Moreira', change);
    await link('Corrigir e reenviar').click();
    await page.getByRole('heading', { name: `Revogar os poderes de ${helena.name}` }).waitFor();
    expect(await page.getByLabel('Revogada em').inputValue()).toBe('11/03/2025 00:00');
    expect(await page.getByLabel('Documento que comprova').textContent()).toMatch(/^(?!.*engano).*certa/);
    await send();
  });

  it('searches a long paper, marks a typed name that it lacks, and says that a scan has no text', async () => {
    await as('Ana Moreira', '/empresas/nova');
    await attach('longo.pdf', articles(), 12);
    await page.getByLabel('Buscar no documento').fill('clausula 100');
    await expect.poll(() => tinted('paper-target')).toBe('CLÁUSULA 100');

    await step('Pessoas');
    await add('Pessoa');
    await box('Pessoa').getByLabel('Nome').fill("Helena D'Ávila Sousa");
    await box('Pessoa').getByText('Não consta do documento').waitFor();
    await box('Pessoa').getByLabel('Nome').fill(helena.name);
    await box('Pessoa').getByText('Não consta do documento').waitFor({ state: 'detached' });

    await attach('foto.pdf', []);
    await page.getByText('Este arquivo é uma imagem, sem texto.').waitFor();
    expect(await page.getByText('Dar um cargo').count()).toBe(0);
  });
};
