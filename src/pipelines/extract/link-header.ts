/**
 * Returns the `next` URL of a `Link` header (RFC 8288), or null. It runs in linear time, because the header
 * is untrusted and may be long. A malformed link ends the search.
 */
export const nextLink = (header: string): string | null => {
  for (let open = header.indexOf('<'); open >= 0; ) {
    const close = header.indexOf('>', open);
    if (close < 0) return null;
    const { parameters, end } = readParameters(header, close + 1);
    const target = header.slice(open + 1, close);
    if (target !== '' && relations(parameters).includes('next')) return target;
    open = header.indexOf('<', end);
  }
  return null;
};

/**
 * Parses one link's parameters, starting at index `from` of the header. Returns them and the index at which
 * the link ends.
 */
const readParameters = (header: string, from: number): { parameters: string[]; end: number } => {
  const parameters: string[] = [];
  let begin = from;
  let quoted = false;
  let at = from;
  for (; at < header.length; at++) {
    const character = header[at];
    if (quoted && character === '\\') at++;
    else if (character === '"') quoted = !quoted;
    else if (!quoted && (character === ';' || character === ',')) {
      parameters.push(header.slice(begin, at));
      begin = at + 1;
      if (character === ',') break;
    }
  }
  if (at >= header.length) parameters.push(header.slice(begin));
  return { parameters, end: at };
};

/** Returns the relations in the first `rel` parameter, which may list several. */
const relations = (parameters: readonly string[]): string[] => {
  for (const parameter of parameters) {
    const equals = parameter.indexOf('=');
    if (parameter.slice(0, Math.max(0, equals)).trim().toLowerCase() !== 'rel') continue;
    return parameter
      .slice(equals + 1)
      .replaceAll('"', '')
      .trim()
      .toLowerCase()
      .split(/\s+/);
  }
  return [];
};
