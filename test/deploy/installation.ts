import { execFile, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { chmod, cp, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, type TestContext } from 'vitest';
import { findPostgresBinaries } from '../../src/platform/postgres/embedded-binaries.ts';
import { freePort } from '../services/runner/free-port.ts';
import { startBank } from './bank.ts';
import type { Host } from './local-docker.ts';

export const checkout = join(import.meta.dirname, '../..');

/** The test run's own temporary folder may be in memory, and ends with the run. */
export const onDisk = '/tmp';

/** Why this machine cannot follow the production guide, if so. */
export const cannotInstall = (): string | undefined => {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return 'needs root on Linux, to switch users';
  const version = /\d+/.exec(String(spawnSync('/usr/bin/psql', ['--version']).stdout))?.[0];
  return Number(version) >= 15 ? undefined : 'needs psql 15 or later: apt-get install postgresql-client';
};

/** The `sh` and `text` blocks of a section of production.md or compose.md, in the manual of a checkout. */
export const guideSection = async (
  heading: string,
  release = checkout,
): Promise<{ sh: string[]; text: string[] }> => {
  const pages = ['production.md', 'compose.md'].map((page) =>
    readFile(join(release, 'docs/operations', page), 'utf8'),
  );
  const sections = (await Promise.all(pages)).flatMap((page) => page.split(/^## /m));
  const section = sections.find((text) => text.startsWith(`${heading}\n`)) ?? '';
  const blocks = (language: string): string[] =>
    [...section.matchAll(/^```(\w+)\n([\s\S]*?)^```$/gm)].flatMap(([, found, text = '']) =>
      found === language ? text : [],
    );

  expect(blocks('sh'), `the commands of "${heading}"`).not.toEqual([]);
  return { sh: blocks('sh'), text: blocks('text') };
};

const prepareHost = async (scratch: string, given: Pick<Host, 'images' | 'caddy'>): Promise<Host> => {
  const state = join(scratch, 'state');
  for (const folder of ['state', 'bin']) await mkdir(join(scratch, folder));
  await chmod(scratch, 0o755);
  await chmod(state, 0o1777);

  const docker = `#!/bin/sh\nexec '${process.execPath}' '${join(import.meta.dirname, 'local-docker.ts')}' "$@"\n`;
  await writeFile(join(scratch, 'bin/docker'), docker, { mode: 0o755 });

  // PostgreSQL's user may be unable to read the checkout.
  const { postgres } = await findPostgresBinaries();
  await cp(join(postgres, '../..'), join(scratch, 'postgres'), { recursive: true, verbatimSymlinks: true });

  const ports = {
    postgres: await freePort(),
    rehearsal: await freePort(),
    api: await freePort(),
    worker: await freePort(),
    proxy: await freePort(),
  };
  return { ...given, state, postgres: join(scratch, 'postgres/bin'), ports };
};

export type Server = Awaited<ReturnType<typeof openServer>>;

/** Prepares a bank's empty server in a temporary folder: its files in `~/bank`, its other systems, and `docker`. */
export const openServer = async (given: Pick<Host, 'images' | 'caddy'>) => {
  const scratch = await mkdtemp(join(onDisk, 'lastro-production-'));
  const folder = join(scratch, 'srv');
  const host = await prepareHost(scratch, given);
  const bank = await startBank(checkout, scratch);
  const apiUrl = `http://127.0.0.1:${host.ports.api}`;
  const publicUrl = host.caddy ? `https://127.0.0.1:${host.ports.proxy}` : apiUrl;
  const env = {
    PATH: `${join(scratch, 'bin')}:/usr/bin:/bin`,
    HOME: scratch,
    SUDO_USER: 'maria.souza',
    CURL_CA_BUNDLE: bank.authority,
    LOCAL_DOCKER: JSON.stringify(host),
  };

  /** Runs a script as the operator, with the test's addresses and folders in place of the guide's examples. */
  const shell = async (script: string, cwd = folder): Promise<string> => {
    const own = script
      .replaceAll('/srv/lastro', folder)
      .replaceAll('/mnt/backup', join(scratch, 'backup'))
      .replaceAll('https://desk.bank.example', publicUrl)
      .replaceAll(/https:\/\/(login\.bank|hooks\.slack)\.example/g, bank.url);
    const run = promisify(execFile)('bash', ['-e', '-c', own], { cwd, env });
    const { stdout, stderr } = await run.catch((error) => {
      throw new Error(`the script failed:\n${error.stdout}\n${error.stderr}`);
    });
    return `${stdout}${stderr}`.replaceAll(join(folder, 'config'), '/etc/lastro');
  };

  return {
    scratch,
    folder,
    env,
    host,
    bank,
    apiUrl,
    publicUrl,
    shell,
    /** Runs a section of a checkout's guide, and expects the output that it shows. */
    follow: async (heading: string, release = checkout): Promise<string> => {
      const { sh, text } = await guideSection(heading, release);
      const output = await shell(sh.join(''), heading === 'Installing' ? release : folder);
      for (const block of text) expect(output).toContain(block.trim());
      return output;
    },
    /** Runs a query as the superuser, and returns a line for each row. */
    query: async (sql: string): Promise<string[]> =>
      (await shell(`docker compose exec --user postgres postgres psql lastro -Atc "${sql}"`))
        .trimEnd()
        .split('\n'),
    /** Prints the end of each service's log, without its routine lines, if a test has failed. */
    explainFailure: async (task: TestContext['task']): Promise<void> => {
      if (task.result?.state !== 'fail') return;
      const script = `for log in *.log; do echo "== $log"; grep -v '"level":"info"' "$log" | tail -n 20 | cut -c 1-400; done`;
      console.log(await shell(script, host.state));
    },
    close: async (): Promise<void> => {
      if (existsSync(join(folder, 'secrets.env'))) await shell('docker compose down');
      await bank[Symbol.asyncDispose]();
      await rm(scratch, { recursive: true, force: true });
    },
  };
};
