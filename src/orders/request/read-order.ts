import type { FieldViolation } from '../../platform/http/problem.ts';
import { checkDeclaredSigning } from './declared-signing.ts';
import { type PartialRequest, parseOrderRequest } from './request.ts';

/** A body's valid fields, and what is wrong with the others and with its declared rules. */
export type ReadOrder = { request: PartialRequest; violations: FieldViolation[]; declared: FieldViolation[] };

/** Runs the validations that need only the body, and whose cost grows with its size. */
export const readOrder = async (body: unknown): Promise<ReadOrder> => {
  const { request, violations } = parseOrderRequest(body);
  return { request, violations, declared: await checkDeclaredSigning(request) };
};

/** Worker thread entry for `readOrder`. Takes the bytes of a body that has already been parsed as JSON once. */
export default (bytes: Uint8Array): Promise<ReadOrder> =>
  readOrder(JSON.parse(new TextDecoder().decode(bytes)));
