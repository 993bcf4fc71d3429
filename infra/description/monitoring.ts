import { readFileSync } from 'node:fs';

/**
 * Reads a file of `monitoring/` without its comments, so that rewording one neither outdates a generated file
 * nor redeploys anything.
 */
const read = (name: string): string =>
  readFileSync(new URL(`../../monitoring/${name}`, import.meta.url), 'utf8').replaceAll(/^ *#.*\n/gm, '');

/** Managed Prometheus rejects a shorter evaluation interval unless the account's quota is changed. */
const minIntervalSeconds = 30;

/** `monitoring/rules.yml` for managed Prometheus. */
export const managedRules = (): string =>
  read('rules.yml').replaceAll(
    /^( +interval: )(\d+)s$/gm,
    (_, key: string, seconds: string) => `${key}${Math.max(minIntervalSeconds, Number(seconds))}s`,
  );

/**
 * Returns `monitoring/collector.yml`. It scrapes the API's port, which the deployment replaces with the
 * worker's port in a worker task.
 */
export const collectorConfig = (): string => read('collector.yml');
