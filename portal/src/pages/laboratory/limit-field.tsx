import { useState } from 'react';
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
  return (
    <MoneyField
      label={label}
      placeholder="sem limite"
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
