import type { Ref } from 'react';
import { tokensOf } from './sql-tokens.ts';

/** A SQL editor with syntax highlighting: a transparent textarea over a coloured copy of its text. */
export const SqlEditor = ({
  ref,
  sql,
  example,
  onChange,
}: {
  ref: Ref<HTMLTextAreaElement>;
  sql: string;
  example: string;
  onChange: (sql: string) => void;
}) => (
  <div className="sql">
    <pre aria-hidden>
      {tokensOf(sql).map(({ kind, text, at }) => (
        <span key={at} className={kind}>
          {text}
        </span>
      ))}
      {/* Gives an empty last line its height. */}
      {'\n'}
    </pre>
    <textarea
      ref={ref}
      aria-label="Consulta em SQL"
      spellCheck={false}
      placeholder={example}
      value={sql}
      onChange={({ currentTarget }) => onChange(currentTarget.value)}
    />
  </div>
);
