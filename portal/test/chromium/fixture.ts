import { readdir, readFile, stat } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Browser, BrowserContext, Page } from 'playwright-core';
import { expect, type TestContext } from 'vitest';
import { type OrdersStandIn, startOrdersTable } from '../../../sandbox/orders-table.ts';
import { registerWith } from '../../../src/archive/cli.ts';
import { archiveRun } from '../../../src/archive/jobs.ts';
import { orderStore } from '../../../src/orders/store/archived.ts';
import { parseConfig } from '../../../src/platform/config.ts';
import { order as oldOrder } from '../../../test/archive/test-archive.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { type Desk, openDesk } from '../../../test/services/builders/desk.ts';
import { isCrashSuite } from '../../../test/services/runner/times.ts';
import { openChromium } from '../../../test/services/servers/chromium.ts';
import { cutAmounts, dividedWords } from './text-layout.ts';

/** The file of trusted certificates, which the server reads when it first checks a PDF's signatures. */
export const trustFile = join(tmpdir(), `lastro-portal-trust-${process.pid}.pem`);

/** The server shared by all portal tests, and the current test's page. */
export let desk: Desk;
export let page: Page;
/** The page reused across tests, because loading the portal takes longer than most tests do. */
let usual: Page | undefined;

let table: OrdersStandIn | undefined;
let browser: Browser;
let cookies: Map<string, Awaited<ReturnType<BrowserContext['cookies']>>>;
/** Script errors and Content Security Policy violations reported by the pages. */
let complaints: string[];

/** Builds the portal, unless the last build (such as that of `npm install`) is newer than all its sources. */
const buildPortal = async (): Promise<void> => {
  const root = fileURLToPath(new URL('../..', import.meta.url));
  const changedAt = async (path: string): Promise<number> => (await stat(join(root, path))).mtimeMs;
  const parts = (await readdir(root, { recursive: true })).filter((path) => !/^(dist|test)\b/.test(path));
  const changes = await Promise.all(['../package-lock.json', ...parts].map(changedAt));
  if ((await changedAt('dist/index.html').catch(() => 0)) > Math.max(...changes)) return;
  const { build } = await import('vite');
  await build({ root, logLevel: 'silent' });
};

const PORTAL_SCOPE = `${parseConfig({}).PORTAL_SCOPE} orders:contacts mandates:read mandates:write mandates:approve privacy:read privacy:write`;

/** Opens a new installation: no partner system, no mail, and nothing stored. */
export const openEmptyFixture = (): Promise<void> => openInstallation({ PARTNERS_URL: '' });

export const openInstallation = async (env: Record<string, string>): Promise<void> => {
  await buildPortal();
  desk = await openDesk({ env: { PORTAL_SCOPE, ...env } });
  browser = await openChromium();
  cookies = new Map();
};

export const openFixture = async (): Promise<void> => {
  await buildPortal();
  table = await startOrdersTable();
  desk = await openDesk({
    env: {
      AWS_ENDPOINT_URL_DYNAMODB: table.url,
      PORTAL_SCOPE,
      WEBHOOK_ALLOW_PRIVATE: 'true',
      // Disable automatic redrives, so that dead-lettered jobs stay until a user resends them.
      ALERT_ACTIONS: 'off',
      ALERT_RULES: fileURLToPath(new URL('../../../monitoring/rules.yml', import.meta.url)),
      // Take a company's signing powers from the mandate stored in Lastro, if any, before asking the
      // sandbox's partner systems, as under `lastro up`.
      MANDATES_FIRST: 'true',
      SIGNATURE_TRUST: trustFile,
      BANK_NAME: 'Banco Jequitibá',
    },
  });
  await table.load([oldOrder('ord_antiga', { area_id: { S: 'CRD01' } })]);
  await runCommand(
    registerWith({ orderStore, issuedReports: async () => [] }),
    archiveRun.command({ table: 'ordens' }),
    {
      pool: desk.db,
      env: { LASTRO_HOME: desk.home, AWS_ENDPOINT_URL_DYNAMODB: table.url },
    },
  );
  browser = await openChromium();
  cookies = new Map();
};

