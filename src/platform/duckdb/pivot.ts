// DuckDB expands `PIVOT t ON year` into two statements, whose syntax tree it does not serialise. With a list of
// values it is one query that names the same tables, so that form is parsed in its place.

const token = /--.*|\/\*[\s\S]*?\*\/|'[^']*'|"[^"]*"|[\p{L}\p{N}_]+|\S/gu;
const list = ' IN (NULL)';

type Level = { state?: 'source' | 'join' | 'column' | 'listed' };

/** The positions at which a pivot column without a list of values ends. */
const unlistedEnds = (sql: string): number[] => {
  const ends: number[] = [];
  const levels: Level[] = [{}];
  let previousEnd = 0;

  for (const { 0: text, index } of `${sql}\n;`.matchAll(token)) {
    if (/^(--|\/\*)/.test(text)) continue;

    const [word, level = {}] = [text.toLowerCase(), levels.at(-1)];
    const { state } = level;
    if (word === 'pivot') level.state = 'source';
    else if (state === 'source' && word === 'join') level.state = 'join';
    else if (state === 'join' && (word === 'on' || word === 'using')) level.state = 'source';
    else if (state === 'source' && word === 'on') level.state = 'column';
    else if (state === 'column' && word === 'in') level.state = 'listed';
    else if ((state === 'column' || state === 'listed') && /^([,;)]|using|group|order|limit)$/.test(word)) {
      if (state === 'column') ends.push(previousEnd);
      level.state = word === ',' ? 'column' : undefined;
    }

    if (word === '(') levels.push({});
    if (word === ')') levels.pop();
    previousEnd = index + text.length;
  }
  return ends;
};

/** Gives each pivot column a list of values, if one lacks it. `offsetOf` maps a byte offset back to the original. */
export const withPivotLists = (
  sql: string,
): { sql: string; offsetOf: (offset: number) => number } | undefined => {
  const ends = unlistedEnds(sql);
  if (ends.length === 0) return undefined;

  const inserted = ends.map((end, at) => Buffer.byteLength(sql.slice(0, end)) + at * list.length);
  return {
    sql: [0, ...ends].map((start, at) => sql.slice(start, ends[at])).join(list),
    offsetOf: (offset) => offset - list.length * inserted.filter((at) => at < offset).length,
  };
};
