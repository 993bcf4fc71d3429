import type { CheckOptions } from './contract.ts';
import { type Examination, examinePdf } from './examine.ts';

export type Task = { readonly bytes: Uint8Array; readonly options: CheckOptions };

// The PDF library reports oddities of a file on the console, which would mix with a command's output and the log.
console.warn = () => {};

export default ({ bytes, options }: Task): Promise<Examination> => examinePdf(bytes, options);
