// @module-tag slow
import { describe, expect, it } from 'vitest';
import {
  type MigrationProject,
  migrationProjects,
} from '../../../test/services/builders/migration-project.ts';
import type { MigrationView } from '../view.ts';

describe('migrate status', () => {
  const withProject = migrationProjects(18);
  const withPlan = (work: (project: MigrationProject, status: () => Promise<string>) => Promise<void>) =>
    withProject(
      'CREATE TABLE dbo.Cota (Id int PRIMARY KEY); INSERT INTO dbo.Cota VALUES (1)',
      async (project) => {
        await project.draft();
        await work(project, async () => (await project.lastro('status', 'p')).stdout);
      },
    );

  it('says why a transformation failed, and keeps the phase in JSON', () =>
    withPlan(async ({ write, run, lastro }, status) => {
      await write('transform/10.check.sql', 'SELECT 1');
      await expect(run()).rejects.toThrow();

      expect(await status()).toMatch(/^p: failed .*\n.*10.check.sql: expected no rows/);
      expect(await status()).toMatch(/transform \S+, not finished/);
      expect((await lastro('status')).stdout).toMatch(/^p: failed /);
      expect(JSON.parse((await lastro('status', 'p', '--json')).stdout).phase).toBe('copying');
    }));

  it('reports a failed validation until the next run, after which its proof stays unfinished', () =>
    withPlan(async ({ run, validate, sql }, status) => {
      await run();
      await sql('DELETE FROM p.cota');
      await expect(validate()).rejects.toThrow();
      expect(await status()).toMatch(/^p: failed .*\n.*Source and target differ/);

      await run();
      expect(await status()).toMatch(/^p: copied, .*proof +\S+, not finished/s);
    }));

  it('calls a run interrupted once its lease has expired', () =>
    withPlan(async ({ run, sql }, status) => {
      await run();
      // What a process leaves if it is killed during the transformation.
      await sql(`UPDATE runs SET state = 'running', finished_at = NULL;
        UPDATE migrations SET state = 'copying', phase = 'copying', stages = stages #- '{transform,to}';
        UPDATE leases SET holder = 'killed', expires_at = now() + interval '1 hour'`);
      expect(await status()).toMatch(/^p: copying, .*transform \S+ to now/s);

      await sql('UPDATE leases SET expires_at = now()');
      expect(await status()).toMatch(/^p: interrupted .*transform \S+, not finished/s);
    }));

  it('calls no table identical before it is copied', () =>
    withPlan(async ({ write, run }, status) => {
      await write('ddl/15-regra.sql', 'ALTER TABLE cota ADD CHECK (id > 1)');
      await expect(run()).rejects.toThrow('Cannot load p.cota');

      expect(await status()).toContain('dbo.Cota → p.cota: not copied yet');
    }));

  it('shows the freeze that cutover printed, which includes its commands', () =>
    withPlan(async ({ cutover, lastro }) => {
      const { stdout } = await cutover('--freeze', 'sleep 0.5', '--switch', 'sleep 0.5');
      const { stages, certificate }: MigrationView = JSON.parse(
        (await lastro('status', 'p', '--json')).stdout,
      );
      const freeze = stages.find(({ stage }) => stage === 'freeze');
      const [from, to] = [Date.parse(freeze?.from ?? ''), Date.parse(freeze?.to ?? '')];

      expect(stdout).toContain(`The source was frozen for ${((to - from) / 1_000).toFixed(1)} s.`);
      expect(to - Date.parse(certificate?.issuedAt ?? '')).toBeGreaterThanOrEqual(500);
    }));
});
