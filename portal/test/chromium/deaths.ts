import { expect, it } from 'vitest';
import { register } from '../../../src/mandates/cli.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { orderOf } from '../../../test/services/builders/desk.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { date, isoDay } from '../../src/format.ts';
import { as, button, desk, go, link, page, verdict } from './fixture.ts';

const daysAgo = (days: number): string => isoDay(new Date(Date.now() - days * 86_400_000));

const joaquim = { cpf: cpfNumber(8_795), name: 'Joaquim Viana' };
const zilda = { cpf: cpfNumber(8_796), name: 'Zilda Porto' };
const guarantor = { ...joaquim, born: '1950-03-02', maritalStatus: 'single' };
const company = {
  cnpj: cnpjNumber(8_795),
  name: 'Olaria Viana Ltda',
  people: [joaquim, zilda].map((person) => ({ ...person, role: 'administrador' })),
  rules: [{ power: '*', allow: [{ administrador: 1 }] }],
};

/** Places an order that Joaquim guarantees, and reports his signature. */
const signedOrder = async (contractId: string, signature: object): Promise<string> => {
  const requester = { type: 'company', document: company.cnpj };
  const guarantors = [{ type: 'person', document: joaquim.cpf }];
  const { orderKey } = await desk.decide({ ...orderOf('joint'), requester, guarantors, contractId });

  const signatures = [{ document: joaquim.cpf, ...signature }];
  await desk.call('POST', `/v1/orders/${orderKey}/signatures`, { body: { signatures } });
  return orderKey;
};

const ticksUnder = (party: string) =>
  page.getByRole('list', { name: `Assinaturas por ${party}` }).getByLabel('Assinou', { exact: true });

export const deathTests = (): void => {
  it('follows an administrator who signs as a guarantor, and dies', { tags: ['long'] }, async () => {
    await runCommand(register, ['mandates', 'apply', '-'], {
      pool: desk.db,
      env: { LASTRO_HOME: desk.home },
      stdin: JSON.stringify({ companies: [company], people: [guarantor] }),
    });
    const open = await signedOrder('OLARIA-1', { signedOn: daysAgo(4), parties: [joaquim.cpf] });
    const signed = await signedOrder('OLARIA-2', { signedOn: daysAgo(0) });

    await as('Bruno Tavares', `/ordens/${open}`);
    await ticksUnder(joaquim.name).waitFor();
    expect.soft(await ticksUnder(company.name).count()).toBe(0);

    await go('/ordens?busca=Olaria');
    await page.getByText('OLARIA-1').waitFor();
    await page.setViewportSize({ width: 390, height: 800 });
    expect.soft(await page.getByText('OLARIA-1').isVisible()).toBe(true);
    await page.setViewportSize({ width: 1_280, height: 800 });

    const change = await desk.call<{ id: string }>('POST', '/v1/mandates/changes', {
      as: await desk.token('*', 'mandates:read mandates:write'),
      body: { records: { people: [{ ...guarantor, diedOn: daysAgo(2) }] }, reason: 'Certidão de óbito' },
    });
    await go(`/empresas/alteracoes/${change.body.id}`);
    await page.getByText(date(daysAgo(2))).waitFor();
    expect.soft(await link(/OLARIA-2/).count()).toBe(1);
    await button('Aprovar alteração').click();

    await desk.until(open, ({ hold }) => hold === 'needs_review');
    await go(`/revisao/${open}`);
    expect
      .soft(await page.locator('blockquote footer').textContent())
      .toMatch(/a hora\. Garantia de Joaquim Viana\.$/);

    await desk.until(signed, ({ contradicted }) => contradicted === true);
    await go(`/ordens/${signed}`);
    expect.soft(await verdict(/^Assinada/).textContent()).toContain('consta o falecimento de Joaquim Viana');

    await go(`/empresas/${company.cnpj}`);
    await page.getByText('Mandatos encerrados').click();
    await link(joaquim.name).first().click();
    await button('Exportar').waitFor();
    expect(await page.getByText(`Faleceu em ${date(daysAgo(2))}`).count()).toBe(1);
  });
};
