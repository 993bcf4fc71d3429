import { button, link, page } from './fixture.ts';

/** What a clerk does in a company's form and on its page. */

export const box = (name: string) => page.getByRole('group', { name, exact: true });
export const line = (text: string | RegExp) =>
  page.getByRole('main').getByRole('listitem').filter({ hasText: text });
export const step = (name: string) =>
  page.getByRole('navigation', { name: 'Etapas' }).getByRole('button', { name }).click();
export const tab = (name: string) =>
  page.getByRole('navigation', { name: 'Partes do cadastro' }).getByRole('link', { name }).click();

const choose = async (menu: string, item: string | RegExp): Promise<void> => {
  await button(menu).last().click();
  await page.getByRole('menuitem', { name: item, exact: true }).click();
};

export const actOn = (person: string, action: string) => choose(`Mais ações: ${person}`, action);
export const giveRole = (person: string, role: string) => choose(`Dar um cargo a ${person}`, role);
export const edit = (subject: string) =>
  link(`Editar ${subject}`)
    .or(page.getByRole('button', { name: `Editar ${subject}` }))
    .click();

/** Adds a line. `paper` is the number of its document, if there are several. */
export const add = (what: string, paper?: number) =>
  paper ? choose(what, new RegExp(`^${paper}\\. `)) : button(what).click();

export const nameCompany = async (name: string, cnpj: string): Promise<void> => {
  await page.getByLabel('Razão social').fill(name);
  await page.getByLabel('CNPJ', { exact: true }).fill(cnpj);
};

type Person = { name: string; cpf: string; role: string; paper?: number | undefined };

/** `more` has further text fields, by label. */
export const addPerson = async (
  { name, cpf, role, paper }: Person,
  more: Record<string, string> = {},
): Promise<void> => {
  await add('Pessoa', paper);
  await box('Pessoa').getByLabel('Cargo', { exact: true }).selectOption(role);
  for (const [label, value] of Object.entries({ Nome: name, CPF: cpf, ...more }))
    await box('Pessoa').getByLabel(label).fill(value);
  await button('Incluir').click();
};

export const chooseSeveral = async (label: string, values: readonly string[]): Promise<void> => {
  for (const [index, value] of values.entries()) {
    if (index > 0) await button(`Mais um: ${label}`).click();
    await page
      .getByLabel(new RegExp(`^${label}( \\(.*\\))?$`))
      .last()
      .selectOption(value);
  }
};

export type Clause = {
  does: 'Diz quem assina' | 'Exige mais alguém' | 'Exige aprovação' | 'Veda' | 'Outra coisa';
  acts?: string[];
  above?: string;
  upTo?: string;
  /** Alternatives, each with a count, or a fraction of the capital, by role. */
  who?: Record<string, string>[];
  byAttorney?: boolean;
  approval?: string;
};

const fillSigners = async (alternatives: Clause['who'] = []): Promise<void> => {
  for (const [index, seats] of alternatives.entries()) {
    if (index > 0) await button('+ ou').click();

    for (const [position, [role, count]] of Object.entries(seats).entries()) {
      const isFraction = count.includes('/');
      if (position > 0) await button('+ com').last().click();
      await page
        .getByLabel('Quantos')
        .last()
        .selectOption(isFraction ? 'uma fração do capital' : count);
      if (isFraction) await page.getByLabel('Fração mínima').last().fill(count);
      await page.getByLabel('Do cargo').last().selectOption(role);
    }
  }
};

/** Fills in the clause that is open. */
export const fillClause = async ({
  does,
  acts = ['Todos os atos'],
  above,
  upTo,
  who,
  byAttorney,
  approval,
}: Clause): Promise<void> => {
  await page.getByRole('radio', { name: does }).check();
  await chooseSeveral('Ato', acts);
  for (const [bound, amount] of Object.entries({ 'acima de': above, até: upTo })) {
    if (!amount) continue;
    await button(`+ ${bound}`).click();
    await box('Cláusula').getByLabel(bound).fill(amount);
  }

  await fillSigners(who);
  if (byAttorney) await page.getByLabel('Podem ser representados').check();
  if (!approval) return;

  const words = page.getByLabel('Aprovação ou autorização', { exact: true });
  if (who) await page.getByLabel('Basta que autorizem').check();
  if ((await words.locator('option').allTextContents()).includes(approval))
    await words.selectOption(approval);
  else {
    await words.selectOption('Nas palavras da cláusula…');
    await words.fill(approval);
  }
};

export const addClause = async (clause: Clause, paper?: number): Promise<void> => {
  await add('Cláusula', paper);
  await fillClause(clause);
  await button('Incluir').click();
};

export const addFreeText = async (text: string, paper?: number): Promise<void> => {
  await add('Cláusula', paper);
  await fillClause({ does: 'Outra coisa' });
  await page.getByLabel('Um revisor lê a cláusula e').selectOption('Diz quem assina');
  await page.getByLabel('Texto da cláusula').fill(text);
  await button('Incluir').click();
};

/** Gives one answer to each question on guarantees and real estate, and goes to the last step. */
export const finishClauses = async (answer = 'Permite, como os demais atos'): Promise<void> => {
  while ((await button(answer).count()) > 0) await button(answer).first().click();
  await step('Conferir');
};

/** Adds a procuração in the first step, and leaves it open. */
export const addGrant = async (acts: string[]): Promise<void> => {
  await add('Documento');
  await box('Documento').getByLabel('Tipo').selectOption('Procuração');
  await chooseSeveral('Poderes outorgados', acts);
};
