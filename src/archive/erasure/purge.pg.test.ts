// @module-tag slow

import { expect, it, onTestFinished } from 'vitest';
import { cpfOf } from '../../../sandbox/documents.ts';
import { endRetention, order } from '../../../test/archive/test-archive.ts';
import { objectsNaming, openInstallation } from '../../../test/recovery/installation.ts';
import { openSnapshots } from '../../../test/recovery/snapshots.ts';
import { parseTableName } from '../../lake/iceberg/catalog.ts';
import { commitTable } from '../../lake/iceberg/commit.ts';
import type { TableMetadata } from '../../lake/iceberg/metadata.ts';
import { archivedOrdersTable } from '../table/schema.ts';

const weekMs = 7 * 86_400_000;

const changes: Record<string, (metadata: TableMetadata) => TableMetadata> = {
  'a writer dated its snapshots in the future': (metadata) => ({
    ...metadata,
    snapshots: metadata.snapshots.map((snapshot) => ({ ...snapshot, 'timestamp-ms': Date.now() + weekMs })),
  }),
  'another engine set a retention on the main branch': (metadata) => ({
    ...metadata,
    refs: {
      main: {
        type: 'branch',
        'snapshot-id': metadata['current-snapshot-id'] as string,
        'min-snapshots-to-keep': 10,
        'max-snapshot-age-ms': weekMs,
      },
    },
  }),
};

it.each(Object.entries(changes))(
  "an erasure leaves no copy of the person's id in the object store, even if Iceberg metadata would keep old snapshots: %s",
  async (_, change) => {
    const site = await openInstallation();
    const snapshots = await openSnapshots(site);
    onTestFinished(async () => {
      await snapshots.close();
      await site.close();
    });
    const [erased, other] = [cpfOf(123_456_789), cpfOf(987_654_321)];
    await site.dynamo.load(
      [erased, other].map((cpf, at) => order(`o${at}`, { cliente_requisitante_id: { S: cpf } })),
    );
    await endRetention(site.pool(), 'CRD01');
    await site.lastro('archive', 'run');
    await site.withLake((lake) =>
      commitTable(lake, parseTableName(archivedOrdersTable), undefined, async ({ metadata }) =>
        change(metadata),
      ),
    );
    expect(await objectsNaming(site, [erased])).not.toEqual([]);

    await site.lastro('erase', erased, '--reference', 'LGPD-1');

    expect(await objectsNaming(site, [erased])).toEqual([]);
    expect(await objectsNaming(site, [other])).not.toEqual([]);
  },
);
