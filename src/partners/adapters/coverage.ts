import { type Operation, partnerOf } from './adapter.ts';
import type { Adapters } from './load.ts';

const operations = Object.keys(partnerOf) as Operation[];

/** Returns the other operations that are sent to the same partner. */
export const siblingsOf = (operation: Operation): Operation[] =>
  operations.filter((other) => other !== operation && partnerOf[other] === partnerOf[operation]);

/** Names each operation without an adapter whose partner has one, and so probably lacks the built-in protocol. */
export const builtInNotices = (adapters: Adapters): string[] =>
  operations
    .filter((operation) => !adapters[operation] && siblingsOf(operation).some((other) => adapters[other]))
    .map(
      (operation) =>
        `${operation} has no adapter, so ${partnerOf[operation]} is called in the built-in protocol; to add one, run \`lastro partner new ${operation}\``,
    );
