import type { QuorumInput, QuorumOutput } from './contract.ts';
import { decide, hashOf } from './engine/engine.ts';
import { versionFor } from './engine/upgrade-input.ts';
import { type ParsedInput, parseInput } from './input/parse.ts';

// Inside the engine, an input without `version` is one of version 1, because stored decisions and their certificates
// have such inputs. Every case that a user gives is therefore stamped before it reaches the engine.

type Stampable = Parameters<typeof versionFor>[0] & Pick<QuorumInput, 'version'>;

/** Gives a case without `version` the one that a stored mandate with the same rules would get. */
export const stamped = <Case extends Stampable>(given: Case): Case =>
  given.version ? given : { ...given, version: versionFor(given) };

/** Like `parseInput`, but a case without `version` may have the fields of version 2. It is returned unchanged. */
export const parseCase = (source: unknown): ParsedInput => parseInput(source, { defaultVersion: 2 });

/** Decides a case that passed `parseCase`. The decision's `inputHash` is that of the case as it was given. */
export const decideNewCase = (given: QuorumInput): QuorumOutput => decide(stamped(given), hashOf(given));
