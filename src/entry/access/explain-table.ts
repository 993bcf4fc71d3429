import { type CliContext, withOpened, writeOutput } from '../../platform/cli/context.ts';

/** `lastro access explain --table`: prints who can read which rows and columns of a lake table, and why. */
export const explainTable = async (context: CliContext, name: string, json?: boolean): Promise<void> => {
  const { configuredPolicies, loadTable, openConfiguredLake, readerPolicy } = await import(
    '../../lake/lake.ts'
  );
  const [config, pool] = [context.config(), await context.postgres()];
  const policies = await configuredPolicies(config, pool);
  const { readers, area, personal, purposes, closed, reasons } = await withOpened(
    openConfiguredLake({ config, pool }),
    async ({ lake }) => readerPolicy(lake, policies, await loadTable(lake, name)),
  );
  const who =
    typeof readers === 'string'
      ? { lake: 'every token with lake:read', admin: 'administrators of all areas' }[readers]
      : `the areas ${readers.areas.join(', ')}`;
  const columns = [...personal].map(([column, { shown, erase }]) => ({
    column,
    shown,
    erase: erase ?? null,
  }));
  const lines = [
    ['readers', who],
    ['rows', area === undefined ? 'all' : `those of the token's areas, by ${area}`],
    ['personal', columns.map(({ column, shown }) => `${column} (${shown})`).join(', ') || 'none'],
    ...(columns.length > 0 ? [['purposes', purposes.join(', ') || 'none']] : []),
    ...reasons.map((reason) => ['because', reason]),
  ];
  await writeOutput(
    context,
    json,
    {
      table: name,
      readers,
      area: area ?? null,
      personal: columns,
      purposes,
      closed: closed ?? null,
      reasons,
    },
    lines.map(([label = '', value]) => `${label.padEnd(10)}${value}`).join('\n'),
  );
};
