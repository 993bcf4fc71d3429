import { expect, it } from 'vitest';
import type { CompanyMandate } from '../../../src/client/openapi.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { date } from '../../src/format.ts';
import { furnitureArticles, inDays, minutesWithChair } from '../sample-papers.ts';
import { approve } from './companies.ts';
import {
  actOn,
  addClause,
  box,
  chooseSeveral,
  edit,
  fillClause,
  giveRole,
  line,
  step,
  tab,
} from './editor.ts';
import { as, button, go, inaccessible, link, newPaper, page, showOnLaptop, verdict } from './fixture.ts';
import { attach, countTypedFields, send } from './papers.ts';
import { store } from './today.ts';

const companyPage = '/empresas/98411587000126';
const [marina, raul, livia] = ['Marina Queiroz Bastos', 'Raul Teixeira Dantas', 'Lívia Amaral Fontes'];
const warnings = () => page.locator('.notice.warn, .notice.bad').allTextContents();

const enterArticles = async (): Promise<void> => {
  await as('Ana Moreira', '/empresas/nova');
  await attach('contrato.pdf', furnitureArticles);
  await expect.poll(() => page.getByLabel('CNPJ', { exact: true }).inputValue()).toBe('98.411.587/0001-26');
  expect.soft(await inaccessible()).toEqual([]);

  await button('Continuar').click();
  for (const name of [marina, raul]) await giveRole(name, 'sócio-administrador');
  expect.soft(await inaccessible()).toEqual([]);
  await giveRole(livia, 'sócio-administrador');

  await button('Continuar').click();
  await button('Lançar').first().click();
  expect(await page.getByRole('radio', { checked: true }).count()).toBe(0);
  await fillClause({ does: 'Diz quem assina', who: [{ administrador: '1' }], byAttorney: true });
  await button('O trecho diz mais').click();
  await fillClause({
    does: 'Exige mais alguém',
    above: '100.000,00',
    who: [{ administrador: '2' }],
    byAttorney: true,
  });
  await page.getByRole('row', { name: /^Regra geral Acima de.*Dois entre/ }).waitFor();
  await showOnLaptop('portal-clause');
  expect.soft(await inaccessible()).toEqual([]);
  await button('Incluir').click();
  expect.soft(await inaccessible()).toEqual([]);

  await button('Lançar').first().click();
  await fillClause({ does: 'Veda', acts: ['Prestar garantia'] });
  await button('Incluir').click();
  await button('Lançar').click();
  await fillClause({
    does: 'Exige mais alguém',
    acts: ['Alienar ou onerar imóvel'],
    who: [{ sócio: 'todos' }],
    approval: 'autorização de todos os sócios',
  });
  await button('Incluir').click();

  await button('Continuar').click();
  await page.getByRole('heading', { name: 'Como fica' }).waitFor();
  expect.soft(await inaccessible()).toEqual([]);
  expect.soft(await warnings()).toEqual([]);
  const change = await send();

  await as('Bruno Tavares', change);
  await page.getByText('sempre dois em conjunto.”').first().waitFor({ state: 'attached' });
  expect.soft(await warnings()).toEqual([]);
  expect(await page.getByText(/Outras frases|Não consta/).count()).toBe(0);
  await approve(change);
};

const grantWithoutCeiling = async (): Promise<void> => {
  await as('Ana Moreira', companyPage);
  await newPaper('Procuração');
  await box('Outorgado 1').getByLabel('Nome').fill('Caio Menezes Portela');
  await box('Outorgado 1').getByLabel('CPF').fill(cpfNumber(871));
  await page.getByLabel('Data do documento').fill(date(inDays(-30)));
  await page.getByLabel('Vale até').fill(date(inDays(43)));
  await page.getByRole('switch', { name: 'Sem limite de valor' }).click();
  await chooseSeveral('Poderes outorgados', ['open_account', 'sign_credit_contract']);
  await page.getByLabel('Como assinam').selectOption('Cada um isoladamente');
  await chooseSeveral('Quem outorgou', [marina, raul]);
  await approve(await send());
};

/** Stores a company whose rules use `signers`, and opens its page. */
const openWithSigners = async (number: number, special: object, others: object[] = []): Promise<string> => {
  const cnpj = cnpjNumber(number);
  const people = ['Alice Prado', 'Breno Lima'].map((name, index) => ({
    name,
    cpf: cpfNumber(872 + index),
    role: 'diretor',
    from: '2020-01-01',
  }));
  await store({
    cnpj,
    name: `Tecelagem ${number} Ltda`,
    people: [...people, ...others],
    rules: [{ power: '*', signers: [{ diretor: 1 }] }, special],
  });
  await as('Ana Moreira', `/empresas/${cnpj}`);
  return `/empresas/${cnpj}`;
};

/** The amount in cents up to which one director signed alone some days ago, as it is known today. */
const pastCeiling = async (path: string, days: number) => {
  const address = `/v1/mandates/companies/${path.slice(-14)}?reading=known&day=${inDays(days)}`;
  const { signing }: CompanyMandate = await page.evaluate(async (url) => (await fetch(url)).json(), address);
  return signing.find(({ combinations }) => combinations[0]?.length === 1)?.amount?.upTo;
};

