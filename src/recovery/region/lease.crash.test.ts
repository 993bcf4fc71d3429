import { it } from 'vitest';
import {
  checkFailoverAndFailback,
  checkRenewerReplacement,
} from '../../../test/recovery/region-scenarios.ts';

const size = { processes: 70, minutes: 60 };

it.each(['primary', 'standby'] as const)(
  'with 70 processes per region, 200 ms lease store latency and the %s started first, no process exits in an hour, and only one region accepts orders through failover and failback',
  (first) => checkFailoverAndFailback(first, size),
);

it('with 70 processes on an embedded database and 200 ms lease store latency, only one renews the lease, and none exits in an hour', () =>
  checkRenewerReplacement(size));