export const closeFixture = async (): Promise<void> => {
  await browser?.close();
  await desk?.close();
  await table?.close();
  table = undefined;
  usual = undefined;
};

const newPage = async (locale = 'pt-BR'): Promise<Page> => {
  const context = await browser.newContext({
    locale,
    viewport: { width: wide, height: 800 },
    // Disable CSS transitions, because a button caught halfway between two colours would fail the
    // accessibility check for contrast.
    reducedMotion: 'reduce',
  });
  // A generous timeout, for busy machines.
  context.setDefaultTimeout(60_000);
  const made = await context.newPage();
  made.on('pageerror', (error) => complaints.push(error.message));
  made.on('console', (message) => {
    // Ignore the browser's own log of failed requests. The page shows the errors that matter.
    const isOwn = message.type() === 'error' && !/^Failed to load resource/.test(message.text());
    if (isOwn || /Content.Security.Policy|Trusted/i.test(message.text())) complaints.push(message.text());
  });
  return made;
};

/** Forgets every session. The browser keeps the sandbox's secret, like one that has opened the portal's link. */
const signOut = async (): Promise<void> => {
  await page.context().clearCookies();
  await page.context().request.get(desk.sandbox.entrance);
};

export const openPage = async (): Promise<void> => {
  complaints = [];
  usual ??= await newPage();
  page = usual;
};

/** Opens a page in the en-US locale, which writes the month first in dates. */
export const openEnglishPage = async (): Promise<void> => {
  complaints = [];
  usual ??= await newPage('en-US');
  page = usual;
};

/** Opens a separate page, for tests that fake the clock. */
export const openSeparatePage = async (): Promise<void> => {
  page = await newPage();
};

/** The page's address and text, short enough for the end of a log. */
const describePage = async (): Promise<string> => {
  const text = await page.textContent('#root', { timeout: 5_000 }).catch(() => '(no response)');
  return `${page.url()} showed: ${text?.slice(0, 4_000)}`;
};

export const closePage = async ({ task }: TestContext): Promise<void> => {
  const hasFailed = task.result?.state === 'fail';
  const [failure] = task.result?.errors ?? [];
  if (failure) {
    failure.message += `\n${await describePage()}`;
  }

  await page.unrouteAll({ behavior: 'ignoreErrors' });
  if (!hasFailed && /\/empresas\/.*(nova|editar|lancar)/.test(page.url())) await leaveForm();
  if (page !== usual) await page.context().close();
  else if (hasFailed) {
    usual = undefined;
    await page.context().close();
  }
  await desk.db.query('DELETE FROM mandate_drafts');
  expect(complaints).toEqual([]);
};

/** Leaves a company's form, and waits until the server has its draft. */
const leaveForm = async (): Promise<void> => {
  await go('/nada');
  const inTab = () => page.evaluate(() => window.sessionStorage.getItem('lastro.drafts') ?? '');
  await expect.poll(inTab, { timeout: 20_000 }).not.toContain('"saved ');
};

const atPage = () => page.getByRole('navigation', { name: 'Principal' }).waitFor();

/** Opens a path with no session at the portal or the identity provider. */
export const visitSignedOut = async (path: string): Promise<void> => {
  await signOut();
  await page.goto(`${desk.url}${path}`);
};

/** Picks a user on the identity provider's sign-in page and waits for the portal. */
export const enterAs = async (name: string): Promise<void> => {
  await page.getByRole('button', { name }).click();
  await atPage();
};

