/** A pass builds each derived table once, after all sources, and applies changed definitions before that. */
export const inPassEnv: NodeJS.ProcessEnv = { LASTRO_RUN_IN_PASS: '1' };

/** Whether a pass started this command. */
export const isInPass = (): boolean => Boolean(process.env['LASTRO_RUN_IN_PASS']);
