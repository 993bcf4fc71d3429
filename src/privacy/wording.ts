import { heldGround, heldNamespace, type PersonalColumn } from '../lake/lake.ts';
import type { Config } from '../platform/config.ts';
import { type Activity, readCatalogue } from '../platform/privacy/catalogue.ts';
import type { DatabaseFinding } from '../platform/privacy/search.ts';
import { dayInBrazil } from '../shared/brazil-time.ts';
import { counted } from '../shared/wording/counted.ts';
import { dayWords, quantity } from '../shared/wording/formats.ts';
import { documentSpellings } from '../shared/written/document.ts';

export type Language = 'en' | 'pt';

/** Replaces the names of settings such as BACKUP_KEEP_DAYS with the periods in force. */
export const withPeriods = (text: string, config: Config, language: Language = 'en'): string =>
  text.replace(/\b[A-Z_]+_(DAYS|HOURS)\b/g, (name, unit: string) => {
    const value = config[name as keyof Config];
    if (typeof value !== 'number') return name;
    return language === 'pt'
      ? quantity(value, unit === 'DAYS' ? 'dia' : 'hora')
      : counted(value, unit === 'DAYS' ? 'day' : 'hour');
  });

type ActivityWords = Pick<Activity, 'name' | 'purpose' | 'people' | 'ground' | 'retention'>;

/** A processing activity in Portuguese, with the periods in force. */
export const activityInPortuguese = (name: string, config: Config): ActivityWords => {
  const activity = readCatalogue().find((each) => each.name === name);
  const words = activity?.pt ?? activity ?? { name, purpose: '', people: '', ground: '', retention: '' };
  return { ...words, retention: withPeriods(words.retention, config, 'pt') };
};

type Declared = { readonly [Key in 'ground' | 'retain']?: PersonalColumn[Key] | null };

type RelatedTables = {
  /** The tables whose `linked` periods keep a table's rows. */
  readonly keptWith?: readonly string[];
  readonly derivedFrom?: readonly string[];
  /** The legal grounds of a derived table's sources. */
  readonly sourceGrounds?: readonly string[];
};

export const sourceWords = (tables: readonly string[]): string | undefined =>
  tables.length > 0 ? `Derivada de ${tables.join(', ')}` : undefined;

/** The legal grounds and the retention period that a lake table's personal columns declare, in Portuguese. */
export const declaredWords = (
  table: string,
  columns: readonly Declared[],
  /** The table's retention period in words, if it has one. */
  expiry?: string,
  { keptWith = [], derivedFrom = [], sourceGrounds = [] }: RelatedTables = {},
): { grounds: string[]; period: string } => {
  if (table.startsWith(`${heldNamespace}.`))
    return { grounds: [heldGround], period: 'Até o fim da guarda legal' };

  // `retain` is a minimum: it delays an erasure, but rows are not deleted automatically when the period ends.
  const periods = [
    ...columns
      .flatMap(({ retain }) => retain ?? [])
      .map(
        ({ days, from, linked = true }) =>
          `No mínimo ${quantity(days, 'dia')} após ${from}${linked ? ', com os registros vinculados' : ''}`,
      ),
    ...keptWith.map((other) => `No mínimo o prazo dos registros vinculados em ${other}`),
  ];
  return {
    grounds: [
      ...new Set(columns.flatMap(({ ground }) => ground ?? [])),
      ...sourceGrounds.map((ground) => `${ground} (da tabela de origem)`),
    ],
    period:
      [...(expiry ? [expiry] : []), ...new Set(periods)].join('; ') ||
      sourceWords(derivedFrom) ||
      'Sem prazo declarado',
  };
};

/** A day, or an instant's day in Brazil, as `31/01/2026`. */
export const dateWords = (when: string | Date): string =>
  dayWords(typeof when === 'string' && when.length === 10 ? when : dayInBrazil(new Date(when)));

export const unarchivedOrdersNote =
  'Ordens que ainda estão no sistema de origem e nunca foram arquivadas não foram pesquisadas. Você pode pedir ao controlador que as verifique.';

export const unlinkedRowsNote =
  'Registros da base analítica que têm só um código, como o de cliente ou de conta, não foram pesquisados se esse código não está associado ao seu CPF. Você pode pedir ao controlador que os verifique.';

export const namedRowsNote =
  'Registros da base analítica sem CPF nem código não estão abrangidos, mesmo que tenham o seu nome ou e-mail, pois podem ser de outra pessoa. Você pode pedir ao controlador que os verifique.';

export const documentWords = (document: string): string => documentSpellings(document).at(-1) ?? document;

/** Gives the findings of a search the retention periods in force. */
export const withPeriodsInForce = (findings: readonly DatabaseFinding[], config: Config): DatabaseFinding[] =>
  findings.map((found) => ({ ...found, retention: withPeriods(found.retention, config) }));
