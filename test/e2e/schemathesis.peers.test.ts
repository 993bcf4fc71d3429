import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { openDesk } from '../services/builders/desk.ts';
import { pythonPrograms } from '../services/runner/python.ts';

const run = promisify(execFile);

/** The reason to skip the test, or undefined if schemathesis can be installed. */
const missing = await run('python3', ['-c', 'import venv']).then(
  () => undefined,
  () => 'skipped: there is no Python 3 with venv on this machine',
);

/** The schemathesis checks to run. Errors too must match the document's statuses, headers and schemas. */
const checks = [
  'not_a_server_error',
  'status_code_conformance',
  'content_type_conformance',
  'response_headers_conformance',
  'response_schema_conformance',
  'ignored_auth',
];

it.skipIf(missing)(
  `schemathesis finds no response that violates the OpenAPI document ${missing ?? ''}`,
  async () => {
    const programs = await pythonPrograms('schemathesis', '4.32.5');
    await using closing = new AsyncDisposableStack();
    const cwd = await mkdtemp(join(tmpdir(), 'lastro-schemathesis-'));
    closing.defer(() => rm(cwd, { recursive: true, force: true }));
    const desk = await openDesk({ env: { RATE_LIMIT_PER_MINUTE: '1000000' } });
    closing.defer(desk.close);
    const token = await desk.token(
      '*',
      'admin orders:read orders:write orders:review reports:read reports:write',
    );
    const found = await run(
      join(programs, 'st'),
      [
        'run',
        `${desk.url}/openapi.json`,
        '--header',
        `Authorization: Bearer ${token}`,
        // These routes respond with 503 until a migration has created the consórcio database.
        '--exclude-path-regex',
        '^/v1/consorcios/',
        '--checks',
        checks.join(','),
        '--phases',
        'examples,coverage,fuzzing',
        // Examples and schema boundary cases run first, and random cases use the remaining time.
        '--max-time',
        '180',
        // With more threads, schemathesis hits a race in Python 3.11's `ast.parse`.
        '--workers',
        '1',
        '--max-examples',
        '10',
        '--no-shrink',
        '--seed',
        '20261122',
        '--continue-on-failure',
        '--suppress-health-check',
        'all',
        '--no-color',
      ],
      { cwd, maxBuffer: 64 * 1_048_576 },
    ).catch((error: { stdout: string; code: number }) => error);
    expect('code' in found ? found.stdout : 'no failures').toBe('no failures');
  },
);
