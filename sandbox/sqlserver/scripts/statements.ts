import { type Node, sourceText, treeOf } from '../dialect.ts';
import { statementEnd } from './boundaries.ts';

export type SimpleStatement = { readonly kind: 'simple'; readonly line: number; readonly text: string };

export type ControlStatement = {
  readonly kind: 'if' | 'while';
  readonly condition: string;
  readonly body: readonly Statement[];
  readonly otherwise: readonly Statement[];
};

export type Statement = SimpleStatement | ControlStatement;

type Located = { readonly node: Node; readonly line: number; readonly start: number; readonly end: number };

const lineBreaks = (text: string): number => text.split('\n').length - 1;

/** Returns the nodes of a batch with their positions, without white space and comments. */
const locate = (batch: string, firstLine: number): Located[] => {
  const located: Located[] = [];
  let [line, start] = [firstLine, 0];

  for (const node of treeOf(batch)) {
    const text = sourceText(node);
    if (node.kind !== 'space') located.push({ node, line, start, end: start + text.length });
    line += lineBreaks(text);
    start += text.length;
  }
  return located;
};

/** Parses a batch. Blocks are flattened, and CATCH blocks are dropped because the caller handles errors. */
export const parseBatch = (batch: string, firstLine: number): Statement[] => {
  const nodes = locate(batch, firstLine);
  const words = nodes.map(({ node }) => (node.kind === 'group' ? '()' : node.text.toLowerCase()));
  let at = 0;

  const take = (word: string): boolean => {
    if (words[at] !== word) return false;
    at++;
    return true;
  };

  const textUntil = (end: number): string => {
    const parts = nodes
      .slice(at, end)
      .map(({ node, start }, index, own) => `${own[index - 1]?.end === start ? '' : ' '}${sourceText(node)}`);
    at = end;
    return parts.join('').trim();
  };

  const block = (): Statement[] => {
    const isCatch = !take('try') && take('catch');
    const body: Statement[][] = [];
    while (at < words.length && !take('end')) body.push(statement());

    if (!take('try')) take('catch');
    return isCatch ? [] : body.flat();
  };

  const control = (kind: ControlStatement['kind']): Statement => {
    const condition = textUntil(statementEnd(words, at));
    const body = statement();
    while (take(';'));
    return { kind, condition, body, otherwise: kind === 'if' && take('else') ? statement() : [] };
  };

  const statement = (): Statement[] => {
    const first = nodes[at];
    if (!first || take(';')) return [];
    if (take('if')) return [control('if')];
    if (take('while')) return [control('while')];
    if (!/^(tran|transaction|distributed)$/.test(words[at + 1] ?? '') && take('begin')) return block();

    const head = words.slice(at, at + 4).join(' ');
    const [, module] = /^(?:create or alter|create|alter) (view|trigger|proc|function)/.exec(head) ?? [];
    const takesRestOfBatch = module === 'view' ? at === 0 : module !== undefined;
    if (!takesRestOfBatch)
      return [{ kind: 'simple', line: first.line, text: textUntil(statementEnd(words, at)) }];

    at = words.length;
    return [{ kind: 'simple', line: first.line, text: batch.slice(first.start).trim() }];
  };

  const statements: Statement[][] = [];
  while (at < words.length) statements.push(statement());
  return statements.flat();
};

/** Matches GO and sqlcmd's commands. Comments, strings and names are matched only to pass over them. */
const separators =
  /--.*|\/\*[\s\S]*?\*\/|'[^']*'|"[^"\n]*"|\[[^\]\n]*\]|^[ \t]*(?<command>GO(?:[ \t]+\d+)?(?=[ \t;]*(?:--|\/\*|$))|:\w.*)/gim;

/** Parses a script into batches. A sqlcmd command, such as GO, is a batch of its own. */
export function* batchesOf(script: string): Generator<Statement[]> {
  let [line, start] = [1, 0];

  for (const { 0: text, index, groups } of script.matchAll(separators)) {
    if (!groups?.command) continue;
    const batch = script.slice(start, index);
    yield parseBatch(batch, line);

    line += lineBreaks(batch);
    start = index + text.length;
    yield [{ kind: 'simple', line, text: groups.command }];
  }
  yield parseBatch(script.slice(start), line);
}
