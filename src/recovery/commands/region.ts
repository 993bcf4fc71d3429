import type { Command } from 'commander';
import { type CliContext, withOpened, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { acceptOrderLoss, type Holder, readHolder } from '../lease-store/records.ts';
import { systemClock } from '../lease-store/timing.ts';
import { type OpenedRegion, openRegion } from '../region/enter.ts';

const describeHolder = ({ region, at, alone }: Holder, hasExternalDatabase: boolean): string => {
  const copies = alone ? 'Its latest orders have no second copy.' : 'Every order has a second copy.';
  // Lastro does not know how far an external database has replicated.
  return `Active region: ${region}. Lease last renewed at ${at}.${hasExternalDatabase ? '' : ` ${copies}`}`;
};

/** Registers the `lastro region` commands. */
export const addRegionCommands = (program: Command, context: CliContext): void => {
  const withRegion = async (work: (region: OpenedRegion) => Promise<void>): Promise<void> => {
    const region = await openRegion(context.config());
    if (!region) throw new ExpectedError('REGION_LEASE is not set, so this installation has only one region');
    await withOpened(Promise.resolve(region), work);
  };
  const region = program
    .command('region')
    .description('show which region is active')
    .option('--json', 'print JSON')
    .addHelpText(
      'after',
      `
Examples:
  lastro region
  lastro region give-up      # the active region is lost, and so are its latest orders`,
    )
    .action(({ json }: { json?: boolean }) =>
      withRegion(async ({ store }) => {
        const holder = (await readHolder(store))?.holder;
        const text = holder
          ? describeHolder(holder, context.config().DATABASE_URL !== undefined)
          : 'No region has been active yet.';
        await writeOutput(context, json, holder ?? null, text);
      }),
    );
  region
    .command('give-up')
    .description("accept the loss of the active region's latest orders, so that a standby can take over")
    .option('--json', 'print JSON')
    .action((_options: unknown, command: Command) =>
      withRegion(async ({ store }) => {
        const ttlMs = context.config().REGION_LEASE_SECONDS * 1_000;
        if (!(await acceptOrderLoss(store, { ttlMs, clock: systemClock })))
          throw new ExpectedError('the active region is still renewing its lease; nothing was changed', 1);
        const { json } = command.optsWithGlobals<{ json?: boolean }>();
        await writeOutput(context, json, { givenUp: true }, 'A standby region can now take over.');
      }),
    );
};
