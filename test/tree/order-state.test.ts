import { expect, it } from 'vitest';
import { isTest, isTypeScript, readTree } from './source-tree.ts';

const writers = /^src\/orders\/store\//;

const columns =
  'status_envelope|coro_completo|motivo_falha|motivo_espera|desfecho_assinatura|suspensao|decisao_suspensa|contradita_em';

/** Lake tables and reports reuse some of the names, so a name counts only in SQL about the desk's orders. */
const rawColumnsIn = (text: string): string[] =>
  (text.match(/`[^`]*`|'[^'\n]*'/g) ?? [])
    .filter((sql) => /(FROM|JOIN|UPDATE|USING|INTO) (envelopes|order_states)\b|\be\./.test(sql))
    .filter((sql) => !sql.includes('gold.'))
    .flatMap((sql) => sql.match(new RegExp(`(?<!'|\\bp\\.)\\b(${columns})\\b`, 'g')) ?? []);

it("only the store names an order's state columns; other files read the view order_states", async () => {
  const files = (await readTree(['src'])).filter(isTypeScript);
  const readers = files.filter(({ path }) => !isTest(path) && !writers.test(path));

  expect(readers.flatMap(({ path, text }) => rawColumnsIn(text).map((name) => `${path}: ${name}`))).toEqual(
    [],
  );
});

it('finds state columns in statements and in SQL fragments, but not in queries of the lake', () => {
  expect(rawColumnsIn('query(`SELECT coro_completo FROM envelopes`)')).toEqual(['coro_completo']);
  expect(rawColumnsIn("const isHeld = 'e.suspensao IS NOT NULL'")).toEqual(['suspensao']);
  expect(rawColumnsIn('`SELECT e.coro_completo FROM gold.envelopes e`')).toEqual([]);
});
