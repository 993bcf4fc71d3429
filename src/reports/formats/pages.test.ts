import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { ordersOverview } from '../kinds/overview.ts';
import { openPages } from './pages.ts';

it('a PDF list aligns amounts on the right, and keeps dates on one line', async ({ skip }) => {
  const { columns } = ordersOverview;
  const pages = openPages(columns, { title: 'Lista', lines: [], asOf: new Date(0) });
  for (const amount of ['R$ 5,00', 'R$ 9.000.000.000,00']) {
    const row = { area_id: 'Financiamentos', valor_centavos: amount, data_criacao: '28/02/2026 23:59:58' };
    pages.row(columns.map(({ name }) => row[name] ?? null));
  }
  await pages.end();

  const { error, stdout } = spawnSync('pdftotext', ['-bbox', '-', '-'], {
    input: pages.drawn(),
    encoding: 'utf8',
  });
  if (error) return skip('pdftotext (poppler-utils) is not installed');
  const edge = (word, side) => Number(new RegExp(`${side}="([\\d.]+)"[^>]*>${word}<`).exec(stdout)[1]);

  expect(stdout).toMatch(/>Assinaturas</);
  expect(stdout).toMatch(/>Financiamentos</);
  expect(edge('5,00', 'xMax')).toBeCloseTo(edge('9.000.000.000,00', 'xMax'), 1);
  expect(edge('28/02/2026', 'yMin')).toBe(edge('23:59:58', 'yMin'));
});
