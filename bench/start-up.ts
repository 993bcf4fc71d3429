// npm run bench -- start-up [--runs 15]
// Times short commands of the compiled package, and of release 0.8.0 compiled in the same way.
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { startSandbox } from '../sandbox/sandbox.ts';
import { checkout, installRelease } from '../test/upgrade/releases.ts';
import { machine } from './machine.ts';
import { type Measured, measure, median } from './processes.ts';

const { values } = parseArgs({ options: { runs: { type: 'string', default: '15' } } });

await using scratch = await mkdtempDisposable(join(tmpdir(), 'lastro-bench-'));
const sandbox = await startSandbox({ home: scratch.path, port: 0 });

/**
 * Compiles a checkout and returns a function that times its commands. The LASTRO_HOME folder is created
 * first, because the compile cache needs it.
 */
const compile = (root: string, name: string) => {
  const home = join(scratch.path, name);
  for (const folder of [home, join(root, 'portal/dist')]) mkdirSync(folder, { recursive: true });
  execFileSync(process.execPath, ['scripts/build-package.ts'], { cwd: root, stdio: 'inherit' });
  return (args: string[]): Promise<Measured> =>
    measure(process.execPath, [join(root, 'dist/src/entry/lastro.js'), ...args], {
      env: { LASTRO_HOME: home },
    });
};

const commands: Record<string, string[]> = {
  '--version': ['--version'],
  '--help': ['--help'],
  token: ['token', '--issuer', sandbox.issuer],
  'quorum decide': ['quorum', 'decide', join(checkout, 'examples/quorum/case.json')],
  sql: ['sql', 'select 1'],
};

try {
  const programs = [compile(checkout, 'current'), compile(installRelease('0.8.0'), 'released')];
  console.log(machine());
  for (const [name, args] of Object.entries(commands)) {
    const results = programs.map((): Measured[] => []);
    // The first round fills the compile cache, and is not counted.
    for (let round = 0; round <= Number(values.runs); round++)
      for (const [at, run] of programs.entries()) results[at]?.push(await run(args));
    const [current, released] = results.map((runs) => median(runs.slice(1))) as [Measured, Measured];
    const ratio = (of: 'seconds' | 'cpuSeconds'): string => (current[of] / released[of]).toFixed(2);
    console.log(
      `${name.padEnd(14)} ${current.seconds.toFixed(3)} s; 0.8.0 ${released.seconds.toFixed(3)} s; ${ratio('seconds')}x its time, ${ratio('cpuSeconds')}x its CPU`,
    );
  }
} finally {
  await sandbox.close();
}
