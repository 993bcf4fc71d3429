import type { PdfSignature, SignatureCheck, SignedDocument } from '../../../src/client/openapi.ts';
import { rejectionWords } from '../../../src/shared/wording/history.ts';
import { day } from '../format.ts';
import { together } from './decision.ts';
import type { Tone } from './order-state.ts';
import { upperFirst } from './words.ts';

export type PdfStanding =
  SignedDocument['standings'][number] | NonNullable<SignatureCheck['signers']>[number]['standing'];

const reasons: Record<PdfSignature['code'], string> = {
  valid: 'a assinatura é válida',
  not_pdf: 'o arquivo não é um PDF',
  unsigned: 'o PDF não tem assinatura digital',
  bad_byte_range: 'a assinatura não cobre o documento inteiro',
  altered: 'o conteúdo assinado foi alterado',
  bad_signature: 'a assinatura não confere com o certificado',
  revoked: 'o certificado estava revogado',
  change_forbidden: 'o documento recebeu uma alteração que a assinatura proíbe',
  unreadable: 'não foi possível ler o arquivo',
  encrypted: 'o PDF está protegido por senha',
  limit_exceeded: 'o arquivo passa dos limites da conferência',
  unsupported: 'o formato da assinatura não é aceito',
  detached: 'o .p7s traz só a assinatura, sem o documento dentro',
  weak_algorithm: 'a assinatura usa um algoritmo que não é mais seguro',
  no_trust_store: 'as cadeias de certificação não foram configuradas; avise quem administra o Lastro',
  untrusted: 'o certificado não vem de uma autoridade reconhecida',
  wrong_key_usage: 'o certificado não serve para assinar documentos',
  expired: 'o certificado venceu, e não há carimbo do tempo anterior',
  not_yet_valid: 'o certificado ainda não valia',
  revoked_since: 'o certificado foi revogado, e não há carimbo do tempo anterior',
  revocation_unknown: 'não foi possível saber se o certificado foi revogado',
  bad_timestamp: 'o carimbo do tempo não confere',
  changed_after: 'o documento foi alterado depois desta assinatura',
  covered: 'uma assinatura posterior encobre parte do documento',
};

export const reasonWords = ({ code }: Pick<PdfSignature, 'code'>): string => upperFirst(reasons[code]);

const exclusions: Record<Exclude<PdfStanding, 'counts' | 'not_valid' | 'awaits_confirmation'>, string> = {
  ...rejectionWords,
  rejected: 'o arquivo foi recusado na revisão',
  not_a_representative: 'não consta como representante',
  repeated: 'cada pessoa conta uma só vez',
  company_certificate: 'o certificado de uma empresa não mostra quem o usou',
  seal: 'um selo não expressa a vontade de uma empresa',
  no_cpf: 'o certificado não traz um CPF',
  before_order: 'é anterior à criação da ordem',
  in_future: 'a hora declarada está no futuro',
};

export const earlyWords =
  'Foi feita antes da criação da ordem: confira se vale para este ato. Valem os poderes daquele dia.';

/** Says what is in doubt about an intact signature, one sentence for each kind of doubt. */
export const signatureDoubtWords = ({
  doubts = [],
  certificate,
  signedAt,
  claimedAt,
}: PdfSignature): string[] => {
  const claimed = claimedAt ?? signedAt;
  const pages = new Set(doubts.flatMap(({ page }) => page?.toString() ?? []));
  const where = pages.size > 0 ? ` (página ${together([...pages])})` : '';
  const sentences = {
    weak_algorithm: 'Usa SHA-1, um algoritmo que não é mais seguro.',
    expired: `O certificado venceu. Valia na data declarada${claimed ? `, ${day(claimed)}` : ''}, mas nenhum carimbo do tempo a prova.`,
    untrusted: `A identidade não foi verificada: “${certificate?.issuer ?? 'sem nome'}” não é uma autoridade reconhecida.`,
    covered: `O carimbo de uma assinatura posterior pode encobrir algo${where}.`,
    revocation_unknown:
      'Não se sabe se o certificado foi revogado: a lista da autoridade não pôde ser obtida.',
  };
  return [...new Set(doubts.map(({ code }) => sentences[code]))];
};

/** Quotes the text beneath a signature's stamp, one sentence for each page. */
export const coverWords = ({ covers = [] }: PdfSignature): string[] =>
  [...Map.groupBy(covers, ({ page }) => page)].map(
    ([page, lines]) => `O carimbo cobre, na página ${page}: “${lines.map(({ text }) => text).join(' / ')}”.`,
  );

/**
 * Returns the text that says whether a PDF's signature counts towards the order's quorum, and if not, why.
 */
