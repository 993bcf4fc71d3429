import { type MouseEvent, useLayoutEffect, useState } from 'react';
import type { Violation } from '../api/problem.ts';
import { fieldId } from './field.tsx';
import { Notice } from './notice.tsx';

const controlOf = (pointer: string): HTMLElement | null => window.document.getElementById(fieldId(pointer));

const labelOf = (pointer: string): string | null => {
  const id = CSS.escape(fieldId(pointer));
  return window.document.querySelector(`label[for="${id}"], #${id}-nome`)?.textContent ?? null;
};

/** Lists a request's mistakes in full. One that has a field on the page links to it. */
export const ViolationList = ({ violations }: { violations: readonly Violation[] }) => (
  <Notice
    tone="bad"
    title={violations.length === 1 ? 'Corrija um campo' : `Corrija ${violations.length} pontos`}
  >
    <ul className="dotted">
      {violations.map(({ pointer, text }) => (
        <li key={`${pointer} ${text}`}>
          <FieldLink pointer={pointer} />
          {text}
        </li>
      ))}
    </ul>
  </Notice>
);

const FieldLink = ({ pointer }: { pointer: string }) => {
  // The field may appear in the same render as its error.
  const [label, setLabel] = useState<string | null>(null);
  useLayoutEffect(() => setLabel(labelOf(pointer)));
  useLayoutEffect(() => controlOf(pointer)?.closest('details')?.setAttribute('open', ''), [pointer]);
  if (!label) return null;

  const go = (event: MouseEvent): void => {
    event.preventDefault();
    const control = controlOf(pointer);
    (control?.querySelector<HTMLElement>('input') ?? control)?.focus();
  };
  return (
    <>
      <a href={`#${fieldId(pointer)}`} onClick={go}>
        {label}
      </a>
      {': '}
    </>
  );
};
