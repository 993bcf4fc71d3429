import { useState } from 'react';
import type { SavedQuery } from '../../../../src/client/openapi.ts';
import { SwitchField } from '../../parts/field.tsx';
import { type Parameter, valueWords, withSavedDefaults } from './parameters.ts';
import { type EditedHeading, emptyHeading, QueryUses, SaveDialog } from './sharing.tsx';

type Props = {
  saved: SavedQuery | undefined;
  parameters: Parameter[];
  save: (heading: EditedHeading, defaults: Parameter[]) => Promise<void>;
  close: () => void;
};

/** Saves the editor's query, and lists its defaults. Saved ones are replaced only on request. */
export const SaveQueryDialog = ({ saved, parameters, save, close }: Props) => {
  const [replaces, setReplaces] = useState(false);
  const kept = withSavedDefaults(parameters, saved?.parameters ?? []);
  const defaults = replaces ? parameters : kept;

  return (
    <SaveDialog
      title="Salvar a consulta"
      heading={saved ?? emptyHeading}
      save={(heading) => save(heading, defaults)}
      close={close}
    >
      {defaults.length > 0 && (
        <p>Valores padrão: {defaults.map((each) => `${each.name} = ${valueWords(each)}`).join('; ')}</p>
      )}
      {defaults.some(({ type, value }) => type !== 'date' && /\d{3}/.test(value ?? '')) && (
        <p className="soft">Um CPF nesses valores aparece só para você. Os outros recebem o campo vazio.</p>
      )}
      {kept.some(({ value }, at) => value !== parameters[at]?.value) && (
        <SwitchField label="Usar os valores atuais como padrão" checked={replaces} onChange={setReplaces} />
      )}
      {saved && <QueryUses query={saved} />}
    </SaveDialog>
  );
};