export const standingWords = (
  standing: PdfStanding,
  signature: PdfSignature,
  { isClosed = false, isReviewable = false } = {},
): { tone: Tone; label: string; text: string } => {
  const { code, status, doubts } = signature;
  const sound = doubts ? 'Assinatura aceita em revisão' : 'Assinatura válida';
  const isUnreviewed = standing === 'awaits_confirmation' || (standing === 'not_valid' && doubts);

  if (isClosed && isUnreviewed) {
    const text = ['Não conta: este arquivo não foi aceito em revisão.', ...signatureDoubtWords(signature)];
    return { tone: 'off', label: 'Não conta', text: text.join(' ') };
  }
  if (standing === 'counts')
    return { tone: 'good', label: 'Conta', text: `${sound}, de quem tinha poderes.` };
  if (standing === 'awaits_confirmation')
    return { tone: 'warn', label: 'Pendente', text: `${sound}. Ainda não conta.` };
  if (standing === 'unconfirmed' && doubts?.some((doubt) => doubt.code === 'revocation_unknown')) {
    const text = 'Assinatura íntegra, mas ainda não se sabe se o certificado foi revogado.';
    return isClosed
      ? { tone: 'off', label: 'Não conta', text }
      : {
          tone: 'warn',
          label: 'Pendente',
          text: `${text} O Lastro tenta de novo sozinho; depois de um dia, um revisor decide.`,
        };
  }
  if (standing === 'unconfirmed')
    return { tone: 'warn', label: 'Pendente', text: `${sound}, mas ${exclusions.unconfirmed}.` };
  const isEarly = standing === 'before_order' && isReviewable && !isClosed;
  if (standing !== 'not_valid' && !isEarly)
    return { tone: 'off', label: 'Não conta', text: `Não conta: ${exclusions[standing]}.` };
  if (doubts || isEarly) {
    const text = [
      'Assinatura íntegra, que só conta se for aceita em revisão.',
      ...(isEarly ? [earlyWords] : []),
      ...signatureDoubtWords(signature),
    ];
    return { tone: 'warn', label: 'Pendente', text: text.join(' ') };
  }
  return {
    tone: status === 'invalid' ? 'bad' : 'warn',
    label: 'Não conta',
    text: `Não conta: ${reasons[code]}.`,
  };
};

/** Says whether a file is the order's contract. `isClosed`: it was rejected, or its order has ended. */
export const matchWords = (
  { match, confirmedBy, rewritten }: Pick<SignedDocument, 'match' | 'confirmedBy' | 'rewritten'>,
  isClosed: boolean,
): { label?: string; warning?: string } => {
  if (match === 'matches') return { label: 'confere com o contrato' };
  if (match === 'confirmed') return { label: `conferido por ${confirmedBy}` };
  if (!isClosed) return rewritten ? { label: 'difere do contrato' } : {};

  return {
    warning: rewritten
      ? 'Este arquivo difere do contrato desta ordem, e não foi aceito'
      : 'Este arquivo não foi confirmado como o contrato desta ordem',
  };
};

/** Whether no signature of a file is a person's. Some platforms seal with their own company certificate. */
export const hasOnlySeals = ({ standings }: Pick<SignedDocument, 'standings'>): boolean =>
  standings.length > 0 &&
  standings.every((one) => one === 'seal' || one === 'no_cpf' || one === 'company_certificate');

export const onlySealsWords =
  'O arquivo não traz o certificado de nenhuma pessoa. Se veio de uma plataforma, veja no relatório dela quem assinou, e use “Registrar assinaturas” com este mesmo arquivo. Se não, peça que cada pessoa assine com o próprio certificado.';

/** Says which of a file's signatures will not count even after a review. */
export const reviewWarnings = ({
  check,
  standings,
  reviewable,
}: Pick<SignedDocument, 'check' | 'standings' | 'reviewable'>): string[] => {
  if (hasOnlySeals({ standings }))
    return [
      'O arquivo não traz o certificado de nenhuma pessoa. Depois do aceite, faltará registrar quem assinou.',
    ];

  const warnings = standings.flatMap((standing, index) =>
    (standing === 'before_order' && !reviewable.includes(index)) ||
    standing === 'in_future' ||
    standing === 'after_deadline'
      ? `A assinatura de ${check.signatures[index]?.name ?? 'um signatário sem nome'} não contará, mesmo após a revisão: ${exclusions[standing]}.`
      : [],
  );
  return [...new Set(warnings)];
};

/** Says which other orders already have a signature of a file. Undefined if none does. */
export const reuseWords = ({ otherOrders }: Pick<SignedDocument, 'otherOrders'>): string | undefined => {
  const orders = new Set(otherOrders.map((key) => (key ? `na ordem ${key}` : 'em uma ordem de outra área')));
  return orders.size > 0 ? `Uma assinatura deste arquivo já foi usada ${together([...orders])}.` : undefined;
};

