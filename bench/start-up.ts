// npm run bench -- start-up [--runs 15]
// Times short commands of the compiled package, beside a Node that does nothing.
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { startSandbox } from '../sandbox/sandbox.ts';
import { machine } from './machine.ts';
import { checkout, type Measured, measure, median } from './processes.ts';

const { values } = parseArgs({ options: { runs: { type: 'string', default: '15' } } });

await using scratch = await mkdtempDisposable(join(tmpdir(), 'lastro-bench-'));

// The compile cache needs the LASTRO_HOME folder.
const home = join(scratch.path, 'home');
for (const folder of [home, join(checkout, 'portal/dist')]) mkdirSync(folder, { recursive: true });
const sandbox = await startSandbox({ home, port: 0 });
execFileSync(process.execPath, ['scripts/build-package.ts'], { cwd: checkout, stdio: 'inherit' });

/** The first run fills the compile cache, and is not counted. */
const timeNode = async (...args: string[]): Promise<Measured> => {
  const runs = await Array.fromAsync({ length: Number(values.runs) + 1 }, () =>
    measure(process.execPath, args, { env: { LASTRO_HOME: home } }),
  );
  return median(runs.slice(1));
};

const commands: Record<string, string[]> = {
  '--version': ['--version'],
  '--help': ['--help'],
  token: ['token', '--issuer', sandbox.issuer],
  'quorum decide': ['quorum', 'decide', join(checkout, 'examples/quorum/case.json')],
  sql: ['sql', 'select 1'],
};

try {
  console.log(machine());
  const idle = await timeNode('--eval', '');

  for (const [name, args] of Object.entries(commands)) {
    const { seconds } = await timeNode(join(checkout, 'dist/src/entry/lastro.js'), ...args);
    console.log(
      `${name.padEnd(14)} ${seconds.toFixed(3)} s; ${(seconds / idle.seconds).toFixed(1)}x an idle Node`,
    );
  }
} finally {
  await sandbox.close();
}
