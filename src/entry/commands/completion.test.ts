// @module-tag slow
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';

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

/** What the shell offers for each line, in a folder that holds only `pipes.csv`. */
function completionsIn(shell, lines) {
  const folder = mkdtempSync(join(tmpdir(), 'lastro-completion-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'pipes.csv'), '');

  const script = [scriptFor(shell), ...lines.map(drivers[shell]), 'true'].join('\n');
  const output = execFileSync(shell, ['-c', script], { encoding: 'utf8', cwd: folder });
  return output
    .trim()
    .split('\n')
    .map((line) => line.split(' '));
}

const isMissing = (shell) => spawnSync(shell, ['--version']).error !== undefined;

describe('shell completion', () => {
  it.for(Object.keys(drivers))(
    'completes commands, subcommands and flags in the %s shell',
    (shell, { skip }) => {
      skip(isMissing(shell), `${shell} is not installed`);

      expect(
        completionsIn(
          shell,
          cases.map(([line]) => line),
        ),
      ).toEqual(cases.map(([, words]) => words));
    },
  );

  it('offers file names in fish to a command that takes files, even if it has subcommands', ({ skip }) => {
    skip(isMissing('fish'), 'fish is not installed');

    expect(completionsIn('fish', ['lastro load pip', 'lastro quorum explain pip'])).toEqual([
      ['pipes.csv'],
      ['pipes.csv'],
    ]);
  });
});
