import { count, type Topic, url } from '../setting-schemas.ts';

export const regionTopic = {
  title: 'Second region',
  settings: {
    REGION_LEASE: {
      about:
        'Object store, in a third region, for the lease that determines which region accepts orders. AWS_REGION names this region. See `docs/operations/regions.md`.',
      schema: url('file', 's3').optional(),
    },
    REGION_LEASE_SECONDS: {
      about: 'Seconds without a lease renewal after which another region takes over.',
      schema: count(3, 3_600).default(30),
    },
  },
} as const satisfies Topic;
