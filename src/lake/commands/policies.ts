import { type Command, Option } from 'commander';
import { type CliContext, write } from '../../platform/cli/context.ts';
import { effect } from '../../platform/cli/effects.ts';
import { alwaysJsonOption } from '../../platform/cli/json-option.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { factsOf } from '../policies/decide.ts';
import { lakeFormationFilters, trinoRules } from '../policies/engine-rules.ts';
import { configuredPolicies } from '../policies/policies.ts';
import { readersLake } from '../policies/reader-policy.ts';
import { openCommandLake } from './dependencies.ts';

type Options = { catalog?: string; account?: string; areas?: string };

/** `lastro policies`: prints the lake's access policies as Trino rules or Lake Formation filters. */
export const addPoliciesCommand = (program: Command, context: CliContext): void => {
  effect(program.command('policies'), 'reads')
    .description("print the lake's access policies as rules for another engine")
    .argument('<engine>', 'trino or lake-formation')
    .addOption(new Option('--catalog <name>', "the lake's catalog name in Trino (default: TRINO_CATALOG)"))
    .option('--account <id>', 'AWS account of the Glue catalog')
    .option('--areas <ids>', 'areas to create Lake Formation filters for, such as CRD01,CRD02')
    .option(...alwaysJsonOption)
    .addHelpText(
      'after',
      `
Generate them again when tables or policies change: only administrators can read a table without a rule.

Examples:
  lastro policies trino > etc/rules.json
  lastro policies lake-formation --account 123456789012 --areas CRD01,CRD02 | jq -c '.[]' |
    while read -r filter; do aws lakeformation create-data-cells-filter --cli-input-json "$filter"; done`,
    )
    .action(async (engine: string, { catalog, account, areas = '' }: Options) => {
      const config = context.config();
      await using commandLake = openCommandLake(context);
      const policies = await configuredPolicies(config, await context.postgres());
      const { governed } = await readersLake(await commandLake.lake(), policies);
      const tables = governed.map(({ table }) => ({
        name: table.name,
        ...factsOf(table, 'all'),
        snapshotSchemas: table.metadata.schemas.filter((schema) =>
          table.metadata.snapshots.some(
            ({ 'schema-id': id = schema['schema-id'] }) => id === schema['schema-id'],
          ),
        ),
      }));
      const rules = () => {
        if (engine === 'trino') return trinoRules(policies, tables, catalog ?? config.TRINO_CATALOG);
        if (engine !== 'lake-formation')
          throw new ExpectedError(`expected trino or lake-formation, found ${JSON.stringify(engine)}`);
        if (account === undefined || !/^\d{12}$/.test(account))
          throw new ExpectedError('--account: expected a 12-digit AWS account id');
        const ids = areas.split(',').filter((id) => id !== '');
        return lakeFormationFilters(policies, tables, { account, areas: ids });
      };
      await write(context.stdout, `${JSON.stringify(rules(), null, 2)}\n`);
    });
};
