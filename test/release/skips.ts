/** The only tests that a release job may skip. A pattern matches the test's file, title and stated reason. */
const allowedSkips: { test: RegExp; reason: string }[] = [
  { test: /sqlserver\.peers/, reason: 'needs a licensed SQL Server, named in LASTRO_TEST_TDS' },
  { test: /LASTRO_TEST_DATA/, reason: 'needs a public data set that the repository may not include' },
  {
    test: /LASTRO_TEST_HTTPFS/,
    reason: "needs DuckDB's httpfs extension, which PyPI lacks for this version",
  },
  { test: /cluster\.peers.*Athena.*REST/i, reason: 'Athena has no REST catalog' },
];

/** A skipped test. `reason` is null if the skip is not allowed. */
export type Skip = { test: string; reason: string | null };

/** Finds the skipped tests in a job's output. Those outside `titles` belong to another job. */
export const skipsIn = (output: string, titles = ''): Skip[] =>
  [...output.matchAll(/^skipped: (.+)$/gm)]
    .filter(([, test]) => new RegExp(titles).test(test))
    .map(([, test]) => ({ test, reason: allowedSkips.find((each) => each.test.test(test))?.reason ?? null }));
