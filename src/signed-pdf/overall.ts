import type { CheckedSignature, Outcome } from './contract.ts';
import { outcome } from './refusal.ts';

/**
 * Combines the signatures' results into the file's result. `broken` is the result of a damaged document
 * timestamp, if any.
 */
export const overall = (signatures: readonly CheckedSignature[], broken?: Outcome): Outcome => {
  const worst =
    signatures.find(({ status }) => status === 'invalid') ??
    signatures.find(({ status, ignored, doubts }) => status !== 'valid' && !ignored && !doubts) ??
    signatures.find(({ status, ignored }) => status !== 'valid' && !ignored);
  if (worst) return outcome(worst.code, `Signature ${signatures.indexOf(worst) + 1}: ${worst.reason}`);
  if (signatures.length === 0)
    return outcome('unsigned', 'The PDF has no digital signature. A name or an image on a page is not one.');
  if (broken) return broken;
  if (signatures.some(({ ignored }) => ignored))
    return outcome('valid', "Every person's signature is valid.");
  return signatures.some(({ holder }) => holder === 'person')
    ? outcome('valid', 'Every signature is valid.')
    : outcome('valid', "Every signature is valid, but none is a person's: they count for nobody.");
};
