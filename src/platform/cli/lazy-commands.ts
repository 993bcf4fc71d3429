import type { RegisterCommands } from './context.ts';

export type CommandLoaders = Readonly<Record<string, () => Promise<RegisterCommands>>>;

/** Loads only the command that `name` selects. If it selects none, loads all, for the help text or a suggestion. */
export const loadSelected = async (loaders: CommandLoaders, name?: string): Promise<RegisterCommands> => {
  const selected = Object.entries(loaders).filter(([key]) => key === name);
  const wanted = selected.length > 0 ? selected : Object.entries(loaders);
  const loaded = await Promise.all(wanted.map(([, load]) => load()));
  return (parent, context) => {
    for (const register of loaded) register(parent, context);
  };
};
