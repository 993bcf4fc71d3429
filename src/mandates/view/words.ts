import { documentSpellings } from '../../shared/written/document.ts';

/** Portuguese wording shared by the work list and the statement of a company's signing powers. */

export const cnpjWords = (cnpj: string): string => documentSpellings(cnpj)[1] ?? cnpj;
