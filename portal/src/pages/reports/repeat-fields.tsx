import { isoDay, startOfDay } from '../../format.ts';
import { SelectField, TextField } from '../../parts/field.tsx';
import { repeatWords } from '../../words/reports.ts';

/** How often a report is repeated, and the last day on which it is. An empty `every` means once. */
export type Repeat = { readonly every: keyof typeof repeatWords | ''; readonly until: string };

/** Repeats for as long as the API allows: a year. */
export const repeatFor = (every: Repeat['every']): Repeat => ({
  every,
  until: isoDay(new Date(Date.now() + 364 * 86_400_000)),
});

export const untilOf = ({ until }: Repeat): string => startOfDay(until, 1) ?? until;

const options = Object.entries(repeatWords).map(([value, name]) => ({ value, name }));

export const RepeatFields = ({
  repeat,
  onChange,
  once,
}: {
  repeat: Repeat;
  onChange: (repeat: Repeat) => void;
  /** The label of the option not to repeat, if there is one. */
  once?: string;
}) => (
  <div className="columns">
    <SelectField
      label="Repetir"
      pointer="/every"
      options={options}
      empty={once}
      value={repeat.every}
      onChange={(every) => onChange({ ...repeat, every: every as Repeat['every'] })}
      hint={repeat.every && 'Às 6h de Brasília'}
    />
    {repeat.every && (
      <TextField
        label="Repetir até"
        pointer="/until"
        type="date"
        value={repeat.until}
        onChange={(until) => onChange({ ...repeat, until })}
        hint="No máximo por um ano"
      />
    )}
  </div>
);
