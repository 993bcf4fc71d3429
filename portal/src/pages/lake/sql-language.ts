import { autocompletion, type Completion, type CompletionSource, ifNotIn } from '@codemirror/autocomplete';
import { keywordCompletionSource, SQLDialect, schemaCompletionSource } from '@codemirror/lang-sql';
import type { Extension } from '@codemirror/state';
import type { LakeTable } from '../../../../src/client/openapi.ts';
import { typeWords } from './cells.ts';
import { sqlName, sqlTable } from './example-query.ts';

/** The tables that the reader may see, and the columns of each. */
export type Catalog = {
  readonly tables: readonly string[];
  readonly columnsOf: (table: string) => Promise<LakeTable['columns']>;
};

// Standard SQL reserves hundreds of words, such as `data`, which would bury the columns in the list.
const dialect = SQLDialect.define({
  keywords:
    'all and anti as asc at between by case cast cross desc describe distinct else end except exclude exists filter ' +
    'from full group having ilike in inner intersect interval is join left like limit not offset on or order outer ' +
    'over partition pivot qualify right select semi summarize then try_cast union using values when where with',
  builtin: 'avg coalesce count current_date date_trunc max median min round strftime sum',
  types: 'bigint boolean date decimal double integer timestamp varchar',
  caseInsensitiveIdentifiers: true,
});

const completionsOf = (columns: LakeTable['columns']): Completion[] =>
  columns
    .flatMap(({ name, type, shown, pseudonym }) => [
      ...(shown === 'hidden'
        ? []
        : [{ label: name, detail: shown === 'masked' ? 'com máscara' : typeWords(type) }]),
      ...(pseudonym ? [{ label: pseudonym, detail: 'para juntar e contar' }] : []),
    ])
    .map((option) => ({ ...option, apply: sqlName(option.label), boost: 1 }));

/** Completes tables, and the columns of those that the query names, also after an alias. */
const completeNames =
  (catalog: () => Catalog): CompletionSource =>
  async (context) => {
    const { tables, columnsOf } = catalog();
    const words = new Set(
      context.state.doc
        .toString()
        .toLowerCase()
        .replaceAll('"', '')
        .split(/[\s,;()]+/),
    );
    const isNamed = (table: string): boolean => words.has(table) || words.has(table.replace(/.*\./, ''));
    const entries = await Promise.all(
      tables.map(
        async (table) => [table, completionsOf(isNamed(table) ? await columnsOf(table) : [])] as const,
      ),
    );

    // Never null: CodeMirror would then not ask again about what was typed while the columns were loading.
    const nothing = { from: context.pos, options: [] };

    if (context.matchBefore(/\.\w*/)) {
      const afterDot = schemaCompletionSource({ dialect, schema: Object.fromEntries(entries) });
      return (await afterDot(context)) ?? nothing;
    }

    const word = context.matchBefore(/[\w$]+/);
    if (!word && !context.explicit) return nothing;

    const options = context.matchBefore(/\b(from|join|describe|summarize)\s+\w*/i)
      ? tables.map((table) => ({ label: table, apply: sqlTable(table), boost: 1 }))
      : entries.flatMap(([, columns]) => columns);
    return { from: word?.from ?? context.pos, options, validFor: /^\w*$/ };
  };

/** DuckDB's SQL for CodeMirror, with completion. */
export const sqlLanguage = (catalog: () => Catalog): Extension => [
  dialect.language,
  autocompletion({
    icons: false,
    // Otherwise Enter after an alias would replace it, instead of starting a line.
    selectOnOpen: false,
    override: [
      ifNotIn(['String', 'Number', 'LineComment', 'BlockComment'], completeNames(catalog)),
      keywordCompletionSource(dialect, true),
    ],
  }),
];
