// @module-tag slow
import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';

const scriptFor = (shell) =>
  execFileSync(process.execPath, [join(import.meta.dirname, '../lastro.ts'), 'completion', shell], {
    encoding: 'utf8',
  });

const cases = [
  ['lastro pip', ['pipeline']],
  ['lastro quorum ex', ['explain']],
  ['lastro quorum explain case.json --lan', ['--language']],
];

const drivers = {
  bash: (line) =>
    `COMP_WORDS=(${line}); COMP_CWORD=${line.split(' ').length - 1}; _lastro; echo "\${COMPREPLY[@]}"`,
  fish: (line) => `complete -C '${line}' | string split -f1 \\t | string join ' '`,
};

describe('shell completion', () => {
  it.for(Object.entries(drivers))(
    'completes commands, subcommands and flags in the %s shell',
    ([shell, drive], { skip }) => {
      skip(spawnSync(shell, ['--version']).error !== undefined, `${shell} is not installed`);
      const script = [scriptFor(shell), ...cases.map(([line]) => drive(line)), 'true'].join('\n');
      const lines = execFileSync(shell, ['-c', script], { encoding: 'utf8', cwd: import.meta.dirname })
        .trim()
        .split('\n');
      expect(lines.map((line) => line.split(' '))).toEqual(cases.map(([, words]) => words));
    },
  );
});
