import { join } from 'node:path';
import { type Command, Option } from 'commander';
import { type CliContext, write, writeOutput } from '../../src/platform/cli/context.ts';
import { effect } from '../../src/platform/cli/effects.ts';
import { integerOption } from '../../src/platform/cli/numbers.ts';
import { ExpectedError } from '../../src/platform/errors.ts';
import { copyExamples } from './run-command.ts';

const parts = ['orders', 'reports', 'companies', 'data', 'migration', 'models'] as const;

type Options = { only?: (typeof parts)[number][]; days: number; json?: boolean };

const help = `
Needs a running "lastro up". Parts that already have demo data are skipped. The data is stored in LASTRO_HOME,
so do not use a home with real data.

Examples:
  $ npx lastro sandbox demo
  $ npx lastro sandbox demo --only orders reports --days 7`;

/** `lastro sandbox demo`: fills the portal's pages with made-up data. */
export const registerDemo = (sandbox: Command, context: CliContext): void => {
  effect(sandbox.command('demo'), 'writes')
    .description('fill the portal with synthetic data')
    .addOption(new Option('--only <parts...>', 'fill only these parts').choices(parts))
    .option('--days <n>', 'days of past orders', integerOption(1, 90), 30)
    .option('--json', 'print the result as JSON')
    .addHelpText('after', help)
    .action(async ({ only = [...parts], days, json }: Options) => {
      const config = context.config();
      for (const name of ['PARTNERS_URL', 'OIDC_ISSUER'] as const)
        if (config[name] !== undefined)
          throw new ExpectedError(
            `${name} is set: the demo adds synthetic orders, and runs only with the sandbox of "lastro up"`,
          );
      const api = `http://127.0.0.1:${config.LASTRO_PORT}`;
      const [{ steps }, { linkOf, signIn }] = await Promise.all([
        import('./steps.ts'),
        import('./session.ts'),
      ]);
      // Check that the API accepts the sandbox's users before writing anything.
      await (await signIn({ api, context }, 'ana.operadora'))('GET', '/v1/areas');

      const db = await context.postgres();
      const examples = await copyExamples(join(config.LASTRO_HOME, 'sandbox-demo'));
      const demo = { context, db, api, days, examples };

      const made: { part: string; made: string | null }[] = [];
      for (const part of parts.filter((one) => only.includes(one))) {
        await write(context.stderr, `lastro: filling ${part}\n`);
        made.push({ part, made: await steps[part](demo) });
      }
      const portal = await linkOf(demo);
      const lines = made.map((one) => `${one.part.padEnd(10)} ${one.made ?? 'already there'}`);
      await writeOutput(context, json, { portal, parts: made }, [...lines, '', `Open ${portal}`].join('\n'));
    });
};
