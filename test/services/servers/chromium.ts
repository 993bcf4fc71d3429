import { existsSync } from 'node:fs';
import { type Browser, chromium } from 'playwright-core';

/**
 * Candidate Chromium paths: `CHROMIUM`, then the Debian and macOS locations. The headless shell is preferred
 * because each page costs a third less to run in it.
 */
const candidatePaths = [
  process.env.CHROMIUM,
  '/usr/bin/chromium-headless-shell',
  '/usr/bin/chromium',
  '/usr/bin/google-chrome',
  '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
];

const executable = (): string | undefined =>
  candidatePaths.find((path): path is string => path !== undefined && path !== '' && existsSync(path));

/** Returns the reason to skip browser tests, or undefined if Chromium is installed. */
export const chromiumMissing = (): string | undefined =>
  executable() ? undefined : 'no Chromium: apt-get install chromium-headless-shell, or set CHROMIUM to one';

/** Launches Chromium with background networking disabled. The caller must close it. */
export const openChromium = async (): Promise<Browser> => {
  const executablePath = executable();
  if (!executablePath) throw new Error(`expected Chromium, found none: ${chromiumMissing()}`);
  return chromium.launch({
    executablePath,
    args: [
      // Chromium's sandbox does not work as root, as in a container. The tests open only local pages.
      '--no-sandbox',
      '--disable-gpu',
      // Pages of one context share the process that has compiled the portal's code.
      '--process-per-site',
      '--disable-quic',
      '--no-first-run',
      '--disable-background-networking',
      '--disable-component-update',
      '--disable-sync',
      '--lang=pt-BR',
    ],
  });
};
