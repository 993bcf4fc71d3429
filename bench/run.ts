// npm run bench -- NAME [OPTIONS]
import { spawnSync } from 'node:child_process';
import { basename, join } from 'node:path';
import { benchmarks } from './benchmarks.ts';

const scripts = new Map(Object.keys(benchmarks).map((path) => [basename(path, '.ts'), path]));
const [name = '', ...options] = process.argv.slice(2);
const script = scripts.get(name);

if (script) {
  const args = [join(import.meta.dirname, script), ...options];
  process.exitCode = spawnSync(process.execPath, args, { stdio: 'inherit' }).status ?? 1;
} else {
  const names = [...scripts.keys()].sort().join('\n  ');
  process.stderr.write(`Usage: npm run bench -- NAME [OPTIONS]\n\nNAME is one of:\n  ${names}\n`);
  process.exitCode = 2;
}
