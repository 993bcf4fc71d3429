import type { Language, Template } from './entry.ts';
import { fieldViolations } from './fields.ts';
import { mandateViolations } from './mandates.ts';
import { orderViolations } from './orders.ts';
import { queryViolations, reportViolations } from './reports.ts';

/** Every violation code, with the API's English and the portal's Portuguese. Clients rely on the codes. */
const catalogue = {
  ...fieldViolations,
  ...orderViolations,
  ...mandateViolations,
  ...reportViolations,
  ...queryViolations,
};

type Catalogue = typeof catalogue;
type Code = keyof Catalogue;
type Arguments<C extends Code> = Catalogue[C] extends Template<infer Params> ? [params: Params] : [];
export type PlainCode = { [C in Code]: Arguments<C> extends [] ? C : never }[Code];
type CodeWithParams = { [C in Code]: { code: C; params: Arguments<C>[0] } }[Exclude<Code, PlainCode>];

/** A mistake of a known kind. Its message is the catalogue's, or a more specific one. */
export type CodedViolation = { message: string } & ({ code: PlainCode } | CodeWithParams);

/** What is wrong with a value. A mistake that only a program can make needs no code. */
export type ViolationDetail = CodedViolation | { message: string; code?: undefined };

/** A code with its values, as it is stored or received. */
export type ViolationCode = { code?: string | undefined; params?: Record<string, unknown> | undefined };

export const isCode = (code: string): code is Code => Object.hasOwn(catalogue, code);

const sentenceOf = (language: Language, code: Code, params: unknown): string => {
  const sentence = catalogue[code][language];
  return typeof sentence === 'string' ? sentence : sentence(params as never);
};

/** Returns the `message`, `code` and `params` of a violation. */
export const violation = <C extends Code>(code: C, ...[params]: Arguments<C>): CodedViolation =>
  ({ message: sentenceOf('en', code, params), code, ...(params ? { params } : {}) }) as CodedViolation;

/** Returns the Portuguese for a mistake that a form finds by itself. */
export const violationText = <C extends Code>(code: C, ...[params]: Arguments<C>): string =>
  sentenceOf('pt', code, params);

/** Returns the Portuguese for a violation from the API. Without a known code, it quotes the message. */
export const translateViolation = ({
  message,
  code = '',
  params,
}: {
  message: string;
  code?: string | undefined;
  params?: unknown;
}): string => (isCode(code) ? sentenceOf('pt', code, params) : `Valor não aceito (${message}).`);
