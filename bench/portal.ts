import { parseArgs } from 'node:util';
import type { Page } from 'playwright-core';
import { readSandboxSecret } from '../src/platform/sandbox.ts';
import { openChromium } from '../test/services/servers/chromium.ts';
import { machine, quantile } from './machine.ts';
import { openDesk } from './orders/desk.ts';
import { fillOrders } from './orders/many-orders.ts';

// Benchmarks the portal's list of a million orders in Chromium: time until results are visible, the longest
// main-thread task and the longest gap between frames.

const { values } = parseArgs({
  options: {
    orders: { type: 'string', default: '1000000' },
    times: { type: 'string', default: '5' },
    home: { type: 'string' },
    help: { type: 'boolean', default: false },
  },
});
if (values.help) {
  process.stdout.write(
    'npm run bench -- portal [--orders 1000000] [--times 5] [--home FOLDER, kept and used again]\n',
  );
  process.exit(0);
}

type Seen = { loadedMs: number; taskMs: number; frameMs: number; scriptBytes: number };

/** Init script that records long tasks, frame gaps and load time in the page. */
const watch = `
  window.seen = { loadedMs: 0, taskMs: 0, frameMs: 0 };
  new PerformanceObserver((list) => {
    for (const { duration } of list.getEntries()) seen.taskMs = Math.max(seen.taskMs, duration);
  }).observe({ type: 'longtask', buffered: true });
  let last = performance.now();
  requestAnimationFrame(function frame(now) {
    seen.frameMs = Math.max(seen.frameMs, now - last);
    last = now;
    if (!seen.loadedMs && document.querySelector('[data-row]')) seen.loadedMs = now;
    requestAnimationFrame(frame);
  });`;

const readSeen = `({ ...seen, scriptBytes: performance.getEntriesByType('resource')
  .filter(({ name }) => name.endsWith('.js')).reduce((sum, { encodedBodySize }) => sum + encodedBodySize, 0) })`;

type Taken = { ms: number; taskMs: number; frameMs: number };

const take = async (page: Page, act: () => Promise<unknown>, seen: string): Promise<Taken> => {
  await page.evaluate('Object.assign(seen, { taskMs: 0, frameMs: 0 })');
  const start = performance.now();
  await act();
  await page.locator(seen).first().waitFor();
  const ms = performance.now() - start;
  const { taskMs, frameMs } = await page.evaluate<Seen>(readSeen);
  return { ms, taskMs, frameMs };
};

await using desk = await openDesk({ home: values.home });
await fillOrders(desk.db, { orders: Number(values.orders), companies: 60_000 });
const browser = await openChromium();
try {
  // The portal's Content-Security-Policy would block the script that reads the measurements.
  const look = { locale: 'pt-BR', viewport: { width: 1_440, height: 900 }, bypassCSP: true };
  const list = `${desk.url}/portal/ordens`;
  const first = await browser.newContext(look);
  const entry = await first.newPage();
  await entry.goto(`${desk.issuer}/enter?secret=${await readSandboxSecret(desk.home)}`);
  await entry.goto(list);
  await entry.getByRole('button', { name: 'Entrar com a conta do banco' }).click();
  await entry.getByRole('button', { name: /Clara Nogueira/ }).click();
  await entry.locator('[data-row]').first().waitFor();
  const storageState = await first.storageState();
  await first.close();

  const taken = new Map<string, Taken[]>();
  const add = (name: string, one: Taken): unknown => taken.set(name, [...(taken.get(name) ?? []), one]);
  let scriptBytes = 0;
  for (let time = 0; time < Number(values.times); time++) {
    // A new context starts with an empty browser cache.
    const context = await browser.newContext({ ...look, storageState });
    const page = await context.newPage();
    await page.addInitScript(watch);
    await page.goto(list);
    await page.waitForFunction('seen.loadedMs > 0');
    const loaded = await page.evaluate<Seen>(readSeen);
    scriptBytes = loaded.scriptBytes;
    add('First load of the list', { ...loaded, ms: loaded.loadedMs });
    const open = (name: string) => () => page.getByRole('link', { name, exact: true }).click();
    const steps: [name: string, act: () => Promise<unknown>, seen: string][] = [
      ['Scroll to its end', () => page.mouse.wheel(0, 5_000), 'text=Mais antigas'],
      ['The next page', open('Mais antigas'), 'text=Mais novas'],
      ['Only those without quorum', open('Sem quórum'), '.orders:not(.old) .where .bad'],
      ['Open the search', () => page.keyboard.press('Control+K'), '[role=dialog] input'],
      [
        'Search for a company',
        () => page.keyboard.type('aurora', { delay: 60 }),
        '[role=dialog] :text("ordens")',
      ],
    ];
    await page.mouse.move(500, 500);
    for (const [name, act, seen] of steps) add(name, await take(page, act, seen));
    await context.close();
  }
  const { rows } = await desk.db.query<{ orders: number }>('SELECT count(*)::int AS orders FROM envelopes');
  const ms = (value: number): string => `${value.toFixed(0)} ms`;
  process.stdout.write(
    `${machine()}; ${rows[0]?.orders.toLocaleString('en')} orders; ${(scriptBytes / 1_000).toFixed(0)} kB of compressed scripts\n\n| | median | slowest | longest task | longest without a new picture |\n|---|--:|--:|--:|--:|\n`,
  );
  for (const [name, all] of taken) {
    const maxOf = (part: keyof Taken): string => ms(Math.max(...all.map((one) => one[part])));
    const median = ms(
      quantile(
        all.map((one) => one.ms),
        0.5,
      ),
    );
    process.stdout.write(
      `| ${name} | ${median} | ${maxOf('ms')} | ${maxOf('taskMs')} | ${maxOf('frameMs')} |\n`,
    );
  }
} finally {
  await browser.close();
}
