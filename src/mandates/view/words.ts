import { documentSpellings } from '../../shared/written/document.ts';
import type { Instrument } from '../model/schema.ts';

/** Portuguese wording shared by the work list and the statement of a company's signing powers. */

export const dayWords = (day: string): string => day.split('-').reverse().join('/');

export const cnpjWords = (cnpj: string): string => documentSpellings(cnpj)[1] ?? cnpj;

const instrumentKinds = {
  contrato_social: 'Contrato social',
  estatuto: 'Estatuto',
  ata: 'Ata',
  procuracao: 'Procuração',
  substabelecimento: 'Substabelecimento',
  outro: 'Documento',
};

export const instrumentWords = ({ kind, title, issued }: Instrument): string =>
  title ?? `${instrumentKinds[kind]}${issued ? ` de ${dayWords(issued)}` : ''}`;
