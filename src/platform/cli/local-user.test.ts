import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it, onTestFinished, vi } from 'vitest';
import { runOrigin } from '../jobs/runs.ts';
import { localUser } from './local-user.ts';

const module = fileURLToPath(new URL('./local-user.ts', import.meta.url));

it('LASTRO_OPERATOR names the person in records and in runs', () => {
  vi.stubEnv('LASTRO_OPERATOR', 'maria.souza');
  onTestFinished(() => void vi.unstubAllEnvs());

  expect([localUser(), runOrigin().startedBy]).toEqual(['maria.souza', 'maria.souza']);
});

it.skipIf(process.getuid?.() !== 0)('a user without a name is identified by uid', async () => {
  const program = `const { localUser } = await import('${module}'); process.setuid(54321); console.log(localUser())`;
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program]);
  expect(stdout.trim()).toBe('uid 54321');
});
