/** The encoded object identifier of CMS SignedData, which follows the first tag and length. */
const signedData = Buffer.from('06092a864886f70d010702', 'hex');

/** Whether a file starts like a `.p7s`, in binary or in PEM. */
export const isP7s = (file: Buffer): boolean =>
  (file[0] === 0x30 && file.subarray(0, 17).includes(signedData)) ||
  /^-----BEGIN (PKCS7|CMS)-----/.test(file.toString('latin1', 0, 32));
