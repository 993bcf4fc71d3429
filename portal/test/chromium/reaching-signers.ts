import { expect, it } from 'vitest';
import { register } from '../../../src/mandates/cli.ts';
import { pollArrivals } from '../../../src/orders/assembly/arrivals.ts';
import { markAffectedOrders, markOrder } from '../../../src/orders/store/affected-orders.ts';
import { transaction } from '../../../src/platform/postgres/pool.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { orderOf } from '../../../test/services/builders/desk.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { notified } from '../../../test/services/builders/signing.ts';
import { as, button, desk, go, inaccessible, page, showOnLaptop, verdict } from './fixture.ts';

const helena = {
  cpf: cpfNumber(8_751),
  name: 'Helena Duarte Pires',
  role: 'presidente',
  email: 'helena@devolvido.example',
};
const marcos = { cpf: cpfNumber(8_752), name: 'Marcos Vinícius Leal', role: 'diretor' };

const store = (cnpj: string, people: object[]): Promise<unknown> => {
  const rules = [{ power: '*', allow: [{ presidente: 1, diretor: 1 }], clause: '9ª' }];
  const stdin = JSON.stringify({ companies: [{ cnpj, name: 'Laticínios Campo Belo Ltda', people, rules }] });
  return runCommand(register, ['mandates', 'apply', '-'], {
    pool: desk.db,
    env: { LASTRO_HOME: desk.home },
    stdin,
  });
};

const place = async (document: string, contractId: string): Promise<string> =>
  (await desk.decide({ ...orderOf('joint'), requester: { type: 'company', document }, contractId })).orderKey;

const rowOf = (name: string) =>
  page
    .getByRole('list', { name: /^Assinaturas por/ })
    .getByRole('listitem')
    .filter({ hasText: name });

