import type { SignatureDoubt } from '../decide/sufficiency.ts';
import type { SignatureQuestion } from '../lifecycle/signing-state.ts';
import { orderWordings } from '../presentation/wording.ts';
import type { OrderToJudge, ReportedSignature } from './snapshot.ts';

const words = orderWordings['pt-BR'];

export const formatFactId = (orderKey: string, { person, signedAt }: ReportedSignature): string =>
  `signature:${orderKey}:${person}:${signedAt.toISOString()}`;

const claimOf = (about: SignatureDoubt['about'], names: string[]): string => {
  const who = words.all(names);
  const areSeveral = names.length > 1;
  if (about === 'powers') return `${who} ainda ${areSeveral ? 'tinham' : 'tinha'} poderes`;

  return areSeveral ? `As assinaturas de ${who} bastavam` : `A assinatura de ${who} bastava`;
};

/** Words a doubt as the statement that a reviewer confirms or denies. */
export const buildQuestion = (
  { signing, signatures }: OrderToJudge,
  party: number,
  { index, about, people }: SignatureDoubt,
): SignatureQuestion => {
  const nameOf = (id: string): string =>
    signatures.find(({ person, name }) => person === id && name)?.name ?? words.unnamed;

  const signature = signatures[index] as ReportedSignature;
  const fact = formatFactId(signing.orderKey, signature);
  const who = nameOf(signature.person);
  const at = signature.signedAt.toISOString();
  const when = signature.moments ? words.day(at) : words.moment(at);

  const isAboutSigner = about === 'powers' && people.every((id) => id === signature.person);
  if (!isAboutSigner) {
    const claim = claimOf(about, people.map(nameOf));
    return { party, fact, text: `${claim} para este ato quando ${who} assinou, em ${when}` };
  }

  const text = signature.moments
    ? `${who} assinou em ${when}, quando tinha poderes para este ato`
    : `${who} tinha poderes para este ato quando assinou, em ${when}`;
  return { party, fact, text };
};
