import { type CliContext, type RegisterCommands, withOpened, write } from '../src/platform/cli/context.ts';
import { effect } from '../src/platform/cli/effects.ts';
import { ExpectedError } from '../src/platform/errors.ts';
import { newId } from '../src/shared/ids.ts';
import { sandboxClients } from './clients.ts';
import { sandboxAddress } from './sandbox-address.ts';
import { mintToken } from './token.ts';

const examples = `
Examples:
  $ npx lastro token --area CRD01 --scope "orders:write orders:read"
  $ npx lastro token --client 12ABC34501DE35
  $ curl -H "Authorization: Bearer $(npx lastro token --area CRD01)" http://127.0.0.1:8080/v1/orders?areaId=CRD01`;

type Options = { area?: string; client?: string; scope?: string; issuer?: string; json?: boolean };

const isPartnersArea = async (context: CliContext, area: string): Promise<boolean> => {
  const { partnerConnections, PartnerUnavailable } = await import('../src/partners/partners.ts');
  if (!partnerConnections(context.config()).parameters) return false;

  const { openSources } = await import('../src/mandates/commands/sources.ts');
  try {
    const call = { requestId: newId('req', new Date()) };
    const { value } = await withOpened(openSources(context), ({ partners }) =>
      partners.parameters(area, call),
    );
    return value !== null;
  } catch (cause) {
    if (!(cause instanceof PartnerUnavailable)) throw cause;
    throw new ExpectedError(
      `cannot look up area ${area}: ${cause.message}; run \`lastro partner check\``,
      1,
      { cause },
    );
  }
};

/**
 * Returns whether a bank department (area) is not built into the sandbox but was stored by `lastro mandates
 * apply` or in the bank's parameters service. Built-in departments skip both lookups.
 */
const isStoredArea = async (context: CliContext, area: string | undefined): Promise<boolean> => {
  if (area === undefined || sandboxClients.some(({ areas }) => areas.includes(area))) return false;
  const { readRecords } = await import('../src/mandates/store/records.ts');
  const [stored] = await readRecords(await context.postgres(), [{ kind: 'areas', key: area }]);
  return Boolean(stored) || isPartnersArea(context, area);
};

/** `lastro token`: a bearer token from the sandbox's issuer. */
export const register: RegisterCommands = (program, context) => {
  effect(program.command('token'), 'reads')
    .description('print a bearer token from the sandbox issuer (the sandbox must be running)')
    .option('--area <id>', 'area that the token may act for (default: "CRD01")')
    .option('--client <documents>', 'issue a customer token instead, for these comma-separated CPFs or CNPJs')
    .option(
      '--scope <scopes>',
      'scopes, separated by spaces (default: "orders:read orders:write"; with --client, "reports:read reports:write")',
    )
    .option('--issuer <url>', 'issuer URL (default: the local sandbox)')
    .option('--json', 'print token, lifetime, scopes and client as JSON')
    .addHelpText('after', examples)
    .action(async ({ area, client, scope, issuer, json }: Options) => {
      if (area !== undefined && client !== undefined)
        throw new ExpectedError('--area cannot be combined with --client: customer tokens have no area');
      const foreign = context.config().OIDC_ISSUER;
      if (issuer === undefined && foreign !== undefined) {
        throw new ExpectedError(
          `OIDC_ISSUER is set to ${foreign}: get tokens from that issuer, or pass --issuer`,
        );
      }
      const minted = await mintToken({
        home: context.config().LASTRO_HOME,
        issuer: issuer ?? `${sandboxAddress(context)}/oidc`,
        ...(client === undefined
          ? { area: area ?? 'CRD01', isStored: await isStoredArea(context, area) }
          : { client }),
        scope: scope ?? (client === undefined ? 'orders:read orders:write' : 'reports:read reports:write'),
      });
      await write(context.stdout, `${json ? JSON.stringify(minted) : minted.token}\n`);
    });
};