/** Says why a signed PDF awaits a person's confirmation. */
export const doubtWords = ({
  otherOrders,
  check,
  standings,
}: Pick<SignedDocument, 'otherOrders' | 'check' | 'standings'>): string => {
  const reuse = reuseWords({ otherOrders });
  const causes = [
    reuse && `${reuse} Confirme só se o documento cobrir também este ato e este valor.`,
    check.signatures.some(({ covers }) => covers) && 'Um carimbo cobre texto do documento.',
    check.signatures.some(({ undated }) => undated) &&
      'Uma assinatura não declara a data, e pode ser anterior à ordem.',
  ].filter(Boolean);
  return [
    ...(causes.length > 0 ? causes : ['Não foi possível comparar o arquivo com o contrato.']),
    ...(standings.includes('not_valid')
      ? ['Uma assinatura que não é válida pode ter acrescentado algo à página.']
      : []),
  ].join(' ');
};

const knownCaveats = Object.entries({
  'Revocation was not checked': 'faltam listas de revogação, e um certificado pode ter sido revogado.',
  'A later signature is visible': 'o que uma assinatura visível mostra não foi examinado.',
  "A stamp covers its own signer's": 'um carimbo cobre o nome, o CPF ou o cargo de quem o pôs.',
  "A signature's timestamp was ignored":
    'o carimbo do tempo de uma assinatura não é reconhecido, e foi ignorado.',
  'An invisible seal was ignored':
    'o selo invisível de uma plataforma não pôde ser validado, e foi ignorado.',
  Countersignatures: 'contra-assinaturas e assinaturas do PDF dentro do .p7s não foram conferidas.',
  'A document timestamp was ignored': 'um carimbo do tempo do documento não pôde ser aceito.',
});

/**
 * Translates the caveats of a PDF signature check, matching each by its opening words. An unknown caveat is
 * shown in English.
 */
export const caveatWords = ({ caveats }: Pick<SignatureCheck, 'caveats'>): string[] => [
  ...new Set(
    caveats.map(
      (caveat) => `Ressalva: ${knownCaveats.find(([start]) => caveat.startsWith(start))?.[1] ?? caveat}`,
    ),
  ),
];

const doubts: Record<NonNullable<SignatureCheck['authorityReason']>, string> = {
  unknown_company: 'A empresa não está cadastrada.',
  partner_source: 'Os poderes vêm de outro sistema, que não guarda histórico. Envie o PDF a uma ordem.',
  unconfirmed_mandate: 'Uma restauração pode ter desfeito uma alteração deste cadastro.',
  claimed_time:
    'Os poderes mudaram depois da hora declarada, e nenhum carimbo do tempo daquela hora prova a data.',
  needs_review: 'Uma cláusula, ressalva ou aprovação precisa de revisão. Envie o PDF a uma ordem.',
  period_limit: 'Quem assinou tem alçada por período, que só uma ordem reserva.',
  platform_or_product: 'O resultado depende da plataforma ou do produto. Envie o PDF a uma ordem.',
  indeterminate_signature: 'O resultado depende de uma assinatura que não pôde ser validada.',
};

/**
 * Returns the headline and details of the check of whether a PDF's signers had the power to sign for the
 * company. The result is shown in green (`good`) only if the PDF itself is also valid.
 */
export const authorityWords = (check: SignatureCheck): { tone: Tone; title: string; details: string[] } => {
  const { status, authority, authorityReason, missing = [], beforeRecord } = check;
  const sets = missing.map((people) => together(people.map(({ name }) => name ?? 'um representante')));
  const details = [
    authorityReason && doubts[authorityReason],
    sets.length > 0 && `Falta a assinatura de ${sets.join(', ou de ')}.`,
    status !== 'valid' && `O documento não pôde ser validado: ${reasons[check.code]}.`,
    beforeRecord &&
      'A empresa foi cadastrada depois da assinatura. Supôs-se que os representantes e as regras sem data de início já valiam: confira nos documentos da empresa.',
  ].filter((text) => typeof text === 'string');
  if (authority === 'insufficient')
    return { tone: 'bad', title: 'As assinaturas não bastam para este ato', details };
  if (authority === 'sufficient' && status === 'valid' && beforeRecord)
    return { tone: 'warn', title: 'Quem assinou podia obrigar a empresa, se já exercia o cargo', details };
  return authority === 'sufficient' && status === 'valid'
    ? { tone: 'good', title: 'Quem assinou podia obrigar a empresa', details }
    : { tone: 'warn', title: 'Não é possível afirmar que as assinaturas bastam', details };
};
