import { buffer } from 'node:stream/consumers';
import PDFDocument from 'pdfkit';
import { cnpjNumber, cpfNumber } from '../../test/services/builders/document-numbers.ts';
import { date, document, isoDay, wholeDocument } from '../src/format.ts';

/** Invented papers, in the wording that commercial registries and notaries use. */

export const inDays = (days: number): string => isoDay(new Date(Date.now() + days * 86_400_000));

const person = (number: number, name: string) => ({ name, cpf: cpfNumber(number) });

export const helena = person(801, "Helena D'Ávila Souza");
export const otavio = person(802, "Otávio D'Ávila Souza");
export const lucia = person(803, 'Lúcia dos Reis');
export const renata = person(804, 'Renata Campos Leal');
export const caio = person(805, 'Caio Bertoldi');
export const marta = person(806, 'Marta Quintela');
export const paulo = person(807, 'Paulo Teixeira Neto');

export const bakery = { name: 'Padaria Três Irmãos Ltda', cnpj: cnpjNumber(80) };
export const steelworks = { name: 'Metalúrgica Araucária S.A.', cnpj: cnpjNumber(81) };

type Person = typeof helena;
type Company = typeof bakery;

const identified = ({ name, cpf }: Person): string =>
  `${name.toUpperCase()}, de nacionalidade brasileira, com domicílio na Rua das Flores, 10, Curitiba - PR, RG nº 12.345.678-9, CPF nº ${wholeDocument(cpf)}`;
const named = ({ name, cnpj }: Company): string => `${name}, inscrita no CNPJ sob o nº ${document(cnpj)}`;

export const administrationClause =
  "CLÁUSULA 6ª. A administração da sociedade caberá aos sócios Helena D'Ávila Souza e Otávio D'Ávila Souza, em conjunto ou isoladamente, vedado assumir obrigações em favor de qualquer dos quotistas ou de terceiros, bem como onerar ou alienar bens imóveis da sociedade, sem autorização dos outros sócios.";

export const articles = (company: Company = bakery): string[] => [
  `CONTRATO SOCIAL DE ${company.name.toUpperCase()}`,
  `${[helena, otavio, lucia].map(identified).join('; ')}, resolvem constituir uma sociedade limitada, nos termos da Lei nº 10.406, de 10 de janeiro de 2002.`,
  `CLÁUSULA 1ª. A sociedade gira sob o nome empresarial ${named(company)}.`,
  'CLÁUSULA 2ª. O objeto da sociedade é a fabricação e a venda de pães e doces.',
  'CLÁUSULA 3ª. O capital social é de R$ 150.000,00, dividido em 150.000 quotas.',
  administrationClause,
  'CLÁUSULA 7ª. As procurações terão prazo de, no máximo, um ano.',
  'CLÁUSULA 8ª. Fica eleito o foro de Curitiba para as questões deste contrato.',
  'Curitiba, 10 de março de 2022.',
  'Registro na JUCEPAR sob o nº 41200000001',
];

export const furnitureArticles = [
  'CONTRATO SOCIAL',
  'MÓVEIS VALE DO CEDRO LTDA',
  'CNPJ 98.411.587/0001-26 - NIRE 41209876543',
  'MARINA QUEIROZ BASTOS, brasileira, casada, empresária, RG 7.111.222-3 SSP/PR, CPF 731.416.567-03, residente em Curitiba/PR; RAUL TEIXEIRA DANTAS, brasileiro, solteiro, engenheiro, CPF 731.430.284-75, residente em Curitiba/PR; e LÍVIA AMARAL FONTES, brasileira, viúva, contadora, CPF 731.444.001-81, residente em Pinhais/PR, ajustam o seguinte.',
  'Cláusula 1ª. A sociedade usa o nome MÓVEIS VALE DO CEDRO LTDA e tem capital de R$ 600.000,00.',
  'Cláusula 6ª. A administração cabe aos sócios MARINA QUEIROZ BASTOS, RAUL TEIXEIRA DANTAS e LÍVIA AMARAL FONTES, que assinam isoladamente atos de até R$ 100.000,00 e, acima desse valor, sempre dois em conjunto.',
  'Parágrafo único. É vedado prestar aval ou fiança a terceiros. Vender ou onerar imóveis depende de autorização de todos os sócios.',
  'Curitiba, 10 de março de 2025.',
];

export const minutesWithChair = [
  'ATA DE ELEIÇÃO DA DIRETORIA DA ASSOCIAÇÃO RECANTO DOS IPÊS',
  'Em 3 de março de 2026 os associados elegeram BEATRIZ NOVAES LEME para Presidente e OTÁVIO RANGEL PIRES para Tesoureiro, com mandato até 31 de março de 2028.',
  'Londrina, 3 de março de 2026.',
  'DANILO FREIRE MATOS, CPF 731.553.737-68, que presidiu a mesa',
  'Sônia Vidal Campos; secretária da mesa, CPF 731.567.454-30',
];

export const amendment = (day: string): string[] => [
  'PRIMEIRA ALTERAÇÃO CONTRATUAL',
  `${[helena, otavio].map(identified).join('; ')}, sócios de ${named(bakery)}, resolvem alterar o contrato social.`,
  `CLÁUSULA 1ª. Retira-se o sócio Otávio D'Ávila Souza, e é admitida ${identified(renata)}, nomeada administradora.`,
  `Curitiba, ${date(day)}.`,
];

export const byLaws = [
  `ESTATUTO SOCIAL DA ${steelworks.name.toUpperCase()}`,
  `Art. 1º. ${named(steelworks)}, é uma sociedade por ações com sede em Araucária.`,
  'Art. 12. A companhia será representada por dois diretores em conjunto, ou por um diretor e um procurador.',
  'Araucária, 5 de abril de 2019.',
];

export const minutes = (day: string, elected: readonly Person[]): string[] => [
  'ATA DA REUNIÃO DO CONSELHO DE ADMINISTRAÇÃO',
  `${named(steelworks)}. Reunião realizada em ${date(day)}.`,
  `Foram eleitos para a diretoria: ${elected.map(identified).join('; ')}.`,
];

export const powerOfAttorney = (day: string): string[] => [
  'PROCURAÇÃO',
  `OUTORGANTE: ${named(steelworks)}, por seus diretores ${[caio, marta].map(identified).join(', e ')}.`,
  `OUTORGADO: ${identified(paulo)}.`,
  'A outorgante confere poderes para, em conjunto com um diretor, contratar empréstimos até o limite de R$ 500.000,00.',
  `Araucária, ${date(day)}.`,
];

/** Returns a PDF of the paragraphs, as Playwright attaches it. With `pages`, clauses of no consequence fill it up. */
export const paperFile = async (name: string, paragraphs: readonly string[], pages = 1) => {
  const pdf = new PDFDocument({ size: 'A4', bufferPages: true }).fontSize(11);
  const write = (paragraph: string): unknown => pdf.text(paragraph, { align: 'justify', paragraphGap: 8 });

  paragraphs.forEach(write);
  for (let number = 9; pdf.bufferedPageRange().count < pages; number++)
    write(
      `CLÁUSULA ${number}ª. ${'Ao término de cada exercício social serão levantados o inventário e o balanço. '.repeat(4)}`,
    );

  pdf.end();
  return { name, mimeType: 'application/pdf', buffer: await buffer(pdf) };
};
