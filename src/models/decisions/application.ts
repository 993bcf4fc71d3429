import { z } from 'zod';
import { type FieldViolation, Problem } from '../../platform/http/problem.ts';
import { storableText } from '../../platform/http/text-schema.ts';
import { readNumber } from '../../shared/written/number.ts';
import { allInputs, type Ruled, readInputs } from '../knock-outs/rules.ts';
import type { Person } from '../scorecard/scorecard.ts';

const value = z.union([storableText(200), z.number(), z.boolean(), z.null()]);

/** The body of `POST /v1/models/{model}/decisions`. */
export const applicationSchema = z
  .strictObject({
    applicationId: storableText(100)
      .min(1)
      .describe("The caller's own id of the application. Do not use a CPF or CNPJ."),
    amountCents: z.int().min(0).nullable().default(null),
    customer: storableText(100)
      .trim()
      .min(1)
      .optional()
      .describe(
        "The customer's key, such as a CPF, by which the champion's features are computed. Only an opaque id of a CPF is stored.",
      ),
    variables: z
      .record(z.string().max(100), value)
      .default({})
      .describe(
        'Every variable of the champion that is not computed for `customer`, and every field of its knock-out rules; null if unknown. The values of other variables are not stored.',
      ),
  })
  .meta({
    title: 'CreditApplication',
    examples: [
      {
        applicationId: 'p-20261216-004',
        amountCents: 11_850_000,
        variables: { pontuacao_bureau: 512, atrasos_12m: 3, uso_limite: 0.92, setor: 'transporte' },
      },
    ],
  });

export type Application = z.output<typeof applicationSchema>;

/**
 * Returns the variables that a version uses, with categories spelled as in its training data. Other variables
 * are dropped. A field that only a knock-out rule tests may be omitted, which refers the application.
 * @throws Problem if a variable is omitted (an unknown value must be sent as null) or a numeric one is not a
 * number
 */
export const readVariables = (version: Ruled, variables: Person): Person => {
  const person = readInputs(version, variables);
  const read = allInputs(version).filter(({ variable }) => Object.hasOwn(person, variable));
  const violations = read.flatMap(({ variable, kind }): FieldViolation[] => {
    const given = variables[variable];
    const pointer = `/variables/${variable}`;
    if (given === undefined) return [{ pointer, message: 'required; send null if the value is unknown' }];
    if (person[variable] === null || kind === 'category' || typeof person[variable] === 'number') return [];

    const isAmbiguous = typeof given === 'string' && readNumber(given.trim()) !== undefined;
    const found = isAmbiguous
      ? 'text whose separator may mark thousands or decimals; send a JSON number'
      : `a ${typeof given}`;
    return [{ pointer, message: `expected a number or null, found ${found}` }];
  });
  if (violations.length > 0)
    throw new Problem(
      'validation-failed',
      'The application lacks variables that the model needs, or has unreadable ones.',
      {
        violations,
      },
    );
  return person;
};
