import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { type Desk, eventually, openDesk, orderOf } from '../../test/services/builders/desk.ts';
import { notificationQueue } from '../orders/queues.ts';
import { deadLetterOf } from '../platform/jobs/queue.ts';
import { runOrigin, runUnderLease } from '../platform/jobs/runs.ts';
import { transaction } from '../platform/postgres/pool.ts';

// Runs a real Prometheus (Debian package `prometheus`, or the path in PROMETHEUS). It scrapes Lastro with the
// collector's configuration, and evaluates the rules and the dashboard's queries.
const program = process.env['PROMETHEUS'] || 'prometheus';
const root = new URL('../../', import.meta.url);
const there = await promisify(execFile)(program, ['--version']).then(
  () => true,
  () => false,
);
const opened = new AsyncDisposableStack();
let desk: Desk;
let prometheus: string;

const ask = async <Data>(path: string, query: Record<string, string> = {}): Promise<Data> => {
  const answer = await fetch(`${prometheus}/api/v1/${path}?${new URLSearchParams(query)}`);
  const { status, data, error } = (await answer.json()) as { status: string; data: Data; error?: string };
  expect([status, error]).toEqual(['success', undefined]);
  return data;
};

beforeAll(async () => {
  if (!there) return;
  const folder = await mkdtemp(join(tmpdir(), 'lastro-prometheus-'));
  opened.defer(() => rm(folder, { recursive: true }));
  desk = await openDesk();
  opened.defer(desk.close);
  const collector = (await readFile(new URL('monitoring/collector.yml', root), 'utf8'))
    .replace('127.0.0.1:8080', new URL(desk.url).host)
    .replace(/\$\{env:ECS\w+\}/, 'http://169.254.170.2/v4/cd189a93-2495160603')
    .replace('scrape_interval: 15s', 'scrape_interval: 1s');
  const { receivers } = parse(collector) as { receivers: { prometheus: { config: object } } };
  const settings = {
    ...receivers.prometheus.config,
    global: { evaluation_interval: '1s' },
    rule_files: [new URL('monitoring/rules.yml', root).pathname],
  };
  await writeFile(join(folder, 'prometheus.yml'), JSON.stringify(settings));
  const server = spawn(program, [
    `--config.file=${join(folder, 'prometheus.yml')}`,
    `--storage.tsdb.path=${join(folder, 'data')}`,
    '--web.listen-address=127.0.0.1:0',
  ]);
  const ended = once(server, 'exit');
  opened.defer(async () => {
    server.kill();
    await ended;
  });
  prometheus = await new Promise<string>((resolve) => {
    createInterface(server.stderr).on('line', (line) => {
      const address = /Listening on.*address=(\S+)/.exec(line)?.[1];
      if (address) resolve(`http://${address}`);
    });
  });
}, 120_000);
afterAll(() => opened.disposeAsync());

it.skipIf(!there)(
  'Prometheus returns data for every dashboard panel and evaluates every rule',
  async () => {
    const { panels } = JSON.parse(await readFile(new URL('monitoring/grafana/desk.json', root), 'utf8')) as {
      panels: { title: string; targets: { expr: string }[] }[];
    };
    // Produce data for every panel: a partner call that fails despite retries, order verdicts, rejected
    // tokens and a background task run.
    desk.sandbox.faults.add({ partner: 'people', kind: 'error', times: 3 });
    await desk.place(orderOf('joint'));
    await desk.decide(orderOf('no_representatives'));
    for (let guess = 0; guess < 60; guess++) await desk.call('GET', '/v1/orders', { as: 'guess' });
    const { db: pool, clock } = desk.parts;
    const run = { kind: 'test', subject: 'test', source: 'test', origin: runOrigin({}) };
    await runUnderLease({ pool, clock }, run, async () => {});
    // Queue depths are sampled once a minute, so only a job that no worker consumes is sure to be counted as
    // waiting.
    const deadLetters = { ...notificationQueue, name: deadLetterOf(notificationQueue.name) };
    await transaction(pool, (tx) =>
      desk.parts.jobs.enqueue(tx, deadLetters, { orderKey: 'none', requestId: 'none' }),
    );
    const silent = new Set(panels.map(({ title }) => title));
    await eventually(
      'something for each panel',
      async () => {
        for (const { title, targets } of panels) {
          const answers = targets.map(({ expr }) =>
            ask<{ result: unknown[] }>('query', { query: expr.replaceAll('$__rate_interval', '10s') }),
          );
          const found = (await Promise.all(answers)).every(({ result }) => result.length > 0);
          if (found) silent.delete(title);
        }
        return silent.size === 0 || undefined;
      },
      () => [...silent].join(', '),
    );
    const { result } = await ask<{ result: { metric: { instance: string; part: string } }[] }>('query', {
      query: 'lastro_running',
    });
    expect(result.map(({ metric }) => `${metric.part} ${metric.instance}`).sort()).toEqual([
      'api cd189a93',
      'data cd189a93',
      'worker cd189a93',
    ]);
    const judged = await eventually('every rule to be evaluated', async () => {
      const { groups } = await ask<{ groups: { rules: { name: string; health: string }[] }[] }>('rules');
      const rules = groups.flatMap((group) => group.rules);
      return rules.some(({ health }) => health === 'unknown') ? undefined : rules;
    });
    expect(judged.length).toBeGreaterThan(20);
    expect(judged.filter(({ health }) => health !== 'ok')).toEqual([]);
  },
  240_000,
);
