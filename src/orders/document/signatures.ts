import { colours, type Sheet } from '../../platform/files/writers/pdf-sheet.ts';
import { maskCpf } from '../../shared/mask.ts';
import type { Doubt } from '../../signed-pdf/contract.ts';
import { orderWordings } from '../presentation/wording.ts';
import type { OrderView } from '../view/view.ts';

const words = orderWordings['pt-BR'];

const doubtWords: Record<Doubt['code'] | 'rewritten' | 'before_order', string> = {
  rewritten: 'arquivo diferente do contrato original',
  before_order: 'assinatura anterior à ordem',
  weak_algorithm: 'assinatura com SHA-1',
  expired: 'certificado vencido depois da data declarada',
  untrusted: 'autoridade não reconhecida, sem verificação da identidade',
  covered: 'carimbo sobre o conteúdo',
};

const writeAcceptances = (sheet: Sheet, { timeline }: OrderView): void => {
  const events = timeline.filter(({ type }) => type === 'document_accepted');
  if (events.length > 0) sheet.heading('Documentos aceitos por uma pessoa');

  for (const { name, by, at, detail } of events) {
    const { sha256 = '', doubts = [] } = detail as { sha256?: string; doubts?: (keyof typeof doubtWords)[] };
    const despite =
      doubts.length > 0 ? `, apesar de: ${doubts.map((code) => doubtWords[code]).join('; ')}` : '';
    sheet.text('P', `${name ?? by} aceitou o documento em ${words.moment(at)}${despite}.`, { gap: 1 });
    sheet.text('P', `SHA-256 ${sha256}`, { font: 'small', size: 7.5, colour: colours.faint });
  }
};

/** Lists the signatures that count or await confirmation, and the documents that a reviewer accepted. */
export const writeSignatures = (sheet: Sheet, order: OrderView): void => {
  const { signatures = [], otherDecisions = [] } = order.signing ?? {};
  const shown = signatures.filter(({ counts, reason }) => counts || reason === 'unconfirmed');

  for (const [onPaper, group] of Map.groupBy(shown, (one) => one.onPaper)) {
    sheet.heading(onPaper ? 'Assinaturas em papel' : 'Assinaturas informadas pela plataforma');
    for (const { name, document, signedAt, signedOn, counts } of group) {
      const when = `${onPaper ? 'em papel, ' : ''}em ${signedOn ? words.day(signedAt) : words.moment(signedAt)}`;
      sheet.text(
        'P',
        `${name ?? words.unnamed}, CPF ${maskCpf(document)}, ${when}${counts ? '' : ' (a confirmar)'}.`,
        { gap: 1 },
      );
    }
  }
  if (shown.length > 0 && (otherDecisions.length > 0 || shown.some(({ signedOn }) => signedOn)))
    sheet.text(
      'P',
      'Cada assinatura foi conferida com os poderes do momento em que foi feita. Os quadros acima mostram a última decisão.',
      { size: 8.5, colour: colours.faint },
    );

  writeAcceptances(sheet, order);
};
