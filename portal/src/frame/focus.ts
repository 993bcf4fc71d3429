import { useEffect } from 'react';

const reachable = 'a, button, input, select, textarea, summary, [tabindex]';

/**
 * Keeps keyboard focus from falling back to the document body. A button that loses focus while it is busy
 * regains it afterwards. If the focused element disappears, such as a button in a dialog that closed, focus
 * moves to the page's heading.
 */
export const useFocusRecovery = (): void => {
  useEffect(() => {
    let last: HTMLElement | null = null;
    const remember = ({ target }: FocusEvent): void => {
      last = target instanceof HTMLElement ? target : null;
    };
    // A click on the background clears the focus on purpose, so do not restore it.
    const forget = ({ target }: PointerEvent): void => {
      if (target instanceof Element && !target.closest(reachable)) last = null;
    };
    const restore = (): void => {
      if (!last || document.activeElement !== document.body) return;
      if (!last.isConnected) document.querySelector('h1')?.focus({ preventScroll: true });
      else if (!last.matches(':disabled')) last.focus({ preventScroll: true });
    };
    const observer = new MutationObserver(restore);
    observer.observe(document.body, { subtree: true, childList: true, attributeFilter: ['disabled'] });
    document.addEventListener('focusin', remember);
    document.addEventListener('pointerdown', forget);
    return () => {
      observer.disconnect();
      document.removeEventListener('focusin', remember);
      document.removeEventListener('pointerdown', forget);
    };
  }, []);
};
