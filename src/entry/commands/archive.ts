import { registerWith } from '../../archive/cli.ts';
import type { RegisterCommands } from '../../platform/cli/context.ts';

const loadOrderStore = async () => (await import('../../orders/orders.ts')).orderStore;

/** The orders and reports modules are loaded on first use. */
export const register: RegisterCommands = registerWith({
  orderStore: {
    removeBodies: async (tx, orderKeys) => (await loadOrderStore()).removeBodies(tx, orderKeys),
    restoreBodies: async (tx, bodies) => (await loadOrderStore()).restoreBodies(tx, bodies),
  },
  issuedReports: async (db, orders) =>
    (await import('../../reports/reports.ts')).reportsThatMayContain(db, orders),
});
