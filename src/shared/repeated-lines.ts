/** Prints a line unless it equals the previous one. For retry loops that keep failing for the same reason. */
export const skipRepeatedLines = (print: (line: string) => void): ((line: string) => void) => {
  let last = '';
  return (line) => {
    if (line !== last) print(line);
    last = line;
  };
};
