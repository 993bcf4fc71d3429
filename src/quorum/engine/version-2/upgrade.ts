import type { QuorumInput } from '../../contract.ts';

/**
 * Converts a version 1 case to version 2, which also reports ended memberships and renewal repairs. The
 * verdict and coalitions stay the same, except that a forbidden act has no coalitions in version 2.
 */
export const toVersion2 = (input: QuorumInput): QuorumInput =>
  input.version === 2
    ? input
    : {
        ...input,
        version: 2,
        // In version 1 "*" is a power like any other.
        rules: input.rules
          .filter(({ power }) => power !== '*' || input.act.power === '*')
          .map((rule) =>
            rule.alternatives
              ? { ...rule, alternatives: rule.alternatives.map((one) => ({ ...one, mandatoryCounts: true })) }
              : rule,
          ),
      };
