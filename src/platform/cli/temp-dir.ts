import { hash } from 'node:crypto';
import { readFileSync, readlinkSync, rmSync } from 'node:fs';
import { mkdir, readdir, rm, stat, utimes } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { codeOf } from '../../shared/errors.ts';
import { ExpectedError } from '../errors.ts';

// A process removes its temporary files on exit, but cannot if it is killed. Each process therefore uses a
// folder whose name identifies it, and later processes remove the folders of dead ones.

const heartbeatIntervalMs = 10 * 60_000;

/**
 * A process on another machine cannot be inspected, so its folder is kept until its heartbeat is this old.
 */
const staleAfterMs = 24 * 3_600_000;

type ProcessIdentity = { pid: number; started: string; machine: string };

/**
 * Reads a process's state (field 3) and start time (field 22, in clock ticks since boot) from
 * /proc/<pid>/stat.
 */
const statOf = (pid: number | 'self'): { state: string; started: string } | undefined => {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // The program name is in parentheses and may itself contain parentheses.
    const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
    return { state: fields[0] ?? '', started: fields[19] ?? '' };
  } catch {
    return undefined;
  }
};

/**
 * Identifies the scope in which a pid is meaningful: this boot and this pid namespace. Outside Linux it uses
 * the host name.
 */
const thisMachine = (): string => {
  let name = hostname();
  try {
    const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
    name = `${boot} ${readlinkSync('/proc/self/ns/pid')}`;
  } catch {
    // This system has no /proc, so the host name identifies the machine.
  }
  return hash('sha256', name).slice(0, 16);
};

const thisProcess = (): ProcessIdentity => ({
  pid: process.pid,
  started: statOf('self')?.started ?? '0',
  machine: thisMachine(),
});

const nameOf = ({ pid, started, machine }: ProcessIdentity): string => `process-${pid}-${started}-${machine}`;

const identityOf = (name: string): ProcessIdentity | undefined => {
  const [, pid, started, machine] = /^process-(\d{1,10})-(\d{1,20})-([0-9a-f]{16})$/.exec(name) ?? [];
  return pid && started && machine ? { pid: Number(pid), started, machine } : undefined;
};

/** Whether a process is running or is a zombie. */
export const processExists = (pid: number): boolean => {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    // EPERM means that the process exists but belongs to another user.
    return codeOf(error) !== 'ESRCH';
  }
};

/** Whether a process on this machine has ended. A reused pid is detected by its different start time. */
const hasEnded = ({ pid, started }: ProcessIdentity): boolean => {
  if (!processExists(pid)) return true;
  const found = statOf(pid);
  return found !== undefined && (found.started !== started || found.state === 'Z');
};

/**
 * Returns a name for this process that lets `isProcessRunning` tell it from a later process with the same
 * pid.
 */
export const processName = (): string => nameOf(thisProcess());

/** Whether the process with this `processName` is running on this machine. */
export const isProcessRunning = (name: string): boolean => {
  const identity = identityOf(name);
  return identity?.machine === thisMachine() && !hasEnded(identity);
};

const made = new Map<string, Promise<string>>();

/**
 * Returns this process's temporary folder under `<home>/tmp`. It is removed on exit. If the process is
 * killed, the next process that creates its own folder (or `removeDeadWorkFolders`) removes it. Folders of
 * live processes are never touched.
 */
export const workFolder = async (home: string): Promise<string> => {
  let folder = made.get(home);
  if (!folder) {
    folder = makeFolder(home);
    made.set(home, folder);
    folder.catch(() => made.delete(home));
  }
  return folder;
};

/** Removes the contents of this process's folders, between two commands that share the process. */
export const emptyWorkFolders = async (): Promise<void> => {
  for (const folder of foldersToRemove) {
    for (const name of await readdir(folder)) await rm(join(folder, name), { recursive: true, force: true });
  }
};

const foldersToRemove = new Set<string>();

/** One exit listener removes all folders, since a process can use many `LASTRO_HOME` folders. */
const removeAtExit = (folder: string): void => {
  if (foldersToRemove.size === 0)
    process.once('exit', () => {
      for (const one of foldersToRemove) rmSync(one, { recursive: true, force: true });
    });
  foldersToRemove.add(folder);
};

const makeFolder = async (home: string): Promise<string> => {
  const folder = join(home, 'tmp', processName());
  await mkdir(folder, { recursive: true }).catch((cause: unknown) => {
    if (!['EACCES', 'EPERM', 'EROFS', 'ENOTDIR', 'ENOENT'].includes(codeOf(cause))) throw cause;
    throw new ExpectedError(
      `cannot write to ${home} (${codeOf(cause)}); set LASTRO_HOME to a writable folder`,
      1,
      { cause },
    );
  });
  removeAtExit(folder);
  setInterval(() => {
    const now = new Date();
    utimes(folder, now, now).catch(() => {});
  }, heartbeatIntervalMs).unref();
  await removeDeadWorkFolders(home);
  return folder;
};

/** Removes the work folders of dead processes and returns their names. */
export const removeDeadWorkFolders = async (home: string): Promise<string[]> => {
  const parent = join(home, 'tmp');
  const machine = thisMachine();
  const removed: string[] = [];
  const names = await readdir(parent).catch(() => []);
  for (const name of names) {
    const identity = identityOf(name);
    if (!identity) continue;
    const path = join(parent, name);
    const dead = identity.machine === machine ? hasEnded(identity) : await isStale(path);
    if (!dead) continue;
    // Two processes may remove the same folder at once, so missing files are not an error.
    await rm(path, { recursive: true, force: true, maxRetries: 2 });
    removed.push(name);
  }
  return removed;
};

const isStale = async (path: string): Promise<boolean> => {
  const found = await stat(path).catch(() => undefined);
  return found !== undefined && Date.now() - found.mtimeMs > staleAfterMs;
};
