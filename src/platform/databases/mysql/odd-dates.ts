const [comma, hyphen, zero] = [0x2c, 0x2d, 0x30];
const daysInMonth = [0, 31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

const twoDigits = (bytes: Buffer, at: number): number =>
  10 * ((bytes[at] ?? 0) - zero) + (bytes[at + 1] ?? 0) - zero;

const isOddDate = (text: string): boolean =>
  /^\d{4}-\d\d-\d\d$/.test(text) && (text.startsWith('0000') || !new Date(text).toJSON()?.startsWith(text));

/**
 * Whether a cell of these CSV lines starts with a date that MySQL stores but the calendar lacks, such as `0000-00-00`
 * or `2023-02-29`. Only doubtful dates are decoded.
 */
export const hasOddDate = (lines: Buffer): boolean => {
  // A date's hyphens are three bytes apart, so one of them is at an even position.
  for (let at = 0; at < lines.length; at += 2) {
    if (lines[at] !== hyphen) continue;
    const start = lines[at + 3] === hyphen ? at - 4 : at - 7;
    if (lines[start - 1] !== comma) continue;

    const day = twoDigits(lines, start + 8);
    const lastDay = daysInMonth[twoDigits(lines, start + 5)] ?? 0;
    const isDoubtful = lines[start] === zero || day === 0 || day > lastDay;
    if (isDoubtful && isOddDate(lines.toString('latin1', start, start + 10))) return true;
  }
  return false;
};
