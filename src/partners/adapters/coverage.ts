import { optionalOperations } from '../../platform/connections/definition.ts';
import type { Notice } from '../../shared/notice.ts';
import type { PartnerConnections } from '../connection.ts';
import type { PartnerName } from '../contract.ts';
import { type Operation, partnerOf } from './adapter.ts';
import { isLacking } from './lacking.ts';
import type { Adapters } from './load.ts';
import { builtInProtocolNotice } from './notices.ts';

const operations = Object.keys(partnerOf) as Operation[];

/** Returns the other operations that are sent to the same partner. */
export const siblingsOf = (operation: Operation): Operation[] =>
  operations.filter((other) => other !== operation && partnerOf[other] === partnerOf[operation]);

/** Returns a sentence that names the line with which a connection goes without an operation, if it is optional. */
export const lackingAdvice = (operation: Operation): string[] =>
  optionalOperations.some((name) => name === operation)
    ? [`If ${partnerOf[operation]} does not offer it, add \`lacks: [${operation}]\` to its connection`]
    : [];

/**
 * Names each operation without an adapter whose service has one for another operation, and so probably lacks the
 * built-in protocol.
 * @param served the partners that stored mandates replace
 */
export const builtInNotices = (
  adapters: Adapters,
  connections?: PartnerConnections,
  served: readonly PartnerName[] = [],
): Notice[] => {
  const serviceOf = (operation: Operation): string =>
    connections?.[partnerOf[operation]]?.url ?? partnerOf[operation];
  const adapted = new Set(operations.filter((operation) => adapters[operation]).map(serviceOf));

  return operations
    .filter((operation) => !adapters[operation] && !isLacking(connections, operation))
    .filter((operation) => !served.includes(partnerOf[operation]) && adapted.has(serviceOf(operation)))
    .map((operation) =>
      builtInProtocolNotice({ operation, partner: partnerOf[operation], advice: lackingAdvice(operation) }),
    );
};
