import { FileError } from '../../platform/io/file-error.ts';

/** A piece of a file that parses as a mandates file of its own. Its line n is line `n + offset` of the file. */
export type Part = {
  text: string;
  offset: number;
  /** For JSON: the line on which each entry starts. */
  lines?: number[];
};

/** Files up to this size are parsed whole, so YAML anchors work across entries. */
export const wholeFileChars = 1024 * 1024;
const partChars = 32 * 1024;
const maxPartChars = 8 * 1024 * 1024;

/** Cuts a large YAML or JSON file between entries, so that memory does not grow with the file. @throws FileError */
export async function* partsOf(name: string, chunks: AsyncIterable<string>): AsyncGenerator<Part> {
  let head = '';
  let splitter: Splitter | undefined;
  for await (const chunk of chunks) {
    if (splitter) yield* splitter.write(chunk);
    else head += chunk;
    if (!splitter && head.length > wholeFileChars) {
      splitter = /^\s*\{/.test(head) ? splitJson() : splitYaml();
      yield* splitter.write(head);
    }
    if (splitter && splitter.pending() > maxPartChars)
      throw new FileError(
        'too-large',
        { name, line: splitter.line() },
        'an entry is larger than 8 MB. In a large YAML file, write each list in block style, with "- " before each entry',
      );
  }
  yield* splitter ? splitter.end() : [{ text: head, offset: 0 }];
}

type Splitter = {
  write: (chunk: string) => Part[];
  end: () => Part[];
  pending: () => number;
  line: () => number;
};

/**
 * Splits a YAML mandates file before each top-level section, and before each "- " at the indentation of the
 * section's first entry.
 */
const splitYaml = (): Splitter => {
  let rest = '';
  let text = '';
  let offset = 0;
  let lines = 0;
  let section: string | undefined;
  let entryStart: string | undefined;
  const write = (chunk: string): Part[] => {
    const parts: Part[] = [];
    const cut = (heading: string): void => {
      if (/^\s*(?!---)[^\s#]/m.test(text)) parts.push({ text, offset });
      text = heading;
      offset = heading === '' ? lines : lines - 1;
    };
    const found = (rest + chunk).split('\n');
    rest = found.pop() ?? '';
    for (const line of found) {
      if (/^[A-Za-z"']/.test(line)) {
        cut('');
        section = /^[^#]*:\s*(#.*)?\s*$/.test(line) ? line : undefined;
        entryStart = undefined;
      } else if (section !== undefined) {
        entryStart ??= /^ *-(?=\s|$)/.exec(line)?.[0];
        if (text.length > partChars && entryStart !== undefined && line.startsWith(entryStart))
          cut(`${section}\n`);
      }
      text += `${line}\n`;
      lines += 1;
    }
    return parts;
  };
  return {
    write,
    end: () => [...write('\n'), { text, offset }],
    pending: () => text.length + rest.length,
    line: () => offset + 1,
  };
};

/**
 * Splits a JSON mandates file at the commas between the entries of a top-level list. The list is closed and
 * reopened at each cut, so that every part is valid JSON.
 */
const splitJson = (): Splitter => {
  let text = '';
  let offset = 0;
  let lines = 0;
  let depth = 0;
  let isInString = false;
  let isEscaped = false;
  let section = '';
  const starts: number[] = [];
  return {
    write: (chunk) => {
      const parts: Part[] = [];
      let start = 0;
      for (let at = 0; at < chunk.length; at++) {
        const char = chunk[at];
        if (char === '\n') lines += 1;
        if (isInString) {
          isInString = isEscaped || char !== '"';
          isEscaped = !isEscaped && char === '\\';
          if (depth === 1 && section.length < 100) section += char;
        } else if (char === '"') {
          isInString = true;
          if (depth === 1) section = char;
        } else if (char === '{' || char === '[') {
          if (++depth === 3) starts.push(lines + 1);
        } else if (char === '}' || char === ']') depth -= 1;
        else if (char === ',' && depth === 2 && text.length + at - start > partChars) {
          parts.push({ text: `${text}${chunk.slice(start, at)}]}`, offset, lines: starts.splice(0) });
          text = `{${section}:[`;
          offset = lines;
          start = at + 1;
        }
      }
      text += chunk.slice(start);
      return parts;
    },
    end: () => [{ text, offset, lines: starts.splice(0) }],
    pending: () => text.length,
    line: () => offset + 1,
  };
};
