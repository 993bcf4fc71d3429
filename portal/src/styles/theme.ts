import { createTheme, type MantineColorsTuple } from '@mantine/core';

// `tokens.css` defines the colours of both themes as CSS variables, so Mantine needs only the variable's
// name.
const accent = Array.from({ length: 10 }, () => 'var(--filled)') as unknown as MantineColorsTuple;

const small = { defaultProps: { size: 'sm' } };

/**
 * The Mantine theme. The styles that Mantine would inject as a `<style>` element are in `mantine.css`
 * instead, because the portal's Content Security Policy forbids inline styles.
 */
export const theme = createTheme({
  primaryColor: 'accent',
  colors: { accent },
  cursorType: 'pointer',
  respectReducedMotion: true,
  components: {
    ActionIcon: { defaultProps: { variant: 'subtle', color: 'gray', size: 30 } },
    Modal: {
      defaultProps: {
        lockScroll: false,
        centered: true,
        radius: 12,
        size: 420,
        overlayProps: { backgroundOpacity: 0.28 },
      },
    },
    Popover: { defaultProps: { radius: 10, shadow: 'md' } },
    Menu: { defaultProps: { radius: 10, shadow: 'md', position: 'bottom-end' } },
    Switch: { defaultProps: { size: 'sm', withThumbIndicator: false } },
    TextInput: small,
    NativeSelect: small,
    Textarea: small,
    SegmentedControl: small,
    Kbd: { defaultProps: { size: 'xs' } },
  },
});
