import { expect, it } from 'vitest';
import type { MandateChange } from '../../../src/client/openapi.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { paperFile } from '../sample-papers.ts';
import {
  as,
  button,
  desk,
  go,
  inaccessible,
  page,
  showOnLaptop,
  verdict,
  wrongInEveryLook,
} from './fixture.ts';

const cnpj = cnpjNumber(87);
const name = 'Móveis Vale do Cedro Ltda';
const clauses = [
  `CONTRATO SOCIAL DE ${name.toUpperCase()}`,
  'CLÁUSULA 6ª. A sociedade será administrada por Marina Bastos, Raul Dantas e Lívia Fontes, que a representam isoladamente.',
  '§ 1º Os atos de valor superior a R$ 100.000,00 exigem a assinatura de dois administradores.',
];

const companyWith = (above: string, email: string) => ({
  cnpj,
  name,
  people: ['Marina Bastos', 'Raul Dantas', 'Lívia Fontes'].map((person, index) => ({
    cpf: cpfNumber(870 + index),
    name: person,
    role: 'administrador',
    access: true,
    email: index === 1 ? email : `socia${index}@cedro.example`,
  })),
  rules: [
    { power: '*', allow: [{ administrador: 1 }] },
    { power: '*', above, require: [{ administrador: 2 }], text: clauses[2] },
  ],
});

/** Names the acts that general powers leave in doubt. */
const withoutDoubt = (company: ReturnType<typeof companyWith>) => ({
  ...company,
  rules: [
    ...company.rules,
    { power: ['sign_guarantee', 'sell_real_estate', 'encumber_real_estate'], forbid: true },
  ],
});

/** Sends a request with the session of the user who is signed in. */
const post = <Body>(path: string, body: object | number[]): Promise<Body> =>
  page.evaluate(
    async ({ url, sent }) => {
      const isFile = Array.isArray(sent);
      const response = await fetch(url, {
        method: 'POST',
        headers: { 'content-type': isFile ? 'application/pdf' : 'application/json' },
        body: isFile ? new Uint8Array(sent) : JSON.stringify(sent),
      });
      if (!response.ok) throw new Error(await response.text());
      return response.json();
    },
    { url: `/v1/mandates/${path}`, sent: body },
  );

const propose = async (company: object, reason: string, more = {}): Promise<string> => {
  const { id } = await post<MandateChange>('changes', { records: { companies: [company] }, reason, ...more });
  return `/empresas/alteracoes/${id}`;
};

const placeLoan = (contractId: string, amountCents: number) =>
  desk.decide({
    areaId: 'CRD01',
    platform: 'bankline',
    signatureMethod: 'digital',
    power: 'sign_credit_contract',
    requester: { type: 'company', document: cnpj },
    contractId,
    amountCents,
  });

export const approvalTests = (): void => {
  it('shows an approver the change, its effect and the buttons on one screen', async () => {
    await as('Ana Moreira');
    await as(
      'Bruno Tavares',
      await propose(withoutDoubt(companyWith('10000.00', 'rual@cedro.example')), 'Cliente novo'),
    );
    await page.getByRole('heading', { level: 1, name: `Cadastro de ${name}` }).waitFor();
    expect(await page.locator('.notice').allTextContents()).toEqual([]);
    expect.soft(await inaccessible()).toEqual([]);
    await button('Aprovar alteração').click();
    await page.getByText('Aprovada por Bruno Tavares').waitFor();

    const { orderKey } = await placeLoan('CCB 2026/118', 6_000_000);
    const signatures = [{ document: cpfNumber(870), signedAt: new Date().toISOString() }];
    await desk.call('POST', `/v1/orders/${orderKey}/signatures`, { body: { signatures } });
    await placeLoan('CCB 2026/131', 4_500_000);
    await placeLoan('CCB 2026/140', 30_000_000);

    await as('Ana Moreira');
    const { buffer } = await paperFile('contrato.pdf', clauses);
    const { sha256 } = await post<{ sha256: string }>(`companies/${cnpj}/documents?name=contrato.pdf`, [
      ...buffer,
    ]);
    const correction = { isCorrection: true, document: `sha256:${sha256}` };
    await as(
      'Bruno Tavares',
      await propose(
        withoutDoubt(companyWith('100000.00', 'raul@cedro.example')),
        'Limite digitado errado',
        correction,
      ),
    );
    await page.getByText('Cada regra e a sua frase').waitFor();
    await page.getByRole('img', { name: 'contrato.pdf, página 1' }).waitFor();
    await showOnLaptop('portal-approval');

    let bottom = 0;
    for (const part of [
      page.getByText('E-mail: rual@cedro.example → raul@cedro.example'),
      page.getByText(/R\$\s10\.000,00 → R\$\s100\.000,00/),
      verdict(/passam a assinar isoladamente acima de R\$\s10\.000,00 e até R\$\s100\.000,00/),
      page.getByRole('listitem').filter({ hasText: /2026\/118.*Fica assinada/ }),
      page.getByRole('listitem').filter({ hasText: /2026\/131.*menos assinaturas/ }),
      button('Aprovar alteração'),
    ]) {
      const { y = Number.NaN, height = 0 } = (await part.boundingBox({ timeout: 10_000 })) ?? {};
      expect(y).toBeGreaterThanOrEqual(Math.floor(bottom));
      bottom = y + height;
    }
    expect(bottom).toBeLessThanOrEqual(768);
    expect(await page.locator('.notice').or(page.getByText('2026/140')).allTextContents()).toEqual([]);
    expect(await inaccessible()).toEqual([]);
  });

  it("shows a doubt on the company's page, until an approver confirms it with a change", async () => {
    const company = (email: string) => ({ ...companyWith('10000.00', email), cnpj: cnpjNumber(187) });
    const doubt = /garantia/i;
    const approveAndOpenCompany = async (): Promise<void> => {
      await button('Aprovar alteração').click();
      await page.getByText('Aprovada por Bruno Tavares').waitFor();
      await go(`/empresas/${cnpjNumber(187)}`);
      await page.getByRole('heading', { level: 1, name }).waitFor();
    };

    await as('Ana Moreira');
    await as('Bruno Tavares', await propose(company('rual@cedro.example'), 'Cliente novo'));
    await approveAndOpenCompany();
    await page.locator('.notice').getByText(doubt).waitFor();
    await showOnLaptop('portal-doubt');
    expect.soft(await inaccessible()).toEqual([]);

    await as('Ana Moreira');
    await as('Bruno Tavares', await propose(company('raul@cedro.example'), 'E-mail corrigido'));
    await page.getByRole('checkbox', { name: doubt }).check();
    await page.getByText('passa a assinar sem revisão').waitFor();
    expect(await page.getByText('Quem pode assinar não muda').count()).toBe(0);
    await showOnLaptop('portal-doubt-approval');
    expect.soft(await wrongInEveryLook('ticked-doubt')).toEqual([]);
    await approveAndOpenCompany();
    expect(await page.locator('.notice').getByText(doubt).count()).toBe(0);
  });
};
