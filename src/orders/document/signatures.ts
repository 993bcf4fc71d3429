import { colours } from '../../platform/io/writers/pdf-frame.ts';
import type { Sheet } from '../../platform/io/writers/pdf-sheet.ts';
import { maskCpf } from '../../shared/mask.ts';
import type { Doubt } from '../../signed-pdf/contract.ts';
import { hierarchyOf, revocationCaveat } from '../../signed-pdf/signed-pdf.ts';
import type { Signing } from '../presentation/signing-schema.ts';
import { orderWordings } from '../presentation/wording.ts';
import type { VerifiedSignature } from '../signed-document/verified.ts';
import type { OrderView } from '../view/view.ts';

const words = orderWordings['pt-BR'];
const hashStyle = { size: 7.5, colour: colours.faint } as const;
const noteStyle = { size: 8.5, colour: colours.faint };

const doubtWords: Record<Doubt['code'] | 'rewritten' | 'before_order', string> = {
  rewritten: 'arquivo diferente do contrato original',
  before_order: 'assinatura anterior à ordem',
  weak_algorithm: 'assinatura com SHA-1',
  expired: 'certificado vencido depois da data declarada',
  untrusted: 'autoridade não reconhecida, sem verificação da identidade',
  covered: 'carimbo sobre o conteúdo',
  revocation_unknown: 'revogação do certificado não verificada',
};

const writeAcceptances = (sheet: Sheet, { timeline }: OrderView): void => {
  const events = timeline.filter(({ type }) => type === 'document_accepted');
  if (events.length > 0) sheet.heading('Documentos aceitos por uma pessoa');

  for (const { name, by, at, detail } of events) {
    const { sha256 = '', doubts = [] } = detail as { sha256?: string; doubts?: (keyof typeof doubtWords)[] };
    const despite =
      doubts.length > 0 ? `, apesar de: ${doubts.map((code) => doubtWords[code]).join('; ')}` : '';
    sheet.text('P', `${name ?? by} aceitou o documento em ${words.moment(at)}${despite}.`, { gap: 1 });
    sheet.text('P', `SHA-256 ${sha256}`, hashStyle);
  }
};

type Shown = Signing['signatures'][number] & {
  verified: VerifiedSignature | undefined;
  partyNames: string[];
};

const headingOf = ({ verified, onPaper }: Shown): string => {
  if (verified) return 'Assinaturas digitais verificadas pelo Lastro';
  return onPaper ? 'Assinaturas em papel' : 'Assinaturas informadas pela plataforma';
};

const lineOf = ({
  name,
  document,
  signedAt,
  signedOn,
  onPaper,
  counts,
  verified,
  partyNames,
}: Shown): string => {
  const hierarchy = verified && hierarchyOf(verified.check);
  const parts = [
    name ?? words.unnamed,
    `CPF ${maskCpf(document)}`,
    partyNames.length > 0 && `por ${partyNames.join(' e ')}`,
    onPaper && !verified && 'em papel',
    hierarchy && `com certificado ${hierarchy}`,
    `em ${signedOn ? words.day(signedAt) : words.moment(signedAt)}`,
    verified?.check.doubts && 'aceita em revisão',
  ];
  return `${parts.filter(Boolean).join(', ')}${counts ? '' : ' (a confirmar)'}.`;
};

/** Writes signatures of one origin. Verified ones are followed by their file's hash. */
const writeGroup = (sheet: Sheet, heading: string, group: readonly Shown[]): void => {
  sheet.heading(heading);
  for (const [sha256, ofFile] of Map.groupBy(group, ({ verified }) => verified?.sha256)) {
    for (const one of ofFile) sheet.text('P', lineOf(one), { gap: 1 });
    if (sha256) sheet.text('P', `Arquivo assinado: SHA-256 ${sha256}`, hashStyle);
  }

  const caveats = group.flatMap(({ verified }) => verified?.check.caveats ?? []);
  if (caveats.some((caveat) => caveat.startsWith(revocationCaveat)))
    sheet.text('P', 'Faltaram listas de revogação: um certificado pode ter sido revogado.', noteStyle);
};

/** Lists the signatures that count or await confirmation, and the documents that a reviewer accepted. */
export const writeSignatures = (
  sheet: Sheet,
  order: OrderView,
  verified: readonly VerifiedSignature[],
): void => {
  const { signatures = [], otherDecisions = [] } = order.signing ?? {};
  const shown = signatures
    .filter(({ counts, reason }) => counts || reason === 'unconfirmed')
    .map((one) => ({
      ...one,
      partyNames: order.parties
        .filter(({ document }) => one.parties?.includes(document))
        .map(({ name }) => name ?? words.unnamed),
      // A later file repeats the earlier signatures, so the last one is the most complete.
      verified: verified.findLast(
        ({ document, signedAt }) => document === one.document && signedAt === one.signedAt,
      ),
    }));

  for (const [heading, group] of Map.groupBy(shown, headingOf)) writeGroup(sheet, heading, group);
  if (shown.length > 0 && (otherDecisions.length > 0 || shown.some(({ signedOn }) => signedOn)))
    sheet.text(
      'P',
      'Cada assinatura foi conferida com os poderes do momento em que foi feita. Os quadros acima mostram a última decisão.',
      noteStyle,
    );

  writeAcceptances(sheet, order);
};
