import { z } from 'zod';
import { dayOrInstant, instantOf, stateFilterShape } from '../../orders/orders.ts';
import type { FieldViolation } from '../../platform/http/problem.ts';
import { readBySchema } from '../../platform/http/violations.ts';
import { failsWith } from '../../shared/schema-violations.ts';
import { violation } from '../../shared/wording/violations/violations.ts';
import { readDocument } from '../../shared/written/document.ts';
import type { ReportRequest } from '../contract.ts';
import type { ParameterName } from '../kinds/kind.ts';
import { findKind, parametersOf, reportKinds } from '../kinds/kinds.ts';
import { parameterNames, reportFormats } from '../view-schema.ts';

/** A date without a time means the start of that day in São Paulo, as in `GET /v1/orders`. */
const instant = dayOrInstant.transform((text) => instantOf(text)?.toISOString());

const cents = z.string().regex(/^\d{1,15}$/, failsWith(violation('integer')));

const id = z
  .string()
  .min(1)
  .max(200)
  // Ids never contain control characters. A line ending pasted from a file would match nothing and give a
  // misleading empty report.
  .refine(
    (text) => !/\p{Cc}/u.test(text),
    failsWith({
      code: 'characters',
      message: 'expected text without control characters, such as line breaks or tabs',
    }),
  )
  .refine(
    (text) => text.isWellFormed(),
    failsWith({ code: 'characters', message: 'expected text without lone surrogates' }),
  );

/** A customer id. A CPF or CNPJ loses its punctuation, because orders store it that way. */
const clientId = id.overwrite((text) => readDocument(text) ?? text);

/**
 * The body of `POST /v1/reports`, without the purpose, masking and notification fields. Which parameters each
 * report kind requires is checked separately.
 */
export const reportRequestSchema = z.strictObject({
  kind: z.enum(reportKinds.map(({ name }) => name)),
  parameters: z
    .strictObject({
      areaId: id.optional(),
      contractId: id.optional(),
      clientId: clientId.optional(),
      requesterId: clientId.optional(),
      participantId: clientId.optional(),
      orderId: id.optional(),
      source: z.literal('desk').optional(),
      q: clientId.trim().min(2).optional(),
      ...stateFilterShape,
      createdBy: id.optional(),
      minAmountCents: cents.optional(),
      maxAmountCents: cents.optional(),
      statuses: z.enum(['archive', 'decision']).optional(),
      details: z
        .union([z.boolean(), z.enum(['true', 'false'])])
        .transform(String)
        .optional(),
    })
    .default({}),
  from: instant.optional().describe('Orders created at or after. A day starts at midnight in São Paulo.'),
  to: instant.optional().describe('Orders created before.'),
  status: z
    .string()
    .regex(/^[a-z][a-z_]{0,39}$/, failsWith(violation('order_status')))
    .optional(),
  format: z.enum(reportFormats),
  options: z
    .strictObject({
      separator: z.enum([',', ';']).optional().describe('CSV only. Default: a comma.'),
      bom: z.boolean().optional().describe('CSV only: begin with a byte order mark, for Excel.'),
      json: z
        .enum(['kept', 'flat'])
        .optional()
        .describe('Keep JSON columns intact, or flatten them into one column per field.'),
      timeZone: z
        .enum(['America/Sao_Paulo', 'UTC'])
        .optional()
        .describe('CSV, JSON and NDJSON only: the offset of timestamps. Default: America/Sao_Paulo.'),
      deskOrders: z.boolean().optional().describe("false: leave out the desk's own orders. Default: true."),
    })
    .default({}),
});

export type ParsedReportRequest =
  | { readonly request: ReportRequest; readonly violations: readonly [] }
  | { readonly request: null; readonly violations: readonly FieldViolation[] };

/** Says where a field of the request belongs, if it was given among `parameters`. */
const withPlaceOfField = (found: FieldViolation): FieldViolation => {
  const name = /^\/parameters\/(\w+)$/.exec(found.pointer)?.[1];
  return name !== undefined && Object.hasOwn(reportRequestSchema.shape, name)
    ? { ...found, message: `unknown field: ${name} goes beside parameters, not inside it` }
    : found;
};

/** Parses a report request. Returns all violations at once, each with its JSON pointer. */
export const parseReportRequest = (input: unknown): ParsedReportRequest => {
  const read = readBySchema(reportRequestSchema, input);
  // Check the parameters that the report kind requires even if the schema found other violations.
  const violations = [...read.violations.map(withPlaceOfField), ...kindViolations(input)];
  return read.data && violations.length === 0
    ? { request: read.data, violations: [] }
    : { request: null, violations };
};

/** Returns a violation unless `to` is after `from`. Values that are not valid times are reported by the schema. */
export const periodViolations = (from: unknown, to: unknown): FieldViolation[] => {
  const [start, end] = [from, to].map((text) => instant.safeParse(text).data);
  return start && end && start >= end ? [{ pointer: '/to', ...violation('end_before_start') }] : [];
};

const kindViolations = (input: unknown): FieldViolation[] => {
  if (!isRecord(input)) return [];
  const { from, to, format, options } = input;
  const violations = periodViolations(from, to);

  for (const name of ['separator', 'bom'] as const) {
    if (isRecord(options) && options[name] !== undefined && format !== 'csv') {
      violations.push({
        pointer: `/options/${name}`,
        code: 'unknown_field',
        message: 'allowed only with the format csv',
      });
    }
  }
  if (isRecord(options) && options.timeZone !== undefined && !/^(csv|json|ndjson)$/.test(String(format)))
    violations.push({
      pointer: '/options/timeZone',
      code: 'unknown_field',
      message: 'allowed only with the formats csv, json and ndjson',
    });
  const kind = typeof input.kind === 'string' ? findKind(input.kind) : undefined;
  if (!kind) return violations;
  const parameters = isRecord(input.parameters) ? input.parameters : {};
  const isGiven = (name: ParameterName): boolean => parameters[name] !== undefined;
  const taken = parametersOf(kind);
  for (const name of parametersOf(kind, 'required')) {
    if (!isGiven(name))
      violations.push({
        pointer: `/parameters/${name}`,
        code: 'required',
        message: `required for ${kind.name}`,
      });
  }
  const oneOf = parametersOf(kind, 'one-of');
  if (oneOf.length > 0 && !oneOf.some(isGiven)) {
    violations.push({ pointer: '/parameters', ...violation('one_of_required', { names: oneOf }) });
  }
  for (const name of parameterNames) {
    if (isGiven(name) && !taken.includes(name)) {
      violations.push({
        pointer: `/parameters/${name}`,
        code: 'unknown_field',
        message: `unknown parameter: ${kind.name} accepts only ${taken.join(', ')}`,
      });
    }
  }
  return violations;
};

const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
