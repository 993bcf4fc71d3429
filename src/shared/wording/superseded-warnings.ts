/**
 * Legacy codes that duplicate the `two_readings` warning (a company's signing rules can be read in two ways). The API
 * returns them, but they are not displayed.
 */
const supersededCodes = ['rule_without_effect', 'rule_bypassed', 'needs_binds'] as const;

export const isSuperseded = ({ code }: { code: string }): boolean =>
  supersededCodes.some((one) => one === code);
