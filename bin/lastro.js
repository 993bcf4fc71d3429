#!/usr/bin/env node
// The `lastro` command. Lastro needs Node 24, so on an older Node this file starts the one installed with the package.
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { Socket } from 'node:net';
import { fileURLToPath } from 'node:url';
import { bundledNode, failWithoutNode, isNodeTooOld } from './bundled-node.js';

/** Descriptor of a pipe that closes when the launcher exits, even by SIGKILL. */
const launcherPipe = 3;

const runOnBundledNode = () => {
  if (process.env.LASTRO_LAUNCHED) failWithoutNode("it is the package's own Node");

  const child = spawn(bundledNode(), [fileURLToPath(import.meta.url), ...process.argv.slice(2)], {
    stdio: ['inherit', 'inherit', 'inherit', 'pipe'],
    env: { ...process.env, LASTRO_LAUNCHED: '1' },
  });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => child.kill(signal));
  child.once('error', (error) => failWithoutNode(`the package's own Node did not start (${error.message})`));
  child.once('exit', (code, signal) => {
    if (signal === null) process.exit(code);
    process.removeAllListeners(signal);
    process.kill(process.pid, signal);
  });
};

/** A supervisor that kills the launcher means to kill Lastro: an orphan would keep its ports and leases. */
const exitWithLauncher = () => {
  delete process.env.LASTRO_LAUNCHED;
  new Socket({ fd: launcherPipe, writable: false })
    .on('error', () => {})
    .on('close', () => process.kill(process.pid, 'SIGKILL'))
    .resume()
    .unref();
};

if (isNodeTooOld) {
  runOnBundledNode();
} else {
  if (process.env.LASTRO_LAUNCHED) exitWithLauncher();
  // A checkout runs its current source; the package has only the compiled form.
  const source = new URL('../src/entry/lastro.ts', import.meta.url);
  await import(existsSync(source) ? source.href : '../dist/src/entry/lastro.js');
}
