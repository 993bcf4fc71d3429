// SQL Server collations use one of these code pages for `char` and `varchar`. Node has no decoder for the two
// MS-DOS code pages, so their upper halves are copied from the tables that Unicode publishes
// (VENDORS/MICSFT/PC).

const cp437 =
  'ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒáíóúñÑªº¿⌐¬½¼¡«»░▒▓│┤╡╢╖╕╣║╗╝╜╛┐└┴┬├─┼╞╟╚╔╩╦╠═╬╧╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀αßΓπΣσµτΦΘΩδ∞φε∩≡±≥≤⌠⌡÷≈°∙·√ⁿ²■\u00a0';
const cp850 =
  'ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜø£Ø×ƒáíóúñÑªº¿®¬½¼¡«»░▒▓│┤ÁÂÀ©╣║╗╝¢¥┐└┴┬├─┼ãÃ╚╔╩╦╠═╬¤ðÐÊËÈıÍÎÏ┘┌█▄¦Ì▀ÓßÔÒõÕµþÞÚÛÙýÝ¯´\u00ad±‗¾¶§÷¸°¨·¹³²■\u00a0';

const upperHalves: Readonly<Record<string, string>> = { CP437: cp437, CP850: cp850 };

/** Encoding Standard names of the Thai and multi-byte code pages. */
const encodings: Readonly<Record<string, string>> = {
  CP874: 'windows-874',
  CP932: 'shift_jis',
  CP936: 'gbk',
  CP949: 'euc-kr',
  CP950: 'big5',
  'utf-8': 'utf-8',
};

const multiByte = new Set(['CP932', 'CP936', 'CP949', 'CP950', 'utf-8']);

/**
 * Returns how to decode a code page: a table of 256 code points if it is single-byte, otherwise the name of
 * Node's decoder.
 */
export const codePage = (name: string): Uint16Array | string => {
  const encoding = encodings[name] ?? name.toLowerCase().replace('cp', 'windows-');
  if (multiByte.has(name)) return encoding;
  const upper = upperHalves[name] ?? new TextDecoder(encoding).decode(bytesFrom(128));
  return Uint16Array.from({ length: 256 }, (_, byte) => (byte < 128 ? byte : upper.charCodeAt(byte - 128)));
};

const bytesFrom = (first: number): Uint8Array =>
  Uint8Array.from({ length: 256 - first }, (_, at) => first + at);
