// Runs the first day of ordinary scripts on an old release, and their second day on this checkout, with no step between.
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync } from 'node:fs';
import { createServer } from 'node:http';
import { basename, join } from 'node:path';
import { inspect, isDeepStrictEqual } from 'node:util';
import { messageOf } from '../../src/shared/errors.ts';
import { type Lastro, newSite, openLastro, type Site } from './driver.ts';
import { checkout, installRelease, releasesSince, type Version } from './releases.ts';
import type { Script } from './scripts.ts';

const fees = Array.from({ length: 26 }, (_, at) => ({ id: at + 1, valor: (at + 1) * 10 }));

/** Serves the fees whole, or in three pages with status 400 after the last. */
const serveFees = async ({ ports }: Site): Promise<AsyncDisposable> => {
  const server = createServer(({ url = '' }, response) => {
    const { pathname, searchParams } = new URL(url, 'http://127.0.0.1');
    const page = Number(searchParams.get('page'));
    const status = pathname !== '/fees' || page > 3 ? 400 : 200;
    response.writeHead(status, { 'content-type': 'application/json', connection: 'close' });
    response.end(JSON.stringify({ data: page ? fees.slice((page - 1) * 10, page * 10) : fees }));
  });
  await once(server.listen(ports.sources, '127.0.0.1'), 'listening');
  return server;
};

/**
 * Starts an installation. Commands see more pipelines than the worker, so that it does not run the new ones first. If the
 * scripts have written their own folder `pipelines`, both use that instead.
 */
const start = async (
  root: string,
  site: Site,
  folders: { worker: string; commands: string },
): Promise<Lastro> => {
  const hasOwnPipelines = existsSync(join(site.folder, 'pipelines'));
  const { worker, commands } = hasOwnPipelines ? { worker: 'pipelines', commands: 'pipelines' } : folders;

  const lastro = openLastro(root, site);
  site.env.LASTRO_PIPELINES = join(site.folder, worker);
  await lastro.serve(['up', '--json']);
  site.env.LASTRO_PIPELINES = join(site.folder, commands);
  return lastro;
};

const runFirstDay = async (
  root: string,
  site: Site,
  chosen: [string, Script][],
): Promise<Map<string, unknown>> => {
  await using lastro = await start(root, site, { worker: 'empty', commands: 'inputs/pipelines' });
  const kept = new Map<string, unknown>();
  for (const [name, { firstDay }] of chosen) kept.set(name, await firstDay?.(lastro));
  return kept;
};

const runSecondDay = async (
  title: string,
  [root, site]: [string, Site],
  chosen: [string, Script][],
  kept: Map<string, unknown>,
): Promise<void> => {
  await using lastro = await start(root, site, {
    worker: 'inputs/pipelines',
    commands: 'inputs/new-pipelines',
  });

  let same = 0;
  for (const [name, { secondDay, result }] of chosen) {
    const found = await secondDay(lastro, kept.get(name)).catch(messageOf);
    if (isDeepStrictEqual(found, result)) same++;
    else
      console.log(
        `  DIFFERS ${name}\n    expected ${inspect(result, { depth: 4 })}\n    found ${inspect(found, { depth: 4 })}`,
      );
  }

  console.log(`${title}: ${same} of ${chosen.length} scripts give their result`);
  if (same < chosen.length) process.exitCode = 1;
};

export type ScriptSet = {
  readonly scripts: Record<string, Script>;
  /** Writes the files and settings that the installation needs before it starts. */
  readonly configure?: (site: Site) => void;
};

/** Returns scripts that need servers of their own, which `stack` stops. */
export type OpenScripts = (folder: string, stack: AsyncDisposableStack) => Promise<ScriptSet>;

const asNew = ([name, script]: [string, Script]): [string, Script] => [
  name,
  { ...script, result: script.resultIfNew ?? script.result },
];

type Mode = 'upgraded' | 'new' | 'control';

const runScripts = async (
  set: ScriptSet | OpenScripts,
  version: Version,
  folder: string,
  mode: Mode,
): Promise<void> => {
  await using stack = new AsyncDisposableStack();
  const { scripts, configure } = typeof set === 'function' ? await set(folder, stack) : set;
  const first = mode === 'new' ? checkout : installRelease(version);

  const site = await newSite(folder);
  Object.assign(site.env, {
    FEES_URL: `http://127.0.0.1:${site.ports.sources}`,
    LASTRO_MODELS: join(folder, 'models'),
  });
  for (const name of ['empty', 'models']) mkdirSync(join(folder, name));
  cpSync(join(import.meta.dirname, 'fixtures'), join(folder, 'inputs'), { recursive: true });
  cpSync(join(folder, 'inputs/pipelines'), join(folder, 'inputs/new-pipelines'), { recursive: true });
  configure?.(site);
  await using _ = await serveFees(site);

  const all = Object.entries(scripts).filter(([, { since = version }]) =>
    releasesSince(since).includes(version),
  );
  const working = all.filter(([, { brokenIn }]) => brokenIn !== version);
  const kept = await runFirstDay(first, site, working);

  if (mode === 'control') await runSecondDay(basename(folder), [first, site], working, kept);
  else await runSecondDay(basename(folder), [checkout, site], mode === 'new' ? all.map(asNew) : all, kept);
};

const scriptsIn =
  (mode: Mode) =>
  (set: ScriptSet | OpenScripts) =>
  (version: Version, folder: string): Promise<void> =>
    runScripts(set, version, folder, mode);

export const upgradeScripts = scriptsIn('upgraded');

/** Runs the scripts on this checkout alone, because a new installation's defaults differ from an upgraded one's. */
export const newInstallationScripts = scriptsIn('new');

/** Runs the scripts on the old release alone, to confirm that the expected results match its behaviour. */
export const controlScripts = scriptsIn('control');
