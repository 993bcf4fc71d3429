// @module-tag slow
import { expect, it, onTestFinished } from 'vitest';
import { openDesk } from '../../../test/services/builders/desk.ts';
import { openParts } from '../services.ts';
import { connectedProcesses } from './running.ts';

it('counts a service as soon as it has started', async () => {
  const desk = await openDesk({ worker: false });
  onTestFinished(desk.close);
  const { config, db } = desk.parts;
  const parts = await openParts({ config, databaseUrl: desk.databaseUrl }, { service: 'api', works: false });
  onTestFinished(parts.close);
  const before = await connectedProcesses(db);

  await parts.alerts.start();

  expect(await connectedProcesses(db)).toEqual({ ...before, api: before.api + 1 });
});
