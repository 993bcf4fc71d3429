import { openConfiguredLake } from '../lake/lake.ts';
import { withOpened } from '../platform/cli/context.ts';
import type { Earlier, Installation, Place, Search, StageInputs } from './contract.ts';
import { places } from './places.ts';

type Places = typeof places;
type Result<Of, Step extends keyof Place<never>> =
  Of extends Record<Step, (...inputs: never[]) => Promise<infer Value>> ? Value : never;

/** The results of one stage of an erasure, by the name of the place. */
export type Erased<Stage extends keyof Places> = {
  [Name in keyof Places[Stage]]: Result<Places[Stage][Name], 'erase'>;
};

/** Erases a person from each place of one stage, in order. */
export const eraseStage = async <Stage extends keyof Places>(
  stage: Stage,
  input: StageInputs[Stage],
): Promise<Erased<Stage>> => {
  const results: Record<string, unknown> = {};
  for (const [name, place] of Object.entries(places[stage]) as [string, Place<StageInputs[Stage]>][])
    results[name] = await place.erase(input);

  return results as Erased<Stage>;
};

type AnyPlace = { [Stage in keyof Places]: Places[Stage][keyof Places[Stage]] }[keyof Places];
type Merged<Union> = (Union extends unknown ? (part: Union) => void : never) extends (
  whole: infer Whole,
) => void
  ? Whole
  : never;

/** Asks every place in order, and merges the answers. */
const collect = async (
  ask: (place: Place<never>, earlier: Earlier) => Promise<object> | undefined,
): Promise<object> => {
  const answers = {};
  for (const stage of Object.values(places))
    for (const place of Object.values<Place<never>>(stage)) Object.assign(answers, await ask(place, answers));

  return answers;
};

/** Everything that is held on a person. */
export type Holdings = Merged<Result<AnyPlace, 'find'>>;

/** Searches every place for a person. If one cannot be read the search fails, since a gap would read as no data. The lake names its unreadable tables instead. */
export const findPerson = (search: Search): Promise<Holdings> =>
  collect((place, earlier) => place.find(search, earlier)) as Promise<Holdings>;

/** Where an installation has personal data: Lastro's own activities, lake tables and their publications. */
export type Inventory = Merged<Result<AnyPlace, 'list'>>;

export const readInventory = ({ config, db }: Omit<Installation, 'lake'>): Promise<Inventory> =>
  withOpened(openConfiguredLake({ config, pool: db }), ({ lake }) =>
    collect((place, earlier) => place.list?.({ config, db, lake }, earlier)),
  ) as Promise<Inventory>;
