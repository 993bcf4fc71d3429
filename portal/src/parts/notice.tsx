import type { ReactNode } from 'react';
import type { Tone } from '../words/order-state.ts';
import { unbroken } from './unbroken.tsx';

/**
 * An inline message. Screen readers announce errors at once, and other non-neutral messages at the next
 * pause.
 */
export const Notice = ({ tone, title, children }: { tone: Tone; title?: string; children?: ReactNode }) => (
  <div className={`notice ${tone}`} role={tone === 'bad' ? 'alert' : tone === 'off' ? undefined : 'status'}>
    {title && <p className="notice-title">{title}</p>}
    {unbroken(children)}
  </div>
);