const ceiling = { power: '*', above: '10000.00', signers: [{ diretor: 2 }], prevails: true };

const conversionTests = (): void => {
  it('converts a record with signers in the change that edits one of its rules', async () => {
    const path = await openWithSigners(83, ceiling);
    await edit('Todos os atos, acima de');
    await page.getByText('A conversão não muda quem assina.').waitFor();
    await page.getByLabel('Acima de').fill('100.000');
    await page.getByLabel('É um erro de digitação').selectOption('correction');
    expect.soft(await inaccessible()).toEqual([]);
    await approve(await send());

    await go(path);
    await line(/acima de R\$\s100\.000,00.*2 diretores entre os signatários/).waitFor();
    await page.getByLabel('Valor', { exact: true }).fill('50.000');
    await verdict(/^Alice Prado, isoladamente/).waitFor();
    expect(await pastCeiling(path, -2)).toBe(100_000_00);
  });

  it('converts in an amendment, and ends the rule that it replaces', { tags: ['long'] }, async () => {
    const path = await openWithSigners(84, ceiling);
    await newPaper('Alteração contratual');
    await page.getByLabel('Data do documento').fill(date(inDays(-5)));
    await page.getByRole('checkbox', { name: /acima de/ }).check();
    await addClause({ does: 'Exige mais alguém', above: '500.000', who: [{ diretor: '2' }] });
    expect.soft(await inaccessible()).toEqual([]);
    await approve(await send());

    await go(path);
    await tab('Por ato e valor');
    await page
      .getByRole('row', { name: /^Regra geral Até R\$\s500\.000,00.*Alice Prado, isoladamente/ })
      .waitFor();
    expect([await pastCeiling(path, -2), await pastCeiling(path, -9)]).toEqual([500_000_00, 10_000_00]);
  });

  it('confirms a rule with two readings as it is', { tags: ['long'] }, async () => {
    const path = await openWithSigners(85, { power: 'sign_credit_contract', signers: [{ sócio: 'all' }] }, [
      { name: 'Cecília Paim', cpf: cpfNumber(874), role: 'sócio' },
    ]);
    await newPaper('Outra alteração');
    await page.getByRole('checkbox', { name: /^Contratar.*Todos os sócios/ }).check();
    await page.getByLabel('Motivo').fill('Conferido no contrato.');
    expect.soft(await inaccessible()).toEqual([]);
    await approve(await send());

    const address = `/v1/mandates/companies/${path.slice(-14)}/conversion`;
    const conversion = await page.evaluate(async (url) => (await fetch(url)).json(), address);
    expect(conversion).toMatchObject({ isNeeded: true, openReadings: [{ code: 'acts_unnamed' }] });
  });
};

const earlierDraftTests = (): void => {
  it('sends a draft of 0.6.0 with its template and its answers', { tags: ['long'] }, async () => {
    const row = (values: object) => ({ id: 1, values, opened: [], edited: Object.keys(values) });
    const company = row({
      name: 'Olaria Antiga Ltda',
      cnpj: cnpjNumber(88),
      instruments: [
        row({ id: 'cs', kind: 'contrato_social', guarantees: 'forbidden', realEstate: 'silent' }),
      ],
      people: [row({ name: 'Alice Prado', cpf: cpfNumber(872), role: 'diretor', instrument: 'cs' })],
      rules: [
        row({
          kind: 'isoladamente-exceto',
          power: ['*'],
          instrument: 'cs',
          'with/administradores': 'diretor',
          'with/excecoes': ['open_account'],
        }),
      ],
    });
    const content = {
      form: { company, version: 0, kind: '' },
      reason: 'Cadastro inicial.',
      proof: '',
      files: {},
    };
    await page.route('**/drafts/empresa-nova', (route) => route.fulfill({ json: { content } }), { times: 1 });

    await as('Ana Moreira', '/empresas/nova');
    await step('Cláusulas');
    await line(/isoladamente.*administradores: diretor/).waitFor();
    await step('Conferir');
    await approve(await send());

    await go(`/empresas/${cnpjNumber(88)}`);
    for (const text of [
      /administradores: diretor/,
      /garantia.*Ninguém assina/,
      /imóvel.*Autorização dos sócios/,
    ])
      await line(text).waitFor();
  });
};

