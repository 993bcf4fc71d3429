import { buffer } from 'node:stream/consumers';
import PDFDocument from 'pdfkit';
import { expect, it } from 'vitest';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { answerReservedActs, approve, box } from './companies.ts';
import { as, button, inaccessible, link, page, verdict } from './fixture.ts';
import { pdf } from './records.ts';

const cnpj = cnpjNumber(43);
const companyPage = `/empresas/${cnpj}`;
const add = (instrument: number, name: string) =>
  box(`Instrumento ${instrument}`).getByRole('button', { name, exact: true }).click();

const enter = async (number: number, name: string): Promise<void> => {
  await box(`Representante ${number}`).getByLabel('Nome').fill(name);
  await box(`Representante ${number}`)
    .getByLabel('CPF')
    .fill(cpfNumber(430 + number));
};

const proposeAndApprove = async (check?: () => Promise<void>): Promise<void> => {
  await page.getByLabel('Motivo').fill('Conforme o documento.');
  await button('Enviar para aprovação').click();
  await page.getByText('Outra pessoa precisa aprovar.').waitFor();
  await check?.();
  await approve(new URL(page.url()).pathname.replace('/portal', ''));
  await as('Ana Moreira', companyPage);
};

/** A PDF whose page is red, so that a test can tell that it was drawn. */
const redPdf = async () => {
  const pdf = new PDFDocument();
  pdf.rect(0, 0, pdf.page.width, pdf.page.height).fill('#ff0000').end();
  return { name: 'contrato.pdf', mimeType: 'application/pdf', buffer: await buffer(pdf) };
};

const firstPixel = () =>
  page
    .getByRole('img', { name: 'contrato.pdf, página 1' })
    .evaluate((canvas: HTMLCanvasElement) => [
      ...(canvas.getContext('2d')?.getImageData(9, 9, 1, 1).data ?? []),
    ]);

/** These tests run in order, and each continues with the company record as the previous test left it. */
export const instrumentTests = (): void => {
  it('says that a company form holds an unsent draft, and discards it on request', async () => {
    await as('Ana Moreira', '/empresas/nova');
    await page.getByLabel('Razão social').fill('Abandonada Ltda');
    await page.reload();
    await button('Descartar rascunho').click();
    await button('Descartar rascunho').waitFor({ state: 'detached' });
    expect(await page.getByLabel('Razão social').inputValue()).toBe('');

    await page.reload();
    expect(await page.getByLabel('Razão social').inputValue()).toBe('');
    expect(await button('Descartar rascunho').count()).toBe(0);
  });

  it('lets the user enter a legal instrument next to its PDF, and previews who could sign', async () => {
    await as('Ana Moreira', '/empresas/nova');
    await page.getByLabel('Razão social').fill('Moinho Boa Vista Ltda');
    await page.getByLabel('CNPJ', { exact: true }).fill(cnpj);
    await box('Instrumento 1')
      .locator('input[type=file]')
      .setInputFiles(await redPdf());
    await expect.poll(firstPixel).toEqual([255, 0, 0, 255]);
    await enter(1, 'Helena Prado');
    await box('Representante 1').getByLabel('Cargo').selectOption('Outro cargo…');
    await page.keyboard.type('gerente geral');
    await button('Mais campos: Representante 1').click();
    await page.getByRole('menuitem', { name: 'Telefone' }).click();
    await page.locator('input:focus').fill('11999990000');
    await box('Regra 1').getByLabel('O que a cláusula diz').selectOption('todos-em-conjunto');
    await box('Regra 1')
      .getByRole('row', { name: /Helena Prado, isoladamente/ })
      .waitFor();
    await button('Procuração').click();
    await box('Instrumento 2').getByLabel('Poderes outorgados').selectOption('*');
    await add(2, 'Representante');
    await enter(2, 'Caio Dias');
    await add(2, 'Regra');
    await box('Regra 2').getByLabel('O que a cláusula diz').selectOption('diretor-com-procurador');
    await box('Regra 2').getByLabel('Cargo de Diretores').selectOption('gerente geral');
    await button('Substabelecimento').click();
    await add(3, 'Representante');
    await enter(3, 'Duda Reis');
    expect(await box('Representante 3').getByLabel('Substabelecido por').inputValue()).toBe(cpfNumber(432));
    await box('Regra 2')
      .getByRole('row', { name: /Duda Reis/ })
      .waitFor();
    for (const instrument of [1, 2]) await answerReservedActs('allowed', instrument);
    await proposeAndApprove(() => expect.poll(firstPixel, { timeout: 60_000 }).toEqual([255, 0, 0, 255]));
  });

  it("clears a representative's phone number when the CPF is changed to another person's", async () => {
    await as('Ana Moreira', `${companyPage}/editar`);
    const phone = box('Representante 1').getByLabel('Telefone');
    expect(await phone.inputValue()).toBe('11999990000');
    await box('Representante 1').getByLabel('CPF').fill(cpfNumber(439));
    expect(await phone.inputValue()).toBe('');
  });

  it('revokes a power of attorney and its sub-delegation, and shows both as revoked rather than due for renewal', async () => {
    await as('Ana Moreira', companyPage);
    await link('Regras e documentos').click();
    await link('Revogar Procuração').click();
    await page.getByLabel('Revogada em').fill('10/03/2025 14:30');
    await page.getByText('Os poderes de Duda Reis (procurador)').waitFor();
    expect(await inaccessible()).toEqual([]);
    await proposeAndApprove();
    const expectRevoked = async (names: RegExp[]): Promise<void> => {
      for (const name of names)
        await page.getByRole('row', { name }).getByText('Revogada em 10/03/2025, às 14:30').waitFor();
    };
    await link('Regras e documentos').click();
    await expectRevoked([/^Procuração/, /^Substabelecimento/]);
    await link('Resumo').click();
    await page.getByText('Mandatos encerrados').click();
    await expectRevoked([/^Caio Dias/, /^Duda Reis/]);
    expect(await page.getByText(/Vencido|Renovação do mandato/).count()).toBe(0);
  });

  it('replaces a company officer in one step, and attaches the meeting minutes that appoint the successor', {
    tags: ['long'],
  }, async () => {
    await as('Ana Moreira', companyPage);
    await link('Substituir Helena Prado (gerente geral)').click();
    await page.getByLabel('Nome', { exact: true }).fill('Rita Sales');
    await page.getByLabel('CPF').fill(cpfNumber(438));
    const isNew = page.getByRole('switch', { name: 'A nomeação consta de um novo instrumento' });
    await isNew.click();
    expect(await page.getByLabel('Instrumento em que consta').inputValue()).toBe('');
    await isNew.click();
    await page.getByLabel('Data do documento').fill('05/03/2025');
    await box('Anexar documento').locator('input[type=file]').setInputFiles(pdf('ata.pdf'));
    await page
      .getByRole('option', { name: 'ata.pdf', selected: true })
      .first()
      .waitFor({ state: 'attached' });
    await verdict('Rita Sales ganha poder de assinar; Helena Prado perde poder de assinar').waitFor();
    expect(await inaccessible()).toEqual([]);
    await proposeAndApprove();
    await page.getByRole('row', { name: /Rita Sales, isoladamente/ }).waitFor();
    await page.getByText('Mandatos encerrados').click();
    await page.getByRole('row', { name: /^Helena Prado.*Revogada em/ }).waitFor();
    await link('Regras e documentos').click();
    await page
      .getByRole('row', { name: /^Ata de 05\/03\/2025.*Rita Sales$/ })
      .getByRole('link', { name: /^Ata de/ })
      .waitFor();
  });
};
