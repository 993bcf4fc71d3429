/**
 * Masks personal data for logs and pages. What remains is enough to recognise a known person, but not to
 * identify an unknown one: the middle of a CPF, the first letter of a mailbox, the last digits of a phone.
 */
export const maskCpf = (cpf: string): string =>
  cpf.length === 11 ? `***.${cpf.slice(3, 6)}.${cpf.slice(6, 9)}-**` : '***';

export const maskEmail = (email: string): string => {
  const at = email.lastIndexOf('@');
  return at < 1 ? '***' : `${email.slice(0, 1)}***${email.slice(at)}`;
};

export const maskPhone = (phone: string): string => `***${phone.slice(-4)}`;

/**
 * JavaScript's white space characters, listed explicitly because `\s` in other engines matches only ASCII.
 */
const blank = '\t\n\v\f\r \u00a0\u1680\u2000-\u200a\u2028\u2029\u202f\u205f\u3000\ufeff';

/**
 * Patterns and replacements that mask CPFs and phone numbers in any digit grouping. They also run in RE2, for
 * report masks in SQL, so they use no lookaround and no class that differs between the engines. Each matches
 * a bounded length, so masking takes linear time.
 *
 * The order matters: a CPF with separators comes first, or its last two digits could match as the area code
 * of a following number. Eleven bare digits count as a CPF. Decimals, dates, IP addresses, CNPJs and dates in
 * file names are kept, as are ten bare digits unless the field's name marks them as a phone (`phoneField`).
 */
export const digitRules: readonly (readonly [pattern: string, stays: string])[] = [
  [`\\b\\d{3}[${blank}.-]?(\\d{3})[${blank}.-]?(\\d{3})[/-]\\d{2}\\b`, '***.$1.$2-**'],
  [`\\b\\d{3}[${blank}.](\\d{3})[${blank}.](\\d{3})[${blank}]?\\d{2}\\b`, '***.$1.$2-**'],
  [`\\+?\\b55[${blank}.-]?\\(?0?\\d{2}\\)?[${blank}.-]{0,2}9?\\d{4}[${blank}.-]?(\\d{4})\\b`, '***$1'],
  [`\\(0?\\d{2}\\)[${blank}.-]{0,2}9?\\d{4}[${blank}.-]?(\\d{4})\\b`, '***$1'],
  [`\\b0?\\d{2}[${blank}-]{1,2}(?:9\\d{4}[${blank}.-]?|[2-5]\\d{3}[${blank}.-])(\\d{4})\\b`, '***$1'],
  [`\\b9\\d{4}-(\\d{4})\\b`, '***$1'],
  ['\\b\\d{3}(\\d{3})(\\d{3})\\d{2}\\b', '***.$1.$2-**'],
];

/** A fast prefilter that matches every text that one of `digitRules` would change. */
export const digitPrefilter = `\\d{4}[${blank}.-]?\\d{4}|\\d{3}[/-]\\d{2}|\\d{3}[${blank}.]\\d{3}[${blank}.]\\d{3}`;

/** Masks the value of a JSON field that is named like a phone, in any format. It also works in RE2. */
export const phoneField: readonly [pattern: string, stays: string] = [
  '("\\w{0,40}(?:[Tt]elefone|[Cc]elular|[Pp]hone|[Ww]hats[Aa]pp)\\w{0,40}"[ \\t\\r\\n]*:[ \\t\\r\\n]*)"[^"\\\\]*?(\\d{0,4})"',
  '$1"***$2"',
];

const patterns = digitRules.map(([pattern, stays]) => [new RegExp(pattern, 'g'), stays] as const);
const phoneFields = new RegExp(phoneField[0], 'g');
const suspicious = new RegExp(digitPrefilter);

/** JSON text with the fields that are named as phones masked. */
export const maskPhoneFields = (json: string): string => json.replace(phoneFields, phoneField[1]);

/**
 * Matches each whole run of characters that may precede an e-mail's `@`, with or without a domain after it.
 * Requiring the domain would make the match restart at every character, and take minutes on a few hundred
 * thousand of them (a Base64url file).
 */
const mailboxes = /[\w.+-]+(@[\w-]+(?:\.[\w-]+)+)?/g;

const maskEmails = (text: string): string =>
  text.includes('@')
    ? text.replace(mailboxes, (found, domain?: string) => (domain === undefined ? found : maskEmail(found)))
    : text;

/**
 * Masks every CPF, e-mail address and Brazilian phone number in free text, such as an error message or a
 * partner's response.
 */
export const maskText = (text: string): string => {
  const masked = maskEmails(text);
  if (!suspicious.test(masked)) return masked;
  return patterns.reduce((found, [pattern, stays]) => found.replace(pattern, stays), masked);
};

const jsonEscape = /(\\(?:["\\/bfnrt]|u[\da-fA-F]{4}))/;

/**
 * Masks the text between escape sequences, so that an escape's letter is not read as part of the next word.
 */
const maskJsonString = (json: string): string =>
  json.includes('\\')
    ? json
        .split(jsonEscape)
        .map((part, at) => (at % 2 === 0 ? maskText(part) : part))
        .join('')
    : maskText(json);

/** Returns the index after the closing quote of the string that starts at `open`. */
const endOfString = (json: string, open: number): number => {
  for (let quote = json.indexOf('"', open + 1); quote >= 0; quote = json.indexOf('"', quote + 1)) {
    let slashes = 0;
    while (json[quote - 1 - slashes] === '\\') slashes++;
    if (slashes % 2 === 0) return quote + 1;
  }
  return json.length;
};

const jsonNumber = /-?\d[\d.eE+-]*/g;

/**
 * Masks JSON numbers with eleven or more digits; shorter ones are amounts and measurements. A masked number
 * becomes a string.
 */
const maskNumbers = (json: string): string =>
  json.replace(jsonNumber, (number) => {
    const masked = /\d{11}/.test(number) ? maskText(number) : number;
    return masked === number ? number : `"${masked}"`;
  });

/**
 * Masks personal data in JSON text and keeps it valid JSON. Each key, string and number is masked separately.
 */
export const maskJsonText = (text: string): string => {
  const json = maskPhoneFields(text);
  if (!suspicious.test(json)) return maskJsonString(json);
  let masked = '';
  let at = 0;
  while (at < json.length) {
    const quote = json.indexOf('"', at);
    const open = quote < 0 ? json.length : quote;
    const end = quote < 0 ? open : endOfString(json, open);
    masked += maskNumbers(json.slice(at, open)) + maskJsonString(json.slice(open, end));
    at = end;
  }
  return masked;
};