/** Opens a portal page as the named user, signing in if necessary. */
export const as = async (name: string, path = '/'): Promise<void> => {
  if (await button(name).isVisible()) return comeBack(path);
  const known = cookies.get(name);
  if (known) {
    await signOut();
    await page.context().addCookies(known);
    await page.goto(`${desk.url}/portal${path}`);
    return atPage();
  }
  // Go straight to the URL that starts the sign-in, because loading the portal only to click its sign-in
  // button would be the slowest step.
  await visitSignedOut(`/session/start?${new URLSearchParams({ returnTo: `/portal${path}` })}`);
  await enterAs(name);
  cookies.set(name, await page.context().cookies());
};

/** Simulates the tab becoming visible or hidden. */
const show = (isShown: boolean): Promise<void> =>
  page.evaluate((hidden) => {
    Object.defineProperty(window.document, 'hidden', { value: hidden, configurable: true });
    window.document.dispatchEvent(new Event('visibilitychange'));
  }, !isShown);

/**
 * Reuses the open tab: clears its page state and drafts, makes it refetch its data, and navigates to `path`.
 */
const comeBack = async (path: string): Promise<void> => {
  await show(false);
  await go('/nada');
  await heading('Página não encontrada').waitFor();
  await page.evaluate(() => window.sessionStorage.clear());
  await show(true);
  await go(path);
};

/** Whether the router has rendered the window's address. It runs in the page. */
const hasArrived = (): boolean => {
  const { status, location, resolvedLocation } = window.__TSR_ROUTER__.state;
  return status === 'idle' && resolvedLocation?.href === location.href;
};

/**
 * Navigates within the portal without reloading it, as a link would. The old page stays while the new one's code
 * loads, so this waits until a locator can no longer match it.
 */
export const go = async (path: string): Promise<void> => {
  await page.evaluate((to) => {
    window.history.pushState(null, '', `/portal${to}`);
    window.dispatchEvent(new PopStateEvent('popstate'));
  }, path);

  await expect.poll(() => page.evaluate(hasArrived), { interval: 10 }).toBe(true);
};

export const heading = (name: string) => page.getByRole('heading', { level: 1, name });
export const button = (name: string) => page.getByRole('button', { name, exact: true });
export const link = (name: string | RegExp) => page.getByRole('link', { name });
/** Opens a short form from a company's page. */
export const newPaper = async (name: string): Promise<void> => {
  await button('Novo documento').click();
  await page.getByRole('menuitem', { name }).click();
};
/** Locates the headline of the quorum result on the page. */
export const verdict = (title: string | RegExp) =>
  page.getByRole('region', { name: 'Resultado' }).getByRole('heading', { name: title });
/** Locates the names of the people whose signatures an order awaits. */
export const awaitedSigners = () => page.locator('li:has([aria-label="Ainda não assinou"]) strong');

