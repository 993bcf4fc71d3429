import type { Config } from '../../platform/config.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { CatalogMirror } from '../catalog/mirror.ts';
import { openRemoteEngine } from '../engines/open-engine.ts';
import { type Catalog, parseTableName } from '../iceberg/catalog.ts';
import type { Cluster } from '../iceberg/cluster.ts';
import type { LakeEngine } from '../query/engine.ts';

type Catalogs = {
  readonly jdbc: Catalog;
  readonly mirror: CatalogMirror | undefined;
  /** Opens the Glue catalog for direct commits, rather than as a copy of the PostgreSQL catalog. */
  readonly openGlue: () => Promise<Catalog & { readonly close: () => void }>;
};

/**
 * The cluster that TRANSFORM_ENGINE names; undefined for DuckDB. Its client is loaded at the first statement. Trino reads
 * the catalog in PostgreSQL; Athena reads Glue.
 * @throws ExpectedError the engine cannot see the lake's catalog
 */
export const openCluster = async (
  config: Config,
  { jdbc, mirror, openGlue }: Catalogs,
): Promise<(Cluster & { readonly close: () => Promise<void> }) | undefined> => {
  const name = config.TRANSFORM_ENGINE;
  if (name === 'duckdb') return undefined;
  if (name === 'athena' && config.LAKE_CATALOG === 'jdbc') {
    throw new ExpectedError('TRANSFORM_ENGINE=athena needs the tables in Glue: set LAKE_CATALOG=jdbc+glue');
  }
  const glue = name === 'athena' || config.LAKE_CATALOG === 'glue' ? await openGlue() : undefined;
  let engine: Promise<LakeEngine> | undefined;
  return {
    name,
    address:
      name === 'trino'
        ? URL.parse(config.TRINO_URL ?? '')?.origin
        : `${config.AWS_REGION}/${config.ATHENA_WORKGROUP}`,
    catalog: glue ?? jdbc,
    engine: () => {
      engine ??= openRemoteEngine(name, config, { writable: true });
      return engine;
    },
    publish: async (tables) => {
      if (glue) await mirror?.publish(tables.map(parseTableName));
    },
    close: async () => {
      await (await engine?.catch(() => undefined))?.close();
      glue?.close();
    },
  };
};
