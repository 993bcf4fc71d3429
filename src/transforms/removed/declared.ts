/** Lists the tables that this process's definitions declare. It parses no SQL, so every pass can afford it. */

import { resolve } from 'node:path';
import { domainsOf, domainTable, scheduledConsolidations } from '../../consolidate/consolidate.ts';
import { transformOwner } from '../../lake/lake.ts';
import { goldOwner, goldTable, loadPipelines, silverTable } from '../../pipelines/pipelines.ts';
import { unlessInvalid } from '../../platform/cli/definition-warnings.ts';
import type { Config } from '../../platform/config.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { isInline } from '../../platform/yaml-file.ts';
import { transformPaths } from '../folder.ts';

export type DeclaredDeps = { readonly pool: Db; readonly config: Config; readonly env: NodeJS.ProcessEnv };

/** `owner` is the table's owner property. `origin` is the folder or file of definitions that declares it. */
export type Declaration = { readonly table: string; readonly owner: string; readonly origin: string };

/** The definitions of one setting. */
export type Family = {
  /** Whether this setting's definitions are the ones that write an owner's tables. */
  readonly writes: (owner: string) => boolean;
  /** Where the setting leads, unless this process lacks it. */
  readonly origin: string | undefined;
  /** The other place with such definitions that this process reads. */
  readonly otherOrigin?: string;
  readonly declarations: readonly Declaration[];
  /** Whether a definition that cannot be read may declare a table of this owner. */
  readonly isInDoubt: (owner: string) => boolean;
};

export const consolidationOwner = 'consolidation';

export const pipelineOwning = (owner: string): string | undefined => /^pipeline (.+)$/.exec(owner)?.[1];
export const eventsOwning = (owner: string): string | undefined => /^domains of (.+)$/.exec(owner)?.[1];

const absolute = (place: string): string => (place.includes('://') ? place : resolve(place));

/** The configuration folder is the origin even without the setting's file, since deleting it removes its definitions. */
const originOf = ({ config, env }: DeclaredDeps, setting: string | undefined): string | undefined => {
  const root = env['LASTRO_CONFIG_ROOT'];
  if (config.LASTRO_CONFIG && root && (setting?.startsWith(root) ?? true)) {
    return absolute(config.LASTRO_CONFIG);
  }
  return setting && absolute(setting);
};

const pipelineFamily = async (deps: DeclaredDeps): Promise<Family> => {
  const { LASTRO_PIPELINES: folder, LASTRO_HOME: home } = deps.config;
  const { listed, broken } = await loadPipelines(folder, home);
  const origin = originOf(deps, folder);

  const declarations = listed.flatMap(({ pipeline: { name, gold = [] }, own, isRegistered }) => {
    const ownOrigin = isRegistered ? resolve(home) : origin;
    const place = { origin: (own && ownOrigin) || 'built-in' };
    return [
      { table: silverTable(name), owner: `pipeline ${name}`, ...place },
      ...gold.map((each) => ({ table: goldTable(each.name), owner: goldOwner, ...place })),
    ];
  });
  return {
    writes: (owner) => owner === goldOwner || pipelineOwning(owner) !== undefined,
    origin,
    otherOrigin: resolve(home),
    declarations,
    isInDoubt: () => broken.length > 0,
  };
};

const transformFamily = async (deps: DeclaredDeps): Promise<Family> => {
  const folder = deps.config.LASTRO_TRANSFORMS;
  const files = await unlessInvalid(() => transformPaths(folder));
  const origin = originOf(deps, folder);

  return {
    writes: (owner) => owner === transformOwner,
    origin,
    declarations: (files ?? []).map(({ table }) => ({ table, owner: transformOwner, origin: origin ?? '' })),
    isInDoubt: () => !files,
  };
};

const consolidationFamily = async (deps: DeclaredDeps): Promise<Family> => {
  const file = deps.config.LASTRO_CONSOLIDATIONS;
  const consolidations = await unlessInvalid(() => scheduledConsolidations(deps.pool, deps.config));
  const origin = file !== undefined && isInline(file) ? 'LASTRO_CONSOLIDATIONS' : originOf(deps, file);
  const stored = 'stored schedules';

  const declarations: Declaration[] = [];
  const unread = new Set<string>();
  for (const each of consolidations ?? []) {
    const { table } = each.input;
    const place = { origin: (each.isDeclared && origin) || stored };
    const owner = `domains of ${table}`;
    const domains = await unlessInvalid(() => domainsOf(each));

    declarations.push({ table, owner: consolidationOwner, ...place });
    declarations.push(
      ...(domains ?? []).map((domain) => ({ table: domainTable(table, domain), owner, ...place })),
    );
    if (!domains) {
      unread.add(owner);
    }
  }

  return {
    writes: (owner) => owner === consolidationOwner || eventsOwning(owner) !== undefined,
    origin,
    otherOrigin: stored,
    declarations,
    isInDoubt: (owner) => !consolidations || unread.has(owner),
  };
};

export const readFamilies = (deps: DeclaredDeps): Promise<Family[]> =>
  Promise.all([pipelineFamily(deps), transformFamily(deps), consolidationFamily(deps)]);
