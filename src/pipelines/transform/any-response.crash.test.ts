import { afterAll, beforeAll, it } from 'vitest';
import { type AnyResponses, openAnyResponses } from '../../../test/crash/any-response.ts';

let answers: AnyResponses;
beforeAll(async () => {
  answers = await openAnyResponses();
});
afterAll(() => answers.close());

it.each([false, true])('keeps the pipeline working after arbitrary JSON responses (full list: %s)', (full) =>
  answers.surviveAll(full, 50),
);
