import { registerWith } from '../../archive/cli.ts';

/** Registers `lastro archive` with a lookup of issued reports. The reports module is loaded on first use. */
export const register = registerWith({
  issuedReports: async (db, orders) =>
    (await import('../../reports/reports.ts')).reportsThatMayContain(db, orders),
});
