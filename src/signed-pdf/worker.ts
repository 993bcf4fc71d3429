import type { CheckOptions } from './contract.ts';
import { textDifferences } from './document/text-differences.ts';
import { examinePdf } from './examine.ts';
import { pdfOf } from './p7s.ts';

export type Task = { readonly bytes: Uint8Array } & (
  | { readonly kind: 'examine'; readonly options: CheckOptions }
  | { readonly kind: 'compare'; readonly contract: Uint8Array }
  | { readonly kind: 'extract' }
);

// The PDF library reports oddities of a file on the console, which would mix with a command's output and the log.
console.warn = () => {};

export default async (task: Task): Promise<unknown> => {
  if (task.kind === 'examine') return examinePdf(task.bytes, task.options);

  try {
    const pdf = pdfOf(task.bytes);
    return task.kind === 'extract' ? new Uint8Array(pdf) : await textDifferences(pdfOf(task.contract), pdf);
  } catch {
    // A parser's message may quote the file.
    return null;
  }
};
