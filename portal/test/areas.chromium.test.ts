// @module-tag slow
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { register } from '../../src/mandates/cli.ts';
import { runCommand } from '../../test/services/builders/command-line.ts';
import { isDecided, orderOf } from '../../test/services/builders/desk.ts';
import { cnpjNumber, cpfNumber } from '../../test/services/builders/document-numbers.ts';
import { chromiumMissing } from '../../test/services/servers/chromium.ts';
import {
  as,
  button,
  closeFixture,
  closePage,
  desk,
  go,
  inaccessible,
  openInstallation,
  openPage,
  page,
  showOnLaptop,
} from './chromium/fixture.ts';

const helena = { cpf: cpfNumber(1), name: 'Helena Pires', role: 'diretor', email: 'helena@empresa.example' };
const marcos = { cpf: cpfNumber(2), name: 'Marcos Leal', role: 'diretor' };
const company = {
  cnpj: cnpjNumber(1),
  name: 'Laticínios Campo Belo Ltda',
  people: [helena, marcos],
  rules: [{ power: '*', allow: [{ diretor: 2 }] }],
};
const request = orderOf('joint', { requester: { type: 'company', document: company.cnpj } });

const apply = (records: object) =>
  runCommand(register, ['mandates', 'apply', '-'], {
    pool: desk.db,
    env: { LASTRO_HOME: desk.home },
    stdin: JSON.stringify(records),
  });

const rowOf = (name: string) => page.getByRole('listitem').filter({ hasText: name });

describe.skipIf(chromiumMissing() !== undefined)("what an order's page says about its area", () => {
  beforeAll(() => openInstallation({ MANDATES_FIRST: 'true' }));
  afterAll(closeFixture);
  beforeEach(openPage);
  afterEach(closePage);

  it('shows who was not invited in an area that does not track signatures', async () => {
    await apply({ companies: [company], areas: [{ id: 'CRD01', name: 'Crédito', tracksSignatures: false }] });
    const { orderKey } = await desk.decide(request);

    await as('Ana Moreira', `/ordens/${orderKey}`);
    await rowOf(marcos.name).getByText('Sem convite: falta o e-mail').waitFor();
    await rowOf(helena.name).getByText('Convite enviado').waitFor();
    await showOnLaptop('untracked-invitations');
    expect(await button(`Reenviar o convite a ${marcos.name}`).count()).toBe(0);
    expect(await inaccessible()).toEqual([]);

    await go('/hoje');
    await page
      .getByRole('region', { name: 'Ordens paradas por falta de convite' })
      .getByText(marcos.name)
      .waitFor();
  });

  it('says that the area closed before the decision', async () => {
    const outage = desk.sandbox.faults.add({ partner: 'powers', kind: 'html' });
    const { orderKey } = await desk.place(orderOf('alone'));
    await apply({ areas: [{ id: 'CRD01', name: 'Crédito', active: false }] });
    // The outage lasts until the refusal, so that an attempt which read the open area cannot decide.
    await desk.until(orderKey, isDecided);
    desk.sandbox.faults.remove(outage.id);

    await as('Ana Moreira', `/ordens/${orderKey}`);
    await page.getByText('A área foi encerrada antes da decisão').first().waitFor();
    await showOnLaptop('area-closed');
    expect(await inaccessible()).toEqual([]);
  });
});
