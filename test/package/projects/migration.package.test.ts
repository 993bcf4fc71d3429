import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { followReadme } from './readme.ts';

it('the migration project transforms, follows a new column, cuts over and goes back', async () => {
  const { folder, outputs, answers } = await followReadme('migration', [
    `npx lastro sandbox exec source --json 'SELECT g.Codigo, p.IdBem, p.Credito, g.Prazo, g.TaxaAdministracao, g.FundoReserva, g.LanceMinimo
       FROM dbo.Plano p JOIN dbo.Grupo g ON g.Codigo = p.Grupo'`,
    `npx lastro sandbox exec target --json 'SELECT grupo, id_bem, parcela_centavos FROM simulacao.oferta'`,
    // The README's way to stop the stand-in.
    `kill $(cat stand-ins/sqlserver.pid)
     for _ in $(seq 30); do npx lastro sandbox exec source 'SELECT 1' > /dev/null 2>&1 || { echo stopped; break; }; done`,
  ]);
  const read = (path: string) => readFile(join(folder, path), 'utf8');
  const plans: string[][] = JSON.parse(answers[0]).rows;
  const saved = await read('changes.simulacao.oferta.csv');

  // Each instalment, computed here from the source's rows.
  const expected = plans.map(([group, good, credit, months, fee, reserve]) => {
    const parts = [100, Number(fee), Number(reserve)].map((percent) =>
      Math.round((Number(credit) * percent) / Number(months)),
    );
    return [group, good, parts[0] + parts[1] + parts[2]].join();
  });
  const offers: string[][] = JSON.parse(answers[1]).rows;
  expect(offers.map((fields) => fields.join()).sort()).toEqual(expected.sort());

  expect(saved).toMatch(/^lastro_change,.*\nchanged,.*Automóvel de entrada,3000000,50000,7500,1000,58500\n$/);
  expect(plans.map((row) => row.at(-1))).toEqual(
    plans.map(([group]) => (group === 'A00060' ? '25.00' : '10.00')),
  );
  expect(await read('config/target-model.md')).toContain('"simulacao.grupo" ||--o{ "simulacao.oferta"');
  expect(await readdir(join(folder, '.lastro'), { recursive: true })).toContainEqual(
    expect.stringMatching(/migrate\/consorcio\/dbo.Plano\/.*\.copy$/),
  );
  expect(outputs.join()).not.toContain('Warning');
  expect(answers[2]).toContain('stopped');
});
