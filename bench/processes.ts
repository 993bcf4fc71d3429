import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Db } from '../src/platform/postgres/pool.ts';

export const checkout = join(import.meta.dirname, '..');

export type Running = { pid: number; line: Record<string, unknown>; stop: () => Promise<void> };

/** Starts a program that prints one line of JSON when it is ready. */
export const start = async (args: string[], env: NodeJS.ProcessEnv): Promise<Running> => {
  const child: ChildProcess = spawn(process.execPath, args, {
    env: { ...process.env, ...env },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  if (!child.stdout || child.pid === undefined) throw new Error(`could not start ${args.join(' ')}`);
  const lines = createInterface(child.stdout);
  const first = await Promise.race([
    once(lines, 'line').then(([line]) => String(line)),
    once(child, 'exit').then(([code]) => {
      throw new Error(`${args.join(' ')} ended with ${String(code)} before it was ready`);
    }),
  ]);
  return {
    pid: child.pid,
    line: JSON.parse(first) as Record<string, unknown>,
    stop: async () => {
      if (child.exitCode !== null) return;
      child.kill('SIGTERM');
      await once(child, 'exit');
    },
  };
};

const ticksPerSecond = 100;

const statOf = (pid: number | string): { parent: number; cpuSeconds: number } | undefined => {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const fields = text
      .slice(text.lastIndexOf(')') + 2)
      .split(' ')
      .map(Number);
    // Fields 14 to 17 of proc(5): the user and system time of the process and of the children that it waited
    // for.
    const ticks = fields.slice(11, 15).reduce((sum, value) => sum + value, 0);
    return { parent: fields[1] ?? 0, cpuSeconds: ticks / ticksPerSecond };
  } catch {
    return undefined;
  }
};

/** CPU seconds that a process and its living children have used, from /proc (Linux). */
export const cpuSecondsOf = (pid: number): number => {
  let total = statOf(pid)?.cpuSeconds ?? 0;
  for (const entry of readdirSync('/proc')) {
    if (!/^\d+$/.test(entry)) continue;
    const stat = statOf(entry);
    if (stat?.parent === pid) total += stat.cpuSeconds;
  }
  return total;
};

/** Resident memory of a process in MiB. */
export const residentMiB = (pid: number): number => {
  const found = /VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'));
  return Number(found?.[1] ?? 0) / 1_024;
};

/** Returns the PID of a local PostgreSQL server's postmaster. Its child processes serve the connections. */
export const postmasterPid = async (db: Db): Promise<number> => {
  const { rows } = await db.query<{ folder: string }>("SELECT current_setting('data_directory') AS folder");
  return Number(readFileSync(join(rows[0]?.folder ?? '', 'postmaster.pid'), 'utf8').split('\n')[0]);
};

export type Measured = {
  readonly seconds: number;
  /** CPU seconds of the process, including its threads. */
  readonly cpuSeconds: number;
  readonly peakMb: number;
  readonly stdout: string;
  readonly ended: boolean;
};

/** Returns the CPU seconds of exited children (fields 16 and 17 of proc(5)), or zero outside Linux. */
const endedChildrenCpu = (): number => {
  try {
    const text = readFileSync('/proc/self/stat', 'utf8');
    const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
    return (Number(fields[13]) + Number(fields[14])) / 100;
  } catch {
    return 0;
  }
};

/** Runs a command and returns its wall time, CPU time, peak memory and output. */
export const measure = async (
  command: string,
  args: string[],
  {
    env = {},
    capSeconds = 900,
    exitCode = 0,
  }: { env?: NodeJS.ProcessEnv; capSeconds?: number; exitCode?: number } = {},
): Promise<Measured> => {
  const started = performance.now();
  const cpuBefore = endedChildrenCpu();
  const child = spawn(command, args, { env: { ...process.env, ...env }, stdio: ['ignore', 'pipe', 'pipe'] });
  const chunks: Buffer[] = [];
  const errors: Buffer[] = [];
  child.stdout.on('data', (chunk: Buffer) => chunks.push(chunk));
  child.stderr.on('data', (chunk: Buffer) => errors.push(chunk));
  let peakMb = 0;
  const watch = setInterval(() => {
    try {
      const status = readFileSync(`/proc/${child.pid}/status`, 'utf8');
      peakMb = Math.max(peakMb, Number(/VmHWM:\s+(\d+)/.exec(status)?.[1] ?? 0) / 1000);
    } catch {
      // The process exited between two polls, or this is not Linux.
    }
  }, 20);
  const cap = setTimeout(() => child.kill('SIGKILL'), capSeconds * 1_000);
  const [code, signal] = (await once(child, 'close')) as [number | null, string | null];
  clearInterval(watch);
  clearTimeout(cap);
  const ended = signal === null;
  if (ended && code !== exitCode)
    throw new Error(`${command} ${args.join(' ')} ended with ${code}: ${Buffer.concat(errors)}`);
  return {
    seconds: (performance.now() - started) / 1_000,
    cpuSeconds: endedChildrenCpu() - cpuBefore,
    peakMb,
    stdout: Buffer.concat(chunks).toString(),
    ended,
  };
};

/** The run that took the median time. */
export const median = (results: readonly Measured[]): Measured =>
  results.toSorted((a, b) => a.seconds - b.seconds)[Math.floor(results.length / 2)] as Measured;

/** CPU seconds that these processes and all their descendants have used, from /proc (Linux). */
export const cpuSecondsOfTrees = (roots: readonly number[]): number => {
  const all = readdirSync('/proc').flatMap((entry) => {
    const stat = /^\d+$/.test(entry) ? statOf(entry) : undefined;
    return stat ? [{ ...stat, pid: Number(entry) }] : [];
  });

  const members = new Set(roots);
  for (const pid of members) for (const each of all) if (each.parent === pid) members.add(each.pid);
  return all.reduce((total, { pid, cpuSeconds }) => total + (members.has(pid) ? cpuSeconds : 0), 0);
};
