import { comparableJson, readJsonBody } from '../../platform/http/hooks/json-body.ts';
import { type FieldViolation, maxViolations, Problem } from '../../platform/http/problem.ts';
import { checkDeclaredSigning } from './declared-signing.ts';
import { checkFurtherActs } from './further-acts.ts';
import { checkGuarantorDetails } from './guarantor-details.ts';
import { type PartialRequest, parseOrderRequest } from './request.ts';

/**
 * A parsed order request: its valid fields, the validation errors in its other fields, and those in the
 * signing rules that it declares.
 */
export type ReadOrder = {
  request: PartialRequest;
  violations: FieldViolation[];
  declared: FieldViolation[];
  /** JSON pointers of the top-level fields that contain an invalid nested value, such as `/guarantors`. */
  wrongInside: string[];
  /**
   * The number of violations beyond `maxViolations`. They are only counted, because copying them all from the
   * worker thread would block the API.
   */
  omitted: number;
};

/** Runs the validations that need only the body, and whose cost grows with its size. */
export const readOrder = async (body: unknown): Promise<ReadOrder> => {
  const { request, violations } = parseOrderRequest(body);
  violations.push(...checkGuarantorDetails(request), ...checkFurtherActs(request));
  const declared = await checkDeclaredSigning(request);
  const beyond = ({ length }: FieldViolation[]): number => Math.max(0, length - maxViolations);
  return {
    request,
    violations: violations.slice(0, maxViolations),
    declared: declared.slice(0, maxViolations),
    wrongInside: [...new Set(violations.flatMap(({ pointer }) => /^\/[^/]*(?=\/)/.exec(pointer)?.[0] ?? []))],
    omitted: beyond(violations) + beyond(declared),
  };
};

/**
 * The worker thread's result. A validation error is returned as data, because errors lose their class between
 * threads.
 */
export type ThreadResult =
  | { json: string; canonical: string; read: ReadOrder }
  | { refusal: Pick<Problem, 'type' | 'message' | 'violations'> };

/** Worker thread entry: parses a body, and runs `readOrder` on it. */
export default async (bytes: Uint8Array): Promise<ThreadResult> => {
  try {
    const body = readJsonBody(bytes);
    return { json: JSON.stringify(body), canonical: comparableJson(body), read: await readOrder(body) };
  } catch (error) {
    if (!(error instanceof Problem)) throw error;
    return { refusal: { type: error.type, message: error.message, violations: error.violations } };
  }
};
