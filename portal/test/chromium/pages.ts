import { expect, it } from 'vitest';
import { as, go, inaccessible, page } from './fixture.ts';

/** The pages that no other test checks, each with a text that appears once it has loaded. */
const pages: readonly (readonly [path: string, text: string])[] = [
  ['/relatorios', 'Seus relatórios'],
  ['/consorcios', 'A base do consórcio não responde'],
  ['/lake?tabela=ordens.ordens_arquivadas', 'Colunas'],
  ['/cadastros?item=CRD01', 'Atos'],
  ['/administracao?aba=webhooks', 'Webhooks'],
  ['/administracao?aba=trilha', 'Entrou no portal'],
  ['/administracao?aba=opinioes', 'Opiniões'],
  ['/nada', 'Este endereço não leva a nenhuma página.'],
];

export const pageTests = (): void => {
  it('has no accessibility violations on the pages that no other test opens', {
    tags: ['long'],
  }, async () => {
    // Sign in at /ordens, because the start page redirects, and that redirect could override the first `go` below.
    await as('Renata Prado', '/ordens');
    const found: Record<string, string[]> = {};
    for (const [path, text] of pages) {
      await go(path);
      await page.getByRole('main').getByText(text).first().waitFor();
      const wrong = await inaccessible();
      if (wrong.length > 0) found[path] = wrong;
    }
    expect(found).toEqual({});
  });
};
