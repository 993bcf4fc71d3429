import { TechnicalMessage } from '../../parts/technical-message.tsx';

/** Lists by place what an operator must do or check. The texts name commands, and are in their language. */
export const OperatorNotes = ({ lines }: { lines: readonly { place: string; text: string }[] }) => (
  <ul className="erasure-part">
    {lines.map(({ place, text }) => (
      <li key={`${place} ${text}`}>
        <code>{place}</code>
        <TechnicalMessage text={text} isOpen />
      </li>
    ))}
  </ul>
);