const axe = await readFile(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

type Look = { readonly width: number; readonly colorScheme: 'light' | 'dark' };
const wide = 1_280;
const narrow = 360;
/**
 * The combinations of window width and colour scheme to check. The first, narrow and dark, is the one that
 * developers are least likely to look at.
 */
const looks: readonly Look[] = [
  { width: narrow, colorScheme: 'dark' },
  { width: wide, colorScheme: 'light' },
  { width: narrow, colorScheme: 'light' },
  { width: wide, colorScheme: 'dark' },
];
let calls = 0;

/** Shows the page as on a laptop. With `SCREENSHOTS`, saves its picture in that folder, as for the manual. */
export const showOnLaptop = async (picture: string): Promise<void> => {
  await page.setViewportSize({ width: 1_366, height: 768 });
  await page.emulateMedia({ colorScheme: 'light' });
  await page.locator('html[data-mantine-color-scheme=light]').waitFor({ state: 'attached' });

  if (process.env.SCREENSHOTS)
    await page.screenshot({ path: join(process.env.SCREENSHOTS, `${picture}.png`) });
};

/** Returns how many pixels the page overflows its window horizontally. */
const overhang = (): Promise<number> =>
  page.evaluate(async () => {
    const { documentElement } = window.document;
    const excess = () => documentElement.scrollWidth - documentElement.clientWidth;
    // The page adapts to a new width after two frames, or more on a busy machine.
    for (let frames = 0; frames < 2 || (frames < 60 && excess() > 0); frames++)
      await new Promise(window.requestAnimationFrame);
    return excess();
  });

/** Returns how many pixels the page overflows a phone's width. */
export const overflowOnPhone = async (): Promise<number> => {
  await page.setViewportSize({ width: narrow, height: 800 });
  const found = await overhang();
  await page.setViewportSize({ width: wide, height: 800 });
  return found;
};

/** Returns the page's horizontal overflow, divided words and cut-off amounts at one window width. */
export const badLayout = async (width: number): Promise<string[]> => {
  await page.setViewportSize({ width, height: 800 });
  const excess = await overhang();
  const found = [...(await page.evaluate(dividedWords)), ...(await page.evaluate(cutAmounts))];
  await page.setViewportSize({ width: wide, height: 800 });
  return [...(excess > 0 ? [`${excess} too wide`] : []), ...found].map((text) => `${width}: ${text}`);
};

/** Returns the WCAG 2.2 AA violations that axe finds. */
const violations = async (): Promise<string[]> => {
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(axe);
  return page.evaluate(async () => {
    const { axe } = window as unknown as { axe: typeof import('axe-core') };
    // axe takes a field that is scrolled halfway under the top bar for a small target.
    const { scrollX, scrollY } = window;
    window.scrollTo(0, 0);
    const { violations } = await axe.run(window.document, {
      runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'],
      resultTypes: ['violations'],
      preload: false,
    });
    window.scrollTo(scrollX, scrollY);
    return violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html.slice(0, 160)}`));
  });
};

/**
 * Returns the page's problems at one width and colour scheme: horizontal overflow, words split across lines
 * and, optionally, axe's accessibility violations.
 */
const wrong = async ({ width, colorScheme }: Look, withAxe: boolean): Promise<string[]> => {
  await page.setViewportSize({ width, height: 800 });
  await page.emulateMedia({ colorScheme });
  await page.locator(`html[data-mantine-color-scheme=${colorScheme}]`).waitFor({ state: 'attached' });
  const found = withAxe ? await violations() : [];
  const excess = await overhang();
  if (excess > 0) found.push(`${excess} too wide`);
  found.push(...(await page.evaluate(dividedWords)));
  return found.map((text) => `${width} ${colorScheme}: ${text}`);
};

/**
 * Returns the page's accessibility violations. Successive calls alternate between a narrow dark window and a
 * wide light one. axe is slow, so it runs on only two calls in four. In the `crash` suite, every call runs
 * axe in all four combinations of width and colour scheme.
 */
export const inaccessible = async ({ isThorough = isCrashSuite } = {}): Promise<string[]> => {
  const withAxe = isThorough || calls % 4 < 2;
  const turn = ++calls % 2;
  const found: string[] = [];
  if (process.env.SCREENSHOTS)
    await page.screenshot({ path: join(process.env.SCREENSHOTS, `${calls}.png`), fullPage: true });
  for (const look of isThorough ? looks : looks.slice(turn, turn + 1))
    found.push(...(await wrong(look, withAxe)));
  await page.setViewportSize({ width: wide, height: 800 });
  return found;
};

/** Returns the page's problems on a laptop and on a phone, in both themes. With `SCREENSHOTS`, saves the four pictures. */
export const wrongInEveryLook = async (picture: string): Promise<string[]> => {
  const found: string[] = [];
  for (const width of [390, 1_366]) {
    for (const colorScheme of ['dark', 'light'] as const) {
      found.push(...(await wrong({ width, colorScheme }, (width === 390) === (colorScheme === 'dark'))));
      if (process.env.SCREENSHOTS) {
        const path = join(process.env.SCREENSHOTS, `${picture}-${width}-${colorScheme}.png`);
        await page.screenshot({ path, fullPage: true });
      }
    }
  }

  await page.setViewportSize({ width: wide, height: 800 });
  return found;
};
