// T-SQL needs no semicolons: a statement ends at the next keyword that cannot be part of it. The functions
// here take a batch's tokens in lower case, with `()` for anything in parentheses.

const starters = new Set(
  `alter backup begin break bulk checkpoint close commit continue create dbcc deallocate declare delete deny
   disable drop else enable end exec execute fetch goto grant if insert merge open print raiserror reconfigure
   restore return revoke rollback select set throw truncate update use waitfor while`.split(/\s+/),
);

/** Whether `word`, which could start a statement, belongs to the one that began with `before`. */
const continues = (before: readonly string[], word: string, after: readonly string[]): boolean => {
  const [head = ''] = before;
  const previous = before.at(-1) ?? '';
  const has = (...words: string[]): boolean => words.some((each) => before.includes(each));

  if (head === 'merge' || /^([.,]|as|bulk|for|or|with|union|except|intersect)$/.test(previous)) return true;
  if (/^(grant|deny|revoke)$/.test(head)) return !has('to', 'from');
  if (head === 'with' && !has('select', 'insert', 'update', 'delete')) return true;

  const followsAlteredName =
    head === 'alter' && before.length === 3 + 2 * before.filter((each) => each === '.').length;
  if (followsAlteredName) return true;

  const insertLacksRows = has('insert') && !has('values', 'select', 'exec', 'execute') && head !== 'bulk';
  switch (word) {
    case 'select':
      return insertLacksRows || (before.at(-2) === 'union' && previous === 'all');
    case 'exec':
    case 'execute':
      return insertLacksRows;
    case 'update':
    case 'delete':
      return previous === 'on' && has('references');
    case 'set':
      if (has('references')) return previous === 'update' || previous === 'delete';
      return has('update', 'scoped') && !has('set');
    case 'if':
      return after[0] === 'exists' && after[1] !== '()';
    case 'enable':
    case 'disable':
      return after[0] !== 'trigger';
    case 'fetch':
      return has('offset');
    default:
      return false;
  }
};

/** Returns the index after the last token of the statement, or condition, that begins at `start`. */
export const statementEnd = (words: readonly string[], start: number): number => {
  let openCases = 0;

  for (let at = start; at < words.length; at++) {
    const word = words[at] ?? '';
    if (word === ';') return at;
    if (word === 'case') openCases++;
    else if (openCases > 0) openCases -= Number(word === 'end');
    else if (
      at > start &&
      starters.has(word) &&
      !continues(words.slice(start, at), word, words.slice(at + 1, at + 3))
    )
      return at;
  }
  return words.length;
};
