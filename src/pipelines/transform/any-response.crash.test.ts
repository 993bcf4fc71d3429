import { afterAll, beforeAll, it } from 'vitest';
import { type AnyResponses, openAnyResponses } from '../../../test/crash/any-response.ts';

let answers: AnyResponses;
beforeAll(async () => {
  answers = await openAnyResponses();
});
afterAll(() => answers.close());

it.each([false, true])(
  'a pipeline still loads a valid response after receiving arbitrary JSON (full snapshots: %s)',
  (full) => answers.surviveAll(full, 50),
);
