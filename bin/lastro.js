#!/usr/bin/env node
// The `lastro` command. It starts the Node that is installed with the package, unless it already runs on that
// version or a newer Node 24.
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { Socket } from 'node:net';
import { fileURLToPath } from 'node:url';
import { bundledNode, failWithoutNode, isNodeTooOld, prefersBundledNode } from './bundled-node.js';

/** Descriptor of a pipe that closes when the launcher exits, even by SIGKILL. */
const launcherPipe = 3;

const runOnThisNode = async () => {
  // A checkout runs its current source; the package has only the compiled form.
  const source = new URL('../src/entry/lastro.ts', import.meta.url);
  await import(existsSync(source) ? source.href : '../dist/src/entry/lastro.js');
};

const runOnBundledNode = () => {
  if (process.env.LASTRO_LAUNCHED) failWithoutNode("it is the package's own Node");

  // Options such as `--import` and `--env-file` must keep their effect. An older Node's may not exist in Node 24.
  const nodeOptions = isNodeTooOld ? [] : process.execArgv;
  const args = [...nodeOptions, fileURLToPath(import.meta.url), ...process.argv.slice(2)];
  const child = spawn(bundledNode(), args, {
    stdio: ['inherit', 'inherit', 'inherit', 'pipe'],
    env: { ...process.env, LASTRO_LAUNCHED: '1' },
  });

  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'];
  const forward = (signal) => child.kill(signal);
  for (const signal of signals) {
    process.on(signal, forward);
  }

  child.once('error', async (error) => {
    if (isNodeTooOld) {
      failWithoutNode(`the package's own Node did not start (${error.message})`);
    }

    // The bundled binary does not start without glibc, as on Alpine. This Node works too.
    for (const signal of signals) {
      process.off(signal, forward);
    }
    await runOnThisNode();
  });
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

if (isNodeTooOld || (!process.env.LASTRO_LAUNCHED && prefersBundledNode())) {
  runOnBundledNode();
} else {
  if (process.env.LASTRO_LAUNCHED) {
    exitWithLauncher();
  }
  await runOnThisNode();
}
