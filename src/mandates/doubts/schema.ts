import { z } from 'zod';
import { type DoubtCode, findingClasses, findingCodes } from '../model/finding-classes.ts';

export const doubtSchema = z
  .object({
    code: z.enum(findingCodes.filter((code): code is DoubtCode => findingClasses[code] === 'doubt')),
    field: z.string().describe('Path within the record, such as `rules[1]`.'),
    message: z.string().describe('What is doubtful, and the edit that settles it.'),
    text: z.string().describe('The same in Portuguese.'),
    confirmation: z.string().describe("The code that ends the doubt in the record's `confirmedReadings`."),
    day: z.iso.date().optional().describe('From when signers wait, if that is after today.'),
  })
  .meta({ title: 'MandateDoubt' });

export type OpenDoubt = z.output<typeof doubtSchema>;
