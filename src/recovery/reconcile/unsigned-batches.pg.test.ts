// @module-tag slow

import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { archivedRows, order } from '../../../test/archive/test-archive.ts';
import { type Installation, maintain, openInstallation } from '../../../test/recovery/installation.ts';
import { openSnapshots, type Snapshots } from '../../../test/recovery/snapshots.ts';
import { withArchive } from '../../archive/dependencies.ts';
import { archiveOrders } from '../../archive/run/run.ts';
import { archivedOrdersTable } from '../../archive/table/schema.ts';
import type { Failpoint } from '../../archive/writing/dependencies.ts';
import { rootKey, rootsFolder } from '../../archive/writing/verify.ts';
import { commit, loadTable } from '../../lake/lake.ts';
import { orderStore } from '../../orders/store/archived.ts';

let site: Installation;
let snapshots: Snapshots;

beforeEach(async () => {
  site = await openInstallation();
  snapshots = await openSnapshots(site);
});
afterEach(async () => {
  await snapshots.close();
  await site.close();
});

const archivedIds = async (): Promise<string[]> =>
  (await site.withLake(archivedRows)).map((row) => row.ordem_id).sort();

const killRunAt = async (killedAt: Failpoint): Promise<void> => {
  const failpoint = (point: string): void => {
    if (point === killedAt) throw new Error('killed');
  };
  const run = withArchive(site.context(), (deps) =>
    archiveOrders({ ...deps, orderStore, failpoint }, deps.request),
  );
  await expect(run).rejects.toThrow('killed');
};

const killRunAfterCommit = async (): Promise<void> => {
  await site.dynamo.load([order('a1')]);
  await killRunAt('after-commit');
};

/** Adds an empty snapshot, since the newest never expires, and lets the others expire. */
const expireSnapshots = async (): Promise<void> => {
  await site.withLake(async (lake) => {
    const table = await loadTable(lake, archivedOrdersTable);
    const change = { table, replace: [], with: [], summary: { test: 'later' } };
    await commit({ lake, pool: site.pool() }, { fence: 'none' }, [change]);
  });
  site.passDays(6);
  await maintain(site);
  await site.lastro('hold', 'OTHER', '--kind', 'area', '--reason', 'publishes the journal');
};

const reconciliation = ['database', 'restored', '--reason', 'test'];

describe('archive batches that share a commit', () => {
  it.each(['with', 'without'])(
    'a restore %s the journal recovers the signed batch, and undoes only the unsigned ones',
    async (journal) => {
      await site.dynamo.load([order('old')]);
      await site.lastro('archive', 'run');
      const restore = await snapshots.take();

      await site.dynamo.load(['A', 'B', 'C'].map((id) => order(id, { area_id: { S: id } })));
      await killRunAt('after-publish');
      const { rows } = await site
        .pool()
        .query("SELECT batch_id, snapshot_id FROM archive_batches WHERE area_id IN ('A', 'C')");
      expect(rows).toMatchObject([{}, { snapshot_id: rows[0].snapshot_id }]);
      await site.withLake(async ({ store }) => {
        for (const row of rows) await store.remove(rootKey(row.batch_id));
      });

      await restore();
      if (journal === 'without') {
        await rm(join(site.folder, 'store/journal'), { recursive: true });
        await site.pool().query('DELETE FROM journal_segments; UPDATE recovery_state SET journal_url = NULL');
      }

      expect(await site.lastro(...reconciliation)).toMatchObject({
        reconciliation: { archive: { batches: 1, undoneBatches: 2 } },
      });
      expect(await archivedIds()).toEqual(['B', 'old']);
      expect(await site.lastro('archive', 'run')).toMatchObject({ archived: 2, removed: 3 });
      expect(await archivedIds()).toEqual(['A', 'B', 'C', 'old']);
    },
  );
});

describe('an archive batch whose Iceberg snapshot has expired', () => {
  it.each(['before', 'after'])(
    'an unsigned archive batch whose snapshot has expired is undone, leaving no duplicates, if the database is restored to %s its commit',
    async (when) => {
      const before = await snapshots.take();
      await killRunAfterCommit();
      const restore = when === 'before' ? before : await snapshots.take();
      await expireSnapshots();
      await restore();
      const reconciled = await site.lastro(...reconciliation);
      await site.lastro('archive', 'run');
      expect(await archivedIds()).toEqual(['a1']);
      expect(reconciled).toMatchObject({ reconciliation: { archive: { undoneBatches: 1 } } });

      await before();
      await site.lastro(...reconciliation);
      expect(await archivedIds()).toEqual(['a1']);
    },
  );

  it('an archive batch that fails verification is removed from the archive table, even if its Iceberg snapshot has expired', async () => {
    await killRunAfterCommit();
    await expireSnapshots();
    await site.pool().query(`UPDATE archive_receipts SET version_hash = sha256('another')`);
    expect((await site.attempt('archive', 'run')).error).toContain('failed verification');
    await site.lastro('archive', 'run');
    expect(await archivedIds()).toEqual(['a1']);
  });
});

describe('an archive batch whose signed root is lost', () => {
  it('reconciliation keeps and reports an archive batch whose signed Merkle root is lost, if its orders were already deleted from DynamoDB', async () => {
    const restore = await snapshots.take();
    await site.dynamo.load([order('a1')]);
    await site.lastro('archive', 'run');
    await site.withLake(async ({ store }) => {
      for await (const { key } of store.list(rootsFolder)) await store.remove(key);
    });
    await restore();
    const outcome = await site.attempt(...reconciliation);
    expect(await archivedIds()).toEqual(['a1']);
    expect(outcome).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('has no signed root') });
  });
});

it('a restored database finds the orders that a corrected mapping has moved since', async () => {
  const required = ['cliente_requisitante_id', 'data_criacao', 'data_atualizacao', 'status_ordem'];
  const attributes = { ...Object.fromEntries(required.map((name) => [name, name])), area_id: '=CRD09' };
  const beforeArchiving = await snapshots.take();
  await site.dynamo.load([order('a1')]);
  await site.lastro('archive', 'run');
  const beforeMoving = await snapshots.take();

  const mapping = join(site.env.LASTRO_HOME ?? '', 'mapping.json');
  await writeFile(mapping, JSON.stringify({ key: { name: 'ordem_id', type: 'S' }, attributes }));
  site.env.LASTRO_ORDERS_MAPPING = mapping;
  await site.lastro('archive', 'run');

  for (const restore of [beforeMoving, beforeArchiving]) {
    await restore();
    expect(await site.lastro(...reconciliation)).toMatchObject({
      reconciliation: { archive: { deletedOrders: 0 } },
    });
    expect(await site.lastro('archive', 'restore', '--area', 'CRD09', '--dry-run')).toEqual({
      'would be restored': 1,
    });
  }
});
