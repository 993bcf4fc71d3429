/** The `--check` flag of the commands that end with `concludeRun`. */
export const checkOption = [
  '--check',
  'also exit with 1 for an incomplete run, or a critical check or alert',
] as const;
