import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runCommand } from '../../test/services/builders/command-line.ts';
import { type Desk, openDesk } from '../../test/services/builders/desk.ts';
import { loadCommands } from '../quorum/cli.ts';

const { register } = await loadCommands();

const file = 'signing-keys.json';

let desk: Desk;
beforeAll(async () => {
  desk = await openDesk({ worker: false });
});
afterAll(() => desk.close());

it('a running API does not replace a deleted key file', async () => {
  await rm(join(desk.home, file), { force: true });
  await desk.call('GET', '/.well-known/jwks.json');
  expect(await readdir(desk.home)).not.toContain(file);
});

it('`quorum keys list` does not replace a deleted key file', async () => {
  await rm(join(desk.home, file), { force: true });
  // The test database is elsewhere, so fake the data folder that shows that LASTRO_HOME has an embedded
  // database.
  await mkdir(join(desk.home, 'postgres', 'data'), { recursive: true });
  await writeFile(join(desk.home, 'postgres', 'data', 'PG_VERSION'), '');
  await expect(
    runCommand(register, ['quorum', 'keys', 'list'], { pool: desk.db, env: { LASTRO_HOME: desk.home } }),
  ).rejects.toThrow(`${file} is missing`);
  expect(await readdir(desk.home)).not.toContain(file);
});
