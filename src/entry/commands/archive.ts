import { registerWith } from '../../archive/cli.ts';

/**
 * Registers `lastro archive`, passing it a function that finds the issued reports that may contain given
 * orders. The reports module is loaded on first use.
 */
export const register = registerWith({
  issuedReports: async (db, orders) =>
    (await import('../../reports/reports.ts')).reportsThatMayContain(db, orders),
});
