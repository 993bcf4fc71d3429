import { expect, it } from 'vitest';
import { register } from '../../../src/mandates/cli.ts';
import { readRecord } from '../../../src/mandates/store/records.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { box, edit } from './editor.ts';
import { as, desk, link, page, showOnLaptop } from './fixture.ts';
import { approve, propose } from './records.ts';

const store = (file: object) =>
  runCommand(register, ['mandates', 'apply', '-'], {
    pool: desk.db,
    env: { LASTRO_HOME: desk.home },
    stdin: JSON.stringify(file),
  });

export const restrictionTests = (): void => {
  it('lifts a revocation, and gives an approval a ceiling for each order', async () => {
    const cnpj = cnpjNumber(8_810);
    const director = { cpf: cpfNumber(8_810), name: 'Nara Quintela', role: 'diretor' };
    const approval = { fact: 'conselho', upTo: '5000000.00' };
    const company = {
      cnpj,
      name: 'Moinho Quintela Ltda',
      people: [{ ...director, revokedAt: '2026-03-02T13:00:00.000Z' }],
      rules: [{ power: '*', allow: [{ diretor: 1 }], needs: ['conselho'] }],
      approvals: [approval],
    };
    await store({ companies: [company] });

    await as('Ana Moreira', `/empresas/${cnpj}/editar`);
    await edit(director.name);
    await box('Pessoa').getByLabel('Revogação').fill('');
    await edit('Aprovação 1');
    await box('Aprovação').getByLabel('O teto vale para').selectOption('Cada ordem');
    await box('Aprovação').scrollIntoViewIfNeeded();
    await showOnLaptop('approval-form');
    await page.getByLabel('É um erro de digitação').selectOption('correction');
    await approve(await propose('A revogação foi um engano, e o teto é por operação.'));

    const { people, approvals } = (await readRecord(desk.db, 'companies', cnpj))?.content ?? {};
    expect([people, approvals]).toEqual([[director], [{ ...approval, perOrder: true }]]);
  });

  it('lifts a death that was recorded by mistake', async () => {
    const person = { cpf: cpfNumber(8_811), name: 'Ivo Paranhos' };
    await store({ people: [{ ...person, diedOn: '2026-03-01' }] });

    await as('Renata Prado', '/cadastros?aba=pessoas');
    await page.getByLabel('Buscar pessoa').fill('paranhos');
    await link(person.name).click();
    await page.getByLabel('Data do óbito').fill('');
    await page.getByLabel('Faleceu').selectOption('');
    await approve(await propose('A certidão é de um homônimo.'));

    expect((await readRecord(desk.db, 'people', person.cpf))?.content).toEqual({
      ...person,
      deceased: false,
    });
  });
};
