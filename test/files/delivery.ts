/** Completes the flags of a helper that writes each input to the same path. Without a mode, the input is appended. */
export const asDelivery = (flags: readonly string[]): string[] => {
  const hasMode = flags.some((flag) => /^--(append|replace|key)/.test(flag));
  return [...(hasMode ? [] : ['--append']), '--changed-files', 'delivery', ...flags];
};
