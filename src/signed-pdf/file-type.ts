/** The encoded object identifier of CMS SignedData, which follows the first tag and length. */
const signedData = Buffer.from('06092a864886f70d010702', 'hex');

const startsLikeCms = (bytes: Buffer): boolean =>
  bytes[0] === 0x30 && bytes.subarray(0, 17).includes(signedData);

/** Whether a file starts like a `.p7s`: in binary, in base64 or in PEM. */
export const isP7s = (file: Buffer): boolean =>
  startsLikeCms(file) ||
  startsLikeCms(Buffer.from(file.toString('latin1', 0, 32), 'base64')) ||
  /^-----BEGIN (PKCS7|CMS)-----/.test(file.toString('latin1', 0, 32));
