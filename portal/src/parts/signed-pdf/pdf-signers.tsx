import type { SignedDocument } from '../../../../src/client/openapi.ts';
import { day, time } from '../../format.ts';
import {
  caveatWords,
  coverWords,
  type PdfStanding,
  reasonWords,
  standingWords,
} from '../../words/signed-pdf.ts';
import { Glyph } from '../state.tsx';
import './signed-pdf.css';

type Check = SignedDocument['check'];

const whenWords = ({ signedAt, claimedAt, timeSource }: Check['signatures'][number]): string | null => {
  if (!signedAt) return null;
  const when = (at: string): string => `${day(at)}, ${time(at)}`;
  if (claimedAt) return `${when(claimedAt)}, hora declarada; carimbo do tempo de ${when(signedAt)}`;
  return `${when(signedAt)}, ${timeSource === 'timestamp' ? 'com carimbo do tempo' : 'hora declarada'}`;
};

/** Lists the signatures of a PDF and whether each counts, followed by the verification's caveats. */
export const PdfSigners = ({
  check,
  standings,
  reviewable = [],
  isClosed,
}: {
  check: Check;
  standings: readonly PdfStanding[];
  /** The indexes of the signatures that a reviewer can accept. */
  reviewable?: readonly number[];
  /** Whether the file can no longer be accepted: it was rejected, or its order has ended. */
  isClosed?: boolean;
}) => {
  const rows = check.signatures.map((signature, place) => ({
    signature,
    place,
    ...standingWords(standings[place] ?? 'unconfirmed', signature, {
      isClosed,
      isReviewable: reviewable.includes(place),
    }),
  }));
  return (
    <div>
      {rows.length === 0 && <p>{reasonWords(check)}.</p>}
      <ul className="pdf-signers">
        {rows.map(({ signature, place, tone, label, text }) => (
          <li key={place}>
            <Glyph tone={tone} label={label} />
            <div>
              {signature.name ?? 'Signatário sem nome'} <small>{whenWords(signature)}</small>
              <p className="soft">{text}</p>
              {coverWords(signature).map((line) => (
                <p key={line} className="soft">
                  {line}
                </p>
              ))}
            </div>
          </li>
        ))}
      </ul>
      {caveatWords(check).map((text) => (
        <p key={text} className="faint">
          {text}
        </p>
      ))}
    </div>
  );
};
