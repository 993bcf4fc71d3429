import { describe, it } from 'vitest';
import { replaysAgree } from '../../test/crash/pipeline-replay.ts';
import { truncatesAgree } from '../../test/crash/pipeline-truncates.ts';

describe('input order independence', () => {
  it('produces the same silver and gold from ordered, repeated, shuffled and overlapping windows', () =>
    replaysAgree({ full: false, numRuns: 40 }));
  it('produces the same silver and gold from ordered, repeated and shuffled full snapshots with deletions', () =>
    replaysAgree({ full: true, numRuns: 40 }));
});

it("a truncate record in a source's change log deletes all earlier rows from silver", () =>
  truncatesAgree(40));
