import { Parser } from 'saxen';
import { openDecoder } from '../../platform/io/encoding.ts';
import { FileError } from '../../platform/io/file-error.ts';
import type { ZipEntry } from '../../platform/io/zip.ts';
import { tableLimits } from '../tables/rows.ts';

/** Names come without their namespace prefix. Attribute values are still XML-encoded: `decode` resolves entities. */
export type XmlListener = {
  readonly open: (
    tag: string,
    attributes: () => Record<string, string>,
    decode: (text: string) => string,
  ) => void;
  readonly close?: (tag: string) => void;
  readonly text?: (text: string) => void;
};

const local = (tag: string): string => tag.slice(tag.indexOf(':') + 1);

/** Streams one XML file of a workbook's archive to a listener, pausing after each chunk. @throws FileError */
export async function* streamXml(name: string, part: ZipEntry, listener: XmlListener): AsyncGenerator<void> {
  const damaged = (reason: string): FileError =>
    new FileError('damaged', { name }, `the workbook is damaged (${part.name}: ${reason}); save it again`);
  let depth = 0;
  let sinceTag = 0;
  const parser = new Parser()
    .on('openTag', (tag, attributes, decode) => {
      sinceTag = 0;
      if (++depth > tableLimits.depth) throw damaged('nested too deeply');
      listener.open(local(tag), attributes, decode);
    })
    .on('closeTag', (tag) => {
      depth--;
      listener.close?.(local(tag));
    })
    // XML normalises every line ending to LF (XML 1.0, 2.11). An intentional CR is escaped.
    .on('text', (text, decode) =>
      listener.text?.(decode(text.includes('\r') ? text.replace(/\r\n?/g, '\n') : text)),
    )
    .on('cdata', (text) => listener.text?.(text))
    .on('error', (error) => {
      throw damaged(error.message);
    });
  const decoder = openDecoder(name);
  for await (const chunk of part.chunks()) {
    sinceTag += chunk.length;
    if (sinceTag > tableLimits.rowLength)
      throw damaged(`a value is longer than ${tableLimits.rowLength} characters`);
    parser.write(decoder.write(chunk));
    yield;
  }
  parser.write(decoder.end()).end();
  if (depth !== 0) throw damaged('cut off');
  yield;
}

/** Reads one XML file of a workbook's archive to its end, if the file exists. */
export const readXml = async (
  name: string,
  part: ZipEntry | undefined,
  listener: XmlListener,
): Promise<void> => {
  if (part) for await (const _ of streamXml(name, part, listener));
};

/** Resolves the escapes that workbooks use for control characters, such as `_x000D_` (ECMA-376, ST_Xstring). */
export const unescapeText = (text: string): string =>
  text
    .replace(/_x([0-9A-F]{4})_/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)))
    .toWellFormed();
