import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';

const module = fileURLToPath(new URL('./local-user.ts', import.meta.url));

it.skipIf(process.getuid?.() !== 0)('a user without a name is identified by uid', async () => {
  const program = `const { localUser } = await import('${module}'); process.setuid(54321); console.log(localUser())`;
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program]);
  expect(stdout.trim()).toBe('uid 54321');
});
