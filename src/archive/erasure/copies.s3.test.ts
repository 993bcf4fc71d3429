import { expect, it, onTestFinished } from 'vitest';
import { startVersionedS3 } from '../../../test/services/servers/versioned-s3.ts';
import { parseConfig } from '../../platform/config.ts';
import { openConfiguredStore } from '../../platform/store/configured-store.ts';
import { copyPurger } from './copies.ts';

it.each([1_000, 7])(
  'a purge leaves only current object versions in a bucket and its replica, with %i entries per listing page',
  async (pageSize) => {
    Object.assign(process.env, { AWS_ACCESS_KEY_ID: 'test', AWS_SECRET_ACCESS_KEY: 'test' });
    const s3 = await startVersionedS3({ pageSize, replication: { store: 'replica' } });
    onTestFinished(s3.close);
    s3.add('store/other/kept', Buffer.from('old'));
    s3.add('store/other/kept', undefined);
    s3.add('store/table/0-live', Buffer.from('stays'));
    // With the live file first, a page ends between a delete marker and the version that it hides.
    const deleted = pageSize === 7 ? 20 : 1_100;
    for (let number = 1; number <= deleted; number++) {
      s3.add(`store/table/${number}`, Buffer.from('the erased person'));
      s3.add(`store/table/${number}`, undefined);
    }
    // An object that was deleted in the primary bucket, but whose delete marker has not reached the replica.
    s3.add('replica/table/late', Buffer.from('the erased person'));
    const config = parseConfig({
      OBJECT_STORE: 's3://store',
      OBJECT_STORE_REPLICAS: 's3://replica?region=us-east-1',
      AWS_ENDPOINT_URL: s3.endpoint,
    });
    const { store, close } = await openConfiguredStore(config);
    onTestFinished(close);
    const purge = copyPurger(config, store);
    expect(await purge(['table/'])).toBe(4 * deleted + 3);
    expect(Object.fromEntries([...s3.versions].map(([key, versions]) => [key, versions.length]))).toEqual({
      'store/other/kept': 2,
      'replica/other/kept': 2,
      'store/table/0-live': 1,
      'replica/table/0-live': 1,
    });
    expect(await purge(['table/'])).toBe(0);
  },
);
