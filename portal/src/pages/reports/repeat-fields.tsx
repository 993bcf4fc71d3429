import { isoDay, startOfDay } from '../../format.ts';
import { SelectField, TextField } from '../../parts/field.tsx';
import { repeatWords } from '../../words/reports.ts';

/** How often a report is repeated, at what hour, and until which day. An empty `every` means once. */
export type Repeat = {
  readonly every: keyof typeof repeatWords | '';
  readonly hour: number;
  readonly until: string;
};

/** Repeats for as long as the API allows: a year. */
export const repeatFor = (every: Repeat['every']): Repeat => ({
  every,
  hour: 6,
  until: isoDay(new Date(Date.now() + 364 * 86_400_000)),
});

export const untilOf = ({ until }: Repeat): string => startOfDay(until, 1) ?? until;

const options = Object.entries(repeatWords).map(([value, name]) => ({ value, name }));
const hours = Array.from({ length: 24 }, (_, hour) => ({ value: String(hour), name: `${hour}h` }));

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
    />
    {repeat.every && (
      <SelectField
        label="Hora"
        pointer="/hour"
        options={hours}
        value={String(repeat.hour)}
        onChange={(hour) => onChange({ ...repeat, hour: Number(hour) })}
        hint="De Brasília"
      />
    )}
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
