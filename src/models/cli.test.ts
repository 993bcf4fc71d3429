import pg from 'pg';
import { expect, it } from 'vitest';
import { runCommand } from '../../test/services/builders/command-line.ts';
import { register } from './cli.ts';

it.each(['train', 'monitor'])(
  'model %s rejects a nonexistent --as-of date before reading any data',
  async (command) => {
    const run = runCommand(register, ['model', command, 'giro_pj', '--as-of', '2026-02-31'], {
      pool: new pg.Pool(),
    });
    await expect(run).rejects.toThrow('--as-of: expected a day such as 2026-12-01, found "2026-02-31"');
  },
);
