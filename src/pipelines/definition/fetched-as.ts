/** What each window records about the definition that fetched it, so that an edit can be noticed. */
import { databaseAddress } from '../../shared/database-url.ts';
import { startOf } from '../../shared/zones.ts';
import type { Pipeline } from './declaration.ts';
import { hashDefinition, requestHash } from './fingerprints.ts';
import { returnsChanges } from './windows.ts';

/** The variable that holds or overrides the source's address, if there is one. */
export const addressVariable = ({ source }: Pipeline): string | undefined => {
  if (source.kind === 'http') {
    return source.base.env || undefined;
  }
  return source.kind === 'custom' ? source.databaseUrlFrom : undefined;
};

/** Hashes the address that this process would call, without its credentials. */
export const addressHash = (pipeline: Pipeline, env: NodeJS.ProcessEnv): string => {
  const { source } = pipeline;
  const given = env[addressVariable(pipeline) ?? ''];
  if (source.kind !== 'http') {
    return hashDefinition(given ? databaseAddress(given) : null);
  }

  const { origin = '', pathname = '' } = URL.parse(given || source.base.default) ?? {};
  return hashDefinition(origin + pathname.replace(/\/+$/, ''));
};

/** When a pipeline's first window begins. Undefined if its rows do not depend on that. */
export const declaredStart = (pipeline: Pipeline): Date | undefined => {
  const { windows, zone } = pipeline;
  if ('full' in windows || returnsChanges(pipeline)) {
    return undefined;
  }
  return new Date(Math.min(...windows.map(({ from }) => startOf(from, zone).getTime())));
};

/** What a capture set records about the definition that fetched it. */
export type FetchedAs = { readonly requestHash: string; readonly declaredFrom: Date | null };

/** @param requested the range of the set's requests, including their lookback */
export const fetchedAs = (
  pipeline: Pipeline,
  env: NodeJS.ProcessEnv,
  requested: { readonly from: Date; readonly to: Date },
): FetchedAs => {
  const start = declaredStart(pipeline);
  // A backfill of earlier days is the user's own choice, which no later `from` undoes.
  const isDeclared = start !== undefined && requested.from >= start;

  return {
    requestHash: requestHash(pipeline, addressHash(pipeline, env)),
    declaredFrom: isDeclared ? requested.from : null,
  };
};
