import { acceptCompletion, closeCompletion, moveCompletionSelection } from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { bracketMatching, HighlightStyle, syntaxHighlighting } from '@codemirror/language';
import { Compartment, EditorState } from '@codemirror/state';
import { Decoration, EditorView, keymap, placeholder } from '@codemirror/view';
import { tags } from '@lezer/highlight';
import { type Ref, useEffectEvent, useImperativeHandle, useLayoutEffect, useRef } from 'react';
import { flushSync } from 'react-dom';
import type { Range } from './sql-errors.ts';
import { type Catalog, sqlLanguage } from './sql-language.ts';

const theme = EditorView.theme({
  '&': { maxHeight: '26vh', fontSize: '13px' },
  '&.cm-focused': { outline: 'none' },
  '.cm-scroller': { fontFamily: 'var(--code)', fontVariantLigatures: 'none', lineHeight: '21px' },
  '.cm-content': { minHeight: '62px', padding: '10px 8px', caretColor: 'var(--ink)' },
  '.cm-placeholder': { color: 'var(--faint)' },
  '.cm-error': { background: 'var(--bad-ground)', textDecoration: 'underline wavy var(--bad)' },
  '.cm-tooltip': { background: 'var(--canvas)', border: '0', borderRadius: '8px', boxShadow: 'var(--shade)' },
  '.cm-tooltip.cm-tooltip-autocomplete > ul > li': { padding: '4px 10px', fontFamily: 'var(--code)' },
  '.cm-tooltip-autocomplete ul li[aria-selected]': { background: 'var(--chosen)', color: 'var(--ink)' },
  '.cm-completionDetail': { color: 'var(--soft)', fontFamily: 'var(--text)', fontStyle: 'normal' },
});

const colours = HighlightStyle.define([
  { tag: [tags.keyword, tags.typeName], color: 'var(--accent)' },
  { tag: [tags.string, tags.number], color: 'var(--warn)' },
  { tag: tags.comment, color: 'var(--faint)' },
]);

const acceptChosenOrFirst = (view: EditorView): boolean =>
  acceptCompletion(view) || (moveCompletionSelection(true)(view) && acceptCompletion(view));

/** Types over a selection. Chromium would keep its colour in an inline style, which the security policy refuses. */
const typeOverSelection = (event: InputEvent, view: EditorView): boolean => {
  if (event.inputType !== 'insertText' || event.data === null || view.state.selection.main.empty)
    return false;

  view.dispatch(view.state.replaceSelection(event.data), { userEvent: 'input.type' });
  return true;
};

const basics = [
  theme,
  syntaxHighlighting(colours),
  bracketMatching(),
  history(),
  // The page submits the form on Mod-Enter, which must not add a line too.
  keymap.of([
    { key: 'Mod-Enter', run: (view) => closeCompletion(view) || true },
    { key: 'Tab', run: acceptChosenOrFirst },
    ...defaultKeymap,
    ...historyKeymap,
  ]),
  EditorView.domEventHandlers({ beforeinput: typeOverSelection }),
  EditorView.lineWrapping,
  EditorView.contentAttributes.of({ 'aria-label': 'Consulta em SQL', tabindex: '0' }),
  EditorState.phrases.of({ Completions: 'Sugestões' }),
  // Outside the shadow root a key does not seem to come from a field, so it would trigger the single-key shortcuts.
  EditorView.domEventObservers({
    keydown: (event) => {
      if (!event.ctrlKey && !event.metaKey) event.stopPropagation();
    },
  }),
];

const hints = new Compartment();
const errorMark = Decoration.mark({ class: 'cm-error' });

export type SqlEditorHandle = { readonly insert: (text: string) => void };

type Props = {
  ref: Ref<SqlEditorHandle>;
  sql: string;
  example: string;
  catalog: Catalog;
  error: Range | undefined;
  onChange: (sql: string) => void;
};

/** CodeMirror in a shadow root. There it uses constructed style sheets, which the content security policy allows. */
export const SqlEditor = ({ ref, sql, example, catalog, error, onChange }: Props) => {
  const host = useRef<HTMLDivElement>(null);
  const view = useRef<EditorView>(null);
  const latest = useEffectEvent(() => ({ sql, catalog, onChange }));

  useLayoutEffect(() => {
    const root = host.current?.shadowRoot ?? host.current?.attachShadow({ mode: 'open' });
    const reportEdits = EditorView.updateListener.of(({ docChanged, state }) => {
      // Render at once, so that the next key submits this text and not the previous one.
      if (docChanged && !state.doc.eq(state.toText(latest().sql)))
        flushSync(() => latest().onChange(state.doc.toString()));
    });

    const extensions = [basics, sqlLanguage(() => latest().catalog), hints.of([]), reportEdits];
    view.current = new EditorView({ root, parent: root, doc: latest().sql, extensions });
    return () => view.current?.destroy();
  }, []);

  useLayoutEffect(() => {
    const state = view.current?.state;
    if (state && !state.doc.eq(state.toText(sql)))
      view.current?.dispatch({ changes: { from: 0, to: state.doc.length, insert: sql } });
  }, [sql]);

  const { from = 0, to = 0 } = error ?? {};
  useLayoutEffect(() => {
    const marks = to > from ? [errorMark.range(from, to)] : [];
    const shown = hints.reconfigure([placeholder(example), EditorView.decorations.of(Decoration.set(marks))]);
    view.current?.dispatch({
      effects: [shown, ...marks.map((mark) => EditorView.scrollIntoView(mark.from))],
    });
  }, [example, from, to]);

  useImperativeHandle(ref, () => ({
    insert: (text) => {
      view.current?.dispatch(view.current.state.replaceSelection(text));
      view.current?.focus();
    },
  }));

  return <div ref={host} className="sql" />;
};
