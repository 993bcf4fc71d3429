import { type IncidentDeps, reportOutcome } from '../incidents.ts';
import type { Outcome } from './outcome.ts';

/** The part of a `RunKind` that describes its incidents. */
export type IncidentKind = {
  readonly name: string;
  readonly failure: (subject: string) => string;
  readonly docs: string;
};

/** A failed run opens its subject's incident, and a complete one resolves it. Other outcomes leave it as it is. */
export const updateIncident = async (
  deps: IncidentDeps,
  { name, failure, docs }: IncidentKind,
  { subject, outcome, error }: { subject: string; outcome: Outcome; error?: string | undefined },
): Promise<void> => {
  if (outcome !== 'done' && outcome !== 'failed') return;

  const incident = { id: `lastro:${name}:${subject}`, part: `Lastro ${name}`, title: failure(subject) };
  await reportOutcome(deps, incident, { docs, error });
};