const laterPaperTests = (): void => {
  it('warns of a revoked attorney and asks who renews, and whether a partner stays', {
    tags: ['long'],
  }, async () => {
    const [cnpj, partner, attorney] = [cnpjNumber(89), cpfNumber(875), cpfNumber(876)];
    await store({
      cnpj,
      name: 'Granja Sol Ltda',
      instruments: [
        { id: 'p', kind: 'procuracao', powers: ['open_account'], revokedAt: `${inDays(-2)}T12:00:00-03:00` },
      ],
      people: [
        { name: 'Davi Rocha', cpf: partner, role: 'sócio-administrador' },
        { name: 'Solange Dias', cpf: attorney, role: 'procurador', instrument: 'p' },
      ],
      rules: [{ power: 'sign_credit_contract', allow: [{ administrador: 1, procurador: 1 }] }],
    });
    await as('Ana Moreira', `/empresas/${cnpj}`);
    await newPaper('Procuração');
    await box('Outorgado 1').getByLabel('Nome').fill('Solange Dias');
    await box('Outorgado 1').getByLabel('CPF').fill(attorney);
    await page.getByLabel('Data do documento').fill(date(inDays(-30)));
    await page.getByLabel('Vale até').fill(date(inDays(43)));
    await page.getByRole('switch', { name: 'Sem limite de valor' }).click();
    await chooseSeveral('Poderes outorgados', ['sign_credit_contract']);
    await page.getByLabel('Como assinam').selectOption('withOfficer');
    await page.getByLabel('Junto com').selectOption('administrador');
    await chooseSeveral('Quem outorgou', ['Davi Rocha']);
    await page.getByText('teve os poderes revogados').waitFor();
    expect.soft(await inaccessible()).toEqual([]);
    await approve(await send());

    await as('Ana Moreira', `/empresas/${cnpj}`);
    await verdict('Davi Rocha e Solange Dias').waitFor();
    await tab('Documentos');
    await link(`Renovar Procuração de ${date(inDays(-30))}`).click();
    await button('Enviar para aprovação').click();
    await expect.poll(() => page.getByLabel('Quem outorgou').getAttribute('aria-invalid')).toBe('true');

    await go(`/empresas/${cnpj}`);
    await actOn('Davi Rocha', 'Revogar');
    await page.getByText('O lugar de Davi Rocha entre os sócios').waitFor();
    expect.soft(await inaccessible()).toEqual([]);

    await go(`/empresas/${cnpj}`);
    await newPaper('Alteração contratual');
    await page.getByLabel('Davi Rocha').selectOption('Segue só como sócio');
    await page.getByLabel('Data do documento').fill(date(inDays(0)));
    await verdict(/Davi Rocha.*perde/).waitFor();
    expect.soft(await inaccessible()).toEqual([]);
  });
};

export const oneScreenTests = (): void => {
  it('takes a contract to approval with no warning, and shows its company and attorney on one screen', async () => {
    await enterArticles();
    await grantWithoutCeiling();

    await as('Ana Moreira', companyPage);
    await page.getByLabel('Valor', { exact: true }).fill('300.000,00');
    await page.getByText('Sem o valor').waitFor({ state: 'detached' });
    await verdict(/^Caio Menezes Portela, isoladamente; ou dois entre/).waitFor();
    expect
      .soft(await page.getByRole('region', { name: 'Resultado' }).locator('p').textContent())
      .toMatch(/^Cláusula [^·]+ · Procuração de [^·]+$/);
    await line(/^Caio.*mais 43 dias/).waitFor();
    expect.soft(await inaccessible()).toEqual([]);
    await showOnLaptop('portal-company');
    expect.soft(await page.evaluate(() => window.document.documentElement.scrollHeight)).toBe(768);

    await page.getByLabel('Com imóvel da empresa').check();
    await verdict(/^[^;]+, [^;]+ e [^;]+$/).waitFor();
    await tab('Por ato e valor');
    expect(await page.getByRole('rowheader').first().textContent()).toBe('Regra geral');
    expect.soft(await inaccessible()).toEqual([]);
  });

  it('corrects an e-mail address with one typed field, and converts nothing', async () => {
    await openWithSigners(86, ceiling);
    const typed = await countTypedFields();
    await edit('Breno Lima');
    await page.getByLabel('E-mail').fill('breno@example.com');
    expect.soft(await inaccessible()).toEqual([]);

    const [request] = await Promise.all([
      page.waitForRequest((one) => one.method() === 'POST' && one.url().endsWith('/changes')),
      send(),
    ]);
    expect(request.postDataJSON().records.companies).toMatchObject([
      {
        people: [{ name: 'Alice Prado' }, { email: 'breno@example.com' }],
        rules: [{ signers: [{ diretor: 1 }] }, ceiling],
      },
    ]);
    expect(await typed()).toBe(1);
  });

  it("offers a meeting's chair and secretary, and adds nobody unasked", async () => {
    await as('Ana Moreira', '/empresas/nova');
    await attach('ata-mesa.pdf', minutesWithChair);
    await expect.poll(() => page.getByLabel('Data do documento').inputValue()).toBe('03/03/2026');
    expect(await page.getByLabel('Razão social').inputValue()).toBe('ASSOCIAÇÃO RECANTO DOS IPÊS');
    await step('Pessoas');

    for (const name of ['Danilo Freire Matos', 'Sônia Vidal Campos'])
      await button(`Dar um cargo a ${name}`).waitFor();
    expect(await page.getByRole('button', { name: /^Editar/ }).count()).toBe(0);
  });

  it("has no accessibility violations on a company's other tabs", { tags: ['long'] }, async () => {
    await openWithSigners(87, ceiling);
    for (const name of ['Documentos', 'Ordens', 'Histórico']) {
      await tab(name);
      expect.soft(await inaccessible()).toEqual([]);
    }
  });

  conversionTests();
  earlierDraftTests();
  laterPaperTests();
};
