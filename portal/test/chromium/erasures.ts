import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runCommandLine } from '../../../test/recovery/installation.ts';
import { as, button, desk, inaccessible, page, showOnLaptop } from './fixture.ts';

export const erasureTests = (): void => {
  it('an officer sees what came back after an erasure, and ends its suppression', {
    tags: ['slow'],
  }, async () => {
    const env = { DATABASE_URL: desk.databaseUrl, LASTRO_HOME: desk.home };
    const lastro = (...args: string[]) => runCommandLine(env, async () => desk.db, args);
    const load = async (...lines: string[]): Promise<void> => {
      const file = join(desk.home, 'clientes.csv');
      await writeFile(file, ['contrato,cpf', ...lines].join('\n'));
      await lastro(
        'load',
        file,
        '--table',
        'credito.clientes',
        '--key',
        'contrato',
        '--personal',
        'cpf:delete',
      );
    };
    await load('1,82640193740');
    await lastro('erase', '82640193740', '--reference', 'LGPD-205');
    await load('1,82640193740', '2,82640193740');

    await as('Elisa Fontes', '/eliminacoes');
    await button('LGPD-205').click();
    for (const text of ['Chegaram dados novos', '1 registro barrado', '1 registro novo, gravado'])
      await page.getByRole('complementary').getByText(text).waitFor();
    expect(await inaccessible()).toEqual([]);

    await page.getByText(/^As cargas barram os registros eliminados que a origem reenvia/).waitFor();
    await showOnLaptop('erasures');

    await lastro('erase', '82640193740', '--reference', 'LGPD-205');
    await page.reload();
    await page.getByText('Eliminado de novo').waitFor();
    expect(await page.getByText(/Chegaram dados novos|repita a eliminação/).count()).toBe(0);
    await showOnLaptop('erased-again');

    await button('Voltar a aceitar os registros').click();
    await page.getByLabel('Motivo').fill('Abriu nova conta');
    await button('Voltar a aceitar').click();
    await page.getByText('Reenvios liberados por').waitFor();
  });
};
