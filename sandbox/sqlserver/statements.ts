import { isWord, type Node, sourceText, treeOf } from './dialect.ts';

const starters =
  'create insert update delete alter drop truncate use set if print exec execute grant deny revoke begin commit declare disable enable bulk'.split(
    ' ',
  );

/**
 * Returns whether a statement starts at this node. T-SQL needs no semicolons, so this looks for a keyword at
 * the start of a line.
 */
const begins = (nodes: readonly Node[], at: number, current: string): boolean => {
  const [before, node, after] = [nodes[at - 1], nodes[at], nodes[at + 2]];
  if (before?.kind !== 'space' || !before.text.includes('\n') || !isWord(node, ...starters)) return false;
  if (isWord(node, 'set')) return !/^\s*(update|alter)\b/i.test(current);
  return !isWord(after, 'constraint', 'column', 'change_tracking');
};

const split = (batch: string): string[] => {
  const nodes = treeOf(batch);
  const statements = [''];
  for (const [at, node] of nodes.entries()) {
    const text = node.kind === 'space' ? ' ' : sourceText(node);
    if (text === ';' || begins(nodes, at, statements.at(-1) ?? '')) statements.push('');
    if (text !== ';') statements[statements.length - 1] += text;
  }
  return statements.map((each) => each.trim()).filter((each) => each !== '');
};

/** Removes IF statements and their bodies. Scripts use them to drop objects left by an earlier run. */
const unconditional = (statements: readonly string[]): string[] => {
  const kept: string[] = [];
  for (let at = 0; at < statements.length; at++) {
    const statement = statements[at] ?? '';
    if (!/^if\b/i.test(statement)) kept.push(statement);
    else if (/\bbegin\b/i.test(statement) || /^begin\b/i.test(statements[at + 1] ?? '')) {
      while (at < statements.length && !/\bend$/i.test(statements[at] ?? '')) at++;
    } else if (!/\b(drop|print|create|alter|exec)\b/i.test(statement)) at++;
  }
  return kept;
};

/** The statements of a script. GO ends a batch; a view, trigger, procedure or function has a batch of its own. */
export const statementsOf = (script: string): string[] =>
  script
    .replace(/^\ufeff/, '')
    .split(/^[ \t]*GO[ \t;]*\r?$/im)
    .flatMap((batch) => {
      const text = batch.replace(/^(--[^\n]*\n|:[^\n]*\n|\/\*[\s\S]*?\*\/|\s)+/, '').trim();
      return /^create\s+(view|trigger|proc|function)/i.test(text) ? [text] : unconditional(split(text));
    });
