import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { register } from '../../../src/mandates/cli.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { isDecided, orderOf } from '../../../test/services/builders/desk.ts';
import { as, desk, inaccessible, page } from './fixture.ts';

export const groundTests = (): void => {
  it("cites the legal instrument and clause that authorise an order's signers", async () => {
    const file = fileURLToPath(new URL('../../../examples/mandates/grupo-horizonte.yaml', import.meta.url));
    await runCommand(register, ['mandates', 'apply', file], {
      pool: desk.db,
      env: { LASTRO_HOME: desk.home },
    });
    const requester = { type: 'company', document: '11222442000107' };
    const placed = await desk.place(orderOf('other_reservation', { requester, amountCents: 1_000_000 }));
    const { orderKey } = await desk.until(placed.orderKey, isDecided);
    await as('Ana Moreira', `/ordens/${orderKey}`);
    await page.getByText(/^Cláusula 7ª do contrato social \(5ª alteração/).waitFor();
    await page.getByText(/^Cadastro de Horizonte Logística Ltda, versão 1/).waitFor();
    expect(await inaccessible()).toEqual([]);
  });
};
