import { useState } from 'react';
import { violationText } from '../../../../src/shared/wording/violations/violations.ts';
import { amount, centsOf } from '../../format.ts';
import { MoneyField } from '../../parts/field.tsx';

const textOf = (cents: number | null): string => (cents === null ? '' : amount(cents));

/** An amount field that ignores incomplete input while the user types. Empty means no limit. */
export const LimitField = ({
  cents,
  label = 'Assina até',
  onChange,
}: {
  cents: number | null;
  label?: string;
  onChange: (cents: number | null) => void;
}) => {
  const [written, setWritten] = useState({ text: textOf(cents), cents });
  const isUnread = written.cents === cents && written.text.trim() !== '' && centsOf(written.text) === null;
  return (
    <MoneyField
      label={label}
      placeholder="sem limite"
      hint={isUnread && <span className="error">{violationText('amount')}</span>}
      // If the amount was changed elsewhere, show the new amount instead of the typed text.
      value={written.cents === cents ? written.text : textOf(cents)}
      onChange={(text) => {
        const found = text.trim() === '' ? null : (centsOf(text) ?? cents);
        setWritten({ text, cents: found });
        if (found !== cents) onChange(found);
      }}
    />
  );
};
