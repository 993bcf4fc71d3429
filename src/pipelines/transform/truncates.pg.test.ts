// @module-tag slow
import { describe, expect, it } from 'vitest';
import { newTruncated, truncatesAgree } from '../../../test/crash/pipeline-truncates.ts';
import { definePipeline } from '../define.ts';

describe('truncate records', () => {
  // Tests one randomly generated change log; input-order.crash.test.ts tests 40.
  it('moves all earlier rows to the history on a truncate, in both a merge and a rebuild', () =>
    truncatesAgree(1));

  it('rejects a pipeline that declares truncate records (which delete all earlier rows) but no version column to order the records by', () => {
    const { silver, ...rest } = newTruncated();
    const { newest: _, ...without } = silver;
    expect(() => definePipeline({ ...rest, silver: without })).toThrow('silver.deletes.all');
  });
});
