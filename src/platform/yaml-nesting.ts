const maxYamlDepth = 100;

export class YamlTooDeepError extends Error {
  constructor() {
    super(`nested deeper than the limit of ${maxYamlDepth} levels`);
  }
}

const isDeeper = (value: unknown, levels: number): boolean =>
  typeof value === 'object' &&
  value !== null &&
  (levels === 0 || Object.values(value).some((member) => isDeeper(member, levels - 1)));

/** Whether the YAML library ran out of stack, which it either throws or lists among a document's errors. */
export const isOverflow = (error: unknown): boolean =>
  error instanceof RangeError || Object(error).code === 'RESOURCE_EXHAUSTION';

/**
 * Runs a YAML reader, and refuses a value that is too deep to walk safely. It checks the value rather than the text,
 * because aliases add depth, and one inside its own anchor nests without end.
 * @throws YamlTooDeepError
 */
export const withinYamlDepth = <Value>(read: () => Value): Value => {
  try {
    const value = read();
    if (!isDeeper(value, maxYamlDepth)) return value;
  } catch (error) {
    if (!isOverflow(error)) throw error;
  }
  throw new YamlTooDeepError();
};