export const reachingSignerTests = (): void => {
  it("an order's page: shows who was not invited, and a corrected address gets the invitation without a reminder", async () => {
    await store(cnpjNumber(8_750), [helena, marcos]);
    const orderKey = await place(cnpjNumber(8_750), 'CCB-4512');
    await notified(desk, orderKey, 'signature_requested', 1);

    await as('Ana Moreira', '/hoje');
    const task = page
      .getByRole('region', { name: 'Ordens paradas por falta de convite' })
      .getByRole('listitem')
      .filter({ hasText: 'CCB-4512' });
    await task.getByText(marcos.name).waitFor();
    await showOnLaptop('unreached');
    expect.soft(await inaccessible()).toEqual([]);

    await task.getByRole('link').click();
    await rowOf(marcos.name).getByText('Sem convite: falta o e-mail').waitFor();
    await page.locator('.verdict.warn').getByText(`falta convidar ${marcos.name}`).waitFor();
    await showOnLaptop('portal-invitations');
    await button(`Reenviar o convite a ${helena.name}`).click();
    await rowOf(helena.name).getByText('há menos de 10 minutos').waitFor();
    expect.soft(await inaccessible()).toEqual([]);

    const clock = () => new Date(Date.now() + 61_000);
    await pollArrivals({ ...desk.parts, clock }, { signal: AbortSignal.timeout(60_000) });
    await page.reload();
    await rowOf(helena.name).getByText('O envio do convite falhou').waitFor();
    await page.getByText('Não chegou a Helena').waitFor();

    await button(`Corrigir o e-mail de ${helena.name}`).click();
    await page.getByRole('dialog').getByRole('textbox', { name: 'E-mail' }).fill('helena@serra.example');
    await showOnLaptop('address-dialog');
    expect.soft(await inaccessible()).toEqual([]);
    await button('Enviar para aprovação').click();
    await page.waitForURL(/alteracoes/);

    await as('Bruno Tavares', new URL(page.url()).pathname.replace('/portal', ''));
    await page.getByText('Com a aprovação, o novo endereço recebe o convite').waitFor();
    await button('Aprovar alteração').click();

    expect(await notified(desk, orderKey, 'signature_requested', 2)).toMatchObject([
      { destinatario: { email: helena.email } },
      { destinatario: { email: 'helena@serra.example' } },
    ]);
    expect((await desk.order(orderKey)).timeline.map(({ type }) => type)).not.toContain('reminded');

    await desk.until(orderKey, ({ notifications }) => notifications.length === 2);
    await go(`/ordens/${orderKey}`);
    await page.getByText('Pedido de assinatura enviado de novo a Helena').waitFor();
  });

  it('first screen: moves an order out of the held ones once its recheck finds no change', async () => {
    await store(cnpjNumber(8_756), [helena, marcos]);
    await markAffectedOrders(desk.db);
    const orderKey = await place(cnpjNumber(8_756), 'CCB-4513');

    // The job that looks for Marcos's address rechecks the order too, and would end the hold early.
    const doneJobs = `SELECT FROM pgboss.job WHERE name = 'notification' AND state = 'completed' AND data->>'orderKey' = $1`;
    await expect.poll(async () => (await desk.db.query(doneJobs, [orderKey])).rowCount).toBeGreaterThan(0);

    const listedIn = (name: string) => page.getByRole('region', { name }).getByText('CCB-4513');
    const recheckAt = 'UPDATE reconferencias SET tentar_em = now() + $2::interval WHERE envelope_id = $1';

    await transaction(desk.db, async (tx) => {
      await markOrder(tx, orderKey);
      await tx.query(recheckAt, [orderKey, '1 hour']);
    });
    await as('Ana Moreira', '/hoje');
    await listedIn('Ordens suspensas').waitFor();
    await desk.db.query(recheckAt, [orderKey, '0']);

    await listedIn('Ordens paradas por falta de convite').waitFor();
    expect(await listedIn('Ordens suspensas').count()).toBe(0);
  });

  it("places the first order of a partner's area, and says that the area invites nobody", async () => {
    await store(cnpjNumber(8_755), [helena, marcos]);
    await as('Clara Nogueira', '/ordens/nova');
    await page.getByLabel('Área', { exact: true }).selectOption('Outra área…');
    await page.getByLabel('Código da área').fill('NADA1');
    await button('Usar esta área').click();
    await page.getByText('Não há área com este código.', { exact: true }).waitFor();
    expect.soft(await inaccessible()).toEqual([]);
    await page.getByLabel('Código da área').fill('CTA01');
    await page.keyboard.press('Enter');
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    expect(await page.getByText(/^Corrija /).count()).toBe(0);

    await page.getByLabel('CNPJ').fill(cnpjNumber(8_755));
    await page.getByLabel('O que será assinado').selectOption('open_account');
    await page.getByText('Bankline Empresas', { exact: true }).click();
    await page.getByText('Assinatura digital (ICP-Brasil)', { exact: true }).click();
    await page.getByText('o Lastro não envia convites').waitFor();
    await button('Criar ordem Ctrl ↵').click();
    await page.getByRole('region', { name: 'Andamento' }).getByText('o Lastro não envia convites').waitFor();
    expect(await inaccessible()).toEqual([]);
  });

  it('the form of an election lists a former director apart from those in office', async () => {
    await store(cnpjNumber(8_754), [helena, { ...marcos, until: '2025-12-31' }]);
    const section = (name: string) => page.locator('section', { has: page.getByRole('heading', { name }) });

    await as('Ana Moreira', `/empresas/${cnpjNumber(8_754)}/lancar?tipo=ata`);
    await section('Quem já deixou o cargo').getByLabel(marcos.name).waitFor();
    expect(await section('Quem a eleição substitui?').getByRole('combobox').count()).toBe(1);
    expect(await inaccessible()).toEqual([]);
  });

  it("an order's page: begins with the revoked president, and folds the rule away", async () => {
    await store(cnpjNumber(8_753), [{ ...helena, revokedAt: '2026-01-15T15:00:00Z' }, marcos]);

    await as('Ana Moreira', `/ordens/${await place(cnpjNumber(8_753), 'CCB-4600')}`);
    await verdict(
      'A cláusula 9ª exige 1 presidente, e os poderes de Helena Duarte Pires foram revogados em 15/01/2026',
    ).waitFor();
    const rule = page.getByRole('region', { name: 'Resultado' }).getByText(/^A regra pede 1 \w+ e 1 \w+/);
    expect(await rule.isVisible()).toBe(false);

    await page.getByText('Ver a regra').click();
    await rule.waitFor();
    await showOnLaptop('refusal');
    expect(await inaccessible()).toEqual([]);
  });
};
