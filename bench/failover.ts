// npm run bench -- failover [--lease 30]
// Loses a region under traffic while its replica lags, and runs `lastro region promote` at once. The lease is the limit:
// no region may take over before it expires. Needs an installed PostgreSQL, as test/recovery does.
import { parseArgs } from 'node:util';
import { installOnOwnServer } from '../test/recovery/own-installation.ts';
import { openTwoRegions } from '../test/recovery/own-regions.ts';
import { ownPostgresMissing } from '../test/services/servers/own-postgres.ts';
import { machine } from './machine.ts';

const { values } = parseArgs({ options: { lease: { type: 'string', default: '30' } } });
if (ownPostgresMissing) throw new Error(`this benchmark ${ownPostgresMissing}`);

await using opened = new AsyncDisposableStack();
const site = await installOnOwnServer(opened);
site.env['REGION_LEASE_SECONDS'] = values.lease;
const { traffic, first, second, loseFirst } = await openTwoRegions(opened, site);

const countMissing = async (): Promise<number> => {
  const present = new Set(await second.server.query('SELECT envelope_id FROM envelopes'));
  return traffic.acceptedIn(first).filter(({ key }) => !present.has(key)).length;
};

const lostAt = await loseFirst();
const lacked = await countMissing();
const promotion = await second.promote();
if (promotion.code !== 0) throw new Error(promotion.stderr);
const promotedSeconds = (Date.now() - lostAt) / 1_000;

await traffic.untilMoreIn(second, 1);
const outageSeconds = ((traffic.acceptedIn(second)[0]?.answeredAt ?? Number.NaN) - lostAt) / 1_000;

const lines = [
  machine(),
  `promoted after ${promotedSeconds.toFixed(1)} s`,
  `first order after ${outageSeconds.toFixed(1)} s, ${(outageSeconds / Number(values.lease)).toFixed(2)}× the lease`,
  `the replica lacked ${lacked} acknowledged orders, and ${await countMissing()} were lost`,
];
process.stdout.write(`${lines.join('\n')}\n`);
