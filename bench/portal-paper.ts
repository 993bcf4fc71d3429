import { parseArgs } from 'node:util';
import { articles, paperFile } from '../portal/test/sample-papers.ts';
import { parseConfig } from '../src/platform/config.ts';
import { readSandboxSecret } from '../src/platform/sandbox.ts';
import { openChromium } from '../test/services/servers/chromium.ts';
import { machine, quantile } from './machine.ts';
import { openDesk } from './orders/desk.ts';

// Benchmarks a long contrato social in the company form: the time from choosing the file until its first page is
// drawn, and until its suggestions are shown. Each run starts with an empty browser cache.

const { values } = parseArgs({
  options: {
    pages: { type: 'string', default: '100' },
    times: { type: 'string', default: '5' },
    help: { type: 'boolean', default: false },
  },
});
if (values.help) {
  process.stdout.write('npm run bench -- portal-paper [--pages 100] [--times 5]\n');
  process.exit(0);
}

const limitMs = 3_000;

const file = await paperFile('contrato.pdf', articles(), Number(values.pages));
await using desk = await openDesk({
  env: { PORTAL_SCOPE: `${parseConfig({}).PORTAL_SCOPE} mandates:read mandates:write` },
});
const browser = await openChromium();
try {
  const look = { locale: 'pt-BR', viewport: { width: 1_440, height: 900 } };
  const form = `${desk.url}/portal/empresas/nova`;
  const entry = await browser.newPage(look);
  await entry.goto(`${desk.issuer}/enter?secret=${await readSandboxSecret(desk.home)}`);
  await entry.goto(form);
  await entry.getByRole('button', { name: 'Entrar com a conta do banco' }).click();
  await entry.getByRole('button', { name: /Ana Moreira/ }).click();
  await entry.getByLabel('Razão social').waitFor();
  const storageState = await entry.context().storageState();
  await entry.close();

  const [firstPage, suggestions]: [number[], number[]] = [[], []];
  for (let time = 0; time < Number(values.times); time++) {
    await desk.db.query('DELETE FROM mandate_drafts');
    const page = await browser.newPage({ ...look, storageState });
    await page.goto(form);
    const input = page.locator('[class*=paperDrop] input[type=file]');
    await input.waitFor({ state: 'attached' });

    const start = performance.now();
    await input.setInputFiles(file);
    const shown = async (selector: string, times: number[]): Promise<void> => {
      await page.locator(selector).first().waitFor({ state: 'attached' });
      times.push(performance.now() - start);
    };
    // A page gets its text layer once it is drawn.
    await Promise.all([
      shown('[class*=paperText] span', firstPage),
      shown('input[value*="/0001-"]', suggestions),
    ]);
    await page.close();
  }

  process.stdout.write(
    `${machine()}; ${values.pages} pages\n\n| | median | slowest | slowest ÷ ${limitMs} ms |\n|---|--:|--:|--:|\n`,
  );
  for (const [name, times] of Object.entries({ 'First page': firstPage, Suggestions: suggestions })) {
    const slowest = Math.max(...times);
    process.stdout.write(
      `| ${name} | ${quantile(times, 0.5).toFixed(0)} ms | ${slowest.toFixed(0)} ms | ${(slowest / limitMs).toFixed(2)} |\n`,
    );
  }
} finally {
  await browser.close();
}
