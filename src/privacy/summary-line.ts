import { z } from 'zod';

export const summaryLineSchema = z.object({
  place: z.string().describe('A lake table, or a kind of record with its id, such as `publication bi`.'),
  text: z.string().describe('In English, as the command prints it.'),
});

export type SummaryLine = Readonly<z.output<typeof summaryLineSchema>>;
