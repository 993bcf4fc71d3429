import { expect, it } from 'vitest';
import { isWaiting, orderOf } from '../../../test/services/builders/desk.ts';
import { cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { askForReview, trainTwo } from '../chromium/data.ts';
import { box } from '../chromium/editor.ts';
import { as, button, desk, link, newPaper, page } from '../chromium/fixture.ts';
import {
  choose,
  field,
  lastro,
  openAlert,
  openAreaReport,
  openDashboard,
  openOrder,
  openQuery,
  pagesWith,
  storeCompany,
} from './scene.ts';

type Mistake = {
  /** The form's file under `portal/src/pages`. */
  readonly form: string;
  readonly open: () => Promise<unknown>;
  /** What is typed, by label. The last value is the wrong one. */
  readonly typed: Record<string, string>;
  readonly send: string | RegExp;
};

const at =
  (user: string, path: string, ...clicks: string[]) =>
  async (): Promise<void> => {
    await as(user, path);
    for (const name of clicks) await button(name).click();
  };

const orderAction =
  (name: string, change = {}) =>
  async (): Promise<void> => {
    await openOrder(change);
    await button('Mais ações').click();
    await choose(name);
  };

const reportWithDates = async (): Promise<void> => {
  await openAreaReport();
  await page.getByText('Datas', { exact: true }).click();
};

const openErasure = async (): Promise<void> => {
  await lastro('erase', cpfNumber(910), '--reference', 'LGPD-910');
  await at('Elisa Fontes', '/eliminacoes', 'LGPD-910')();
};

let trained: Promise<void> | undefined;

const onModel = (open: () => Promise<void>) => async (): Promise<void> => {
  trained ??= trainTwo().then(askForReview);
  await trained;
  await as('Renata Prado', '/modelos');
  await link('Proposta proposta-1').click();
  await open();
};

const changeCutOff = onModel(async () => {
  await button('Mudar o corte').click();
  await field('Por quê').fill('Comitê de 16/12');
});

const inTenDays = new Date(Date.now() + 10 * 86_400_000).toISOString();

const mistakes: readonly Mistake[] = [
  {
    form: 'new-order/new-order.tsx',
    open: at('Ana Moreira', '/ordens/nova'),
    typed: { Valor: '1,000.00' },
    send: /^Criar ordem/,
  },
  {
    form: 'orders/orders.tsx',
    open: at('Ana Moreira', '/ordens', 'Filtrar'),
    typed: { 'Valor mínimo': '500,000.00' },
    send: 'Aplicar',
  },
  {
    form: 'orders/orders.tsx',
    open: at('Ana Moreira', '/ordens', 'Filtrar'),
    typed: { 'Criada de': '10/03/2026', 'Criada até': '01/03/2026' },
    send: 'Aplicar',
  },
  {
    form: 'order/order-actions.tsx',
    open: orderAction('Retirar'),
    typed: { Motivo: '' },
    send: 'Retirar ordem',
  },
  {
    form: 'order/order-actions.tsx',
    open: orderAction('Prorrogar o prazo', { signingDeadline: inTenDays }),
    typed: { 'Assinar até': '01/01/2020' },
    send: 'Prorrogar',
  },
  {
    form: 'order/papers.tsx',
    open: () => openOrder().then(() => button('Registrar assinaturas').click()),
    typed: { 'CPF de outra pessoa que assinou': '123' },
    send: 'Registrar',
  },
  { form: 'reports/report-request.tsx', open: reportWithDates, typed: { De: '' }, send: 'Pedir relatório' },
  {
    form: 'reports/report-request.tsx',
    open: reportWithDates,
    typed: { De: '10/03/2026', Até: '01/03/2026' },
    send: 'Pedir relatório',
  },
  {
    form: 'reports/report-request.tsx',
    open: () => openAreaReport().then(() => field('Repetir').selectOption('month')),
    typed: { 'Repetir até': '01/01/2020' },
    send: 'Agendar relatório',
  },
  {
    form: 'records/edit-record.tsx',
    open: at('Ana Moreira', '/cadastros/pessoas'),
    typed: { Nome: 'Vera Sousa', Motivo: 'Nova garantidora.', CPF: '123' },
    send: 'Enviar para aprovação',
  },
  {
    form: 'companies/proposal/proposal-page.tsx',
    open: async () => {
      await as('Ana Moreira', await storeCompany(903));
      await newPaper('Procuração');
      await box('Outorgado 1').getByLabel('Nome').fill('Tiago Leite');
      await box('Outorgado 1').getByLabel('CPF').fill(cpfNumber(903));
      await field('Poderes outorgados').selectOption('sign_credit_contract');
      await field('Como assinam').selectOption('Cada um isoladamente');
      await field('Quem outorgou').selectOption('Marta Viana');
    },
    typed: { 'Valor máximo': '1.000', 'Data do documento': '15/01/2026', 'Vale até': '15/01/2025' },
    send: 'Enviar para aprovação',
  },
  {
    form: 'companies/check-document.tsx',
    open: async () => as('Ana Moreira', `${await storeCompany(903)}?aba=ordens`),
    typed: { 'Valor do ato': '1,000.00' },
    send: 'Conferir assinaturas',
  },
  {
    form: 'worklist/subscription.tsx',
    open: at('Bruno Tavares', '/empresas/pendencias', 'Receber por e-mail'),
    typed: { 'E-mail': 'bruno' },
    send: 'Receber',
  },
  {
    form: 'reviews/answers.tsx',
    open: async () => {
      const { orderKey } = await desk.until(
        (await desk.place(orderOf('other_reservation'))).orderKey,
        isWaiting,
      );
      await as('Bruno Tavares', `/revisao/${orderKey}`);
      await page.getByRole('radio', { name: /^Não: foi autorizada/ }).click();
    },
    typed: { Justificativa: '' },
    send: /^Concluir/,
  },
  {
    form: 'records/edit-record.tsx',
    open: at('Clara Nogueira', '/cadastros/areas'),
    typed: { Nome: '' },
    send: 'Enviar para aprovação',
  },
  {
    form: 'new-order/area-field.tsx',
    open: async () => {
      await as('Clara Nogueira', '/ordens/nova');
      await page.getByRole('combobox', { name: 'Área' }).selectOption('Outra área…');
    },
    typed: { 'Código da área': 'NADA' },
    send: 'Usar esta área',
  },
  {
    form: 'client-orders/client-orders.tsx',
    open: at('Davi Pacheco', '/minhas-ordens'),
    typed: { 'Criadas de': '10/03/2026', 'Criadas até': '01/03/2026' },
    send: 'Filtrar',
  },
  {
    form: 'consorcios/consorcios.tsx',
    open: at('Ana Moreira', '/consorcios'),
    typed: { Cota: '1', Grupo: 'a-1' },
    send: 'Ver a cota',
  },
  { form: 'lake/query-editor.tsx', open: openQuery, typed: { minimo: 'dez' }, send: /^Executar/ },
  {
    form: 'lake/sharing.tsx',
    open: at('Iara Campos', '/paineis', 'Novo painel'),
    typed: { Nome: ' ' },
    send: 'Salvar',
  },
  { form: 'dashboards/dashboard.tsx', open: openDashboard, typed: { Minimo: 'dez' }, send: 'Filtrar' },
  {
    form: 'reports/query-dialogs.tsx',
    open: () => openDashboard().then(() => button('Agendar').click()),
    typed: { 'Avisar por e-mail': 'iara' },
    send: 'Agendar',
  },
  {
    form: 'reports/query-dialogs.tsx',
    open: () => openQuery().then(() => button('Baixar').click()),
    typed: { 'Para que os dados são necessários': '' },
    send: 'Baixar tudo',
  },
  {
    form: 'operations/silences.tsx',
    open: async () => (await openAlert('O disco 2 enche')).getByRole('button', { name: 'Silenciar' }).click(),
    typed: { Motivo: ' ' },
    send: 'Silenciar',
  },
  {
    form: 'erasures/access-answer.tsx',
    open: at('Elisa Fontes', '/eliminacoes?aba=acesso'),
    typed: { 'Pedido a que responde': 'LGPD-911', 'CPF do titular': '123' },
    send: 'Buscar os dados',
  },
  {
    form: 'erasures/request-panel.tsx',
    open: openErasure,
    typed: { 'CPF do titular': cpfNumber(911) },
    send: 'Baixar o comprovante',
  },
  {
    form: 'models/decision-panel.tsx',
    open: onModel(async () => {}),
    typed: { 'Resposta ao cliente': ' ' },
    send: 'Responder',
  },
  ...['9999', '58,5'].map((points) => ({
    form: 'models/change-cut-off.tsx',
    open: changeCutOff,
    typed: { 'Menor pontuação aprovada': points },
    send: 'Mudar',
  })),
];

/** The forms without a row above. */
const others = {
  'admin/audit-trail.tsx': 'a search, which takes any text',
  'erasures/erasures.tsx': 'a search, which takes any text',
  'laboratory/load-company.tsx': 'a search, which takes any text',
  'dashboards/editing.tsx': 'only lists to choose from',
  'companies/sheet.tsx': 'a file, which chromium/companies.ts gets wrong',
  'order-sheet/order-sheet.tsx': 'a grid, which chromium/order-sheet.ts gets wrong',
  'order/document-review.tsx': 'needs a signed PDF with a doubt',
  'order/correct-address.tsx': 'needs an invitation that bounced',
};

const labelled = (label: string) => field(new RegExp(`^${label}( \\(opcional\\))?$`));

export const invalidValueTests = (): void => {
  it('accounts for every form', async () => {
    const forms = await pagesWith(/^\s*(return )?<Form(Dialog)?\s/m);
    const known = [...mistakes.map(({ form }) => form), ...Object.keys(others)];

    expect([...forms.keys()].filter((form) => !known.includes(form))).toEqual([]);
  });

  it.each(mistakes)('$form marks the wrong field of $typed', async ({ open, typed, send }) => {
    await open();
    for (const [label, value] of Object.entries(typed)) await labelled(label).fill(value);

    await page.getByRole('button', { name: send, exact: true }).last().click();

    const wrong = labelled(Object.keys(typed).at(-1) ?? '');
    await wrong.and(page.locator('[aria-invalid=true]')).waitFor();
  });
};
