/** Finds the comments of a SQL file that look like headers. A misspelt `-- zone:` would otherwise give other days. */
import { LineError } from './errors.ts';
import {
  alertHeaderNames,
  headerNames,
  headerRules,
  meantHeader,
  nearHeader,
  type SqlFileKind,
  sectionNames,
} from './headers.ts';
import { headerIn, type Line } from './split.ts';

const has = (names: readonly string[], word: string): boolean => names.includes(word);

/** Says what is wrong with an unindented comment of the form `-- word:`, unless its capital letter marks it as prose. */
const wordMistake = (word: string, kind: SqlFileKind): string | undefined => {
  const name = word.toLowerCase();
  const others = [...sectionNames, ...alertHeaderNames];

  if (has(alertHeaderNames, word)) {
    return `move \`-- ${word}:\` below an \`-- alert:\` line`;
  }
  if (has(headerNames, word)) {
    return `move \`-- ${word}:\` to the top of the file`;
  }
  if (has([...headerNames, ...others], name)) {
    return `write \`-- ${name}:\` in lower case`;
  }
  if (/^\p{Lu}/u.test(word)) {
    return undefined;
  }

  const own = headerNames.filter((each) => (headerRules[each].only ?? kind) === kind);
  const meant = nearHeader(word);
  const advice = meant
    ? `Did you mean \`-- ${meant}:\`?`
    : 'If it is a comment, start it with a capital letter';
  return `unknown header \`-- ${word}:\`; expected ${[...own, ...others].join(', ')}. ${advice}`;
};

/** Checks a line of the query, or of the named `section`. @throws LineError */
export const checkComment = (line: Line, section: string | undefined, kind: SqlFileKind): void => {
  const { name } = headerIn(line);
  if (section === 'alert' && has(alertHeaderNames, name)) {
    return;
  }

  const word = /^--\s*(\p{L}[\p{L}_-]*)\s*:(?!\/\/)/u.exec(line.text)?.[1];
  const mistake = word && wordMistake(word, kind);
  if (mistake) {
    throw new LineError(mistake, line.number);
  }

  const meant = meantHeader(line.text);
  if (meant) {
    throw new LineError(
      `did you mean \`${meant}\`, at the top of the file? If this is a comment, reword it`,
      line.number,
    );
  }
};
