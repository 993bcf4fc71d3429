/**
 * One operator of a PDF content stream, with its operands grouped by type. Array operands are flattened, and
 * only the length of a string operand is kept.
 */
export type Operation = { operator: string; numbers: number[]; names: string[]; lengths: number[] };

/** The length in bytes of the literal string whose text starts at `start`, and the offset after it. */
const literalAt = (code: string, start: number): { length: number; end: number } => {
  let [depth, length] = [1, 0];
  for (let at = start; at < code.length; at++, length++) {
    if (code[at] === '\\') {
      const escaped = /^(?:[0-7]{1,3}|\r\n|.)/s.exec(code.slice(at + 1, at + 4))?.[0] ?? '';
      at += escaped.length;
      if (/^[\r\n]/.test(escaped)) length--;
    } else if (code[at] === '(') depth++;
    else if (code[at] === ')' && --depth === 0) return { length, end: at + 1 };
  }
  throw new Error('expected the end of a string');
};

const unescaped = (name: string): string =>
  name.replaceAll(/#([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));

/** Reads a content stream (ISO 32000-1, 7.8.2). The PDF library does not export its own parser. */
export function* operationsOf(content: Uint8Array): Generator<Operation> {
  const code = Buffer.from(content).toString('latin1');
  const tokens = /%[^\r\n]*|<<|<[^<>]*>|\(|\/[^\0\t\n\f\r ()<>[\]{}/%]*|[^\0\t\n\f\r ()<>[\]{}/%]+/g;
  let operands: Omit<Operation, 'operator'> = { numbers: [], names: [], lengths: [] };
  for (let found = tokens.exec(code); found; found = tokens.exec(code)) {
    const [token] = found;
    if (token === '<<' || token.startsWith('%')) continue;
    if (token === '(') {
      const { length, end } = literalAt(code, tokens.lastIndex);
      operands.lengths.push(length);
      tokens.lastIndex = end;
    } else if (token.startsWith('<'))
      operands.lengths.push(Math.ceil(token.replaceAll(/[^\da-f]/gi, '').length / 2));
    else if (token.startsWith('/')) operands.names.push(unescaped(token.slice(1)));
    else if (/^[\d+.-]+$/.test(token)) operands.numbers.push(Number.parseFloat(token) || 0);
    else {
      yield { operator: token, ...operands };
      operands = { numbers: [], names: [], lengths: [] };
      if (token !== 'ID') continue;
      const length = code.slice(tokens.lastIndex).search(/[\0\s>]EI(\s|$)/);
      if (length < 0) throw new Error('expected the end of an inline image');
      tokens.lastIndex += length;
    }
  }
}
