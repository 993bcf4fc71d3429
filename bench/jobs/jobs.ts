// npm run bench -- jobs [--only PATTERN] [--scale 1] [--entry FILE]
// Times the jobs of the four guides through each interface, on a small input and on ten times as much. Each input gets a
// new installation. CPU time includes PostgreSQL, the services and the stand-ins. `--only` matches the inputs' shapes.
import { execFileSync } from 'node:child_process';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { machine } from '../machine.ts';
import { checkout } from '../processes.ts';
import { creditWorkloads } from './credit.ts';
import { deskWorkloads } from './desk.ts';
import { medallionWorkloads } from './medallion.ts';
import { migrationWorkloads } from './migration.ts';
import { openSite, type Step, type Work, type Workload } from './site.ts';

const { values } = parseArgs({
  options: {
    only: { type: 'string', default: '' },
    scale: { type: 'string', default: '1' },
    entry: { type: 'string' },
  },
});

if (values.entry === undefined) {
  await mkdir(join(checkout, 'portal/dist'), { recursive: true });
  execFileSync(process.execPath, ['scripts/build-package.ts'], { cwd: checkout, stdio: 'inherit' });
}
const entry = values.entry ?? join(checkout, 'dist/src/entry/lastro.js');

type Timed = Pick<Step, 'job' | 'via'> & { readonly cpu: number; readonly floor: number | undefined };

const timeSteps = async ({ prepare }: Workload, size: number): Promise<Timed[]> => {
  await using site = await openSite(entry);
  const cpuOf = async (work: Work): Promise<number> => {
    const before = site.cpuSeconds();
    await work();
    return site.cpuSeconds() - before;
  };

  return await Array.fromAsync(await prepare(site, size), async ({ job, via, run, floor }) => ({
    job,
    via,
    cpu: await cpuOf(run),
    floor: floor && (await cpuOf(floor)),
  }));
};

/** The kernel counts CPU time in hundredths of a second. */
const ratio = (one: number, other: number): string => `${(one / Math.max(other, 0.01)).toFixed(1)}×`;

console.log(machine());
console.log('| Input | Job | Interface | Small | Large | Growth | Floor of the large | Beside the floor |');

for (const workload of [...deskWorkloads, ...medallionWorkloads, ...migrationWorkloads, ...creditWorkloads]) {
  if (!new RegExp(values.only).test(workload.shape)) continue;

  const size = Math.ceil(workload.size * Number(values.scale));
  const [small, large] = [await timeSteps(workload, size), await timeSteps(workload, 10 * size)];

  for (const [at, { job, via, cpu, floor }] of large.entries()) {
    const before = small[at]?.cpu ?? 0;
    const input = at === 0 ? `${size.toLocaleString('en-US')} ${workload.shape}` : '';
    const beside = floor === undefined ? ['', ''] : [`${floor.toFixed(2)} s`, ratio(cpu, floor)];
    const cells = [
      input,
      job,
      via,
      `${before.toFixed(2)} s`,
      `${cpu.toFixed(2)} s`,
      ratio(cpu, before),
      ...beside,
    ];
    console.log(`| ${cells.join(' | ')} |`);
  }
}
