import { describe, it } from 'vitest';
import { ownHttpfs } from '../services/runner/httpfs.ts';
import { rangeCommandsSuite } from './range-commands.ts';
import { rangeQueriesSuite } from './range-queries.ts';

const extension = await ownHttpfs();

if (extension) {
  describe('queries that read ranges', () => rangeQueriesSuite(extension));
  describe('commands on a table larger than the cache', () => rangeCommandsSuite(extension));
} else {
  it('range reads', ({ skip }) =>
    skip('PyPI has no httpfs for this DuckDB; name its file in LASTRO_TEST_HTTPFS'));
}
