import { describe, expect, it } from 'vitest';
import { newTruncated, truncatesAgree } from '../../../test/crash/pipeline-truncates.ts';
import { definePipeline } from '../definition/define.ts';

describe('truncate records', () => {
  // pipelines.crash.test.ts runs 40 generated logs.
  it('moves all earlier rows to the history on a truncate, in both a merge and a rebuild', () =>
    truncatesAgree(1));

  it('requires silver.newest to order rows around a truncate', () => {
    const { silver, ...rest } = newTruncated();
    const { newest: _, ...without } = silver;
    expect(() => definePipeline({ ...rest, silver: without })).toThrow('silver.deletes.all');
  });
});
