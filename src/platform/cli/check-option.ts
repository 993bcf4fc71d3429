/** The `--check` flag of the commands that end with `concludeRun`. */
export const checkOption = ['--check', 'also exit with 1 for a critical check or alert'] as const;
