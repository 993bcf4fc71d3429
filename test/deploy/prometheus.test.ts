import { existsSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import manifest from '../../package.json' with { type: 'json' };
import { parseConfig } from '../../src/platform/config.ts';

it("the package's Prometheus configuration finds its rules, and scrapes the default ports", () => {
  const file = new URL('../../monitoring/prometheus.yml', import.meta.url);
  const { rule_files: ruleFiles, scrape_configs: jobs } = parse(readFileSync(file, 'utf8'));
  const { LASTRO_PORT, LASTRO_WORKER_PORT } = parseConfig({});

  expect(manifest.files).toContain('monitoring');
  expect(ruleFiles.map((path: string) => existsSync(new URL(path, file)))).toEqual([true]);
  expect(jobs[0].static_configs[0].targets).toEqual([
    `127.0.0.1:${LASTRO_PORT}`,
    `127.0.0.1:${LASTRO_WORKER_PORT}`,
  ]);
});
