import { type HotkeyItem, useHotkeys, useLocalStorage } from '@mantine/hooks';

/**
 * The setting that enables single-key shortcuts. Users of speech input or switches can turn them off (WCAG
 * 2.1.4).
 */
export const useKeys = (): { areOn: boolean; setOn: (on: boolean) => void } => {
  const [areOn, setOn] = useLocalStorage({ key: 'lastro.keys', defaultValue: true });
  return { areOn, setOn };
};

/**
 * Registers single-key shortcuts. They are inactive while the user types in a field or has turned them off.
 */
export const useLetterKeys = (keys: HotkeyItem[]): void => {
  const { areOn } = useKeys();
  useHotkeys(areOn ? keys : []);
};
