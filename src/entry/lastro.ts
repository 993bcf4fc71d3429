#!/usr/bin/env node
import { Console } from 'node:console';
import { existsSync } from 'node:fs';
import { enableCompileCache, syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { findHome } from '../platform/home-dir.ts';
import { serveCommands, warmArgument } from '../platform/jobs/warm-process.ts';

/**
 * Enables Node's compile cache (stripped types and bytecode) in LASTRO_HOME. This saves half the CPU time of
 * a short command, and 0.7 s of a consolidation with its worker threads. Does nothing if LASTRO_HOME does not
 * exist, so that `--help` or a quorum command creates no folder.
 */
const setUpCompileCache = (home: string): void => {
  if (!existsSync(home)) return;
  const folder = join(home, 'cache', 'node');
  enableCompileCache(folder);
  // Worker threads find Node's compile cache through this variable.
  process.env.NODE_COMPILE_CACHE ??= folder;
};

setUpCompileCache(findHome(process.env));
// Imported only now, because static imports would be compiled before Node's compile cache is enabled.
const { runCommandLine } = await import('./command-line.ts');
const args = process.argv.slice(2);
if (args.includes('--json')) {
  // A definition file may call `console.log`, whose text must not precede the JSON. Lastro itself never calls it.
  const { log, info, debug, dir, dirxml, table } = new Console(process.stderr);
  Object.assign(console, { log, info, debug, dir, dirxml, table });
  syncBuiltinESMExports();
}

process.exitCode =
  args[0] === warmArgument && process.connected
    ? await serveCommands((each) => runCommandLine(process, each))
    : await runCommandLine(process, args);

const { hasAbandonedFiles } = await import('../platform/cli/definition-imports.ts');
if (hasAbandonedFiles()) {
  process.stdout.write('', () => process.stderr.write('', () => process.exit()));
}
