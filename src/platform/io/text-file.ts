import { type EncodingOptions, openDecoder } from './encoding.ts';
import { FileError } from './file-error.ts';
import { chunksOf } from './source.ts';

/** Files that people edit (YAML, JSON, SQL) are read whole, up to this size. */
export const maxTextBytes = 16 * 1024 * 1024;

/**
 * The text of a file that a person saved: UTF-8, UTF-16 with a byte order mark, or Windows-1252.
 * A carriage return without a line feed becomes a line feed. `name` appears in messages.
 * @throws FileError if the bytes cannot be decoded
 */
export const decodeText = (bytes: Uint8Array, name: string): string => decodeWithEncoding(bytes, name).text;

/** `decodeText`, with the encoding that it used. @throws FileError */
export const decodeWithEncoding = (bytes: Uint8Array, name: string): { text: string; encoding: string } => {
  const decoder = openDecoder(name);
  const text = (decoder.write(bytes) + decoder.end()).replace(/\r(?!\n)/g, '\n');
  return { text, encoding: decoder.encoding };
};

/** `decodeText` of a stream, such as standard input. @throws FileError, also above `maxTextBytes` */
export const readTextStream = async (chunks: AsyncIterable<Uint8Array>, name: string): Promise<string> => {
  const parts: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of chunks) {
    size += chunk.length;
    if (size > maxTextBytes)
      throw new FileError(
        'too-large',
        { name },
        `the file is larger than the limit of ${maxTextBytes / 2 ** 20} MB`,
      );
    parts.push(chunk);
  }
  return decodeText(Buffer.concat(parts), name);
};

/** `decodeText` of a file. @throws FileError, also if the file is missing or above `maxTextBytes` */
export const readTextFile = (path: string): Promise<string> =>
  readTextStream(chunksOf({ name: path, path }), path);

/** A stream of text as UTF-8 without a byte order mark. @throws FileError */
export async function* asUtf8(
  chunks: AsyncIterable<Uint8Array>,
  name: string,
  options?: EncodingOptions,
): AsyncGenerator<Buffer> {
  const decoder = openDecoder(name, options);
  for await (const chunk of chunks) yield Buffer.from(decoder.write(chunk));
  yield Buffer.from(decoder.end());
}
