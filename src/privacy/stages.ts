import type { Place, Search, StageInputs } from './contract.ts';
import { places } from './places.ts';

type Places = typeof places;
type Result<Of, Step extends keyof Place<never>> =
  Of extends Record<Step, (input: never) => Promise<infer Value>> ? Value : never;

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

/** Everything that is held on a person. */
export type Holdings = Merged<Result<AnyPlace, 'find'>>;

/** Searches every place for a person. If one cannot be read the search fails, since a gap would read as no data. */
export const findPerson = async (search: Search): Promise<Holdings> => {
  const holdings = {};
  for (const stage of Object.values(places))
    for (const place of Object.values<Place<never>>(stage)) Object.assign(holdings, await place.find(search));

  return holdings as Holdings;
};
