import { Checkbox } from '@mantine/core';
import { createContext, use } from 'react';
import type { MandatePreview } from '../../../../src/client/openapi.ts';
import { Notice } from '../../parts/notice.tsx';
import { sortFindings } from './words/findings.ts';

/** The doubts about a record: the places where it may let the wrong people sign. The server words them. */

const title = 'Dúvidas no cadastro: quem depende delas só assina após revisão';

export const Doubts = ({ texts, heading = title }: { texts: readonly string[]; heading?: string }) =>
  texts.length > 0 && (
    <Notice tone="warn" title={heading}>
      <ul className="dotted">
        {[...new Set(texts)].map((text) => (
          <li key={text}>{text}</li>
        ))}
      </ul>
    </Notice>
  );

/** The codes of the doubts that the approver has ticked, by CNPJ. */
export type Confirmations = Record<string, string[]>;

/** Given only to somebody who can approve the change on the page. */
export const Confirming = createContext<{
  confirmed: Confirmations;
  onChange: (confirmed: Confirmations) => void;
} | null>(null);

/** Shows the doubts that a change confirms, and those that it leaves. Its approver can confirm these too. */
export const PreviewDoubts = ({ preview }: { preview: MandatePreview }) => {
  const confirming = use(Confirming);
  const { doubts } = sortFindings(preview);
  const open = doubts.filter(({ isConfirmed }) => !isConfirmed);
  const textsOf = (list: typeof doubts): string[] => list.map(({ text, message }) => text ?? message);

  const { [preview.key]: codes = [], ...others } = confirming?.confirmed ?? {};
  const toggle = (code: string): void => {
    const ticked = codes.includes(code) ? codes.filter((one) => one !== code) : [...codes, code];
    confirming?.onChange(ticked.length > 0 ? { ...others, [preview.key]: ticked } : others);
  };

  return (
    <>
      <Doubts
        heading="Esta alteração confirma o cadastro como está, e dispensa a revisão nestes pontos"
        texts={textsOf(doubts.filter(({ isConfirmed }) => isConfirmed))}
      />
      {confirming && open.length > 0 ? (
        <Notice tone="warn" title={title}>
          {open.map(({ field, text, confirmation = '' }) => (
            <Checkbox
              key={`${field} ${confirmation}`}
              label={text}
              description="Marque só se conferiu nos documentos que o cadastro está certo como está."
              checked={codes.includes(confirmation)}
              onChange={() => toggle(confirmation)}
            />
          ))}
        </Notice>
      ) : (
        <Doubts texts={textsOf(open)} />
      )}
    </>
  );
};
