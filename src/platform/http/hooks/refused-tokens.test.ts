import { expect, it } from 'vitest';
import { openMetrics } from '../../metrics.ts';
import { watchRefusedTokens } from './refused-tokens.ts';

it('a metric reports an IP address with many rejected tokens until a minute after the rejections stop', async () => {
  const metrics = openMetrics('test');
  let now = 600_000;
  const refused = watchRefusedTokens(metrics, () => now);
  const reported = async () =>
    (await metrics.getSingleMetric('lastro_refused_tokens')?.get())?.values.map(({ labels, value }) => [
      labels['address'],
      value,
    ]);
  for (let count = 0; count < 120; count++) refused('203.0.113.7');
  refused('198.51.100.1');
  expect(await reported()).toEqual([['203.0.113.7', 120]]);
  now += 60_000;
  expect(await reported()).toEqual([['203.0.113.7', 120]]);
  now += 60_000;
  expect(await reported()).toEqual([]);
});
