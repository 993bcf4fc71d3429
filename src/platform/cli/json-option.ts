/**
 * The `--json` flag: `.option(...jsonOption)`, then print with `writeOutput`. With the flag, standard output
 * is only JSON. If a parent command also defines it, the parent consumes it, so read it from
 * `command.optsWithGlobals()`.
 */
export const jsonOption = ['--json', 'print the result as JSON'] as const;

/**
 * The `--json` flag for a command whose output is always JSON, so that scripts can pass it to every command.
 */
export const alwaysJsonOption = ['--json', 'print the result as JSON (the default)'] as const;
