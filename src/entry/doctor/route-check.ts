import { configuredRoutes, configuredRules, routeWarnings, ruleRoles } from '../../alerts/alerts.ts';
import type { Config } from '../../platform/config.ts';
import { usesSandbox } from '../../platform/real-systems.ts';
import { messageOf } from '../../shared/errors.ts';
import { type Checks, type Finding, ok, unchecked, warn } from './finding.ts';

/** Checks that the alert routes match the rules, and that critical alerts reach a receiver. */
export const checkRouting = async (config: Config, env: NodeJS.ProcessEnv): Promise<Finding> => {
  const advice = 'Check ALERT_ROUTES with `lastro alerts check`; see docs/operations/monitoring.md.';
  const loaded = await Promise.all([configuredRules(config), configuredRoutes(config, env)]).catch(messageOf);
  if (typeof loaded === 'string') return unchecked(loaded, advice);

  const [{ rules }, routes] = loaded;
  const warnings = routeWarnings(rules, routes, config.WORKER_ROLE === 'data' ? ruleRoles.desk : []);
  return warnings.length === 0 ? ok('valid') : warn(warnings.join('; '), advice);
};

/**
 * Returns the alert routing check. It is skipped for the sandbox's default routes, and for a routes file in the
 * configuration folder, which has its own check.
 */
export const routingChecks = (config: Config, env: NodeJS.ProcessEnv): Checks => {
  const { ALERT_ROUTES: file } = config;
  const { LASTRO_CONFIG_ROOT: root } = env;

  const hasSandboxRoutes = file === undefined && usesSandbox(config);
  const isInConfigFolder = Boolean(root) && file?.startsWith(`${root}/`);
  if (hasSandboxRoutes || isInConfigFolder) return {};

  return { 'alert routing': () => checkRouting(config, env) };
};
