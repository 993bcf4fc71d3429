import { SelectField, TextField } from '../../parts/field.tsx';
import { numberWarning, type Parameter, type Typed, typedText } from './parameters.ts';

const types: readonly { value: Parameter['type']; name: string }[] = [
  { value: 'text', name: 'texto' },
  { value: 'date', name: 'data' },
  { value: 'integer', name: 'inteiro' },
  { value: 'decimal', name: 'decimal' },
  { value: 'boolean', name: 'sim ou não' },
];

const booleans = [
  { value: 'true', name: 'sim' },
  { value: 'false', name: 'não' },
];

/** One field for each parameter. With `retype`, each also has a choice of its type. */
export const ParameterFields = ({
  parameters,
  typed,
  onChange,
  retype,
}: {
  parameters: readonly Parameter[];
  typed: Typed;
  onChange: (typed: Typed) => void;
  retype?: (name: string, type: Parameter['type']) => void;
}) =>
  parameters.map((parameter, at) => {
    const { name, type } = parameter;
    const field = {
      label: name,
      pointer: `/parameters/${at}/value`,
      value: Object.hasOwn(typed, name) ? (typed[name] ?? '') : typedText(parameter),
      onChange: (value: string) => onChange({ ...typed, [name]: value }),
    };
    const warning = numberWarning(type, field.value);

    return (
      <div key={name} className="parameter">
        {type === 'boolean' ? (
          <SelectField {...field} options={booleans} empty="sem valor" />
        ) : (
          <TextField
            {...field}
            type={type === 'date' ? 'date' : 'text'}
            maxLength={1_000}
            hint={warning && <strong className="error">{warning}</strong>}
          />
        )}
        {retype && (
          <SelectField
            label={`Tipo do filtro “${name}”`}
            options={types}
            value={type}
            onChange={(chosen) => {
              // The new type reads the text on the screen, not the stored value: the text `1.000` becomes 1000.
              field.onChange(field.value);
              retype(name, chosen as Parameter['type']);
            }}
          />
        )}
      </div>
    );
  });
