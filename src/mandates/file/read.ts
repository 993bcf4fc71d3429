import { type Document, isMap, isNode, isScalar, isSeq, LineCounter, parseDocument, visit } from 'yaml';
import { openDecoder } from '../../platform/io/encoding.ts';
import { isOverflow, withinYamlDepth, YamlTooDeepError } from '../../platform/yaml-nesting.ts';
import { messageOf } from '../../shared/errors.ts';
import { readJsonText } from '../../shared/json-text.ts';
import type { ViolationDetail } from '../../shared/wording/violations/violations.ts';
import { type Kind, kinds, type Path, type RecordViolation } from '../model/schema.ts';
import { type Part, partsOf, wholeFileChars } from './parts.ts';

/** An error or warning about a file. `field` is the path within the entry, such as `people[2].cpf`. */
export type FileIssue = { line: number; field: string; message: string };

/** An entry as written. `lineOf` finds the line of a field, or of the closest enclosing one that exists. */
export type RawEntry = {
  kind: Kind;
  value: unknown;
  line: number;
  lineOf: (path: Path) => number;
  /** Rewords a validation error for an entry that came from another format, such as a spreadsheet. */
  explain?: (issue: RecordViolation) => ViolationDetail & { found?: string };
};

export const fieldOf = (path: Path): string =>
  path
    .map((step) => (typeof step === 'number' ? `[${step}]` : `.${String(step)}`))
    .join('')
    .replace(/^\./, '');

/** Streams the entries and syntax errors of a YAML or JSON mandates file. @throws FileError */
export async function* readEntries(
  name: string,
  bytes: AsyncIterable<Uint8Array>,
): AsyncGenerator<RawEntry | FileIssue> {
  for await (const part of partsOf(name, decoded(name, bytes))) yield* entriesOf(part);
}

async function* decoded(name: string, bytes: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  const decoder = openDecoder(name);
  for await (const chunk of bytes) yield decoder.write(chunk).replace(/\r(?!\n|$)/g, '\n');
  yield decoder.end();
}

const parseYaml = ({ text, offset }: Part) => {
  const counter = new LineCounter();
  const document = parseDocument(text, { lineCounter: counter, merge: true, prettyErrors: false });
  return { document, lineAt: (position: number): number => counter.linePos(position).line + offset };
};

const positionOf = (document: Document, path: Path): number => {
  let node: unknown = document.contents;
  let position = isNode(node) ? (node.range?.[0] ?? 0) : 0;
  for (const step of path) {
    const pair = isMap(node)
      ? node.items.find(({ key }) => isScalar(key) && String(key.value) === step)
      : undefined;
    node = isSeq(node) ? node.items[Number(step)] : pair?.value;
    const start = pair?.key ?? node;
    if (!isNode(start)) break;
    position = start.range?.[0] ?? position;
  }
  return position;
};

function* entriesOf(part: Part): Generator<RawEntry | FileIssue> {
  // Valid JSON skips the much slower YAML parser, which is then needed only to find the line of an error.
  let yaml: ReturnType<typeof parseYaml> | undefined;
  const lineOf = (path: Path): number => {
    yaml ??= parseYaml(part);
    return yaml.lineAt(positionOf(yaml.document, path));
  };
  const json = part.lines ? readJsonText(part.text, { refusedKey: '__proto__' }) : undefined;
  let value = json?.value;
  if (!json?.readable || json.violations.length > 0) {
    try {
      const read = withinYamlDepth(() => {
        yaml = parseYaml(part);
        return plainValue(yaml);
      });
      if ('issues' in read) return yield* read.issues;
      value = read.value;
    } catch (error) {
      if (!(error instanceof YamlTooDeepError)) throw error;
      return yield { line: part.offset + 1, field: '', message: error.message };
    }
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    return yield {
      line: lineOf([]),
      field: '',
      message: `expected sections such as "areas:" and "companies:"`,
    };
  let entries = 0;
  for (const [section, list] of Object.entries(value)) {
    const kind = kinds.find((known) => known === section);
    if (!kind)
      yield { line: lineOf([section]), field: section, message: `expected one of ${kinds.join(', ')}` };
    else if (Array.isArray(list))
      for (const [index, item] of list.entries())
        yield {
          kind,
          value: normalized(item, ''),
          line: part.lines?.[entries++] ?? lineOf([section, index]),
          lineOf: (path) => lineOf([section, index, ...path]),
        };
    else if (list !== null) yield { line: lineOf([section]), field: section, message: 'expected a list' };
  }
}

const plainValue = ({
  document,
  lineAt,
}: ReturnType<typeof parseYaml>): { value: unknown } | { issues: FileIssue[] } => {
  if (document.errors.some(isOverflow)) throw new YamlTooDeepError();

  const issues = document.errors.map(({ pos, code, message }) => ({
    line: lineAt(pos[0]),
    field: '',
    message: code === 'BAD_ALIAS' ? `${message}; write "*" in quotes` : message,
  }));
  const anchors = new Set<string>();
  visit(document, {
    Alias: (_, { source, range }) => {
      if (anchors.has(source) || source === '') return;
      const message = `unknown anchor "${source}"; in a file above ${wholeFileChars / 2 ** 20} MB, anchors work only within one entry`;
      issues.push({ line: lineAt(range?.[0] ?? 0), field: '', message });
    },
    Value: (_, node) => {
      if (node.anchor) anchors.add(node.anchor);
      // Keep the source text of any number that is not a plain integer: 01234567890 is a CPF, and 50.000 does
      // not mean fifty.
      if (isScalar(node) && typeof node.value === 'number' && !/^(0|[1-9]\d{0,14})$/.test(node.source ?? ''))
        node.value = node.source;
    },
  });
  if (issues.length > 0) return { issues };
  try {
    return { value: document.toJS({ maxAliasCount: 10_000 }) };
  } catch (error) {
    if (isOverflow(error)) throw error;
    return { issues: [{ line: lineAt(0), field: '', message: messageOf(error) }] };
  }
};

const textFields = new Set(
  'above acronym assistants cnpj contract costCenter cpf for id key mandatory maxAmount minAmount name notTogether phone role spouse upTo'.split(
    ' ',
  ),
);

/** Numbers in text fields become text, as in `upTo: 50000`. A null is kept and refused: `until:` must not mean "for ever". */
const normalized = (value: unknown, field: string): unknown => {
  if (typeof value === 'number') return textFields.has(field) ? String(value) : value;
  if (Array.isArray(value)) return value.map((item) => normalized(item, field));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, normalized(member, name)]));
};
