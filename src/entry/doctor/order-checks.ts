import type { Config } from '../../platform/config.ts';
import { type Finding, ok, warn } from './finding.ts';
import { checkStoredData } from './stored-data.ts';

/** The `lastro doctor` check that names the open orders whose verdict only a new release changed. */
export const checkOrders = (config: Config): Promise<Finding> =>
  checkStoredData(config, async (pool) => {
    const { findUpgradedOrders } = await import('../../orders/orders.ts');
    const { held, unchecked } = await findUpgradedOrders(pool);
    const pending = `open orders of an earlier release that are not checked yet: ${unchecked}`;

    if (held.length === 0)
      return unchecked === 0
        ? ok('no order is on hold because of an upgrade')
        : warn(pending, 'Let a worker run, then run `lastro doctor` again.');

    const names = held.map(({ orderKey, company }) => (company ? `${orderKey} (${company})` : orderKey));
    return warn(
      `on hold because this release decides them differently: ${names.join(', ')}${unchecked > 0 ? `; ${pending}` : ''}`,
      'Review them in the portal, or correct their mandates; see "After an upgrade" in docs/desk/holds.md.',
    );
  });
